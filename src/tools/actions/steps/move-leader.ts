import type { MoveLeaderStep } from '../../../model/actions/plan.ts';
import { pickSuccessor } from '../../../model/maintenance/successor.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { errorMessage } from '../../../text/errors.ts';
import { getElapsedSeconds, type RunStep, StepStoppedError, toProgress } from '../action-context.ts';

const transferTimeoutMs = 15_000;
/** After a failed call, the transfer can still complete within the time of an election. */
const failureGraceMs = 5000;

/** Transfers leadership. The members' view of the leader decides success, not the call's result. */
export const runMoveLeaderStep: RunStep<MoveLeaderStep> = async function* ({ from, to, isUndo }, context) {
  const { writer, view, refresh, deadlineMs, cancelled } = context;
  const target = to ?? pickSuccessor(view);
  if (target === undefined) throw new Error('no other voter is caught up');
  yield toProgress(`moving the leader from ${from.label} to ${target.label}`);
  const started = performance.now();
  const call = writer(from.id).moveLeader(target.id, deadlineMs);
  const problem = await call.then(() => undefined, errorMessage);
  const giveUpAt = performance.now() + (problem === undefined ? transferTimeoutMs : failureGraceMs);
  const hasMoved = ({ leader: { id } }: ClusterView) =>
    to === undefined ? id !== undefined && id !== from.id : id === to.id;
  let latest = await refresh();
  while (!hasMoved(latest)) {
    if (cancelled.aborted) throw new StepStoppedError(`${target.label} is not the leader yet, but can still take over`);
    // If the old leader has stepped down, the call's error is only its wait for the target.
    if (performance.now() > giveUpAt)
      throw new Error(
        problem === undefined || latest.leader.id !== from.id
          ? `${target.label} did not become the leader`
          : `${from.label} did not transfer leadership to ${target.label}: ${problem}`,
      );
    latest = await refresh();
  }
  const seconds = getElapsedSeconds(started);
  const leader = latest.members.find(({ id }) => id === latest.leader.id) ?? target;
  return { text: `the leader moved ${isUndo ? 'back' : `from ${from.label}`} to ${leader.label}`, seconds };
};
