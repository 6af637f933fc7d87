import { formatDuration } from '../../../util/format.ts';
import type { RecordedFailure, ServerRecords, SnapshotRecords } from '../../sample/backup-sample.ts';

// Judges the snapshot records of RKE2 and K3s, for the alert and for `diagnose backup`.

/** A snapshot that the loss of this host would leave. */
type SnapshotCopy = { readonly at: number; readonly node: string; readonly isUpload: boolean };

type RecordProblem = {
  /** The member to alert on. Each has at most one problem. */
  readonly memberId: string | undefined;
  /** Undefined if the text is about all servers. */
  readonly node?: string | undefined;
  readonly text: string;
  readonly remedy: string;
};

type RecordRules = {
  readonly now: number;
  readonly isRecent: (at: number) => boolean;
  /** Whether this server's settings call for scheduled uploads. */
  readonly isUploadDue: boolean;
};

/** The servers delete the record of a failure after this time, but only while they save or list in the same place. */
const failureLifetimeMs = 86_400_000;

export function findNewestCopy(records: SnapshotRecords | undefined): SnapshotCopy | undefined {
  const { servers = [], localId } = records ?? {};
  const copies: SnapshotCopy[] = [];
  for (const { memberId, node, saved, uploaded } of servers) {
    if (uploaded !== undefined) copies.push({ at: uploaded.at, node, isUpload: true });
    // This server's own record outlives a file that was deleted or damaged.
    const isOther = localId !== undefined && memberId !== localId;
    if (saved !== undefined && isOther) copies.push({ at: saved.at, node, isUpload: false });
  }
  return copies.sort((a, b) => b.at - a.at)[0];
}

export const describeRecordedCopy = ({ at, node, isUpload }: SnapshotCopy, now: number): string =>
  `${node} recorded ${isUpload ? 'an S3 upload' : 'a snapshot'} ${formatRecordAge(at, now)} (file not verified)`;

export const formatRecordAge = (at: number, now: number): string =>
  `${formatDuration(Math.max(0, now - at) / 1000)} ago`;

export const explainUnverifiedUploads = (records: SnapshotRecords | undefined): string | undefined =>
  records?.problem === undefined ? undefined : `S3 uploads are not verified: ${records.problem}`;

export function listRecordProblems(records: SnapshotRecords, rules: RecordRules): readonly RecordProblem[] {
  const { product, servers, localId, problem } = records;
  if (problem !== undefined) return [];
  const failures = servers.flatMap((server) => findFailure(server, product, rules) ?? []);
  if (!rules.isUploadDue) return failures;
  // The servers share the retention count in S3, so an upload of one can replace that of another.
  const times = servers.flatMap(({ uploaded }) => uploaded?.at ?? []);
  if (times.some(rules.isRecent)) return failures;
  const text =
    times.length === 0
      ? 'S3 is configured, but no upload is recorded'
      : `the newest S3 upload was recorded ${formatRecordAge(Math.max(...times), rules.now)}`;
  if (failures.some(({ memberId }) => memberId === localId))
    return failures.map((own) => (own.memberId === localId ? { ...own, text: `${own.text}; ${text}` } : own));
  const remedy = `Run ${product} etcd-snapshot save, and search the ${product} log for S3 errors. Changed settings need a restart of ${product}.`;
  return [...failures, { memberId: localId, text, remedy }];
}

function findFailure(server: ServerRecords, product: string, rules: RecordRules): RecordProblem | undefined {
  const { memberId, node, saveFailure, uploadFailure } = server;
  const { now, isRecent, isUploadDue } = rules;
  const isCurrent = ({ at }: RecordedFailure) => now - at < failureLifetimeMs || isRecent(at);
  const describe = ({ at, reason }: RecordedFailure) => `failed ${formatRecordAge(at, now)}: ${reason}`;
  const retry = `then run ${product} etcd-snapshot save on that server`;
  if (saveFailure !== undefined && isCurrent(saveFailure)) {
    const remedy = `Check the snapshot directory and its free disk space, ${retry}.`;
    return { memberId, node, text: `the last snapshot ${describe(saveFailure)}`, remedy };
  }
  if (uploadFailure !== undefined && (isUploadDue || isCurrent(uploadFailure))) {
    const remedy = `Check the S3 endpoint, bucket and credentials, ${retry}. A failed upload is not retried.`;
    return { memberId, node, text: `the last S3 upload ${describe(uploadFailure)}`, remedy };
  }
  return undefined;
}
