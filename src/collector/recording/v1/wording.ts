import type { ErrorCode, ErrorKind, ErrorProblem } from '../../../model/sample/sample.ts';
import { isKnownFact } from '../../../model/sample/schema/local-node.ts';
import { getOwn } from '../../../util/json.ts';
import { shorten } from '../../../util/shorten.ts';
import { getObject, listObjects, type StoredObject } from './stored-json.ts';

/** Recovers the facts that format 1 stored as sentences. Those sentences no longer change, and neither do these rules. */
export function migrateWording(sample: StoredObject): void {
  const members = listObjects(sample.members);
  const clientErrors = ['apiServer', 'ownClient'].map((client) => getObject(sample.localNode, client, 'error'));
  const errors = [
    ...members.flatMap((member) => [member.statusError, member.metricsError, member.tunnelError]),
    ...members.map((member) => getObject(member, 'linearizable', 'error')),
    ...listObjects(sample.endpoints).map(({ error }) => error),
    getObject(sample.kubernetes, 'problem'),
    ...clientErrors,
  ];
  for (const error of listObjects(errors)) error.code ??= inferCode(error);
  for (const error of listObjects(clientErrors)) error.problem ??= removeAdvice(String(error.text));

  const faults = [getObject(sample.localNode)?.faults, ...members.map(({ host }) => getObject(host)?.startFaults)];
  for (const fault of faults.flatMap(listObjects)) migrateFault(fault);

  // Up to 0.18, a client's complaint began with its summary.
  const complaint = getObject(sample.diagnostics, 'complaint');
  if (complaint !== undefined) complaint.brief ??= String(complaint.text).split(': ')[0];
}

/** The messages of releases that stored no codes: up to 0.8, and up to 0.11 for TLS. */
const messageCodes: readonly (readonly [ErrorKind, RegExp, ErrorCode])[] = [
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

const inferCode = (error: StoredObject): ErrorCode | undefined =>
  messageCodes.find(([kind, pattern]) => kind === error.kind && pattern.test(shorten(String(error.text))))?.[2];

/** Up to 0.18, an error was stored together with the advice on etcdoc's options. */
function removeAdvice(stored: string): ErrorProblem | undefined {
  const text = shorten(stored).replace(/: (?:pass|use|is) .*/, '');
  const brief = omitDirectories(text);
  return brief === stored ? undefined : { text, brief };
}

const answersByDoubt: Readonly<Record<string, string>> = { possible: 'unknown', caveat: 'note' };

/** A certain fault had no `doubt`. Up to 0.18, a fault had only its wording. */
function migrateFault(fault: StoredObject): void {
  const { doubt, fact, text, remedy } = fault;
  fault.answer = doubt === undefined ? 'no' : getOwn(answersByDoubt, String(doubt));
  if (!isKnownFact(getObject(fact)))
    fault.fact = { kind: 'worded', text, brief: omitDirectories(String(text)), remedy };
}

const omitDirectories = (text: string): string => shorten(text).replace(/(?<=^|\s)\/\S*\/(?=[\w-]+\.\w)/g, '');
