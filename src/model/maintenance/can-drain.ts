import { memoizeRecent } from '../../util/collections.ts';
import { formatDuration, joinLabels, joinNames } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { type Commands, createCommands } from '../commands/commands.ts';
import type { DistributionId } from '../commands/distributions.ts';
import type { ConnectionSettings } from '../commands/etcdctl.ts';
import type { Refusal } from '../core/gate-result.ts';
import { listForms, type Message, withDetails } from '../core/message.ts';
import type { IgnorableReason } from '../core/option-values.ts';
import { isPresent, type Step } from '../core/step.ts';
import type { Facts } from '../view/facts.ts';
import { isUnavailable } from '../view/members/member-state.ts';
import { selectMembersByName } from '../view/members/members.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import type { DrainContext } from './condition.ts';
import { isDoubt } from './condition-text.ts';
import {
  type CheckedCondition,
  checkDrainConditions,
  createDrainContext,
  findIgnorableReason,
} from './drain-conditions.ts';
import { describeVotersLeft } from './quorum-conditions.ts';
import { pickSuccessor } from './successor.ts';
import { isDownAlready } from './voter-problems.ts';

/** `after`: yes, once the leader has been moved. */
export type DrainAnswer = 'yes' | 'after' | Refusal['answer'];

/** Whether one member can be taken down now, why, and what to do first. */
export type DrainAssessment = {
  readonly memberId: string;
  readonly label: string;
  /** The name of its Kubernetes node. */
  readonly node?: string | undefined;
  readonly leader: boolean;
  readonly answer: DrainAnswer;
  readonly conditions: readonly CheckedCondition[];
  /** Most important first. */
  readonly blockers: readonly Refusal[];
  readonly reasons: readonly string[];
  /** What an approval has not checked, or has ignored. */
  readonly caveats: readonly string[];
  /** The `--ignore` values that would lift all refusals. Empty if some cannot be ignored. */
  readonly ignorable: readonly IgnorableReason[];
  /** The main reason in a few words. */
  readonly brief: string;
  /** The remaining wait, if other voters only need more uptime. */
  readonly secondsLeft?: number | undefined;
  /** The steps to take before stopping the member. */
  readonly first: readonly Step[];
  /** The answer can become yes without intervention, so waiting is worthwhile. */
  readonly isTransient: boolean;
};

/** Assesses every member, in the order of the view. */
export function assessDrains(
  facts: Facts,
  distribution?: DistributionId,
  connection?: ConnectionSettings,
): DrainAssessment[] {
  const commands = createCommands(distribution, connection, facts);
  return listDrains(facts).map((drain) => (drain.answer === 'after' ? addLeaderMove(drain, facts, commands) : drain));
}

/** `assessDrains` without a distribution. */
export const listDrains = (facts: Facts): readonly DrainAssessment[] =>
  facts.members.map((member) => getDrain(facts, member));

/** The headline and the header need the same answers on every frame. */
const getDrainCache = memoizeRecent<Facts, Map<string, DrainAssessment>>(() => new Map(), 1);

export function assessDrain(facts: Facts, member: MemberView, commands?: Commands): DrainAssessment {
  const { id: memberId, label, role, sample } = member;
  const context = createDrainContext(facts, member);
  const conditions = checkDrainConditions(context);
  const blockers = listBlockers(conditions, label);
  const subject = {
    memberId,
    label,
    node: sample.node?.name,
    leader: role === 'leader',
    conditions,
    blockers,
    caveats: blockers.length > 0 ? [] : listCaveats(conditions),
    ignorable: blockers.length > 0 ? listIgnorable(conditions) : [],
  };
  const [main] = blockers;
  if (main !== undefined) {
    const isCountdown = blockers.every(
      ({ id, answer }) => id === 'uptime' || id === 'still-cordoned' || answer === 'unknown',
    );
    return {
      ...subject,
      answer: main.answer,
      reasons: blockers
        .filter((blocker) => blocker === main || (main.answer === 'no' && blocker.answer === 'no'))
        .map(({ reason }) => reason),
      brief: main.brief ?? main.reason,
      secondsLeft:
        isCountdown && main.answer === 'wait' ? blockers.find(({ id }) => id === 'uptime')?.secondsLeft : undefined,
      first: [main.remedy],
      isTransient: blockers.every(({ isTransient }) => isTransient),
    };
  }
  const reasons = [explainApproval(context)];
  if (!subject.leader)
    return { ...subject, answer: 'yes', reasons, brief: reasons[0] ?? '', first: [], isTransient: true };
  const brief = 'it is the leader; move the leader first to avoid an election';
  return addLeaderMove(
    { ...subject, answer: 'after', reasons: [brief, ...reasons], brief, first: [], isTransient: false },
    facts,
    commands ?? createCommands(undefined, undefined, facts),
  );
}

function addLeaderMove(drain: DrainAssessment, facts: Facts, commands: Commands): DrainAssessment {
  const successor = pickSuccessor(facts);
  return { ...drain, first: [successor ? commands.moveLeader(successor) : 'move the leader to another voter'] };
}

/** The answer of `listDrains` for one member. */
export const getDrain = (facts: Facts, member: MemberView): DrainAssessment =>
  getDrainCache(facts).getOrInsertComputed(member.id, () =>
    assessDrain(facts, facts.members.find(({ id }) => id === member.id) ?? member),
  );

/** Only the worst reason against the next start counts, because the others tend to follow from it. */
function listBlockers(conditions: readonly CheckedCondition[], label: string): readonly Refusal[] {
  const startBlockers = conditions.flatMap(({ group, blockers }) => (group === 'next start' ? blockers : []));
  const otherBlockers = conditions.flatMap(({ group, blockers }) => (group === 'next start' ? [] : blockers));
  const [risk] = startBlockers.toSorted((a, b) => rank(a) - rank(b));
  const blockers = [...otherBlockers, ...(risk ? [describeRestartRisk(risk, label)] : [])];
  return blockers.sort((a, b) => rank(a) - rank(b));
}

function describeRestartRisk(risk: Refusal, label: string): Refusal {
  if (risk.isTransient || risk.id === 'reported-risk') return risk;
  const failure = risk.id === 'start-clients' ? 'would not serve its clients' : 'could not rejoin';
  const verdict = risk.answer === 'no' ? failure : 'is not verified as safe to restart';
  return { ...risk, reason: `it ${verdict}: ${risk.reason}`, brief: `${label} ${verdict}` };
}

/** The lock and a planned reboot explain the transient problems that come with them, so they are reported first. */
function rank({ id, answer, isTransient }: Refusal): number {
  if (id === 'lock') return -1;
  if (answer === 'no') return isTransient ? 2 : 0;
  if (answer === 'wait') return { reboot: 1, uptime: 5 }[id] ?? 4;
  return isTransient ? 6 : 3;
}

function listCaveats(conditions: readonly CheckedCondition[]): readonly string[] {
  const texts = new Set<string>();
  for (const { id, results, ignored } of conditions) {
    for (const { brief, reason, ignoredAs = id } of ignored) texts.add(`ignored (${ignoredAs}): ${brief ?? reason}`);
    for (const result of results)
      if (isDoubt(id, result) || (result.answer === 'note' && result.brief)) texts.add(result.reason);
  }
  return [...texts];
}

function listIgnorable(conditions: readonly CheckedCondition[]): readonly IgnorableReason[] {
  const lasting = ({ answer, isTransient }: Refusal) => answer !== 'unknown' || !isTransient;
  const reasons = conditions.flatMap(({ id, blockers }) =>
    blockers.filter(lasting).map((one) => findIgnorableReason(id, one)),
  );
  return reasons.includes(undefined) ? [] : [...new Set(reasons.filter(isPresent))];
}

/** Adds "Next start not checked." to every form of an approval, so that no screen width drops it. */
export function addUnchecked(message: Message, drains: readonly DrainAssessment[]): Message {
  const results = drains.flatMap(({ conditions }) => conditions.flatMap((condition) => condition.results));
  const subjects = [
    ...new Set(results.flatMap((result) => (result.answer === 'note' && result.brief ? [result.brief] : []))),
  ];
  if (subjects.length === 0) return message;
  const units = subjects.filter((subject) => subject.endsWith('.service'));
  const ending = `${capitalize(joinNames(subjects), units)} not checked.`;
  // A form that ends with a command is a step before the approval, and has to be easy to copy.
  const [text = '', ...shorter] = listForms(message).map((form) => (form.endsWith('.') ? `${form} ${ending}` : form));
  return { text, shorter };
}

/** Puts the answer that names the worst voter first, and keeps the order of the others. */
export const sortWorstFirst = (drains: readonly DrainAssessment[]): DrainAssessment[] =>
  drains.toSorted((a, b) => (b.blockers[0]?.excess ?? 0) - (a.blockers[0]?.excess ?? 0));

/** The running voters that the gate refuses. */
export const listHeldVoters = (facts: Facts): readonly MemberView[] =>
  listRunningVoters(facts).filter((member) => getDrain(facts, member).blockers.length > 0);

const listRunningVoters = ({ members }: Facts) => members.filter((member) => isVoter(member) && !isUnavailable(member));

/** Completes "don't ..." for a problem of the member `subjectId`. Undefined if the gate allows all others. */
export function describeHeldVoters(facts: Facts, subjectId: string | undefined): string | undefined {
  const isOther = ({ id }: MemberView) => id !== subjectId;
  const held = listHeldVoters(facts).filter(isOther);
  if (held.length === 0) return undefined;
  if (held.length < listRunningVoters(facts).filter(isOther).length) return `take down ${joinLabels(held, 'or')}`;
  return `take ${subjectId === undefined ? 'a' : 'another'} voter down`;
}

/** Returns 0 for yes, 1 for no and 3 for unknown. With `isForAll`, the answer `after` counts as yes. */
export function getDrainExitCode(drains: readonly DrainAssessment[], isForAll: boolean): 0 | 1 | 3 {
  if (drains.some(({ answer }) => answer === 'no' || answer === 'wait' || (answer === 'after' && !isForAll))) return 1;
  return drains.some(({ answer }) => answer === 'unknown') ? 3 : 0;
}

/** Selects the members with this name, node, id or id prefix, or every member for `all`. */
export function selectDrainsByName(drains: readonly DrainAssessment[], name: string): DrainAssessment[] {
  return name === 'all'
    ? [...drains]
    : selectMembersByName(drains, name, ({ label, memberId, node }) => ({ label, id: memberId, node }));
}

function explainApproval(context: DrainContext): string {
  const { member } = context;
  if (member.state.kind === 'never-started') return 'it never started, so nothing depends on it';
  if (!isVoter(member)) return 'a learner does not count toward quorum';
  return `${isDownAlready(member) ? 'it is already unreachable; ' : ''}${describeVotersLeft(context)}`;
}

/** Says how to release the lock of a member that is up and uncordoned. Undefined if there is a worse problem. */
export function describeLeftoverLock(
  { members, lock }: Facts,
  { blockers, isTransient }: DrainAssessment,
): Message | undefined {
  const holder = members.find(({ id }) => id === lock?.memberId);
  const release = blockers.find(({ id }) => id === 'lock')?.remedy;
  if (!holder || holder.sample.node?.cordoned || typeof release !== 'object' || !isTransient) return undefined;
  if (blockers.some(({ id, answer }) => id !== 'lock' && answer === 'no')) return undefined;
  const condition = `If ${holder.label} is done`;
  return {
    text: `${holder.label} holds the lock. ${condition}: ${release.command}`,
    shorter: [
      `Locked. ${condition}: ${release.command}`,
      `Locked. ${condition}, run drain-ready with --release.`,
      `${holder.label} holds the lock.`,
    ],
  };
}

/** "Safe to take down: cp-1 or cp-2. For cp-3, move the leader first." Cached, as each frame needs it repeatedly. */
export const summarizeSafeToStop: (view: ClusterView) => Message = memoizeRecent(buildSummary, 1);

function buildSummary(view: ClusterView): Message {
  const up = view.members.filter((member) => isVoter(member) && member.access !== 'down');
  const drains = listDrains(view).filter(({ memberId }) => up.some(({ id }) => id === memberId));
  // A countdown takes priority: the only member that is safe to stop right now is the one that just restarted.
  const [longest] = drains
    .filter(({ secondsLeft }) => secondsLeft !== undefined)
    .toSorted((a, b) => (b.secondsLeft ?? 0) - (a.secondsLeft ?? 0));
  if (longest?.secondsLeft !== undefined) {
    const time = formatDuration(longest.secondsLeft);
    // The gate decides again when the time is up, so this promises nothing about its answer.
    const { text, shorter = [] } = buildMessage(`Keep all members up for ${time}`, longest.brief);
    return { text, shorter: [...shorter, `Do not drain for ${time}.`] };
  }
  const safe = drains.filter(({ answer }) => answer === 'yes' || answer === 'after');
  const blocked = sortWorstFirst(drains).find((drain) => !safe.includes(drain));
  if (safe.length > 0 && view.members.some(({ sample }) => sample.isNodeEncrypted))
    return buildMessage('Nodes are encrypted in etcd, so cordons are not seen');
  if (safe.length > 0 && view.isLeaderWorking === false) return buildMessage('Do not drain yet', 'writes are waiting');
  if (blocked === undefined) {
    const followers = safe.filter(({ leader }) => !leader);
    if (followers.length === 0) return buildMessage('Not verified as safe to take a member down');
    const names = joinLabels(followers, 'or');
    const shorter = [`Safe to take down ${names}.`, 'Safe to take down one follower.'];
    return addUnchecked({ text: `Safe to take down: ${names}.${formatLeaderHint(safe)}`, shorter }, followers);
  }
  // The first samples cannot have seen a write yet, even on a busy cluster.
  if (safe.length === 0 && blocked.answer === 'unknown' && view.historySeconds < Math.max(5, view.intervalSeconds))
    return { text: 'Checking which member is safe to take down...', shorter: ['Checking...'] };
  return describeLeftoverLock(view, blocked) ?? describeRefusal(drains, safe, blocked);
}

export const formatLeaderHint = (drains: readonly DrainAssessment[]): string =>
  drains.flatMap(({ leader, label }) => (leader ? ` For ${label}, move the leader first.` : [])).join('');

function describeRefusal(
  drains: readonly DrainAssessment[],
  safe: readonly DrainAssessment[],
  blocked: DrainAssessment,
): Message {
  if (safe.length > 0) {
    const needed = drains.filter((drain) => !safe.includes(drain));
    return buildMessage(`Keep ${joinLabels(needed)} up`, blocked.brief, formatLeaderHint(safe));
  }
  // The reason is more useful than the long form of the answer.
  if (blocked.answer === 'unknown') {
    const { text } = buildMessage('Not verified as safe to take a member down', blocked.brief);
    return { text, shorter: [`Do not drain yet: ${blocked.brief}.`, 'Not verified as safe to drain.'] };
  }
  const { text } = buildMessage('Not safe to take a member down', blocked.brief);
  return { text, shorter: [`Not safe to drain: ${blocked.brief}.`, 'Not safe to take a member down.'] };
}

function buildMessage(answer: string, reason?: string, advice = ''): Message {
  const forms = listForms(withDetails(answer, [reason])).map((form) => `${form}.`);
  return { text: forms[0] + advice, shorter: forms };
}

/** Every output answers "can I reboot?" with these words. Scripts match them in `check --can-drain`. */
export const answerLabels = {
  yes: 'YES',
  after: 'NOT YET',
  wait: 'WAIT',
  no: 'NO',
  unknown: 'UNKNOWN',
} as const satisfies Readonly<Record<DrainAnswer, string>>;
