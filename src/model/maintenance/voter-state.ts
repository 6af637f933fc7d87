import { formatDuration, formatValue, namesOf } from '../basics/format.ts';
import { getOrCreate } from '../basics/get-or-create.ts';
import { activeLinks } from '../causes/evidence.ts';
import { isLearner, lacksAddress, refusesAll, seesLeader } from '../sample/access.ts';
import { isOn } from '../view/alarms.ts';
import { standsStill } from '../view/health.ts';
import { isRebooting } from '../view/reboots.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** Voters have a part in the quorum, also those that were added and have never started. */
export const isVoter = ({ sample }: MemberView): boolean => !isLearner(sample);

/** One thing that keeps a voter from being sound. */
type Problem = {
  readonly holds: (member: MemberView, view: ClusterView) => boolean;
  /** Stands behind the name of the voter. */
  readonly text: (member: MemberView) => string;
  /** Whether it can end without anybody's help. */
  readonly passes: (member: MemberView, view: ClusterView) => boolean;
};

const always = () => true;
const never = () => false;
/** A host that reboots is back within this time. */
const restartSeconds = 300;
/** A voter that was seen to answer may only be restarting; one that never did is down for good, as far as one can tell. */
const mayComeBack = (member: MemberView, view: ClusterView): boolean =>
  isRebooting(view, member) || (member.ageSeconds !== undefined && member.ageSeconds < restartSeconds);

/** A disk that stops for a moment goes on within this time. */
const passingSeconds = 30;

/** ★ Why a voter does not do its part: nothing is changed in the cluster meanwhile. A full database is no reason: it is what actions mend. */
const absences = [
  { holds: ({ role }) => role === 'unstarted', text: () => 'has never started', passes: never },
  { holds: ({ health }) => health === 'DEFRAG', text: () => 'is being defragmented', passes: always },
  { holds: ({ health }) => health === 'STARTING', text: () => 'waits for its peers', passes: mayComeBack },
  { holds: ({ health }) => health === 'HUNG', text: () => 'hangs', passes: mayComeBack },
  { holds: ({ sample }) => lacksAddress(sample), text: () => 'cannot be asked from here', passes: never },
  { holds: ({ access }) => access === 'down', text: () => 'does not answer', passes: mayComeBack },
  {
    holds: ({ sample }) => refusesAll(sample),
    text: ({ trouble }) => `is not measured: ${trouble}`,
    passes: never,
  },
  {
    holds: (member) => isOn(member, 'CORRUPT'),
    text: () => 'has damaged data (alarm CORRUPT)',
    passes: never,
  },
  {
    holds: standsStill,
    text: ({ readings }) =>
      `has taken no new entry for ${formatDuration(readings.standstillSeconds.value ?? 0)}, while the others go on`,
    passes: ({ readings }) => (readings.standstillSeconds.value ?? 0) < passingSeconds,
  },
  {
    holds: ({ sample }) => seesLeader(sample) === false,
    text: () => 'sees no leader',
    // The check finds it when it lasts longer than an election: then the voter is cut off.
    passes: ({ id }, { findings }) => !findings.some(({ check, subject }) => check === 'no-leader' && subject === id),
  },
] as const satisfies readonly (Problem & { holds: (member: MemberView) => boolean })[];

/** ★ What keeps a voter from being sound, and what of it is worth waiting for. The first that holds is told. */
const problems: readonly Problem[] = [
  ...absences,
  { holds: namesAnotherLeader, text: () => 'does not follow the present leader yet', passes: always },
  {
    holds: ({ health }) => health === 'SLOW',
    text: ({ readings: { walFsyncP99 } }) =>
      `is SLOW${walFsyncP99.value === undefined ? '' : ` (fsync p99 ${formatValue(walFsyncP99.value, 'seconds')})`}`,
    passes: always,
  },
  { holds: ({ health }) => health === 'LAG', text: () => 'lags behind', passes: always },
];

/** Why a voter is not sound; undefined when it is. */
export function problemOf(member: MemberView, view: ClusterView) {
  const problem = problems.find(({ holds }) => holds(member, view));
  return problem && { text: problem.text(member), passes: problem.passes(member, view) };
}

/** A voter that has not heard of the last election names the leader before it, or the same one in an older term. */
function namesAnotherLeader({ sample: { status } }: MemberView, { leader }: ClusterView): boolean {
  const term = leader.spans.at(-1)?.term;
  return status !== undefined && (status.leaderId !== leader.id || (term !== undefined && status.term !== term));
}

/** Why a member does not do its part now, with its name; undefined when it does. */
export function whyUnfit(member: MemberView): string | undefined {
  const absence = absences.find(({ holds }) => holds(member));
  return absence && `${member.label} ${absence.text(member)}`;
}

/** How many entries a member whose log moves on may be behind the others and still count as in step: members are asked a moment apart. */
export const inStepEntries = 1000;

/** How many entries a member is behind, in what it has or in what it has applied; undefined while that is not known. */
export function entriesBehind({ readings }: MemberView): number | undefined {
  const { raftIndexLag, applyBacklog } = readings;
  if (raftIndexLag.value === undefined) return undefined;
  return Math.max(raftIndexLag.value, applyBacklog.value ?? 0);
}

export const isInStep = (member: MemberView): boolean =>
  (entriesBehind(member) ?? Number.POSITIVE_INFINITY) <= inStepEntries;

/** Whether a voter lacks entries and was not seen to take one: the next seconds tell whether its log stands still. */
export const mayStandStill = ({ members }: ClusterView): boolean =>
  members.some(
    (member) =>
      isVoter(member) && member.untested && (member.readings.raftIndexLag.value ?? 0) > 0 && !standsStill(member),
  );

/**
 * Why nobody can tell whether the voters that would be left still store what they get: too little was written, so that a disk that hangs and a way
 * that loses large packets show in nothing. Undefined when enough of them were seen to store an entry.
 */
export function whyUntried(voters: readonly MemberView[], needed: number): string | undefined {
  const untried = voters.filter(({ untested }) => untested);
  if (voters.length - untried.length >= needed) return undefined;
  const [names, them] = [namesOf(untried), untried.length === 1 ? 'it' : 'they'];
  return `too little was written while ${names} ${untried.length === 1 ? 'was' : 'were'} watched to know whether ${them} would store a write`;
}

/** The voters that would follow a member if it led, itself included. */
export const followersOf = (member: MemberView, view: ClusterView): readonly MemberView[] =>
  reachedBy(
    member,
    view.members.filter((other) => isVoter(other) && whyUnfit(other) === undefined),
    view,
  );

/**
 * The voter that takes the leadership best: in step, with a connection to as many voters as there can be, not cordoned, with a disk that is not slow, and the
 * least unused space in its database, so that it does not have to be defragmented soon itself.
 */
export function fittestSuccessor(
  view: ClusterView,
  among: readonly MemberView[] = view.members,
): MemberView | undefined {
  const followers = (member: MemberView) => followersOf(member, view).length;
  const able = among.filter(
    (member) =>
      member.role === 'follower' &&
      member.id !== view.leader.id &&
      whyUnfit(member) === undefined &&
      isInStep(member) &&
      followers(member) >= view.quorum.needed,
  );
  const cordoned = ({ sample }: MemberView) => Number(sample.node?.cordoned === true);
  const unused = ({ readings }: MemberView) => (readings.dbSizeBytes.value ?? 0) - (readings.dbInUseBytes.value ?? 0);
  return able.toSorted(
    (a, b) =>
      followers(b) - followers(a) ||
      cordoned(a) - cordoned(b) ||
      Number(a.health === 'SLOW') - Number(b.health === 'SLOW') ||
      unused(a) - unused(b),
  )[0];
}

/** Of these members the one that reaches the most of them, itself included, and whom it reaches: they could elect it. */
export function largestGroup(members: readonly MemberView[], view: ClusterView): readonly MemberView[] {
  const groups = members.map((one) => reachedBy(one, members, view));
  return groups.reduce((largest, group) => (group.length > largest.length ? group : largest), []);
}

/** Those of `members` that a member is not known to be cut off from, itself included. */
export const reachedBy = (
  member: MemberView,
  members: readonly MemberView[],
  view: ClusterView,
): readonly MemberView[] => members.filter((other) => other.id === member.id || !areCutOff(member, other, view));

/** Pairs of which one has no connection to the other, or receives nothing from it. */
export const cutOffPairs = (
  members: readonly MemberView[],
  view: ClusterView,
): readonly (readonly [MemberView, MemberView])[] =>
  members.flatMap((one, at) =>
    members.slice(at + 1).flatMap((other) => (areCutOff(one, other, view) ? [[one, other] as const] : [])),
  );

const areCutOff = (one: MemberView, other: MemberView, { silentPairs = [] }: ClusterView): boolean =>
  hasNoConnection(one, other) ||
  hasNoConnection(other, one) ||
  silentPairs.some(({ from, to }) => (from === one.id && to === other.id) || (from === other.id && to === one.id));

/** The answer for each member asks about all pairs of the others. */
const withoutConnection = new WeakMap<MemberView, Map<string, boolean>>();

function hasNoConnection(member: MemberView, { id }: MemberView): boolean {
  const known = getOrCreate(withoutConnection, member, () => new Map<string, boolean>());
  return getOrCreate(known, id, () => activeLinks(member.sample, id) === 0);
}
