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

const kindOf = (step: PlanStep) => kinds[step.kind] as StepKind<PlanStep>;

export const changesCluster = (step: PlanStep): boolean => kindOf(step).changes ?? false;
export const isOptional = (step: PlanStep): boolean => kindOf(step).optional ?? false;
export const takesAway = (step: PlanStep): boolean => kindOf(step).takesAway ?? false;
/** Whether the step relies on the others: then they have to store what is written. */
export const needsOthers = (step: PlanStep): boolean => changesCluster(step) || takesAway(step);
export const stepName = (step: PlanStep): string => kindOf(step).name(step);
export const planStepText = (step: PlanStep): string => kindOf(step).says(step);
/** Whether it can be seen later that what the step has brought about is there no more. */
export const canBeLost = (step: PlanStep): boolean => kindOf(step).lost !== undefined;
export const lostEffect = (step: PlanStep, view: ClusterView): string | undefined => kindOf(step).lost?.(step, view);

export function stepVerdict(step: PlanStep, view: ClusterView): StepVerdict {
  const { changes, whyNot = () => whyNotNow(view), verdict } = kindOf(step);
  const unfit = changes ? whyNot(step, view) : undefined;
  return unfit === undefined ? (verdict?.(step, view) ?? on) : stop(unfit.because);
}

/** Whether a step is done now. `skip`: it is not needed any more. `stop`: it would do harm, and so would those after it. */
export type StepVerdict =
  | { readonly go: 'on' }
  | { readonly go: 'skip'; readonly because: string }
  | { readonly go: 'stop'; readonly because: string };

type StepKind<One extends PlanStep> = {
  /** Whether it changes the cluster: then it stands in the events, and is done only while the cluster is as it has to be for any change. */
  readonly changes?: boolean | undefined;
  /** Why the cluster may not be changed by this step, where that differs from other changes. */
  readonly whyNot?: ((step: One, view: ClusterView) => NoPlan | undefined) | undefined;
  /** Whether the plan has reached its end also when this step has failed. */
  readonly optional?: boolean | undefined;
  /** The step in a few words, as a subject: "the compaction". */
  readonly name: (step: One) => string;
  /** The step as it stands in a plan. */
  readonly says: (step: One) => string;
  /** Looks at the cluster as it is right before the step. Without it the step is always wanted. */
  readonly verdict?: ((step: One, view: ClusterView) => StepVerdict) | undefined;
  /** Whether a member may be away meanwhile, or soon: then no other run may do the same. */
  readonly takesAway?: boolean | undefined;
  /** Looks once more at the end of the run: why what the step has brought about is there no more. Undefined when it is. */
  readonly lost?: ((step: One, view: ClusterView) => string | undefined) | undefined;
};

const on: StepVerdict = { go: 'on' };
const skip = (because: string): StepVerdict => ({ go: 'skip', because });
export const stop = (because: string): StepVerdict => ({ go: 'stop', because });

const compact: StepKind<CompactStep> = {
  changes: true,
  name: () => 'the compaction',
  says: ({ revision }) =>
    `compact to ${revision === undefined ? 'the latest revision' : `revision ${formatInteger(revision)}`}, which deletes older revisions`,
  verdict: ({ revision }, { revision: latest, compactRevision = 0 }) => {
    const wanted = revision ?? latest;
    // etcd refuses to do it again.
    if (wanted === undefined || wanted > compactRevision) return on;
    return skip(`the history is already compacted to revision ${formatInteger(compactRevision)}`);
  },
};

const defragment: StepKind<DefragmentStep> = {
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
    const now = view.members.find(({ id }) => id === member.id);
    if (now === undefined) return skip(`${member.label} is no longer a member`);
    if (!isVoter(now)) return skip(`${member.label} is a learner, and learners reject defragmentation`);
    const voters = view.members.filter(isVoter);
    const behind = voters.filter((one) => !isInStep(one));
    if (behind.length > 0) return stop(behindText(behind));
    // All have the same data. One alone may not count yet what the compaction has freed.
    if (needsRoom && voters.every(isFullOfData))
      return stop(
        `the live data of ${member.label} fills its quota: delete unneeded keys, or raise --quota-backend-bytes`,
      );
    if (due === undefined) return on;
    const isTrue = isDue(now, due, view);
    const sizes = sizesText(now.readings.dbSizeBytes.value, now.readings.dbInUseBytes.value);
    if (isTrue === undefined)
      return stop(`the rule cannot be evaluated, because the sizes of ${member.label} are unknown`);
    return isTrue ? on : skip(`the rule is false for ${member.label} (${sizes})`);
  },
  lost: ({ member }, { members }) => {
    const now = members.find(({ id }) => id === member.id);
    // Somebody else may defragment it by then.
    return now === undefined || hasIssue(now, 'defragmenting') ? undefined : whyUnfit(now);
  },
};

const moveLeader: StepKind<MoveLeaderStep> = {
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
    const unfit = target === undefined ? 'no other voter is caught up' : whyNotLeader(target, view);
    return unfit === undefined ? on : stop(unfit);
  },
  lost: ({ to }, { leader }) =>
    to === undefined || leader.id === to.id
      ? undefined
      : `${leader.id === undefined ? 'the leader is now unknown' : `the leader is now ${leader.name ?? 'another member'}`}, not ${to.label}`,
};

const disarm: StepKind<DisarmStep> = {
  changes: true,
  whyNot: ({ alarms }, view) => whyNotDisarm(view, alarms),
  name: () => 'disarming',
  says: ({ alarms }) => `disarm only ${alarmsNamed(alarms)}`,
  verdict: (step, view) => {
    if (!step.alarms.some((type) => isOn(view, type))) return skip(`no ${step.alarms.join(' or ')} alarm is active`);
    // No room can be made before CORRUPT has ended.
    const full = step.alarms.includes('CORRUPT') ? [] : stillFull(view, step);
    return full.length === 0 ? on : stop(`${full.join('; ')}: the alarm would come back`);
  },
  lost: ({ alarms }, view) => alarms.filter((type) => isOn(view, type)).map(onAgain)[0],
};

const onAgain = (type: string): string => `the ${type} alarm is active again, so all writes are rejected`;

const tryWrite: StepKind<TryWriteStep> = {
  changes: true,
  name: () => 'the test write',
  says: () => 'write and delete a key to verify that writes work',
  lost: (_, view) => whyNoWrites(view),
};

function whyNoWrites({ alarms, quorum }: ClusterView): string | undefined {
  if (isOn({ alarms }, 'NOSPACE')) return onAgain('NOSPACE');
  if (alarms[0] !== undefined) return `${alarmText(alarms[0])} is now active, so writes are rejected`;
  return quorum.state === 'lost' ? 'quorum is lost, so writes fail' : undefined;
}

// These steps change nothing in the cluster, so that they are done whatever its state is.

const compare: StepKind<CompareStep> = {
  name: () => 'the data comparison',
  says: () => 'compare the data of all voters and stop if it differs (each reads its database once)',
};

const contents: StepKind<ContentsStep> = {
  optional: true,
  name: () => 'the key count',
  says: () => 'count the keys, to see what fills the database',
};

const growth: StepKind<GrowthStep> = {
  optional: true,
  name: () => 'the search for writers',
  says: ({ seconds }) =>
    `watch writes for ${formatDuration(seconds)} to see who will fill it again and when (without a local WAL, one member sends all writes)`,
};

const ready: StepKind<ReadyStep> = {
  takesAway: true,
  name: ({ member }) => `the wait until ${member.label} is safe to take down`,
  says: ({ member, seconds, mayLead }) =>
    `wait until ${mayLead ? `the others keep quorum without ${member.label}` : `${member.label} is safe to take down and the others are caught up`} (${formatDuration(seconds)} at most)`,
};

const back: StepKind<BackStep> = {
  name: ({ member }) => `the wait for ${member.label}`,
  says: ({ member, seconds }) =>
    `wait until ${member.label} has restarted and caught up (${formatDuration(seconds)} at most)`,
};

const release: StepKind<ReleaseStep> = {
  name: ({ member }) => `the release of the lock for ${member.label}`,
  says: ({ member }) => `release the maintenance lock: ${member.label} stays up`,
};

const snapshot: StepKind<SnapshotStep> = {
  name: ({ member }) => `the snapshot of ${member.label}`,
  says: ({ member, file, bytes }) =>
    `write a snapshot of ${member.label}${bytes === undefined ? '' : ` (${formatBytes(bytes)})`} to ${file ?? 'standard output'}`,
  verdict: ({ member }, { members }) => {
    const now = members.find(({ id }) => id === member.id);
    return now === undefined || now.access === 'down' ? stop(`${member.label} is unreachable`) : on;
  },
};

/** ★ The kinds of steps: what is said of each, and when it may be done. */
const kinds: { readonly [Kind in PlanStep['kind']]: StepKind<Extract<PlanStep, { kind: Kind }>> } = {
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
