import type { CheckId } from '../basics/check-id.ts';
import { namesOf } from '../basics/format.ts';
import type { Step } from '../basics/step.ts';
import { type Commands, commandsFor } from '../commands/commands.ts';
import type { DistributionId } from '../commands/distributions.ts';
import type { ConnectionSettings } from '../commands/etcdctl.ts';
import { type Access, lacksAddress } from '../sample/access.ts';
import { alarmName } from '../sample/alarms.ts';
import { alarmsRefused } from '../sample/refusal.ts';
import { membersNamed } from '../view/member-order.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { besideNodes } from './beside-nodes.ts';
import { type Drain, say, type Verdict, waitAndAsk } from './drain.ts';
import {
  isRecentlyStarted,
  recentStartsBrief,
  recentStartsText,
  secondsUntilSound,
  tellsUptime,
  waitForUptime,
} from './recent-starts.ts';
import { reservedText } from './reservation.ts';
import { cutOffPairs, fittestSuccessor, isVoter, largestGroup, problemOf, whyUntried } from './voter-state.ts';

/** The answer for every member, in the order of the view. */
export function canDrain(view: ClusterView, distribution?: DistributionId, reach?: ConnectionSettings): Drain[] {
  const commands = commandsFor(distribution, reach, view);
  return view.members.map((member) => canDrainOne(view, member, commands));
}

/** The answer for one member of the view. */
export function canDrainOne(
  view: ClusterView,
  member: MemberView,
  commands: Commands = commandsFor(undefined, undefined, view),
): Drain {
  const { id: memberId, label, role, sample } = member;
  return { memberId, label, node: sample.node?.name, leader: role === 'leader', ...answerFor(view, member, commands) };
}

/**
 * Exit code for the members asked about: 0 yes, 1 no, 3 not known. When the question was about all members, a leader
 * that only has to hand over counts as yes.
 */
export function drainExitCode(drains: readonly Drain[], all: boolean): 0 | 1 | 3 {
  if (drains.some(({ answer }) => answer === 'no' || answer === 'wait' || (answer === 'after' && !all))) return 1;
  return drains.some(({ answer }) => answer === 'unknown') ? 3 : 0;
}

/** The members with this name, node, id or beginning of an id, or every member for `all`. */
export function drainsNamed(drains: readonly Drain[], name: string): Drain[] {
  return name === 'all'
    ? [...drains]
    : membersNamed(drains, name, ({ label, memberId, node }) => ({ label, id: memberId, node }));
}

function answerFor(view: ClusterView, member: MemberView, commands: Commands): Verdict {
  const { quorum } = view;
  if (view.freshness.state === 'stale' || view.members.every(({ access }) => access === 'down'))
    return say('unknown', 'no member answers: nothing is known of the cluster now');
  if (member.role === 'unstarted') return say('yes', 'it has never started: nothing stops with it');
  if (quorum.state === 'lost') return say('no', 'there is no quorum', ['bring voters back before any maintenance']);
  if (member.role === 'learner') return say('yes', 'a learner has no vote: quorum does not need it');
  if (view.clusterId === undefined)
    return say('unknown', 'the member list is not known, and so not how many voters are left', ['ask by the API too']);
  const refusal = view.alarms.length === 0 ? alarmsRefused(view) : undefined;
  if (refusal !== undefined)
    return say('unknown', `not known whether an alarm is on: ${refusal.why}`, [refusal.remedy]);
  if (quorum.state === 'unknown' || view.leader.id === undefined) {
    const reason = 'no leader is known now: an election, or too few voters answer';
    return say('unknown', reason, ['ask again in a few seconds'], true);
  }
  if (quorum.voters === 1)
    return {
      ...say('no', 'the only voter: etcd stops with it', ['add members, or take a snapshot and accept the outage']),
      brief: 'etcd stops with its only voter',
    };
  const reserved = reservedText(view, member);
  if (reserved !== undefined) return say('no', reserved, [waitAndAsk], true);
  return answerWithUnknown(view, member) ?? besideNodes(view, member, answerBeside(view, member, commands));
}

/** The answer while voters cannot be asked from here; undefined when all can, or when too few would be left even with them. */
function answerWithUnknown(view: ClusterView, member: MemberView): Verdict | undefined {
  const voters = view.members.filter(isVoter);
  const unknown = voters.filter(({ sample }) => lacksAddress(sample));
  if (unknown.length === 0) return undefined;
  const left = voters.filter((one) => one.id !== member.id && (unknown.includes(one) || !problemOf(one, view)));
  if (left.length < view.quorum.needed && !unknown.includes(member)) return undefined;
  const reason = `${namesOf(unknown)} cannot be asked from here`;
  return say('unknown', reason, ['give --endpoints with an address for each member, and ask again']);
}

/** The answer for a voter while there is a quorum: it follows from the voters that would be left. */
function answerBeside(view: ClusterView, member: MemberView, commands: Commands): Verdict {
  const { quorum } = view;
  const others = view.members.filter((other) => other.id !== member.id && isVoter(other));
  const judged = others.map((other) => ({ other, problem: problemOf(other, view) }));
  const unsound = judged.flatMap(({ other, problem }) => (problem ? [{ label: other.label, ...problem }] : []));
  const running = judged.flatMap(({ other, problem }) => (problem ? [] : [other]));
  const sound = running.filter((other) => !isRecentlyStarted(other));
  const left = votersLeftText(sound.length, running.length, quorum);
  const obstacles = obstaclesOf(view, others);
  const obstacleTexts = obstacles.map(({ text }) => text);
  const onlyRecentlyStarted = sound.length < quorum.needed && running.length >= quorum.needed;
  const lasting = unsound.filter(({ passes }) => !passes).length;
  const passes = others.length - lasting >= quorum.needed && obstacles.every((one) => one.passes);
  if (member.access === 'down') {
    if (onlyRecentlyStarted) return say('wait', `it is down already; ${recentStartsOf(view)}`, [waitForUptime], passes);
    if (sound.length >= quorum.needed) return say('yes', `it is down already; ${left}`, [], passes);
    return say('no', `it is down already, but its host may be what brings it back; ${left}`, [], passes);
  }
  if (onlyRecentlyStarted && obstacles.length === 0)
    return {
      ...say('wait', recentStartsOf(view), [waitForUptime], passes),
      brief: recentStartsBrief(recentAmong(view)),
      secondsLeft: secondsUntilSound(running, quorum.needed),
    };
  if (onlyRecentlyStarted) return say('no', [...obstacleTexts, recentStartsOf(view)], [waitOrClearAlarm(view)], passes);
  if (sound.length < quorum.needed) {
    const recent = running.length > sound.length ? [recentStartsOf(view, running)] : [];
    const why = [...unsound.map(({ label, text }) => `${label} ${text}`), ...recent];
    const first =
      unsound.length === 0 ? 'add a voter before this one goes' : 'wait until the other voters are sound, or mend them';
    const reason = why.length > 0 ? `${left}: ${why.join(', ')}` : left;
    return {
      ...say('no', [reason, ...obstacleTexts], [first], passes),
      brief: why[0]?.replace(/ \(.*/, '') ?? 'writes would stop',
    };
  }
  const group = largestGroup(sound, view);
  if (group.length < quorum.needed) {
    const pairs = cutOffPairs(sound, view).map(([one, other]) => `${one.label} and ${other.label}`);
    const reason = `${pairs.join(', ')} do not reach each other: without ${member.label} there would be no quorum`;
    return say('no', reason, ['mend the network between them on the peer port']);
  }
  if (obstacles.length > 0) return say('no', obstacleTexts, [waitOrClearAlarm(view)], passes);
  const untried = whyUntried(group, quorum.needed);
  if (untried !== undefined)
    return { ...say('unknown', untried, [writeAndAsk], true), brief: 'too little was written to tell' };
  const reasons = [left, ...notMeasuredTexts(others)];
  if (member.role !== 'leader') return say('yes', reasons, [], passes);
  const successor = fittestSuccessor(view, sound);
  const move = successor ? commands.moveLeader(successor) : 'move the leader to another voter';
  return say('after', ['it leads: moving the leader first spares an election', ...reasons], [move]);
}

/** Whether the next seconds may tell what is not known yet: who leads, and who stores what is written. */
export const mayStillTell = (view: ClusterView): boolean =>
  canDrain(view).some(({ answer, passes }) => answer === 'unknown' && passes);

const writeAndAsk: Step = {
  where: 'ask again when something is written, or try it',
  command: 'etcdoc check --can-drain NAME --write-test',
};

/** Whether an answer is `wait` only because members report no uptime: watching them for a minute settles it. */
export const needsWatching = (view: ClusterView): boolean =>
  canDrain(view).some(({ answer }) => answer === 'wait') &&
  view.members.some(
    (member) => isVoter(member) && member.access !== 'down' && !tellsUptime(member) && isRecentlyStarted(member),
  );

/** Waiting does not end an alarm. */
const waitOrClearAlarm = ({ alarms }: ClusterView): string =>
  alarms.length > 0 ? 'clear the alarm as etcdoc check says, then ask again' : waitAndAsk;

/** "1 sound voter of 3 would be left, 2 needed". Voters that have just started count as "at most". */
function votersLeftText(sound: number, running: number, { voters, needed }: ClusterView['quorum']): string {
  const atMost = running > sound ? 'at most ' : '';
  return `${atMost}${running} sound voter${running === 1 ? '' : 's'} of ${voters} would be left, ${needed} needed`;
}

/** Voters that have just started, whichever member the question is about, so that equal answers can be joined. */
const recentAmong = (view: ClusterView, among: readonly MemberView[] = view.members): readonly MemberView[] =>
  among.filter((one) => isVoter(one) && isRecentlyStarted(one) && problemOf(one, view) === undefined);

const recentStartsOf = (view: ClusterView, among?: readonly MemberView[]): string =>
  recentStartsText(recentAmong(view, among));

/** ★ Reasons to take no member down at all. */
function obstaclesOf(view: ClusterView, others: readonly MemberView[]): { text: string; passes: boolean }[] {
  const alarms = [...new Set(view.alarms.map(alarmName))];
  const found = (check: CheckId, text: string) => (view.findings.some((one) => one.check === check) ? [text] : []);
  const passing = [
    ...others.flatMap(({ label, health }) => (health === 'DEFRAG' ? [`${label} is being defragmented`] : [])),
    ...found('leader-changes', 'leadership does not settle'),
    ...found('snapshot-in-flight', 'a snapshot is being sent to a member'),
  ];
  return [
    ...alarms.map((name) => ({ text: `alarm ${name} is on: clear it first`, passes: false })),
    ...passing.map((text) => ({ text, passes: true })),
  ];
}

/** What is not known although the answer is yes. */
function notMeasuredTexts(others: readonly MemberView[]): string[] {
  const labels = (wanted: Access) => others.filter(({ access }) => access === wanted).map(({ label }) => label);
  const [withoutMetrics, withoutApi] = [labels('api-only'), labels('metrics-only')];
  const withoutNode = others.filter(({ sample }) => sample.nodeProblem !== undefined).map(({ label }) => label);
  return [
    ...(withoutNode.length === 0 ? [] : [`no node is known of ${withoutNode.join(', ')}`]),
    ...(withoutMetrics.length === 0 ? [] : [`the disks of ${withoutMetrics.join(', ')} are not known (no metrics)`]),
    ...(withoutApi.length === 0 ? [] : [`only the metrics of ${withoutApi.join(', ')} answer, not the API`]),
  ];
}
