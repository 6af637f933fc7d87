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
    `compact to ${revision === undefined ? 'the latest revision' : `revision ${formatInteger(revision)}`}: what older revisions hold is removed`,
  verdict: ({ revision }, { revision: latest, compactRevision = 0 }) => {
    const wanted = revision ?? latest;
    // etcd refuses to do it again.
    if (wanted === undefined || wanted > compactRevision) return on;
    return skip(`it is compacted to revision ${formatInteger(compactRevision)} already`);
  },
};

const defragment: StepKind<DefragmentStep> = {
  changes: true,
  takesAway: true,
  name: ({ member }) => `the defragmentation of ${member.label}`,
  says: ({ member, sizeBytes, inUseBytes, seconds, leads, handsOver, due }) => {
    const condition = due === undefined ? '' : ` if the rule is true then (now it is ${due.now ? 'true' : 'false'})`;
    const facts = [
      sizesText(sizeBytes, inUseBytes),
      seconds === undefined ? '' : `its clients wait for about ${formatDuration(Math.max(1, seconds))}`,
      leads && handsOver ? 'before, another voter takes the leadership' : '',
    ].filter((fact) => fact !== '');
    return `defragment ${member.label}${condition}${facts.length === 0 ? '' : `: ${facts.join('; ')}`}`;
  },
  verdict: ({ member, due, needsRoom }, view) => {
    const now = view.members.find(({ id }) => id === member.id);
    if (now === undefined) return skip(`${member.label} is no member any more`);
    if (!isVoter(now)) return skip(`${member.label} is a learner, and those refuse it`);
    const voters = view.members.filter(isVoter);
    const behind = voters.filter((one) => !isInStep(one));
    if (behind.length > 0) return stop(behindText(behind));
    // All have the same data. One alone may not count yet what the compaction has freed.
    if (needsRoom && voters.every(isFullOfData))
      return stop(
        `the data of ${member.label} alone fills its quota: delete what is not needed, or raise --quota-backend-bytes`,
      );
    if (due === undefined) return on;
    const isTrue = isDue(now, due, view);
    const sizes = sizesText(now.readings.dbSizeBytes.value, now.readings.dbInUseBytes.value);
    if (isTrue === undefined)
      return stop(`the sizes of ${member.label} are not known, and so not whether the rule is true`);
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
  name: ({ from }) => `the move of the leader from ${from.label}`,
  says: ({ from, to }) => `move the leader from ${from.label} to ${to?.label ?? 'the fittest of the others'}`,
  verdict: ({ from, to }, view) => {
    if (view.leader.id !== from.id) {
      if (to === undefined || view.leader.id === to.id) return skip(`${from.label} leads no more`);
      return stop(`by now ${view.leader.name ?? 'another member'} leads, and not ${from.label}`);
    }
    const target = to === undefined ? pickSuccessor(view) : view.members.find(({ id }) => id === to.id);
    const unfit = target === undefined ? 'no other voter is in step' : whyNotLeader(target, view);
    return unfit === undefined ? on : stop(unfit);
  },
  lost: ({ to }, { leader }) =>
    to === undefined || leader.id === to.id
      ? undefined
      : `${leader.id === undefined ? 'no leader is known by now' : `by now ${leader.name ?? 'another member'} leads`}, and not ${to.label}`,
};

const disarm: StepKind<DisarmStep> = {
  changes: true,
  whyNot: ({ alarms }, view) => whyNotDisarm(view, alarms),
  name: () => 'the end of the alarm',
  says: ({ alarms }) => `end ${alarmsNamed(alarms)}, and no other one`,
  verdict: (step, view) => {
    if (!step.alarms.some((type) => isOn(view, type))) return skip(`no alarm ${step.alarms.join(' or ')} is on`);
    // No room can be made before CORRUPT has ended.
    const full = step.alarms.includes('CORRUPT') ? [] : stillFull(view, step);
    return full.length === 0 ? on : stop(`${full.join('; ')}: the alarm would soon be back`);
  },
  lost: ({ alarms }, view) => alarms.filter((type) => isOn(view, type)).map(onAgain)[0],
};

const onAgain = (type: string): string => `the alarm ${type} is on again: every write is refused`;

const tryWrite: StepKind<TryWriteStep> = {
  changes: true,
  name: () => 'the test write',
  says: () => 'write a key and remove it again, to see that writes work',
  lost: (_, view) => whyNoWrites(view),
};

function whyNoWrites({ alarms, quorum }: ClusterView): string | undefined {
  if (isOn({ alarms }, 'NOSPACE')) return onAgain('NOSPACE');
  if (alarms[0] !== undefined) return `${alarmText(alarms[0])} is on by now: writes are refused`;
  return quorum.state === 'lost' ? 'there is no quorum any more: no write works' : undefined;
}

// These steps change nothing in the cluster, so that they are done whatever its state is.

const compare: StepKind<CompareStep> = {
  name: () => 'the comparison of the data',
  says: () => 'compare the data of all voters, and stop unless it is the same: each reads its database once',
};

const contents: StepKind<ContentsStep> = {
  optional: true,
  name: () => 'the count of the keys',
  says: () => 'count the keys, to see what fills the database',
};

const growth: StepKind<GrowthStep> = {
  optional: true,
  name: () => 'the look at what is written',
  says: ({ seconds }) =>
    `watch for ${formatDuration(seconds)} what is written, to see who will fill it again and when; without a log on this host one member sends all writes for it`,
};

const ready: StepKind<ReadyStep> = {
  takesAway: true,
  name: ({ member }) => `the wait until ${member.label} can be taken down`,
  says: ({ member, seconds, mayLead }) =>
    `wait until ${mayLead ? `the others can do without ${member.label}` : `${member.label} can be taken down: the others have to be in step`} (${formatDuration(seconds)} at most)`,
};

const back: StepKind<BackStep> = {
  name: ({ member }) => `the wait for ${member.label}`,
  says: ({ member, seconds }) =>
    `wait until ${member.label} has been down and is in step again (${formatDuration(seconds)} at most)`,
};

const release: StepKind<ReleaseStep> = {
  name: ({ member }) => `the release of ${member.label}`,
  says: ({ member }) => `let others be treated again: ${member.label} is not taken down`,
};

const snapshot: StepKind<SnapshotStep> = {
  name: ({ member }) => `the snapshot of ${member.label}`,
  says: ({ member, file, bytes }) =>
    `write a snapshot of ${member.label}${bytes === undefined ? '' : ` (${formatBytes(bytes)})`} to ${file ?? 'standard output'}`,
  verdict: ({ member }, { members }) => {
    const now = members.find(({ id }) => id === member.id);
    return now === undefined || now.access === 'down' ? stop(`${member.label} does not answer`) : on;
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
