import { joinLabels } from '../../util/format.ts';
import { createCommands } from '../commands/commands.ts';
import { isPresent, onHost, type Step } from '../core/step.ts';
import { isHostUnreachable, isUnstarted, lacksAddress, seesLeader } from '../sample/access.ts';
import type { MemberSample } from '../sample/sample.ts';
import { explainNoMember, sortMembers } from '../view/members.ts';
import { describeUnqueriedVoters, listUnqueriedVoters } from '../view/quorum.ts';
import { getRecoverableIndex, listNamedMembers } from './data-file.ts';
import { isRebuilt, type QuorumEvidence } from './evidence.ts';
import { type RescueGuide, stopRescue } from './guide.ts';
import { type RescueTarget, sh } from './procedures/procedure.ts';
import { pickProcedure } from './procedures/procedures.ts';
import { planRebuild } from './rebuild.ts';
import { planRegrowth } from './regrow.ts';
import {
  buildEtcdocCommand,
  buildInspectCommand,
  findAccessDenial,
  formatMemberPairs,
  toRescueTarget,
  toUnpolledSample,
} from './shared-steps.ts';

/** Decides whether the cluster has to be rebuilt, and how far that has come. */
export function planQuorumRescue(evidence: QuorumEvidence): RescueGuide {
  const regrowth = isRebuilt(evidence.files) ? (findAccessDenial(evidence) ?? planRegrowth(evidence)) : undefined;
  if (regrowth !== undefined) return regrowth;
  const members = listMembers(evidence).map((member) => toRescueTarget(evidence, member));
  const stop =
    findSecondCluster(evidence, members) ?? findQuorum(evidence, members) ?? findBlindSpot(evidence, members);
  if (stop !== undefined) return stop;

  const voters = members.filter(({ sample }) => !sample.learner);
  const running = voters.filter(({ sample }) => isRunning(sample));
  const needed = Math.floor(voters.length / 2) + 1;
  const states = voters.map(({ label, sample }) => `${label} ${describeState(sample)}`);
  if (running.length >= needed) return { ...refuseWhileRunning(evidence, running), evidence: states };

  const missing = voters.filter((voter) => !running.includes(voter));
  const advice = adviseStart(evidence, members, missing, needed - running.length);
  const { local, from } = evidence.files;
  if (voters.length === 1 && local?.isRestorable && local.wal && !local.isDamaged && from === undefined)
    return stopRescue(
      'refused',
      'The only member is down, but its data is intact, so there is nothing to rebuild.',
      ...advice,
      'To go back to an older state instead, pass a snapshot with --from',
    );
  const unverified = missing.filter(({ sample }) => !isStopped(sample));
  const isProven = unverified.length < needed;
  const partition = `Confirm that etcd is stopped on ${joinLabels(unverified)}. If it is only unreachable from here, a restore creates a second cluster.`;
  const plan = planRebuild(
    evidence,
    members,
    members.filter(({ sample }) => isRunning(sample)),
  );
  const count = `${running.length}/${voters.length} voters ${isProven ? 'running' : 'reachable'}, ${needed} needed`;
  return {
    ...plan,
    headline: `${isProven ? 'Quorum is lost' : 'No quorum is visible from here'}: ${count}. ${plan.headline}`.trimEnd(),
    evidence: states,
    cautions: [...(isProven ? [] : [partition]), ...(plan.cautions ?? [])],
    advice: [...advice, ...(plan.advice ?? [])],
  };
}

/** A restarted survivor serves no member list, so the files stand in for it. */
function listMembers({ view, probed, files, backup }: QuorumEvidence): readonly MemberSample[] {
  if (view?.clusterId !== undefined)
    return sortMembers(view.members).map(
      ({ sample }) => (lacksAddress(sample) && probed.find(({ id }) => id === sample.id)) || sample,
    );
  const known = [files.local, ...files.given, files.work?.copy, files.from, typeof backup === 'object' && backup]
    .filter(isPresent)
    .filter(({ members }) => members.length > 0);
  const related = known.filter(({ wal }) => wal !== undefined && wal.clusterId === known[0]?.wal?.clusterId);
  const [newest = known[0]] = related.toSorted((a, b) => (getRecoverableIndex(b) ?? 0) - (getRecoverableIndex(a) ?? 0));
  return listNamedMembers(newest).map(
    (member) => probed.find(({ id }) => id === member.id) ?? toUnpolledSample(member),
  );
}

/** A member that accepts connections is running, even if it then stays silent or rejects us. */
function isRunning({ status, metrics, statusError }: MemberSample): boolean {
  if (status !== undefined || metrics !== undefined) return true;
  return (
    !isHostUnreachable(statusError) && ['timeout', 'tls', 'auth', 'rpc', 'reset'].includes(statusError?.kind ?? '')
  );
}

const isStopped = (member: MemberSample): boolean => member.statusError?.code === 'port-closed' || isUnstarted(member);

function describeState(member: MemberSample): string {
  const { status, statusError } = member;
  if (status !== undefined) return 'responds, and sees no leader';
  if (isUnstarted(member)) return `was added at ${member.peerUrls.join()}, but never started`;
  if (statusError === undefined) return 'was not contacted';
  if (!isRunning(member)) return isStopped(member) ? 'is not running' : `is unreachable: ${statusError.text}`;
  return statusError.kind === 'timeout'
    ? 'is running but serves no clients: it is waiting for its peers, or frozen'
    : `is running, but its state is unknown: ${statusError.text}`;
}

function findSecondCluster({ view, files, probed }: QuorumEvidence, members: readonly RescueTarget[]) {
  const own = files.local?.wal?.clusterId;
  if (own !== undefined && view?.clusterId !== undefined && own !== view.clusterId)
    return stopRescue(
      'refused',
      `${files.local?.path} belongs to cluster ${own}, but cluster ${view.clusterId} responds.`,
      ...secondClusterAdvice,
    );
  const foreign = members.filter(
    ({ sample }) =>
      sample.statusError?.kind === 'cluster-mismatch' ||
      probed.some(({ id, clusterId = own }) => id === sample.id && own !== undefined && clusterId !== own),
  );
  if (foreign.length === 0) return undefined;
  return stopRescue('refused', `A different cluster responds on ${joinLabels(foreign)}.`, ...secondClusterAdvice);
}

const secondClusterAdvice = [
  'If the cluster was already rebuilt there, stop the old members, and run this command on the rebuilt one',
  'If that etcd lost its data and started empty, stop it and run this command again',
];

function findQuorum(evidence: QuorumEvidence, members: readonly RescueTarget[]): RescueGuide | undefined {
  const { view, files } = evidence;
  const samples = [...members, ...(view?.members ?? [])].map(({ sample }) => sample);
  if (!samples.some(seesLeader)) return undefined;
  if (view?.clusterId !== undefined && view.quorum.state !== 'ok')
    return stopRescue('unknown', 'Too few voters respond, but one still sees a leader.', 'Run this command again');
  if (files.from !== undefined)
    return stopRescue(
      'refused',
      'The cluster has quorum, so a restore would create a second cluster.',
      'To discard all writes since that snapshot, stop etcd on all members and run this command again',
    );
  const down = members.filter(({ sample }) => sample.statusError !== undefined && seesLeader(sample) !== true);
  return stopRescue(
    'nothing',
    'The cluster has quorum. Do not restore anything.',
    ...down.flatMap((member) => [
      ...listStartSteps(evidence, [member]),
      {
        where: `only if ${member.label} cannot come back with its data`,
        command: buildEtcdocCommand(evidence, sh`rescue member ${member.label}`),
      },
    ]),
    { where: 'to compare the data of all members', command: buildEtcdocCommand(evidence, 'diagnose hashkv') },
  );
}

function findBlindSpot({ view, files, connection, host, programs }: QuorumEvidence, members: readonly RescueTarget[]) {
  if (view && listUnqueriedVoters(view).length > 0)
    return stopRescue('unknown', `${describeUnqueriedVoters(view)}.`, 'Remove --no-expand');
  const unreadable = [files.local, files.work?.copy, ...files.given].find((file) => file?.isUnreadable);
  if (unreadable)
    return stopRescue('unknown', `${unreadable.path} cannot be read, so the newest data is unknown.`, 'Run as root', {
      where: 'to see the error',
      command: buildInspectCommand(programs, unreadable),
    });
  // Without etcd's settings, a restore could leave an old WAL behind, which etcd would then combine with the new data.
  if (files.local && !files.local.wal && host?.name === undefined && host?.walDir === undefined)
    return stopRescue(
      'unknown',
      `${files.local.path} has no WAL.`,
      'If etcd runs with --wal-dir, pass that flag. If the WAL is lost, move member/ out of the data directory and pass it with --from',
    );
  if (members.length > 0) return undefined;
  const guide = stopRescue(
    'unknown',
    'No member responds, and no usable data directory or backup was found.',
    "Run this command as root on a member's host. If it does not find the data there, pass --data-dir",
    'To compare copies of data directories or snapshots, pass their paths',
  );
  return { ...guide, evidence: [explainNoMember(view, connection.endpoints ?? [])] };
}

function refuseWhileRunning(evidence: QuorumEvidence, running: readonly RescueTarget[]): RescueGuide {
  const isHidden = running.some(({ sample }) => sample.statusError && sample.statusError.kind !== 'timeout');
  return stopRescue(
    isHidden ? 'unknown' : 'refused',
    `Enough voters are running (${joinLabels(running)}), so ${isHidden ? 'the cluster possibly has quorum' : 'quorum can return without a rebuild'}.`,
    { where: 'to find the cause', command: buildEtcdocCommand(evidence, 'check') },
    isHidden
      ? 'Run this command on one of those hosts'
      : 'Fix the network or the certificates, and restart any member that is frozen',
    'If a member is beyond repair, stop it and run this command again',
  );
}

function adviseStart(
  evidence: QuorumEvidence,
  members: readonly RescueTarget[],
  missing: readonly RescueTarget[],
  count: number,
): Step[] {
  const { local } = evidence.files;
  const unstarted = missing.find(({ sample }) => isUnstarted(sample));
  if (unstarted && count === 1) {
    const joining = { ...unstarted.sample, name: 'NAME' };
    const cluster = formatMemberPairs(
      members.map(({ sample }) => (sample === unstarted.sample ? joining : sample)),
      joining,
    );
    return [
      sh`Start an empty etcd with --name=NAME --initial-advertise-peer-urls=${joining.peerUrls.join()} --initial-cluster-state=existing --initial-cluster=${cluster}. Quorum then returns, and nothing is lost`,
      ...adviseStart(
        evidence,
        members,
        missing.filter(({ sample }) => !isUnstarted(sample)),
        count,
      ),
    ];
  }
  const lacksData = ({ sample }: RescueTarget) =>
    local
      ? local.isDamaged && sample.id === local.wal?.memberId
      : sample.name === evidence.host?.name || sample.peerUrls.some((url) => evidence.peerUrls?.includes(url));
  const startable = missing.filter((member) => !isUnstarted(member.sample) && !lacksData(member));
  const repair = local?.isDamaged
    ? [
        {
          where: 'check first whether the local data can be repaired',
          command: buildInspectCommand(evidence.programs, local),
        },
      ]
    : [];
  if (startable.length < count) return repair;
  const subset = count === 1 ? joinLabels(startable, 'or') : `${count} of ${joinLabels(startable)}`;
  const names = count === startable.length ? joinLabels(startable) : subset;
  return [
    `Start etcd on ${names} with the existing data. Quorum then returns by itself, and nothing is lost. Do not start a member whose data is gone`,
    ...listStartSteps(evidence, startable),
    ...repair,
  ];
}

function listStartSteps(evidence: QuorumEvidence, members: readonly RescueTarget[]): Step[] {
  const [first] = members;
  const { service, revive = service?.start } = pickProcedure(evidence);
  if (first === undefined) return [];
  const logs = createCommands(evidence.distribution).logs(first);
  return revive ? [onHost(members.length > 1 ? 'on those hosts' : first, revive), logs] : [logs];
}
