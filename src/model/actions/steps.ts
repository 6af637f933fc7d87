import { formatBytes, formatDuration, formatInteger, joinNames } from '../../util/format.ts';
import { blocked, type GuardResult, notChecked, passed } from '../core/guard.ts';
import { timings } from '../core/timings.ts';
import { pickSuccessor } from '../maintenance/successor.ts';
import { isCaughtUp } from '../maintenance/voter-problems.ts';
import { formatAlarm, formatAlarmTypes, isAlarmActive } from '../view/alarms.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView } from '../view/view.ts';
import type {
  CompactStep,
  CompareStep,
  DefragmentStep,
  DisarmStep,
  GrowthStep,
  MoveLeaderStep,
  PlanStep,
  ReleaseStep,
  SnapshotStep,
  TryWriteStep,
  WaitForRestartStep,
  WaitUntilSafeStep,
} from './plan.ts';
import {
  checkChange,
  checkDisarm,
  checkTransfer,
  describeLagging,
  findLeaderBlocker,
  findTransferObstacle,
} from './preconditions.ts';
import {
  explainRemainingAlarm,
  formatDbSizes,
  isRescued,
  listDisarmable,
  listFullMembers,
  shouldDefragment,
} from './space.ts';

/** `skip` means that the step is no longer needed. Any other result but `passed` ends the run. */
export type StepVerdict = GuardResult | { readonly kind: 'skip'; readonly reason: string };

type StepDefinition<T extends PlanStep> = {
  /** Such a step is recorded as an event, and runs only while the cluster is safe to change. */
  readonly changesCluster?: boolean | undefined;
  /** Replaces the default safety check, `checkChange`. */
  readonly guard?: ((step: T, view: ClusterView) => GuardResult) | undefined;
  /** The plan succeeds even if this step fails. */
  readonly isOptional?: boolean | undefined;
  /** A short noun phrase: "the compaction". */
  readonly name: (step: T) => string;
  /** The step's line in the printed plan. */
  readonly describe: (step: T) => string;
  /** Checks the cluster right before the step. If omitted, the step always runs. */
  readonly check?: ((step: T, view: ClusterView) => StepVerdict) | undefined;
  /** A member can be unavailable during or soon after the step, so no other run may do the same. */
  readonly isDisruptive?: boolean | undefined;
  /** Called at the end of the run. Returns a reason if the step's effect has been undone. */
  readonly findLostEffect?: ((step: T, view: ClusterView) => string | undefined) | undefined;
};

const getDefinition = (step: PlanStep) => definitions[step.kind] as StepDefinition<PlanStep>;

export const changesCluster = (step: PlanStep): boolean => getDefinition(step).changesCluster ?? false;
export const isOptionalStep = (step: PlanStep): boolean => getDefinition(step).isOptional ?? false;
export const isDisruptive = (step: PlanStep): boolean => getDefinition(step).isDisruptive ?? false;
export const isUndo = (step: PlanStep): boolean => step.kind === 'move-leader' && step.isUndo === true;
export const getStepName = (step: PlanStep): string => getDefinition(step).name(step);
export const describePlanStep = (step: PlanStep): string => getDefinition(step).describe(step);
export const findLostEffect = (step: PlanStep, view: ClusterView): string | undefined =>
  getDefinition(step).findLostEffect?.(step, view);

/** Checks that the cluster is safe to change, if the step changes it. */
export function checkStepGuard(step: PlanStep, view: ClusterView): GuardResult {
  const { changesCluster, guard = () => checkChange(view) } = getDefinition(step);
  return changesCluster ? guard(step, view) : passed;
}

export function checkStep(step: PlanStep, view: ClusterView): StepVerdict {
  const result = checkStepGuard(step, view);
  return result.kind === 'passed' ? (getDefinition(step).check?.(step, view) ?? result) : result;
}

const skip = (reason: string): StepVerdict => ({ kind: 'skip', reason });

export const compactionCaution = 'Clients that read or watch an older revision get an error and must start over.';

export const describeCompactTarget = (revision: bigint | undefined): string =>
  `compact to ${revision === undefined ? 'the latest revision' : `revision ${formatInteger(revision)}`}`;

const compact: StepDefinition<CompactStep> = {
  changesCluster: true,
  name: () => 'the compaction',
  describe: ({ revision }) => `${describeCompactTarget(revision)}, which deletes older revisions`,
  check: ({ revision, isRescue }, { revision: latest, compactRevision = 0 }) => {
    const target = revision ?? latest;
    // etcd rejects a compaction to a revision that is already compacted.
    if (isRescue || target === undefined || target > compactRevision) return passed;
    return skip(`the history is already compacted to revision ${formatInteger(compactRevision)}`);
  },
};

const defragment: StepDefinition<DefragmentStep> = {
  changesCluster: true,
  isDisruptive: true,
  name: ({ member }) => `the defragmentation of ${member.label}`,
  describe: ({ member, sizeBytes, inUseBytes, seconds, isLeader, movesLeader, condition }) => {
    const clause = condition === undefined ? '' : ` if the rule is true at that point (now ${condition.isMet})`;
    const details = [
      formatDbSizes(sizeBytes, inUseBytes),
      seconds === undefined ? '' : `its clients are blocked for about ${formatDuration(Math.max(1, seconds))}`,
      isLeader && movesLeader ? 'the leader is moved first' : '',
    ].filter((detail) => detail !== '');
    return `defragment ${member.label}${clause}${details.length === 0 ? '' : `: ${details.join('; ')}`}`;
  },
  check: ({ member, condition, isRescue }, view) => {
    const current = view.members.find(({ id }) => id === member.id);
    if (current === undefined) return skip(`${member.label} is no longer a member`);
    if (!isVoter(current)) return skip(`${member.label} is a learner, and learners reject defragmentation`);
    const sizes = formatDbSizes(current.readings.dbSizeBytes.value, current.readings.dbInUseBytes.value);
    if (isRescue && isRescued(current)) return skip(`${member.label} has room and nothing to free (${sizes})`);
    const lagging = view.members.filter((other) => isVoter(other) && !other.indirect && !isCaughtUp(other));
    if (lagging.length > 0) return blocked(describeLagging(lagging));
    if (condition === undefined) return passed;
    const isMet = shouldDefragment(current, condition, view);
    if (isMet === undefined)
      return notChecked(`the rule cannot be evaluated, because the sizes of ${member.label} are unknown`);
    return isMet ? passed : skip(`the rule is false for ${member.label} (${sizes})`);
  },
};

const moveLeader: StepDefinition<MoveLeaderStep> = {
  changesCluster: true,
  isDisruptive: true,
  guard: (step, view) => (step.isUndo ? passed : checkTransfer(view)),
  name: ({ from }) => `the leader transfer from ${from.label}`,
  describe: ({ from, to }) => `move the leader from ${from.label} to ${to?.label ?? 'the healthiest follower'}`,
  check: ({ from, to }, view) => {
    if (view.leader.id !== from.id) {
      if (to === undefined || view.leader.id === to.id) return skip(`${from.label} is no longer the leader`);
      return blocked(`the leader is now ${view.leader.name ?? 'another member'}, not ${from.label}`);
    }
    const obstacle = findTransferObstacle(view);
    if (obstacle !== undefined) return blocked(obstacle.reason, obstacle.advice);
    const target = to === undefined ? pickSuccessor(view) : view.members.find(({ id }) => id === to.id);
    const blocker = target === undefined ? 'no other voter is caught up' : findLeaderBlocker(target, view);
    return blocker === undefined ? passed : blocked(blocker);
  },
  findLostEffect: ({ to }, { leader }) =>
    to === undefined || leader.id === to.id
      ? undefined
      : `${leader.id === undefined ? 'the leader is now unknown' : `the leader is now ${leader.name ?? 'another member'}`}, not ${to.label}`,
};

const disarm: StepDefinition<DisarmStep> = {
  changesCluster: true,
  guard: ({ alarms }, view) => checkDisarm(view, alarms),
  name: () => 'disarming',
  describe: ({ alarms }) => `disarm only ${formatAlarmTypes(alarms)}`,
  check: (step, view) => {
    if (!step.alarms.some((type) => isAlarmActive(view, type)))
      return skip(`no ${step.alarms.join(' or ')} alarm is active`);
    // Space cannot be freed until CORRUPT is disarmed.
    const full = step.alarms.includes('CORRUPT') ? [] : listFullMembers(view, step);
    if (full.length > 0) return blocked(`${full.join('; ')}: the alarm would come back`);
    const hasOwn = step.alarms.some((type) => listDisarmable(view, type).length > 0);
    return hasOwn ? passed : blocked(explainRemainingAlarm(view) ?? 'no alarm can be disarmed from here');
  },
  findLostEffect: ({ alarms }, view) =>
    alarms.filter((type) => listDisarmable(view, type).length > 0).map(describeRaisedAgain)[0],
};

const describeRaisedAgain = (type: string): string => `the ${type} alarm is active again, so all writes are rejected`;

const tryWrite: StepDefinition<TryWriteStep> = {
  changesCluster: true,
  name: () => 'the test write',
  describe: () => 'write and delete a key to verify that writes work',
  findLostEffect: (_, view) => findWriteBlocker(view),
};

function findWriteBlocker({ alarms, quorum }: ClusterView): string | undefined {
  if (isAlarmActive({ alarms }, 'NOSPACE')) return describeRaisedAgain('NOSPACE');
  if (alarms[0] !== undefined) return `${formatAlarm(alarms[0])} is now active, so writes are rejected`;
  return quorum.state === 'lost' ? 'quorum is lost, so writes fail' : undefined;
}

// The following steps do not change the cluster, so they run in any cluster state.

const compare: StepDefinition<CompareStep> = {
  name: () => 'the data comparison',
  describe: () => 'compare the data of all voters and stop if it differs (each reads its database once)',
};

const growth: StepDefinition<GrowthStep> = {
  isOptional: true,
  name: () => 'the search for writers',
  describe: ({ seconds }) =>
    `watch writes for ${formatDuration(seconds)} to see who will fill it again and when (without a local WAL, one member sends all writes)`,
};

const waitUntilSafe: StepDefinition<WaitUntilSafeStep> = {
  isDisruptive: true,
  name: ({ member }) => `the wait until ${member.label} is safe to take down`,
  describe: ({ member: { label }, seconds, allowsLeader, canMoveLeader, ignoredReasons }) => {
    // All steps of the run share the timeout.
    const limit = `(${formatDuration(seconds)} at most, in total${ignoredReasons ? `; ignoring ${joinNames(ignoredReasons)}` : ''})`;
    if (allowsLeader) return `wait until the others keep quorum without ${label} ${limit}`;
    return `wait until ${label} is safe to take down ${limit}${canMoveLeader ? '; if it is the leader by then, move the leader' : ''}`;
  },
};

const waitForRestart: StepDefinition<WaitForRestartStep> = {
  name: ({ member }) => `the wait for ${member.label}`,
  describe: ({ member, seconds, hasExplicitTimeout }) => {
    const early = hasExplicitTimeout
      ? ''
      : `, or ${formatDuration(timings.rebootSeconds)} if it stays up or its node does not follow`;
    return `wait until ${member.label} has restarted and caught up (${formatDuration(seconds)} at most${early})`;
  },
};

const release: StepDefinition<ReleaseStep> = {
  name: ({ member }) => `the release of the lock for ${member.label}`,
  describe: ({ member }) => `release the maintenance lock: ${member.label} stays up`,
};

const snapshot: StepDefinition<SnapshotStep> = {
  name: ({ member }) => `the snapshot of ${member.label}`,
  describe: ({ member, file, bytes }) =>
    `write a snapshot of ${member.label}${bytes === undefined ? '' : ` (${formatBytes(bytes)})`} to ${file ?? 'standard output'}`,
};

const definitions: { readonly [Kind in PlanStep['kind']]: StepDefinition<Extract<PlanStep, { kind: Kind }>> } = {
  compact,
  defragment,
  'move-leader': moveLeader,
  compare,
  disarm,
  'try-write': tryWrite,
  growth,
  ready: waitUntilSafe,
  back: waitForRestart,
  release,
  snapshot,
};
