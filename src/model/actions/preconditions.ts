import { formatInteger, joinLabels, plural } from '../../util/format.ts';
import { countFollowers } from '../maintenance/successor.ts';
import { explainIneligibility, isCaughtUp, maxCaughtUpLag } from '../maintenance/voter-problems.ts';
import { findAlarmDenial, findDenialReason, formatDenial } from '../sample/connection-errors.ts';
import {
  canDisarmSeparately,
  describeUnknownAlarm,
  formatAlarm,
  getDisarmCorruptArgs,
  listAlarmsExceptNospace,
} from '../view/alarms.ts';
import { removeIssue } from '../view/member-state.ts';
import { isVoter } from '../view/quorum.ts';
import type { Alarm, ClusterView, MemberView } from '../view/view.ts';
import { type NamedMember, type NoPlan, refuseAction } from './plan.ts';

export const toNamedMember = ({ id, label }: NamedMember): NamedMember => ({ id, label });

/** Removes members from a view. The quorum and the alarms still cover all members. */
export function omitMembers(view: ClusterView, omitted: readonly NamedMember[]): ClusterView {
  if (omitted.length === 0) return view;
  return { ...view, members: view.members.filter(({ id }) => !omitted.some((member) => member.id === id)) };
}

/** Returns the view as it would be with these alarms disarmed. */
export function omitAlarms(view: ClusterView, ...types: readonly Alarm['type'][]): ClusterView {
  const staysActive = ({ type }: Alarm) => !types.includes(type);
  const members = view.members.map((member) => ({
    ...member,
    alarms: member.alarms.filter(staysActive),
    state: types.includes('CORRUPT') ? removeIssue(member.state, 'corrupt') : member.state,
  }));
  return { ...view, members, alarms: view.alarms.filter(staysActive) };
}

/** Returns why disarming these alarms is unsafe now, regardless of what raised them. */
export function findDisarmBlocker(view: ClusterView, types: readonly Alarm['type'][]): NoPlan | undefined {
  const blocker = findChangeBlocker(omitAlarms(view, 'CORRUPT'));
  const [remaining] = omitAlarms(view, ...types).alarms;
  if (blocker !== undefined || remaining === undefined || view.members.every(canDisarmSeparately)) return blocker;
  return refuseAction(`${formatAlarm(remaining)} is also active, and etcd before 3.6 would accept writes despite it`, {
    where: 'to disarm both, only if all members agree',
    command: `etcdoc ${getDisarmCorruptArgs(view)}`,
  });
}

/** Returns why changing the cluster is unsafe now. The health of the `except` member is ignored. */
export function findChangeBlocker(view: ClusterView, except?: NamedMember): NoPlan | undefined {
  const reason = view.members.length === 0 ? findDenialReason(view) : findAlarmDenial(view)?.reason;
  if (reason !== undefined) return { kind: 'unknown', reason: formatDenial(reason) };
  if (view.members.every(({ access }) => access === 'down'))
    return { kind: 'unknown', reason: describeUnreachable(view) };
  if (view.quorum.state === 'lost') return refuseAction('there is no quorum', 'bring voters back (see etcdoc check)');
  // NOSPACE is not a blocker, because compaction, defragmentation and a leader transfer are its cure. The drain check
  // still refuses to take a member down.
  const [alarm] = listAlarmsExceptNospace(view);
  if (alarm?.type === 'CORRUPT')
    return refuseAction('the CORRUPT alarm is active: the members hold different data', 'run etcdoc diagnose hashkv');
  if (alarm !== undefined) return refuseAction(describeUnknownAlarm(alarm), 'run etcdoc check');
  const problems = view.members
    .filter((member) => isVoter(member) && member.id !== except?.id)
    .flatMap((member) => explainIneligibility(member) ?? []);
  if (problems.length > 0) return refuseAction(problems.join('; '), 'run etcdoc check');
  if (view.leader.id === undefined) return refuseAction('no leader is known', 'try again in a few seconds');
  return undefined;
}

/** The result when no member responds, because all are unreachable or etcd rejects our user. */
export function reportNoResponse(view: ClusterView): NoPlan {
  const reason = findDenialReason(view);
  return { kind: 'unknown', reason: reason === undefined ? 'all members are unreachable' : formatDenial(reason) };
}

function describeUnreachable({ endpoints }: ClusterView): string {
  const reason = endpoints.map(({ endpoint, error }) => `${endpoint}: ${error.text}`).join('; ');
  return reason === '' ? 'all members are unreachable' : `all members are unreachable: ${reason}`;
}

/** Returns why a member cannot become the leader, or undefined if it can. */
export function findLeaderBlocker(member: MemberView, view: ClusterView): string | undefined {
  if (!isVoter(member)) return `${member.label} is a learner and cannot become the leader`;
  const reason = explainIneligibility(member) ?? (isCaughtUp(member) ? undefined : describeLagging([member]));
  if (reason !== undefined) return reason;
  const followers = countFollowers(member, view);
  if (followers >= view.quorum.needed) return undefined;
  return `${member.label} reaches only ${followers} of ${view.quorum.voters} voters, including itself, but a leader needs ${view.quorum.needed}`;
}

export const describeLagging = (members: readonly NamedMember[]): string =>
  `${joinLabels(members)} ${plural(members, 'lags', 'lag')} by more than ${formatInteger(maxCaughtUpLag)} entries`;
