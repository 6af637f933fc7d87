import { etcdErrors, joinRegexes } from '../../../model/core/etcd-errors.ts';
import type { ClientFailure } from '../model/saved/cluster.ts';
import { isLocalAddress, toSavedAddress } from './group-records.ts';
import { isStatusRecord } from './partial-status.ts';
import type { LocatedRecord, RecordOfKind } from './records.ts';

type RequestRecord = RecordOfKind<'health' | 'status-error'>;

const { noUser, denied, wrongPassword, invalidToken } = etcdErrors;

/** These errors say nothing about the member's health. The first match counts. */
const causePatterns: readonly (readonly [ClientFailure['cause'], RegExp])[] = [
  ['credentials', joinRegexes(noUser, denied, wrongPassword, invalidToken, /fetch the alarm list/)],
  ['expired', /certificate has expired|expired certificate/],
  ['certificate', /x509: |bad certificate|certificate required|unknown (?:certificate )?authority/],
  ['tls', /tls: |look like (?:a )?TLS|connection closed|\bEOF\b|connection reset|broken pipe|frame too large/],
];

export const findClientCause = (error: string): ClientFailure['cause'] | undefined =>
  causePatterns.find(([, pattern]) => pattern.test(error))?.[0];

/** etcdctl reports a failed handshake as a timeout, and logs the reason first. Puts that reason in its place. */
export function explainTimeouts(records: readonly LocatedRecord[]): readonly LocatedRecord[] {
  let pending: RecordOfKind<'client-error'>[] = [];
  return records.map((record) => {
    if (pending[0]?.file !== record.file || record.kind === 'gap') pending = [];
    if (record.kind === 'client-error') pending.push(record);
    if (!isRequest(record) || record.error === '') return record;
    // Each logged error explains one failure, because another endpoint can have a real timeout.
    const address = toSavedAddress(record.endpoint);
    const reason =
      pending.find(({ error }) => error.includes(address)) ?? pending.find(({ error }) => !/dial tcp/.test(error));
    pending = pending.filter((other) => other !== reason);
    const isExplained = reason && /deadline exceeded/.test(record.error) && findClientCause(reason.error) !== undefined;
    return isExplained ? { ...record, error: reason.error } : record;
  });
}

/** The requests that failed for a reason on etcdctl's side. A connection that works in a later attempt is left out. */
export function listClientFailures(records: readonly LocatedRecord[]): readonly ClientFailure[] {
  const requests = records.filter(isRequest);
  const failed = requests.some(({ error }) => error !== '') ? requests : listFailedCommands(records);
  const successes = records.filter(isSuccess);
  const lastSuccesses = new Map(successes.map((record) => [getTarget(record), records.indexOf(record)]));
  const filesWithSuccess = new Set(successes.map(({ file }) => file));
  return failed.flatMap((record) => {
    const cause = findClientCause(record.error);
    if (cause === undefined) return [];
    const endpoint = (record.kind !== 'client-error' && record.endpoint) || undefined;
    const lastSuccess = (record.kind === 'client-error' ? undefined : lastSuccesses.get(getTarget(record))) ?? -1;
    if (lastSuccess > records.indexOf(record) && cause !== 'credentials') return [];
    const isOnlyThis = endpoint !== undefined && lastSuccess < 0 && filesWithSuccess.has(record.file);
    return { cause, endpoint, error: record.error, isOnlyThis };
  });
}

/** A loopback address is a different member in each node's bundle. */
function getTarget({ endpoint, folder }: { readonly endpoint: string; readonly folder: string }): string {
  const address = toSavedAddress(endpoint);
  return isLocalAddress(address) ? `${address} ${folder}` : address;
}

/** A command such as `member list` fails without naming an endpoint. */
const listFailedCommands = (records: readonly LocatedRecord[]): readonly RecordOfKind<'client-error'>[] =>
  records.some(isSuccess) ? [] : records.filter((record) => record.kind === 'client-error');

const isRequest = (record: LocatedRecord): record is RequestRecord =>
  record.kind === 'health' || record.kind === 'status-error';

const isSuccess = (record: LocatedRecord): record is RecordOfKind<'health' | 'status' | 'partial-status'> =>
  isStatusRecord(record) || (record.kind === 'health' && record.error === '');
