import { formatDuration } from '../../util/format.ts';
import type { ClusterView, MemberView } from './view.ts';

/** etcd's copy speed when the disk is not the bottleneck. See docs/measurements.md. */
const copyBytesPerSecond = 70 * 2 ** 20;
/** etcd commits the copy in batches, and each commit takes several fsyncs. */
const keysPerCommit = 10_000;
const syncsPerCommit = 5;
/** After this long, a defragmentation no longer excuses a member, unless its database is very large. */
export const maxDefragSeconds = 300;

/** etcd copies only the data in use, so the file size is just a fallback. Returns undefined if both are unknown. */
export function estimateDefragSeconds({ readings }: Pick<MemberView, 'readings'>): number | undefined {
  const { dbInUseBytes, dbSizeBytes, walFsyncP99, keys } = readings;
  const bytes = dbInUseBytes.value ?? dbSizeBytes.value;
  if (bytes === undefined) return undefined;
  const commits = Math.ceil((keys.value ?? 0) / keysPerCommit) + 1;
  return bytes / copyBytesPerSecond + commits * syncsPerCommit * (walFsyncP99.value ?? 0);
}

/** A compaction visits every stored revision in batches, and commits and sleeps after each. These are the defaults. */
const compaction = { batchRevisions: 1000, sleepSeconds: 0.01, bytesPerSecond: 100 * 2 ** 20 };

/** Returns undefined if the number of keys or the size is unknown. */
export function estimateCompactionSeconds({
  members,
  revision,
  compactRevision = 0,
}: Pick<ClusterView, 'members' | 'revision' | 'compactRevision'>): number | undefined {
  const estimates = members.flatMap(({ readings: { keys, dbInUseBytes, backendCommitP99 } }) => {
    if (keys.value === undefined || dbInUseBytes.value === undefined || revision === undefined) return [];
    const recent = Number(revision) - compactRevision;
    const batches =
      (compactRevision > 0 ? keys.value + recent : Math.max(keys.value, recent)) / compaction.batchRevisions;
    return (
      batches * (compaction.sleepSeconds + (backendCommitP99.value ?? 0)) +
      dbInUseBytes.value / compaction.bytesPerSecond
    );
  });
  return estimates.length === 0 ? undefined : Math.max(...estimates);
}

type Members = Pick<ClusterView, 'members'>;

/** A defragmentation blocks Status, and only the member's own metrics show it. Its peer port still responds. */
export function canBeDefragmenting(view: Members, member: MemberView): boolean {
  const { sample, readings, state, ageSeconds = 0 } = member;
  if (state.kind !== 'hung' || readings.defragInFlight.value !== undefined) return false;
  if (sample.peerPort?.state === 'silent' || sample.host?.etcdProcess?.state === 'stopped') return false;
  return ageSeconds < Math.max(maxDefragSeconds, 5 * estimateFromPeers(view));
}

/** Completes the sentence "A defragmentation takes". */
export function describeDefragDuration(view: Members): string {
  const seconds = Math.ceil(estimateFromPeers(view));
  if (seconds === 0) return 'seconds to minutes';
  return `about ${formatDuration(seconds)} for this database, and longer on a busy disk`;
}

/** All members hold the same data. Returns 0 if its size is unknown. */
const estimateFromPeers = ({ members }: Members): number =>
  Math.max(0, ...members.map((member) => estimateDefragSeconds(member) ?? 0));
