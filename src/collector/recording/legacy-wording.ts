import type { ErrorCode, ErrorKind, ErrorProblem, SampleError } from '../../model/sample/sample.ts';

// Older releases stored sentences where this one stores facts. These rules recover the facts on load, and are frozen.

/** The messages of releases that stored no codes: up to 0.8, and up to 0.11 for TLS. */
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

export const inferLegacyCode = (error: SampleError): ErrorCode | undefined =>
  legacyMessages.find(([kind, pattern]) => kind === error.kind && pattern.test(error.text))?.[2];

/** Releases up to 0.18 named the files of a fault only in its sentence. */
export const omitLegacyDirectories = (text: string): string => text.replace(/(?<=^|\s)\/\S*\/(?=[\w-]+\.\w)/g, '');

/** Releases up to 0.18 stored an error together with the advice on etcdoc's options. */
export function toLegacyProblem({ text }: SampleError): ErrorProblem | undefined {
  const problem = text.replace(/: (?:pass|use|is) .*/, '');
  const brief = omitLegacyDirectories(problem);
  return brief === text ? undefined : { text: problem, brief };
}

/** Releases up to 0.18 began a client's complaint with its summary. */
export const toLegacyBrief = (text: string): string => text.split(': ')[0] ?? text;
