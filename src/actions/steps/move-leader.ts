import type { MoveLeaderStep } from '../../model/actions/plan.ts';
import { pickSuccessor } from '../../model/maintenance/successor.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { errorMessage } from '../../text/errors.ts';
import { EndedByPerson, progress, type RunStep } from '../action-context.ts';

const longestMs = 15_000;
/** For so long etcd may still hand over after a call that failed: an election. */
const longestAfterFailureMs = 5000;

/** Hands the leadership over, and waits until the members see the new leader. What they see counts, and not how the call ended. */
export const moveLeader: RunStep<MoveLeaderStep> = async function* ({ from, to }, context) {
  const { writer, view, look, deadlineMs, cancelled } = context;
  const target = to ?? pickSuccessor(view);
  if (target === undefined) throw new Error('no other voter is caught up');
  yield progress(`moving the leader from ${from.label} to ${target.label}`);
  const started = performance.now();
  const call = writer(from.id).moveLeader(target.id, deadlineMs);
  const problem = await call.then(() => undefined, errorMessage);
  const until = performance.now() + (problem === undefined ? longestMs : longestAfterFailureMs);
  const hasMoved = ({ leader: { id } }: ClusterView) =>
    to === undefined ? id !== undefined && id !== from.id : id === to.id;
  let seen = await look();
  while (!hasMoved(seen)) {
    if (cancelled.aborted) throw new EndedByPerson(`${target.label} is not the leader yet, but can still take over`);
    if (performance.now() > until)
      throw new Error(
        problem === undefined
          ? `${target.label} did not become the leader`
          : `${from.label} did not transfer leadership to ${target.label}: ${problem}`,
      );
    seen = await look();
  }
  const seconds = (performance.now() - started) / 1000;
  const leader = seen.members.find(({ id }) => id === seen.leader.id) ?? target;
  return { text: `the leader moved from ${from.label} to ${leader.label}`, seconds };
};
