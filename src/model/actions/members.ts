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

/** Removes members from a view. The quorum and the alarms still cover all members. */
export function withoutMembers(view: ClusterView, omitted: readonly NamedMember[]): ClusterView {
  if (omitted.length === 0) return view;
  return { ...view, members: view.members.filter(({ id }) => !omitted.some((member) => member.id === id)) };
}

/** Returns the view as it would be with these alarms disarmed. */
export function withoutAlarms(view: ClusterView, ...types: readonly Alarm['type'][]): ClusterView {
  const isKept = ({ type }: Alarm) => !types.includes(type);
  const members = view.members.map((member) => ({
    ...member,
    alarms: member.alarms.filter(isKept),
    state: types.includes('CORRUPT') ? withoutIssue(member.state, 'corrupt') : member.state,
  }));
  return { ...view, members, alarms: view.alarms.filter(isKept) };
}

/** Returns why disarming these alarms is unsafe now, regardless of what raised them. */
export function whyNotDisarm(view: ClusterView, types: readonly Alarm['type'][]): NoPlan | undefined {
  const blocker = whyNotNow(withoutAlarms(view, 'CORRUPT'));
  const [remaining] = withoutAlarms(view, ...types).alarms;
  if (blocker !== undefined || remaining === undefined || view.members.every(keepsAlarmsApart)) return blocker;
  return refused(`${alarmText(remaining)} is also active, and etcd before 3.6 would accept writes despite it`, {
    where: 'to disarm both, only if all members agree',
    command: `etcdoc ${disarmCorruptWords(view)}`,
  });
}

/** Returns why changing the cluster is unsafe now. The health of the `except` member is ignored. */
export function whyNotNow(view: ClusterView, except?: NamedMember): NoPlan | undefined {
  const reason = view.members.length === 0 ? whyRefused(view) : alarmsRefused(view)?.why;
  if (reason !== undefined) return { kind: 'unknown', because: refusedText(reason) };
  if (view.members.every(({ access }) => access === 'down'))
    return { kind: 'unknown', because: describeUnreachable(view) };
  if (view.quorum.state === 'lost') return refused('there is no quorum', 'bring voters back (see etcdoc check)');
  // NOSPACE is not a blocker, because compaction, defragmentation and a leader transfer are its cure. The drain check
  // still refuses to take a member down.
  const [alarm] = otherAlarms(view);
  if (alarm?.type === 'CORRUPT')
    return refused('the CORRUPT alarm is active: the members hold different data', 'run etcdoc diagnose hashkv');
  if (alarm !== undefined) return refused(unknownAlarmText(alarm), 'run etcdoc check');
  const problems = view.members
    .filter((member) => isVoter(member) && member.id !== except?.id)
    .flatMap((member) => whyUnfit(member) ?? []);
  if (problems.length > 0) return refused(problems.join('; '), 'run etcdoc check');
  if (view.leader.id === undefined) return refused('no leader is known', 'try again in a few seconds');
  return undefined;
}

/** The result when no member responds, because all are unreachable or etcd rejects our user. */
export function nobodyTells(view: ClusterView): NoPlan {
  const reason = whyRefused(view);
  return { kind: 'unknown', because: reason === undefined ? 'all members are unreachable' : refusedText(reason) };
}

function describeUnreachable({ endpoints }: ClusterView): string {
  const reason = endpoints.map(({ endpoint, error }) => `${endpoint}: ${error.text}`).join('; ');
  return reason === '' ? 'all members are unreachable' : `all members are unreachable: ${reason}`;
}

/** Returns why a member cannot become the leader, or undefined if it can. */
export function whyNotLeader(member: MemberView, view: ClusterView): string | undefined {
  if (!isVoter(member)) return `${member.label} is a learner and cannot become the leader`;
  const reason = whyUnfit(member) ?? (isInStep(member) ? undefined : behindText([member]));
  if (reason !== undefined) return reason;
  const followers = countFollowers(member, view);
  if (followers >= view.quorum.needed) return undefined;
  return `${member.label} reaches only ${followers} of ${view.quorum.voters} voters, including itself, but a leader needs ${view.quorum.needed}`;
}

export const behindText = (members: readonly NamedMember[]): string =>
  `${namesOf(members)} ${plural(members, 'lags', 'lag')} by more than ${formatInteger(inStepEntries)} entries`;
