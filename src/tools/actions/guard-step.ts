import type { MemberWatch } from '../../collector/poll/watch-members.ts';
import type { ActionEvent } from '../../model/actions/outcome.ts';
import type { PlanStep } from '../../model/actions/plan.ts';
import { changesCluster, checkStepGuard, isUndo } from '../../model/actions/steps.ts';
import { blocked, type GuardResult, notChecked, passed } from '../../model/core/guard.ts';
import { describeWriteFailures, findVoterProblem } from '../../model/maintenance/voter-problems.ts';
import { isVoter } from '../../model/view/quorum.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { type StepContext, toProgress } from './action-context.ts';
import { sampleUntil } from './watch-cluster.ts';
import { applyProbe, probeWrites } from './write-probe.ts';

type GuardContext = Pick<StepContext, 'lock' | 'writer' | 'deadlineMs'> & {
  readonly watch: Pick<MemberWatch, 'sampleNow'>;
  readonly clusterId: string | undefined;
};

/**
 * Takes the lock and runs the write test before a step that changes the cluster. The caller still has to check the
 * cluster's state. The `ready` step runs both guards itself, once its gate is open.
 */
export async function* guardStep(step: PlanStep, context: GuardContext): AsyncGenerator<ActionEvent, GuardResult> {
  if (!changesCluster(step)) return passed;
  const { lock, watch, clusterId } = context;
  const leader = await sampleUntil(watch, (view) => checkLeader(view, clusterId), isSettled);
  if (leader.value.kind !== 'passed') return leader.value;
  // The step that is undone has possibly left a voter that fails the write test.
  if (isUndo(step)) return lock.tryAcquire(step);
  const locked = yield* lock.acquire(step);
  if (locked.kind !== 'passed') return locked;
  yield toProgress('checking that all members store writes');
  // A voter that is missing now would be left out of the test, and could be back when the step starts.
  const checkMembers = (view: ClusterView): GuardResult => {
    const result = checkLeader(view, clusterId);
    return result.kind === 'passed' ? checkStepGuard(step, view) : result;
  };
  const { view, value: members } = await sampleUntil(watch, checkMembers, ({ kind }) => kind === 'passed');
  if (members.kind !== 'passed') return members;
  const probe = await probeWrites(view.members, context);
  return checkWrites(applyProbe(view, probe), probe.size);
}

const isSettled = ({ kind }: GuardResult): boolean => kind !== 'not-checked';

/** The user has agreed to changes in one cluster only, and an address can lead to another one by now. */
export function checkSameCluster(view: ClusterView, clusterId: string | undefined): GuardResult {
  if (view.clusterId === undefined) return notChecked('all members are unreachable');
  return view.clusterId === clusterId ? passed : blocked(`a different cluster is responding now: ${view.clusterId}`);
}

function checkLeader(view: ClusterView, clusterId: string | undefined): GuardResult {
  const result = checkSameCluster(view, clusterId);
  if (result.kind !== 'passed' || view.leader.id !== undefined) return result;
  return notChecked('no leader is known, so the maintenance lock cannot be checked and writes cannot be tested');
}

/** A voter that is known to be slow or lagging can miss the deadline, as long as another one passes. */
function checkWrites({ members }: ClusterView, testedCount: number): GuardResult {
  if (testedCount === 0) return notChecked('no voter can be queried for a write test');
  const failed = members.filter((member) => isVoter(member) && member.writeError !== undefined);
  const isTolerable = failed.length < testedCount && failed.every((member) => findVoterProblem(member)?.isMinor);
  return isTolerable ? passed : blocked(describeWriteFailures(failed));
}
