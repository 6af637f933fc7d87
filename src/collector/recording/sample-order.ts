import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import { formatIsoTime } from '../../util/time.ts';

/** Takes each sample with the ID of its run, and throws if it was taken before the previous one. */
export type OrderCheck = (sample: ClusterSample, run: number) => void;

/**
 * Within a run, the monotonic clock gives the order. A run that starts in the past follows a clock step only if the
 * members have moved on meanwhile. Otherwise the model would take the jump for a restore.
 */
export function createOrderCheck(): OrderCheck {
  let last: ClusterSample | undefined;
  let lastRun: number | undefined;
  return (sample, run) => {
    const isSameRun = run === lastRun && sample.mono > (last?.mono ?? 0);
    if (last !== undefined && sample.at < last.at && !isSameRun && !hasMovedOn(last, sample))
      throw new Error(
        `the time goes back from ${formatIsoTime(last.at)} to ${formatIsoTime(sample.at)}, so recordings overlap or were joined out of order: pass them one at a time`,
      );
    last = sample;
    lastRun = run;
  };
}

function hasMovedOn(before: ClusterSample, after: ClusterSample): boolean {
  const changes = after.members.map((member) => {
    const earlier = before.members.find(({ id }) => id === member.id);
    return earlier === undefined ? 0 : compareProgress(earlier, member);
  });
  return changes.some((change) => change > 0) && changes.every((change) => change >= 0);
}

/** The raft index decides, because it survives a restart. In an idle cluster, only the CPU time advances. */
function compareProgress(before: MemberSample, after: MemberSample): number {
  const index = readCommitIndex(after) - readCommitIndex(before);
  const cpuSeconds = readCounter(after, cpuFamily) - readCounter(before, cpuFamily);
  return index || cpuSeconds || 0;
}

const cpuFamily = 'process_cpu_seconds_total';

const readCommitIndex = (member: MemberSample): number =>
  Number(member.status?.raftIndex ?? readCounter(member, 'etcd_server_proposals_committed_total'));

/** Returns NaN if it is unknown. */
const readCounter = ({ metrics }: MemberSample, family: string): number =>
  (metrics && sumSeries(metrics.set, family)) ?? Number.NaN;
