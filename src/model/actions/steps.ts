import { formatBytes, formatDuration, formatInteger } from '../basics/format.ts';
import { pickSuccessor } from '../maintenance/successor.ts';
import { isInStep, whyUnfit } from '../maintenance/voter-problems.ts';
import { alarmsNamed, alarmText, isOn } from '../view/alarms.ts';
import { hasIssue } from '../view/member-state.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView } from '../view/view.ts';
import { behindText, whyNotDisarm, whyNotLeader, whyNotNow } from './members.ts';
import type {
  BackStep,
  CompactStep,
  CompareStep,
  ContentsStep,
  DefragmentStep,
  DisarmStep,
  GrowthStep,
  MoveLeaderStep,
  NoPlan,
  PlanStep,
  ReadyStep,
  ReleaseStep,
  SnapshotStep,
  TryWriteStep,
} from './plan.ts';
import { isDue, isFullOfData, sizesText, stillFull } from './room.ts';

const getDefinition = (step: PlanStep) => definitions[step.kind] as StepDefinition<PlanStep>;

export const changesCluster = (step: PlanStep): boolean => getDefinition(step).changes ?? false;
export const isOptional = (step: PlanStep): boolean => getDefinition(step).optional ?? false;
export const takesAway = (step: PlanStep): boolean => getDefinition(step).takesAway ?? false;
/** Whether the step relies on the other members being able to store writes. */
export const needsOthers = (step: PlanStep): boolean => changesCluster(step) || takesAway(step);
export const stepName = (step: PlanStep): string => getDefinition(step).name(step);
export const planStepText = (step: PlanStep): string => getDefinition(step).says(step);
/** Whether the step's effect can be checked again later. */
export const canBeLost = (step: PlanStep): boolean => getDefinition(step).lost !== undefined;
export const lostEffect = (step: PlanStep, view: ClusterView): string | undefined =>
  getDefinition(step).lost?.(step, view);

export function stepVerdict(step: PlanStep, view: ClusterView): StepVerdict {
  const { changes, whyNot = () => whyNotNow(view), verdict } = getDefinition(step);
  const blocker = changes ? whyNot(step, view) : undefined;
  return blocker === undefined ? (verdict?.(step, view) ?? proceed) : stop(blocker.because);
}

/** `skip` means that the step is no longer needed. `stop` means that it and all later steps are unsafe. */
export type StepVerdict =
  | { readonly go: 'on' }
  | { readonly go: 'skip'; readonly because: string }
  | { readonly go: 'stop'; readonly because: string };

type StepDefinition<T extends PlanStep> = {
  /** Such a step is recorded as an event, and runs only while the cluster is safe to change. */
  readonly changes?: boolean | undefined;
  /** Replaces the default safety check, `findChangeBlocker`. */
  readonly whyNot?: ((step: T, view: ClusterView) => NoPlan | undefined) | undefined;
  /** The plan succeeds even if this step fails. */
  readonly optional?: boolean | undefined;
  /** A short noun phrase: "the compaction". */
  readonly name: (step: T) => string;
  /** The step's line in the printed plan. */
  readonly says: (step: T) => string;
  /** Checks the cluster right before the step. If omitted, the step always runs. */
  readonly verdict?: ((step: T, view: ClusterView) => StepVerdict) | undefined;
  /** A member can be unavailable during or soon after the step, so no other run may do the same. */
  readonly takesAway?: boolean | undefined;
  /** Called at the end of the run. Returns a reason if the step's effect has been undone. */
  readonly lost?: ((step: T, view: ClusterView) => string | undefined) | undefined;
};

const proceed: StepVerdict = { go: 'on' };
const skip = (reason: string): StepVerdict => ({ go: 'skip', because: reason });
export const stop = (reason: string): StepVerdict => ({ go: 'stop', because: reason });

const compact: StepDefinition<CompactStep> = {
  changes: true,
  name: () => 'the compaction',
  says: ({ revision }) =>
    `compact to ${revision === undefined ? 'the latest revision' : `revision ${formatInteger(revision)}`}, which deletes older revisions`,
  verdict: ({ revision }, { revision: latest, compactRevision = 0 }) => {
    const target = revision ?? latest;
    // etcd rejects a compaction to a revision that is already compacted.
    if (target === undefined || target > compactRevision) return proceed;
    return skip(`the history is already compacted to revision ${formatInteger(compactRevision)}`);
  },
};

const defragment: StepDefinition<DefragmentStep> = {
  changes: true,
  takesAway: true,
  name: ({ member }) => `the defragmentation of ${member.label}`,
  says: ({ member, sizeBytes, inUseBytes, seconds, leads, handsOver, due }) => {
    const condition = due === undefined ? '' : ` if the rule is true at that point (now ${due.now ? 'true' : 'false'})`;
    const facts = [
      sizesText(sizeBytes, inUseBytes),
      seconds === undefined ? '' : `its clients are blocked for about ${formatDuration(Math.max(1, seconds))}`,
      leads && handsOver ? 'the leader is moved first' : '',
    ].filter((fact) => fact !== '');
    return `defragment ${member.label}${condition}${facts.length === 0 ? '' : `: ${facts.join('; ')}`}`;
  },
  verdict: ({ member, due, needsRoom }, view) => {
    const current = view.members.find(({ id }) => id === member.id);
    if (current === undefined) return skip(`${member.label} is no longer a member`);
    if (!isVoter(current)) return skip(`${member.label} is a learner, and learners reject defragmentation`);
    const voters = view.members.filter(isVoter);
    const behind = voters.filter((voter) => !isInStep(voter));
    if (behind.length > 0) return stop(behindText(behind));
    // All voters hold the same data, but some may not have accounted for the compaction yet.
    if (needsRoom && voters.every(isFullOfData))
      return stop(
        `the live data of ${member.label} fills its quota: delete unneeded keys, or raise --quota-backend-bytes`,
      );
    if (due === undefined) return proceed;
    const isTrue = isDue(current, due, view);
    const sizes = sizesText(current.readings.dbSizeBytes.value, current.readings.dbInUseBytes.value);
    if (isTrue === undefined)
      return stop(`the rule cannot be evaluated, because the sizes of ${member.label} are unknown`);
    return isTrue ? proceed : skip(`the rule is false for ${member.label} (${sizes})`);
  },
  lost: ({ member }, { members }) => {
    const current = members.find(({ id }) => id === member.id);
    // Another run may be defragmenting the member by now.
    return current === undefined || hasIssue(current, 'defragmenting') ? undefined : whyUnfit(current);
  },
};

const moveLeader: StepDefinition<MoveLeaderStep> = {
  changes: true,
  takesAway: true,
  name: ({ from }) => `the leader transfer from ${from.label}`,
  says: ({ from, to }) => `move the leader from ${from.label} to ${to?.label ?? 'the healthiest follower'}`,
  verdict: ({ from, to }, view) => {
    if (view.leader.id !== from.id) {
      if (to === undefined || view.leader.id === to.id) return skip(`${from.label} is no longer the leader`);
      return stop(`the leader is now ${view.leader.name ?? 'another member'}, not ${from.label}`);
    }
    const target = to === undefined ? pickSuccessor(view) : view.members.find(({ id }) => id === to.id);
    const blocker = target === undefined ? 'no other voter is caught up' : whyNotLeader(target, view);
    return blocker === undefined ? proceed : stop(blocker);
  },
  lost: ({ to }, { leader }) =>
    to === undefined || leader.id === to.id
      ? undefined
      : `${leader.id === undefined ? 'the leader is now unknown' : `the leader is now ${leader.name ?? 'another member'}`}, not ${to.label}`,
};

const disarm: StepDefinition<DisarmStep> = {
  changes: true,
  whyNot: ({ alarms }, view) => whyNotDisarm(view, alarms),
  name: () => 'disarming',
  says: ({ alarms }) => `disarm only ${alarmsNamed(alarms)}`,
  verdict: (step, view) => {
    if (!step.alarms.some((type) => isOn(view, type))) return skip(`no ${step.alarms.join(' or ')} alarm is active`);
    // Space cannot be freed until CORRUPT is disarmed.
    const full = step.alarms.includes('CORRUPT') ? [] : stillFull(view, step);
    return full.length === 0 ? proceed : stop(`${full.join('; ')}: the alarm would come back`);
  },
  lost: ({ alarms }, view) => alarms.filter((type) => isOn(view, type)).map(describeRaisedAgain)[0],
};

const describeRaisedAgain = (type: string): string => `the ${type} alarm is active again, so all writes are rejected`;

const tryWrite: StepDefinition<TryWriteStep> = {
  changes: true,
  name: () => 'the test write',
  says: () => 'write and delete a key to verify that writes work',
  lost: (_, view) => findWriteBlocker(view),
};

function findWriteBlocker({ alarms, quorum }: ClusterView): string | undefined {
  if (isOn({ alarms }, 'NOSPACE')) return describeRaisedAgain('NOSPACE');
  if (alarms[0] !== undefined) return `${alarmText(alarms[0])} is now active, so writes are rejected`;
  return quorum.state === 'lost' ? 'quorum is lost, so writes fail' : undefined;
}

// The following steps do not change the cluster, so they run in any cluster state.

const compare: StepDefinition<CompareStep> = {
  name: () => 'the data comparison',
  says: () => 'compare the data of all voters and stop if it differs (each reads its database once)',
};

const contents: StepDefinition<ContentsStep> = {
  optional: true,
  name: () => 'the key count',
  says: () => 'count the keys, to see what fills the database',
};

const growth: StepDefinition<GrowthStep> = {
  optional: true,
  name: () => 'the search for writers',
  says: ({ seconds }) =>
    `watch writes for ${formatDuration(seconds)} to see who will fill it again and when (without a local WAL, one member sends all writes)`,
};

const ready: StepDefinition<ReadyStep> = {
  takesAway: true,
  name: ({ member }) => `the wait until ${member.label} is safe to take down`,
  says: ({ member, seconds, mayLead }) =>
    `wait until ${mayLead ? `the others keep quorum without ${member.label}` : `${member.label} is safe to take down and the others are caught up`} (${formatDuration(seconds)} at most)`,
};

const back: StepDefinition<BackStep> = {
  name: ({ member }) => `the wait for ${member.label}`,
  says: ({ member, seconds }) =>
    `wait until ${member.label} has restarted and caught up (${formatDuration(seconds)} at most)`,
};

const release: StepDefinition<ReleaseStep> = {
  name: ({ member }) => `the release of the lock for ${member.label}`,
  says: ({ member }) => `release the maintenance lock: ${member.label} stays up`,
};

const snapshot: StepDefinition<SnapshotStep> = {
  name: ({ member }) => `the snapshot of ${member.label}`,
  says: ({ member, file, bytes }) =>
    `write a snapshot of ${member.label}${bytes === undefined ? '' : ` (${formatBytes(bytes)})`} to ${file ?? 'standard output'}`,
  verdict: ({ member }, { members }) => {
    const current = members.find(({ id }) => id === member.id);
    return current === undefined || current.access === 'down' ? stop(`${member.label} is unreachable`) : proceed;
  },
};

const definitions: { readonly [Kind in PlanStep['kind']]: StepDefinition<Extract<PlanStep, { kind: Kind }>> } = {
  compact,
  defragment,
  'move-leader': moveLeader,
  compare,
  disarm,
  'try-write': tryWrite,
  contents,
  growth,
  ready,
  back,
  release,
  snapshot,
};
