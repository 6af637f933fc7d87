import * as z from 'zod';
import { type ErrorCode, type ErrorKind, errorCodes, errorKinds, type SampleError } from '../../model/sample/sample.ts';
import { type FieldsOf, text } from './recorded-fields.ts';

/** A later release may add codes. An unknown code is dropped, and the error keeps its kind. */
const code = z.enum(errorCodes).optional().catch(undefined);
const attempts = z
  .array(z.object({ url: text, code }))
  .max(1000)
  .readonly();

export const recordedError = z
  .object({ kind: z.enum(errorKinds), code, text, attempts: attempts.optional() } satisfies FieldsOf<SampleError>)
  .overwrite((error) => {
    const legacy = error.code === undefined ? inferLegacyCode(error) : undefined;
    return legacy === undefined ? error : { ...error, code: legacy };
  });

/** The messages of releases that stored no codes: up to 0.8, and up to 0.11 for TLS. This list is frozen. */
const legacyMessages: readonly (readonly [ErrorKind, RegExp, ErrorCode])[] = [
  ['refused', /^connection refused|^nothing listens on/, 'port-closed'],
  ['refused', /^no route to/, 'no-route'],
  ['refused', /^not permitted to connect/, 'connect-forbidden'],
  ['timeout', /^\S+ could not be connected to/, 'connect-timeout'],
  ['auth', /no password is sent/, 'password-withheld'],
  ['auth', /user name is empty/, 'user-required'],
  ['auth', /authentication failed/, 'wrong-password'],
  ['auth', /permission denied/, 'permission-denied'],
  ['tls', /^the certificate of .* expired on/, 'server-cert-expired'],
  ['tls', /^the certificate of .* is not signed by/, 'server-ca-unknown'],
  ['tls', /^the certificate of .* is not valid for that name/, 'server-name-mismatch'],
  ['tls', /^the client certificate .* expired on/, 'client-cert-expired'],
  ['tls', /^the server requires a client certificate/, 'client-cert-missing'],
  ['tls', /^the server rejects the client certificate/, 'client-cert-rejected'],
];

const inferLegacyCode = (error: SampleError): ErrorCode | undefined =>
  legacyMessages.find(([kind, pattern]) => kind === error.kind && pattern.test(error.text))?.[2];
