import { listFaults } from '../../../model/commands/fault-advice.ts';
import { isPresent } from '../../../model/core/step.ts';
import {
  getQuorumSize,
  hasNeverJoined,
  hasPrivatePort,
  hasResponded,
  isWitnessed,
  seesLeader,
} from '../../../model/sample/access.ts';
import { describeEmptyStart } from '../../../model/sample/log-sample.ts';
import type { MemberSample } from '../../../model/sample/sample.ts';
import { hasIssue } from '../../../model/view/members/member-state.ts';
import { explainNoMember } from '../../../model/view/members/members.ts';
import { describeUnqueriedVoters, listUnqueriedVoters } from '../../../model/view/quorum.ts';
import { formatInteger, joinLabels } from '../../../util/format.ts';
import { describeCopies, findDoubtingCopy, findVerdict, formatVotersAndRevision } from './backup-doubts.ts';
import { type DataFile, getFileRevision } from './data-file.ts';
import { getRescuePaths, isRebuilt, type QuorumEvidence } from './evidence.ts';
import { type RescueGuide, stopRescue } from './guide.ts';
import { questionRestore } from './old-cluster.ts';
import { listHistoryConflicts, questionHistory } from './other-history.ts';
import { planRebuild } from './rebuild.ts';
import { planRegrowth } from './regrow.ts';
import {
  buildEtcdocCommand,
  buildInspectCommand,
  findAccessDenial,
  isMemberRunning,
  toRescueTarget,
} from './shared-steps.ts';
import { sh } from './steps/shell.ts';
import type { RescueStep, RescueTarget } from './steps/step-record.ts';
import {
  adviseStart,
  describeMemberState,
  findAddressChange,
  isLocalMember,
  isMemberStopped,
  lacksData,
  listClusterMembers,
  listStartSteps,
  warnIfNeverJoined,
} from './survivors.ts';
import { markUntested } from './untested.ts';

/** Decides whether the cluster has to be rebuilt, and how far that has come. */
export function planQuorumRescue(evidence: QuorumEvidence): RescueGuide {
  return {
    ...markUntested(evidence, chooseGuide(evidence)),
    hasOtherHistory: listHistoryConflicts(evidence).length > 0,
  };
}

function chooseGuide(evidence: QuorumEvidence): RescueGuide {
  if (isRebuilt(evidence.files)) {
    const guide = questionRestore(evidence) ?? findAccessDenial(evidence, 'rescue quorum') ?? planRegrowth(evidence);
    if (guide !== undefined) return guide;
  }
  const members = listClusterMembers(evidence).map((member) => toRescueTarget(evidence, member));
  return (
    questionHistory(evidence) ??
    findSecondCluster(evidence, members) ??
    findQuorum(evidence, members) ??
    findBlindSpot(evidence, members) ??
    planOutage(evidence, members)
  );
}

function planOutage(evidence: QuorumEvidence, members: readonly RescueTarget[]): RescueGuide {
  const { local, from } = evidence.files;
  const voters = members.filter(({ sample }) => !sample.learner);
  const allRunning = members.filter(({ sample }) => isMemberRunning(sample));
  const running = voters.filter((voter) => allRunning.includes(voter));
  const needed = getQuorumSize(voters.length);
  const states = members.map(({ label, sample }) => `${label} ${describeMemberState(sample)}`);
  if (running.length >= needed) return { ...refuseWhileRunning(evidence, running), evidence: states };

  const missing = voters.filter((voter) => !running.includes(voter));
  const self = missing.find(({ sample }) => sample.id === local?.wal?.memberId && !lacksData(evidence, sample));
  const isSelfEnough = self !== undefined && running.length + 1 >= needed && local?.isRestorable === true;
  if (isSelfEnough && from === undefined) return adviseLocalStart(evidence, { self, local, running });

  const advice = [...adviseOldAddresses(evidence), ...adviseStart(evidence, members, missing, needed - running.length)];
  const unverified = missing.filter(({ sample }) => !isMemberStopped(sample));
  const isProven = unverified.length < needed;
  const partition = `Confirm that etcd is stopped on ${joinLabels(unverified)}. If it is only unreachable from here, a restore creates a second cluster.`;
  const { begin, ...plan } = planRebuild(evidence, members, allRunning);
  const count = `${running.length}/${voters.length} voters ${isProven ? 'running' : 'reachable'}, ${needed} needed`;
  const canReturn = advice.length > 0 && members.length > 1;
  return {
    ...plan,
    headline: `${isProven ? 'Quorum is lost' : 'No quorum is visible from here'}: ${count}. ${plan.headline}`.trimEnd(),
    evidence: states,
    cautions: [...(isProven ? [] : [partition]), ...(plan.cautions ?? [])],
    advice: [...advice, ...(plan.advice ?? [])],
    begin: canReturn ? begin : undefined,
  };
}

function adviseOldAddresses(evidence: QuorumEvidence): string[] {
  const change = findAddressChange(evidence);
  if (change === undefined) return [];
  return [
    `The address of this host has changed from ${change.from} to ${change.to}, but the members look for each other at their old addresses. Give a majority of the hosts their old addresses back, and nothing is lost`,
  ];
}

type LocalStart = { readonly self: RescueTarget; readonly local: DataFile; readonly running: readonly RescueTarget[] };

/** The local data is intact, and this member alone is missing for quorum. */
function adviseLocalStart(evidence: QuorumEvidence, { self, local, running }: LocalStart): RescueGuide {
  const start = [`Start etcd on ${self.label} with the existing data`, ...listStartSteps(evidence, [self])];
  if (running.length > 0)
    return stopRescue(
      'refused',
      `etcd is running on ${joinLabels(running)}, so quorum returns without a rebuild once ${self.label} starts. Nothing is lost, provided that ${joinLabels(running)} did not start without data.`,
      ...start,
      `If ${self.label} cannot start, run this command on ${joinLabels(running, 'or')}`,
      suggestUndo(evidence),
    );
  const revision = getFileRevision(local) ?? 0;
  const facts = [
    `it has ${formatVotersAndRevision(local.members, revision)}`,
    ...describeCopies(evidence, local.members),
  ];
  const doubt = findDoubtingCopy(evidence, local.members, revision);
  if (doubt !== undefined) {
    const guide = stopRescue(
      'unknown',
      `The only member is down, and ${doubt.path} has newer data.`,
      suggestRestore(evidence, doubt, 'to restore that, and give up any write that only this member has'),
      `To keep the data of this member instead, start etcd on ${self.label}`,
    );
    return { ...guide, evidence: facts };
  }
  const guide = stopRescue(
    'refused',
    'The only member is down, but its data is intact, so there is nothing to rebuild.',
    ...start,
    'To go back to an older state instead, pass a snapshot with --from',
  );
  return { ...guide, evidence: facts };
}

const suggestRestore = (evidence: QuorumEvidence, { argument }: DataFile, where: string): RescueStep => ({
  where,
  command: buildEtcdocCommand(evidence, sh`rescue quorum --from ${argument}`),
});

const suggestUndo = (evidence: QuorumEvidence): RescueStep | undefined =>
  evidence.files.work && {
    where: 'to end the rebuild that was begun here',
    command: buildEtcdocCommand(evidence, 'rescue quorum --undo'),
  };

/** Only the host of a rebuild knows what it was restored from, so no side is stopped from here. */
function findSecondCluster({ view, files, probed }: QuorumEvidence, members: readonly RescueTarget[]) {
  const own = files.local?.wal?.clusterId ?? view?.clusterId;
  const isForeign = ({ sample }: RescueTarget) =>
    sample.statusError?.kind === 'cluster-mismatch' ||
    probed.some(({ id, clusterId = own }) => id === sample.id && own !== undefined && clusterId !== own);
  const foreign = members.filter(isForeign);
  const isViewForeign = view?.clusterId !== undefined && view.clusterId !== own;
  if (!isViewForeign && foreign.length === 0) return undefined;
  const guide = stopRescue(
    'refused',
    isViewForeign
      ? `${files.local?.path} belongs to cluster ${own}, but cluster ${view.clusterId} responds.`
      : `A different cluster responds on ${joinLabels(foreign)}.`,
    'Do not stop or empty any member yet, because each side can hold writes that the other lacks',
    'If the cluster was rebuilt there, run this command on that host. It compares both sides, and offers the way back',
    'If that etcd lost its data and started empty, save a snapshot of it, stop it and run this command again',
  );
  const revision = getFileRevision(files.local);
  const sides = probed.map(
    ({ name, clusterId, status }) =>
      status && `${name} is in cluster ${clusterId}, at revision ${formatInteger(Number(status.revision))}`,
  );
  const stored =
    revision !== undefined && `the data on this host is of cluster ${own}, at revision ${formatInteger(revision)}`;
  return { ...guide, evidence: [...new Set([stored, ...sides].filter(isPresent))] };
}

function findQuorum(evidence: QuorumEvidence, members: readonly RescueTarget[]): RescueGuide | undefined {
  const { view, files } = evidence;
  const listed = members.map(({ sample }) => sample);
  const samples = [...listed, ...(view?.members ?? []).map(({ sample }) => sample)];
  // A learner never campaigns, so it keeps a leader that is long gone.
  const isLeaderReported = samples.some((sample) => !sample.learner && seesLeader(sample));
  if (view?.quorum.state === 'lost' || !isLeaderReported) return undefined;
  if (view?.quorum.state !== 'ok')
    return stopRescue(
      'unknown',
      'A member reports a leader, but too few voters respond, and no read or commit confirms a quorum.',
      'Run this command again. If the result stays the same, run it on the host of that member',
    );

  const revision = findNewestRevision(samples);
  const size = revision === undefined ? 'its revision is unknown' : formatVotersAndRevision(listed, revision);
  const copies = describeCopies(evidence, listed);
  if (files.from !== undefined) {
    const guide = stopRescue(
      'refused',
      `The cluster has quorum (${size}), so a restore would create a second cluster.`,
      'To discard all writes since that snapshot, stop etcd on all members and run this command again',
    );
    return { ...guide, evidence: copies };
  }
  const doubt = findDoubtingCopy(evidence, listed, revision ?? Number.POSITIVE_INFINITY);
  if (doubt !== undefined) {
    const guide = stopRescue(
      'unknown',
      `The cluster has quorum, but possibly not the right data: ${size}.`,
      'If it started without its data, or was restored from an older snapshot by mistake, stop etcd on its members',
      suggestRestore(evidence, doubt, 'then restore the backup, which gives up any write that only this cluster has'),
      `If this is the intended data, take a new backup${files.work && !isRebuilt(files) ? `, and rename ${getRescuePaths(evidence.host?.dataDir ?? '').workDir}` : ''}`,
    );
    return { ...guide, evidence: copies };
  }
  const down = members.filter(
    ({ sample }) => sample.statusError && seesLeader(sample) !== true && !isWitnessed(sample),
  );
  const uncompared = findUncomparedData(evidence, down, `The cluster has quorum (${size})`);
  if (uncompared !== undefined) return { ...uncompared, evidence: copies };
  // Quorum shows that the members agree, but not that they have the data that the operator expects.
  const isConfirmed = evidence.histories?.some(({ kind, verdict }) => kind === 'backup' && verdict === 'shared');
  const conclusion = isConfirmed
    ? 'Do not restore anything'
    : 'It needs no rebuild. No backup confirms that its data is complete';
  const guide = stopRescue(
    'nothing',
    `The cluster has quorum: ${size}. ${conclusion}.`,
    ...listStartSteps(
      evidence,
      down.filter(({ sample }) => !lacksData(evidence, sample)),
    ),
    ...down.map(({ label }) => ({
      where: `only if ${label} cannot come back with its data`,
      command: buildEtcdocCommand(evidence, sh`rescue member ${label}`),
    })),
    isRebuilt(files) ? undefined : suggestUndo(evidence),
    down.length === 0 &&
      !listed.some(hasPrivatePort) && {
        where: 'to compare the data of all members',
        command: buildEtcdocCommand(evidence, 'diagnose hashkv'),
      },
  );
  return { ...guide, evidence: copies };
}

/** Returns why a cluster with quorum is not known to hold the data of all its members, if there is a reason. */
function findUncomparedData(evidence: QuorumEvidence, down: readonly RescueTarget[], quorum: string) {
  const { view, files, hashes } = evidence;
  if (hashes?.level === 'critical' || view?.members.some((member) => hasIssue(member, 'diverged')))
    return stopRescue('refused', `${quorum}, but its members hold different data.`, {
      where: 'to see which of them differ',
      command: buildEtcdocCommand(evidence, 'diagnose hashkv'),
    });
  const warning = warnIfNeverJoined(evidence, down) ?? warnIfStartedEmpty(evidence);
  if (warning !== undefined)
    return stopRescue(
      'unknown',
      `${quorum}, but possibly not the right data. Members that start without their data create a new cluster with the old ID.`,
      warning,
    );
  const self = down.find(({ sample }) => isLocalMember(evidence, sample));
  if (self === undefined || files.local === undefined || lacksData(evidence, self.sample)) return undefined;
  // A member that has joined this cluster shares its raft log.
  if (!hasNeverJoined(self.sample) || findVerdict(evidence, files.local) === 'shared') return undefined;
  return stopRescue(
    'unknown',
    `${quorum}, but ${self.label} never joined it, and ${files.local.path} could not be compared with it.`,
    'Run this command as root, and with an etcd user that can read all keys. Until then, do not start or replace that member',
  );
}

function warnIfStartedEmpty({ view, emptyStart }: QuorumEvidence): string | undefined {
  if (view === undefined) return undefined;
  const responding = view.members.filter(({ sample }) => hasResponded(sample));
  const [fault] = responding.flatMap(({ sample }) => listFaults({ faults: sample.host?.startFaults }, 'data'));
  const facts = [emptyStart && describeEmptyStart(emptyStart, view.at), fault?.text].filter(isPresent);
  if (facts.length === 0) return undefined;
  return `${facts.join('; ')}. Unless that is intended, stop etcd, and check --data-dir and unmounted volumes. If the data is lost, pass a backup with --from`;
}

function findNewestRevision(samples: readonly MemberSample[]): number | undefined {
  const revisions = samples.flatMap(({ status }) => (status ? Number(status.revision) : []));
  return revisions.length === 0 ? undefined : Math.max(...revisions);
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
