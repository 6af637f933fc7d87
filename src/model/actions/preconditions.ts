import { formatInteger, joinLabels, plural } from '../../util/format.ts';
import { blocked, type GuardResult, notChecked, passed } from '../core/guard.ts';
import type { ProblemId } from '../maintenance/cluster-problems.ts';
import { listGateProblems } from '../maintenance/gates.ts';
import { countFollowers } from '../maintenance/successor.ts';
import { explainIneligibility, isCaughtUp } from '../maintenance/voter-problems.ts';
import { findDenialReason, formatDenial } from '../sample/connection-errors.ts';
import { maxCaughtUpLag } from '../sample/raft-status.ts';
import { canDisarmSeparately, formatAlarm, getDisarmCorruptArgs } from '../view/alarms.ts';
import { explainFailedSetup } from '../view/failed-discovery.ts';
import { setIssue } from '../view/members/member-state.ts';
import { explainOutOfReach, listOutOfReach } from '../view/members/members.ts';
import { isVoter } from '../view/quorum.ts';
import type { Alarm, ClusterView, MemberView } from '../view/view.ts';
import type { NamedMember, NoPlan } from './plan.ts';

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
    state: types.includes('CORRUPT') ? setIssue(member.state, 'corrupt', false) : member.state,
  }));
  return { ...view, members, alarms: view.alarms.filter(staysActive) };
}

/** Checks whether disarming these alarms is safe now, regardless of what raised them. */
export function checkDisarm(view: ClusterView, types: readonly Alarm['type'][]): GuardResult {
  const result = checkChange(omitAlarms(view, 'CORRUPT'));
  const [remaining] = omitAlarms(view, ...types).alarms;
  if (result.kind !== 'passed' || remaining === undefined || view.members.every(canDisarmSeparately)) return result;
  return blocked(`${formatAlarm(remaining)} is also active, and etcd before 3.6 would accept writes despite it`, {
    where: 'to disarm both, only if all members agree',
    command: `etcdoc ${getDisarmCorruptArgs(view)}`,
  });
}

/** Checks whether changing the cluster is safe now. The health of the `except` member is ignored. */
export function checkChange(view: ClusterView, except?: NamedMember): GuardResult {
  const problems = listGateProblems(view, 'action', except?.id);
  const [first] = problems;
  if (first === undefined) return passed;
  const reasons = problems.filter(({ id }) => id === first.id).map(({ reason }) => reason);
  return (hiddenClusterIds.has(first.id) ? notChecked : blocked)(reasons.join('; '), first.remedy);
}

/** A member that serves no clients still votes, so it must not keep the leadership or block its transfer to another. */
export function checkTransfer(view: ClusterView, target?: NamedMember): GuardResult {
  const members = view.members.map((member) => ({ ...member, state: setIssue(member.state, 'not-serving', false) }));
  return checkChange({ ...view, members }, target);
}

/** Only the leader can hand over its role, so its API must be reachable. */
export function findTransferObstacle({ members }: ClusterView): NoPlan | undefined {
  const leaders = listOutOfReach(members).filter(({ role }) => role === 'leader');
  if (leaders.length === 0) return undefined;
  const reason = `only the leader can move its role, and ${explainOutOfReach(leaders)}`;
  return { kind: 'refused', reason, advice: `run this command on ${joinLabels(leaders)}` };
}

/** An action exits with 3 only for these. It refuses a cluster in which it sees a problem, even an uncertain one. */
const hiddenClusterIds = new Set<ProblemId>(['unreachable', 'member-list', 'alarms-hidden']);

/** The result when no member responds, because all are unreachable or etcd rejects our user. */
export function reportNoResponse(view: ClusterView): NoPlan {
  const denial = findDenialReason(view);
  const reason = denial === undefined ? explainFailedSetup(view) : formatDenial(denial);
  return { kind: 'unknown', reason: reason ?? 'all members are unreachable' };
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
