import { createCommands } from '../../../model/commands/commands.ts';
import { isPresent } from '../../../model/core/step.ts';
import {
  hasNeverJoined,
  hasPrivatePort,
  isLostByPeers,
  isUnstarted,
  lacksAddress,
  seesLeader,
} from '../../../model/sample/access.ts';
import type { MemberSample } from '../../../model/sample/sample.ts';
import { sortMembers } from '../../../model/view/members/members.ts';
import { isIpAddress, parseUrlHost } from '../../../util/address.ts';
import { joinLabels } from '../../../util/format.ts';
import { findLargerPast } from './backup-doubts.ts';
import { findOwnRecord, getRecoverableIndex, listNamedMembers } from './data-file.ts';
import type { QuorumEvidence } from './evidence.ts';
import { createReviveStep } from './service-steps.ts';
import {
  buildInspectCommand,
  formatMemberPairs,
  isMemberRunning,
  sharesPeerUrl,
  toUnpolledSample,
} from './shared-steps.ts';
import { sh } from './steps/shell.ts';
import type { RescueStep, RescueTarget } from './steps/step-record.ts';

/** Neither a learner nor a restarted survivor serves a member list, so the files stand in for them. */
export function listClusterMembers(evidence: QuorumEvidence): readonly MemberSample[] {
  const { view, probed, files, backup, host } = evidence;
  if (view?.clusterId !== undefined && view.members.some(({ sample }) => !sample.learner))
    return sortMembers(view.members).map(
      ({ sample }) => (needsProbe(sample) && probed.find(({ id }) => id === sample.id)) || sample,
    );
  const known = [files.local, ...files.given, files.work?.copy, files.from, typeof backup === 'object' && backup]
    .filter(isPresent)
    .filter(({ members }) => members.length > 0);
  const related = known.filter(({ wal }) => wal !== undefined && wal.clusterId === known[0]?.wal?.clusterId);
  const [newest = known[0]] = related.toSorted((a, b) => (getRecoverableIndex(b) ?? 0) - (getRecoverableIndex(a) ?? 0));
  const runsElsewhere = host?.pid !== undefined && findAddressChange(evidence) !== undefined;
  return listNamedMembers(findLargerPast(evidence, newest?.members ?? []) ?? newest).map((member) => {
    const sample = probed.find(({ id }) => id === member.id) ?? toUnpolledSample(member);
    if (!runsElsewhere || member.id !== files.local?.wal?.memberId) return sample;
    return { ...sample, statusError: { kind: 'timeout', text: 'it has no quorum' } };
  });
}

/** Whether only its peer port can show that the member runs. */
const needsProbe = (member: MemberSample): boolean =>
  lacksAddress(member) || (hasPrivatePort(member) && isLostByPeers(member));

/** Settings that merely differ from the member list prove nothing, because etcd reads them only at the first start. */
export function findAddressChange({ host, files, programs }: QuorumEvidence): { from: string; to: string } | undefined {
  const record = findOwnRecord(files.work?.copy) ?? findOwnRecord(files.local);
  if (record === undefined || host === undefined) return undefined;
  const isHere = (url: string) => programs.addresses?.includes(parseUrlHost(url) ?? '');
  const isGone = (url: string) => isIpAddress(parseUrlHost(url) ?? '') && !isHere(url);
  if (!host.peerUrls.some(isHere) || !record.peerUrls.every(isGone)) return undefined;
  return { from: record.peerUrls.join(), to: host.peerUrls.join() };
}

export const isMemberStopped = (member: MemberSample): boolean =>
  member.statusError?.code === 'port-closed' || isUnstarted(member);

export function describeMemberState(member: MemberSample): string {
  const { status, statusError } = member;
  if (status !== undefined && member.learner) return 'responds, but is a learner';
  if (status !== undefined)
    return `responds, and ${seesLeader(member) ? 'reports a leader that does not work' : 'sees no leader'}`;
  if (isUnstarted(member)) return `was added at ${member.peerUrls.join()}, but never started`;
  if (statusError === undefined) return 'was not contacted';
  if (isMemberStopped(member)) return 'is not running';
  if (!isMemberRunning(member)) return `is unreachable: ${statusError.text}`;
  if (statusError.kind === 'timeout') return 'is running but serves no clients: it is waiting for its peers, or frozen';
  return `is running, but its state is unknown: ${statusError.text}`;
}

/** How quorum can return without a rebuild, if `count` of the `missing` voters start. */
export function adviseStart(
  evidence: QuorumEvidence,
  members: readonly RescueTarget[],
  missing: readonly RescueTarget[],
  count: number,
): RescueStep[] {
  const { local } = evidence.files;
  const unstarted = missing.find(({ sample }) => isUnstarted(sample));
  const first = unstarted && count === 1 ? [adviseFirstStart(members, unstarted)] : [];
  const repair = local?.isRepairable
    ? [
        {
          where: 'first repair the local data, which loses nothing',
          command: buildInspectCommand(evidence.programs, local),
        },
      ]
    : [];
  const warning = warnIfNeverJoined(evidence, missing);
  if (warning !== undefined) return [warning];
  const startable = missing.filter(({ sample }) => !isUnstarted(sample) && !lacksData(evidence, sample));
  if (startable.length < count) return [...first, ...repair];
  return [
    ...first,
    `Start etcd on ${formatChoice(startable, count)} with the existing data. Quorum then returns, and nothing is lost`,
    ...listStartSteps(evidence, startable),
    ...repair,
  ];
}

/** Only the host of such a member can compare its data. The member list of an older snapshot has no client URLs. */
export function warnIfNeverJoined(evidence: QuorumEvidence, members: readonly RescueTarget[]): string | undefined {
  if (evidence.view?.clusterId === undefined && evidence.files.local?.wal === undefined) return undefined;
  const absent = members.filter(({ sample }) => hasNeverJoined(sample) && !isLocalMember(evidence, sample));
  if (absent.length === 0) return undefined;
  return `Run this command on ${joinLabels(absent, 'or')} before you start or replace it. It never joined this cluster, so it can have the only copy of an earlier one`;
}

export const isLocalMember = ({ files, host }: QuorumEvidence, { id, name }: MemberSample): boolean =>
  id === files.local?.wal?.memberId || name === host?.name;

function adviseFirstStart(members: readonly RescueTarget[], unstarted: RescueTarget): string {
  const joining = { ...unstarted.sample, name: 'NAME' };
  const samples = members.map(({ sample }) => (sample === unstarted.sample ? joining : sample));
  const cluster = formatMemberPairs(samples, joining);
  return sh`Start an empty etcd with --name=NAME --initial-advertise-peer-urls=${joining.peerUrls.join()} --initial-cluster-state=existing --initial-cluster=${cluster}. Quorum then returns, and nothing is lost`;
}

function formatChoice(members: readonly RescueTarget[], count: number): string {
  if (count === members.length) return joinLabels(members);
  return count === 1 ? joinLabels(members, 'or') : `${count} of ${joinLabels(members)}`;
}

/** Only known of the local member. */
export function lacksData(evidence: QuorumEvidence, sample: MemberSample): boolean {
  const { files, host, peerUrls = [] } = evidence;
  const { local } = files;
  const isConfiguredHere = sample.name === host?.name || sharesPeerUrl(sample, { peerUrls });
  if (local === undefined) return isConfiguredHere;
  if (findLargerPast(evidence, local.members) !== undefined)
    return isConfiguredHere || sample.id === local.wal?.memberId;
  // A member that was added again has a new ID, and cannot start with the data of the removed one.
  const own = findOwnRecord(local) ?? host;
  if (isUnstarted(sample) && own && sharesPeerUrl(sample, own) && sample.id !== local.wal?.memberId) return true;
  return local.isDamaged && sample.id === local.wal?.memberId;
}

export function listStartSteps(evidence: QuorumEvidence, members: readonly RescueTarget[]): RescueStep[] {
  const [first] = members;
  if (first === undefined) return [];
  const revive = createReviveStep(evidence, members);
  return revive
    ? [revive]
    : ['Do not start a member whose data is gone', createCommands(evidence.distribution).logs(first)];
}
