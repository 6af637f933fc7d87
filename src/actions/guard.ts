import type { MemberWatch } from '../collector/poll/watch-members.ts';
import type { MemberClients } from '../collector/wire/member-clients.ts';
import type { ActionEvent } from '../model/actions/outcome.ts';
import type { PlanStep } from '../model/actions/plan.ts';
import { changesCluster, needsOthers } from '../model/actions/steps.ts';
import { committedIndex } from '../model/history/log-progress.ts';
import { isUnavailable } from '../model/view/member-state.ts';
import { isVoter } from '../model/view/quorum.ts';
import type { ClusterView } from '../model/view/view.ts';
import { errorMessage } from '../text/errors.ts';
import { progress, type StepContext } from './action-context.ts';
import { lookUntil } from './watch-cluster.ts';

type GuardContext = Pick<StepContext, 'lock' | 'writer' | 'deadlineMs'> & {
  readonly watch: Pick<MemberWatch, 'now'>;
  readonly look: () => Promise<ClusterView>;
  readonly clusterId: string | undefined;
};

/** Takes the lock and shows who stores writes. Returns why a step must not begin, or undefined if only the cluster's state can forbid it. */
export async function* guardStep(
  step: PlanStep,
  context: GuardContext,
): AsyncGenerator<ActionEvent, string | undefined> {
  const { watch, look, lock, writer, clusterId, deadlineMs } = context;
  if (!needsOthers(step) && step.kind !== 'back') return undefined;
  const seen = await look();
  // The user has agreed to changes in one cluster only.
  if (seen.clusterId !== clusterId || seen.leader.id === undefined) return undefined;
  const obstacle = yield* lock.acquire(step);
  // The ready step runs its own probe, immediately before its yes.
  if (obstacle !== undefined || !changesCluster(step)) return obstacle;
  yield progress('checking that all members store writes');
  return passEntry(watch, await look(), writer, deadlineMs);
}

/**
 * Passes an entry that changes nothing through the log, and looks until the voters that answer have it: one whose disk hangs looks like the
 * others as long as nothing is written. Gives why no entry is committed; a voter that does not get it stands still in the next look.
 */
async function passEntry(
  watch: Pick<MemberWatch, 'now'>,
  view: ClusterView,
  writer: MemberClients['writer'],
  deadlineMs: number,
): Promise<string | undefined> {
  if (view.leader.id === undefined) return undefined;
  try {
    await writer(view.leader.id).passEntry(deadlineMs);
  } catch (error) {
    return `writes are not being committed: ${errorMessage(error)}`;
  }
  let wanted: number | undefined;
  const indexes = ({ members }: ClusterView) =>
    members.filter((one) => isVoter(one) && !isUnavailable(one)).map(({ sample }) => committedIndex(sample) ?? 0);
  await lookUntil(watch, indexes, (all) => {
    wanted ??= Math.max(...all);
    return Math.min(...all) >= wanted;
  });
  return undefined;
}
