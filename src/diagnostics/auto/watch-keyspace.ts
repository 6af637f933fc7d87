import type { Connection } from '../../collector/transport/connection.ts';
import { isLearner, seesLeader } from '../../model/sample/access.ts';
import type { KeyspaceSample } from '../../model/sample/auto-diagnostics.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import type { Watcher } from './watcher.ts';

const nearlyFullRatio = 0.8;
/** etcd holds a lock on its index while it counts keys. */
const maxKeys = 1_000_000;
/** A result is outdated once the bytes in use have changed by this ratio. */
const outdatedRatio = 0.25;
const minIntervalMs = 600_000;

/** Samples the keyspace once when the database is nearly full. */
export function watchKeyspace(connection: Connection): Watcher {
  let last: { readonly inUseBytes: number; result?: KeyspaceSample | undefined } | undefined;
  let nextRunMono = Number.NEGATIVE_INFINITY;
  return {
    observe(sample) {
      const inUseBytes = last && pickMember(sample)?.status?.dbInUseBytes;
      if (last && inUseBytes && Math.abs(inUseBytes / last.inUseBytes - 1) > outdatedRatio) last = undefined;
      if (last || sample.mono < nextRunMono || connection.skipNodes || sample.lockProblem === 'denied') return false;
      return sample.members.some(isNearlyFull);
    },
    async run(sample, signal) {
      const member = pickMember(sample);
      const inUseBytes = member?.status?.dbInUseBytes;
      if (member === undefined || inUseBytes === undefined) return;
      const current: typeof last = { inUseBytes };
      last = current;
      nextRunMono = sample.mono + minIntervalMs;
      if (sample.members.some((other) => (readGauge(other, 'etcd_debugging_mvcc_keys_total') ?? 0) > maxKeys)) return;
      const { sampleMember } = await import('./sample-keyspace.ts');
      const estimate = await sampleMember(member.endpoint, connection, signal);
      current.result = estimate && { ...estimate, inUseBytes };
    },
    report: () => last?.result && { keyspace: last.result },
  };
}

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
