import {
  canAcceptWrites,
  hasNoData,
  isStatusDenied,
  isUnobservable,
  isWitnessed,
  seesLeader,
} from '../sample/access.ts';
import { countPendingProposals, findLeaderSample } from '../sample/raft-status.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import { hasCommitted, provesQuorum, type QuorumProof } from './quorum-proof.ts';
import type { ValueChange } from './store/value-changes.ts';

/** Whether etcd accepts writes. An election that fits between two samples goes unnoticed. */
export type WritesState = 'ok' | 'fail' | 'unknown';

export type WriteOutage = { readonly failedSeconds: number; readonly unknownSeconds: number };

type WritesChanges = readonly ValueChange<WritesState>[];
type WithChanges = { changes(key: 'writes'): WritesChanges };

export function deriveWritesState(sample: ClusterSample, quorum: QuorumProof, isStalled: boolean): WritesState {
  if (sample.members.every(hasNoData)) return 'unknown';
  if (!canAcceptWrites(sample) || isStalled || quorum === 'refuted') return 'fail';
  if (!provesQuorum(quorum)) return 'unknown';
  // Followers keep reporting a dead leader until their election timeout.
  const leader = findLeaderSample(sample);
  return leader && hasNoData(leader) && !isWitnessed(leader) ? 'unknown' : 'ok';
}

/**
 * Whether the leader commits, or responds while no write is waiting. Followers keep reporting one that is frozen or cut
 * off until their election timeout. Returns undefined if an idle cluster would look the same.
 */
export function isLeaderWorking(sample: ClusterSample, previous: ClusterSample | undefined): boolean | undefined {
  const leader = findLeaderSample(sample);
  const isSilent =
    leader?.statusError !== undefined && !isUnobservable(leader) && !isStatusDenied(leader) && !isWitnessed(leader);
  // If the leader has only just stopped responding, the commits can be from before that.
  const hasJustFailed = isSilent && previous?.members.some(({ id, status }) => id === leader.id && status);
  if (previous && hasCommitted(previous, sample)) return !hasJustFailed;
  if (isSilent || sample.members.filter(seesLeader).some(countPendingProposals)) return false;
  return leader?.metrics === undefined ? undefined : true;
}

export const getWritesState = (moment: WithChanges): WritesState => moment.changes('writes').at(-1)?.value ?? 'unknown';

/** Sums the time between two wall times in which writes failed or their state was unknown. */
export const measureWriteOutage = (moment: WithChanges, fromAt: number, toAt: number): WriteOutage =>
  sumWriteOutage(moment.changes('writes'), fromAt, toAt);

export function sumWriteOutage(changes: WritesChanges, fromAt: number, toAt: number): WriteOutage {
  const ms = { ok: 0, fail: 0, unknown: Math.max(0, Math.min(toAt, changes[0]?.at ?? toAt) - fromAt) };
  for (const [index, { at, value }] of changes.entries())
    ms[value] += Math.max(0, Math.min(toAt, changes[index + 1]?.at ?? toAt) - Math.max(fromAt, at));
  return { failedSeconds: ms.fail / 1000, unknownSeconds: ms.unknown / 1000 };
}

export const isDefragmenting = ({ metrics }: Pick<MemberSample, 'metrics'>): boolean =>
  metrics !== undefined && (sumSeries(metrics.set, 'etcd_disk_defrag_inflight') ?? 0) > 0;

/** The change that began the current state. Undefined if no other state is known, watched or read. */
export function findLastWritesChange(moment: WithChanges): ValueChange<WritesState> | undefined {
  const changes = moment.changes('writes');
  const index = changes.findLastIndex(({ value }) => value !== changes.at(-1)?.value);
  return index < 0 ? undefined : changes[index + 1];
}
