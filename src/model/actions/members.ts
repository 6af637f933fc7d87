import { formatInteger, namesOf, plural } from '../basics/format.ts';
import { countFollowers } from '../maintenance/successor.ts';
import { inStepEntries, isInStep, whyUnfit } from '../maintenance/voter-problems.ts';
import { alarmsRefused, refusedText, whyRefused } from '../sample/refusal.ts';
import { alarmText, disarmCorruptWords, keepsAlarmsApart, otherAlarms, unknownAlarmText } from '../view/alarms.ts';
import { withoutIssue } from '../view/member-state.ts';
import { isVoter } from '../view/quorum.ts';
import type { Alarm, ClusterView, MemberView } from '../view/view.ts';
import { type NamedMember, type NoPlan, refused } from './plan.ts';

export const named = ({ id, label }: NamedMember): NamedMember => ({ id, label });

/** The cluster as it is for the other members. Its quorum stays that of all voters, and its alarms those of all members. */
export function withoutMembers(view: ClusterView, without: readonly NamedMember[]): ClusterView {
  if (without.length === 0) return view;
  return { ...view, members: view.members.filter(({ id }) => !without.some((one) => one.id === id)) };
}

/** The same view, as if these alarms had ended. */
export function withoutAlarms(view: ClusterView, ...ended: readonly Alarm['type'][]): ClusterView {
  const isLeft = ({ type }: Alarm) => !ended.includes(type);
  const members = view.members.map((member) => ({
    ...member,
    alarms: member.alarms.filter(isLeft),
    state: ended.includes('CORRUPT') ? withoutIssue(member.state, 'corrupt') : member.state,
  }));
  return { ...view, members, alarms: view.alarms.filter(isLeft) };
}

/** Why these alarms may not be ended now, whatever has raised them; undefined when they may. */
export function whyNotDisarm(view: ClusterView, ended: readonly Alarm['type'][]): NoPlan | undefined {
  const unfit = whyNotNow(withoutAlarms(view, 'CORRUPT'));
  const [staying] = withoutAlarms(view, ...ended).alarms;
  if (unfit !== undefined || staying === undefined || view.members.every(keepsAlarmsApart)) return unfit;
  return refused(`${alarmText(staying)} is also active, and etcd before 3.6 would accept writes despite it`, {
    where: 'to disarm both, only if all members agree',
    command: `etcdoc ${disarmCorruptWords(view)}`,
  });
}

/** Why nothing may be changed now; undefined when it may. `but` is left out: it is the member that is treated. */
export function whyNotNow(view: ClusterView, but?: NamedMember): NoPlan | undefined {
  const why = view.members.length === 0 ? whyRefused(view) : alarmsRefused(view)?.why;
  if (why !== undefined) return { kind: 'unknown', because: refusedText(why) };
  if (view.members.every(({ access }) => access === 'down')) return { kind: 'unknown', because: noAnswer(view) };
  if (view.quorum.state === 'lost') return refused('there is no quorum', 'bring voters back (see etcdoc check)');
  // A full database is no hindrance: to compact, to defragment and to move the leader before its turn is how NOSPACE is ended. No member is
  // taken down meanwhile all the same: `canDrain` says no.
  const [alarm] = otherAlarms(view);
  if (alarm?.type === 'CORRUPT')
    return refused('the CORRUPT alarm is active: the members hold different data', 'run etcdoc diagnose hashkv');
  if (alarm !== undefined) return refused(unknownAlarmText(alarm), 'run etcdoc check');
  const unfit = view.members
    .filter((member) => isVoter(member) && member.id !== but?.id)
    .flatMap((one) => whyUnfit(one) ?? []);
  if (unfit.length > 0) return refused(unfit.join('; '), 'run etcdoc check');
  if (view.leader.id === undefined) return refused('no leader is known', 'try again in a few seconds');
  return undefined;
}

/** For a question that no member answers: as etcd refuses us, or as nobody is there. */
export function nobodyTells(view: ClusterView): NoPlan {
  const why = whyRefused(view);
  return { kind: 'unknown', because: why === undefined ? 'all members are unreachable' : refusedText(why) };
}

function noAnswer({ endpoints }: ClusterView): string {
  const why = endpoints.map(({ endpoint, error }) => `${endpoint}: ${error.text}`).join('; ');
  return why === '' ? 'all members are unreachable' : `all members are unreachable: ${why}`;
}

/** Why a member cannot take the leadership; undefined when it can. */
export function whyNotLeader(member: MemberView, view: ClusterView): string | undefined {
  if (!isVoter(member)) return `${member.label} is a learner and cannot become the leader`;
  const why = whyUnfit(member) ?? (isInStep(member) ? undefined : behindText([member]));
  if (why !== undefined) return why;
  const followers = countFollowers(member, view);
  if (followers >= view.quorum.needed) return undefined;
  return `${member.label} reaches only ${followers} of ${view.quorum.voters} voters, including itself, but a leader needs ${view.quorum.needed}`;
}

/** "m2 and m3 are more than 1,000 entries behind". */
export const behindText = (members: readonly NamedMember[]): string =>
  `${namesOf(members)} ${plural(members, 'lags', 'lag')} by more than ${formatInteger(inStepEntries)} entries`;
