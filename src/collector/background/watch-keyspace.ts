import type { Connection } from '../../etcd/transport/connection.ts';
import { isLearner, seesLeader } from '../../model/sample/access.ts';
import { hasAlarm } from '../../model/sample/alarms.ts';
import { type KeyspaceSample, maxSampledKeys } from '../../model/sample/auto-diagnostics.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import { nearlyFullRatio } from '../../model/view/quota.ts';
import type { Watcher } from './watcher.ts';

/** A result is outdated once the bytes in use, or the keys of its resource, have changed by this ratio. */
const outdatedRatio = { normal: 0.25, atAlarm: 0.05 };
const minIntervalMs = { normal: 600_000, full: 30_000 };

/** The state of the database when it was sampled. */
type SampledState = {
  readonly inUseBytes: number;
  readonly keys: number | undefined;
  readonly revision: bigint;
  readonly isFull: boolean;
};

/** Samples the keyspace once when the database is nearly full. */
export function watchKeyspace(connection: Connection): Watcher {
  let last: { readonly state: SampledState; result?: KeyspaceSample | undefined } | undefined;
  let lastRunMono = Number.NEGATIVE_INFINITY;
  let isAwaited = false;
  let failures = 0;
  return {
    observe(sample) {
      if (last && isOutdated(last.state, sample, last.result)) last = undefined;
      if (last || connection.skipNodes || sample.lockProblem === 'denied') return false;
      if (!sample.members.some(isNearlyFull)) return false;
      const intervalMs = (hasAlarm(sample) ? minIntervalMs.full : minIntervalMs.normal) * 2 ** failures;
      return (
        sample.mono >= lastRunMono + intervalMs && (hasAlarm(sample) || (countKeys(sample) ?? 0) <= maxSampledKeys)
      );
    },
    async run(sample, signal) {
      const member = pickMember(sample);
      const { dbInUseBytes: inUseBytes, revision = 0n } = member?.status ?? {};
      if (member === undefined || inUseBytes === undefined) return;
      const current: typeof last = {
        state: { inUseBytes, keys: countKeys(sample), revision, isFull: hasAlarm(sample) },
      };
      [last, lastRunMono, isAwaited] = [current, sample.mono, hasAlarm(sample)];
      try {
        const { sampleMember } = await import('../../etcd/keyspace/sample-keyspace.ts');
        current.result = await sampleMember(member.endpoint, connection, inUseBytes, signal);
        failures = 0;
      } catch (error) {
        last = undefined;
        failures += 1;
        throw error;
      } finally {
        isAwaited = false;
      }
    },
    isPending: () => isAwaited,
    report: () => last?.result && { keyspace: last.result },
  };
}

/** Deleted keys stay in use until the next compaction. In a full database, only deletions make new revisions. */
function isOutdated(before: SampledState, sample: ClusterSample, result: KeyspaceSample | undefined): boolean {
  const { dbInUseBytes = before.inUseBytes, revision = before.revision } = pickMember(sample)?.status ?? {};
  const change = Math.abs(dbInUseBytes / before.inUseBytes - 1);
  if (change > (hasAlarm(sample) && !before.isFull ? outdatedRatio.atAlarm : outdatedRatio.normal)) return true;
  if (before.keys === undefined) return hasAlarm(sample) && revision > before.revision;
  return result !== undefined && before.keys - (countKeys(sample) ?? before.keys) > outdatedRatio.normal * result.keys;
}

const countKeys = ({ members }: ClusterSample): number | undefined =>
  members.map((member) => readGauge(member, 'etcd_debugging_mvcc_keys_total')).find((keys) => keys !== undefined);

const readGauge = ({ metrics }: MemberSample, family: string) => metrics && sumSeries(metrics.set, family);

/** A file that is mostly unused needs a defragmentation, whatever its keys are. */
function isNearlyFull(member: MemberSample): boolean {
  const { dbSizeBytes = 0, dbInUseBytes = 0, quotaBytes = 0 } = member.status ?? {};
  const quota = readGauge(member, 'etcd_server_quota_backend_bytes') ?? quotaBytes;
  return quota > 0 && dbSizeBytes >= nearlyFullRatio * quota && dbInUseBytes >= dbSizeBytes / 2;
}

function pickMember({ members }: ClusterSample): MemberSample | undefined {
  const voters = members.filter((member) => member.status && !isLearner(member) && seesLeader(member));
  return voters.find(({ id, status }) => status?.leaderId !== id) ?? voters[0];
}
