import { getDistributionProfile } from '../../../model/commands/distributions.ts';
import { isPresent, prefixStep } from '../../../model/core/step.ts';
import { isVoter } from '../../../model/view/quorum.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { formatInteger, joinLabels } from '../../../util/format.ts';
import { findOwnRecord, listNamedMembers } from './data-file.ts';
import {
  getRescuePaths,
  listFormerMembers,
  type QuorumEvidence,
  type RescueEvidence,
  type RescueFiles,
  type RescueHost,
} from './evidence.ts';
import { createStage, type RescueGuide, type Stage, stopRescue } from './guide.ts';
import { isParticipating } from './member-safety.ts';
import {
  describeOutcome,
  fenceOldCluster,
  listOldMembers,
  measureRestore,
  type RestoreProgress,
} from './old-cluster.ts';
import { createStartStage } from './procedures/common-steps.ts';
import { pickProcedure } from './procedures/procedures.ts';
import { createArchiveStep, createReviveStep } from './service-steps.ts';
import {
  buildEtcdocCommand,
  createDisarmStage,
  createHashStage,
  createUnforceStage,
  isMemberRunning,
  requireSamePlan,
  sharesPeerUrl,
  toLocalTarget,
  toRescueTarget,
  toUnpolledSample,
} from './shared-steps.ts';
import { sh } from './steps/shell.ts';
import type { RescueTarget } from './steps/step-record.ts';
import { describeMemberState, findAddressChange } from './survivors.ts';

/** An outage that is found later than this after the copy is a new one. */
export const maxRestoreSeconds = 86_400;

/** The stages after the restore. Returns undefined if the rebuilt cluster has to be rebuilt again. */
export function planRegrowth(evidence: QuorumEvidence): RescueGuide | undefined {
  const { files, host } = evidence;
  const { local, work } = files;
  if (host === undefined || local === undefined || work === undefined || asksForOtherData(files)) return undefined;
  const hasQuorum = evidence.view?.quorum.state === 'ok' && evidence.view.clusterId === local.wal?.clusterId;
  const view = hasQuorum ? evidence.view : undefined;
  const isAlone = local.members.filter(({ learner }) => !learner).length === 1;
  const isStillStarting = isAlone && !local.isDamaged && work.ageSeconds <= maxRestoreSeconds;
  if (view === undefined && !isStillStarting) return isAlone ? undefined : explainInterruption(evidence, host);

  const progress = measureRestore(evidence);
  if (progress.current < progress.restored) return refuseMissingData(host, progress);
  const refusal = checkRestoredIdentity(evidence, host);
  if (refusal !== undefined) return refusal;

  const listed = view?.members.find(({ id }) => id === local.wal?.memberId)?.sample;
  const self = toLocalTarget(
    evidence,
    listed ?? toUnpolledSample({ ...findOwnRecord(local), name: findOwnName(evidence) }),
  );
  const missing = listMissingVoters(evidence, view, self);
  const stages = listStages(evidence, { host, view, self, missing });
  const headline = formatHeadline(view, stages);
  const restartClients = describeClientRestart(evidence, { isBumped: progress.isBumped });
  if (stages.every((stage) => stage.isDone))
    return {
      result: 'done',
      headline,
      evidence: describeOutcome(evidence),
      stages,
      notes: [
        restartClients,
        'Take a new backup. The directories whose names end in old-TIME have all keys and values, and the only copy of any write that was given up. Delete them only if you do not need those',
        prefixStep('to end this recovery', createArchiveStep(self, host, work.inode), ', '),
      ],
    };
  return {
    result: 'planned',
    headline,
    evidence: describeOutcome(evidence),
    cautions: [...warnAboutNewAddresses(evidence, missing), ...warnAboutOldMembers(missing)],
    stages,
    notes: view ? [restartClients] : [],
    rerun: buildEtcdocCommand(evidence, 'rescue quorum'),
  };
}

/** The new cluster has lost quorum. Returns undefined if that is a new outage rather than a part of this recovery. */
function explainInterruption(evidence: QuorumEvidence, host: RescueHost): RescueGuide | undefined {
  const { files, probed } = evidence;
  const { local, work } = files;
  const own = findOwnRecord(local);
  if (local === undefined || work === undefined || own === undefined || local.isDamaged) return undefined;
  const oldMembers = listOldMembers(evidence);
  const voters = listNamedMembers(local)
    .filter(({ learner }) => !learner)
    .map((member) => toRescueTarget(evidence, probed.find(({ id }) => id === member.id) ?? toUnpolledSample(member)));
  const isComplete = voters.length >= listFormerMembers(files).filter(({ learner }) => !learner).length;
  const isRecent = work.ageSeconds <= maxRestoreSeconds;
  if (oldMembers.length === 0 && (isComplete || !isRecent)) return undefined;

  const isOld = ({ sample }: RescueTarget) => oldMembers.some((member) => sharesPeerUrl(member.sample, sample));
  const describe = (voter: RescueTarget) =>
    isOld(voter) ? 'runs with its old data' : describeMemberState(voter.sample);
  const stopped = voters.filter(({ sample }) => !isMemberRunning(sample));
  const self = toLocalTarget(evidence, toUnpolledSample(own));
  const guide = stopRescue(
    'refused',
    'The new cluster has no quorum, and the recovery is not finished. If a member is only slow, run this command again.',
    createReviveStep(evidence, stopped),
    {
      where: 'to go back to the old cluster, or if you have begun to',
      command: buildEtcdocCommand(evidence, 'rescue quorum --undo'),
    },
  );
  const isStillStuck = requireSamePlan(evidence, buildEtcdocCommand(evidence, 'rescue quorum'), 'refused');
  const again =
    'to rebuild from the new data instead, stop etcd on all other hosts and note which are still to be added; then';
  return {
    ...guide,
    evidence: voters.map((voter) => `${voter.label} ${describe(voter)}`),
    notes: [prefixStep(again, createArchiveStep(self, host, work.inode, isStillStuck), ', ')],
  };
}

/** A file that is younger than the work directory was overwritten after the restore. */
function asksForOtherData({ from, local, work }: RescueFiles): boolean {
  if (from === undefined || work?.source === undefined || from.path === local?.path) return false;
  return from.path !== work.source.path || work.source.ageSeconds < work.ageSeconds;
}

/** A restored member has no name of its own until it has started. */
const findOwnName = ({ host, files }: QuorumEvidence): string =>
  findOwnRecord(files.local)?.name || host?.name || findOwnRecord(files.work?.copy)?.name || 'this host';

export const formatRejoinTitle = (members: readonly RescueTarget[]): string =>
  `Add ${joinLabels(members) || 'the other members'} again${members.length > 1 ? ', one at a time' : ''}`;

function formatHeadline(view: ClusterView | undefined, stages: readonly Stage[]): string {
  if (view === undefined) return 'The data is restored, but the new cluster does not respond yet.';
  if (stages.some(({ id }) => id === 'fence')) return 'Quorum is back, but the old cluster is running too.';
  const { healthy, voters } = view.quorum;
  const state = stages.every(({ isDone }) => isDone) ? 'The cluster is recovered' : 'Quorum is back';
  return `${state}: ${healthy}/${voters} voters up.`;
}

function refuseMissingData({ dataDir }: RescueHost, { current, restored }: RestoreProgress): RescueGuide {
  const { workDir } = getRescuePaths(dataDir);
  return stopRescue(
    'refused',
    `The new cluster is at revision ${formatInteger(current)}, but the old data reaches ${formatInteger(restored)}.`,
    'If you restored an older snapshot on purpose, pass it with --from',
    `Otherwise etcd probably started with an empty data directory. Stop it, rename ${workDir}, and pass the new path with --from`,
  );
}

/** Refuses a restore that gave this host the peer URL of another member. */
function checkRestoredIdentity(evidence: QuorumEvidence, host: RescueHost): RescueGuide | undefined {
  const { files } = evidence;
  const own = findOwnRecord(files.local);
  if (own === undefined || host.peerUrls.length === 0 || sharesPeerUrl(own, host)) return undefined;
  const owner = listFormerMembers(files).find((member) => sharesPeerUrl(member, own));
  if (owner === undefined || owner.name === host.name || owner.id === files.work?.copy?.wal?.memberId) return undefined;
  return stopRescue(
    'refused',
    `The restored member has the peer URL of ${owner.name}, but this host has ${host.peerUrls.join()}. The steps ran on the wrong host.`,
    {
      where: `go back, and then run rescue quorum on ${owner.name}`,
      command: buildEtcdocCommand(evidence, 'rescue quorum --undo'),
    },
  );
}

/** A new host can take the place of a lost one, so nothing is missing once the old size is reached. */
function listMissingVoters(evidence: QuorumEvidence, view: ClusterView | undefined, self: RescueTarget) {
  const former = listFormerMembers(evidence.files).filter(({ learner, name }) => !learner && name !== '');
  const voters = view?.members.filter(isVoter).map(({ sample }) => toRescueTarget(evidence, sample)) ?? [self];
  if (voters.length >= former.length) return [];
  // If this host has moved, its settings are more recent than the member list.
  const configured = findAddressChange(evidence) ? (evidence.host?.initialMembers ?? []) : [];
  return former
    .map((member) => ({ ...member, ...configured.find(({ name }) => name === member.name) }))
    .map((member) => toRescueTarget(evidence, toUnpolledSample(member)))
    .filter(
      (member) => !voters.some(({ label, sample }) => label === member.label || sharesPeerUrl(sample, member.sample)),
    );
}

type Regrowth = {
  readonly host: RescueHost;
  /** Undefined until the new cluster has quorum. */
  readonly view: ClusterView | undefined;
  readonly self: RescueTarget;
  readonly missing: readonly RescueTarget[];
};

function listStages(evidence: QuorumEvidence, { host, view, self, missing }: Regrowth): Stage[] {
  const { files } = evidence;
  const { service } = pickProcedure(evidence);
  const oldMembers = listOldMembers(evidence);
  const rejoin = missing.map(({ label, sample }) => ({
    command: buildEtcdocCommand(evidence, sh`rescue member ${label} --peer-url ${sample.peerUrls.join()}`),
  }));
  return [
    files.work?.copy && createStage('copy', `Copy the old data to ${files.work.copy.path}`, [], { isDone: true }),
    createStage('install', 'Restore the data as a new cluster', [], { isDone: true }),
    { ...createStartStage(self, host, service?.start), isDone: view !== undefined },
    oldMembers.length > 0 && fenceOldCluster(evidence, oldMembers),
    view && createRepairStage(evidence, view),
    view && createUnforceStage(view),
    view && createDisarmStage(evidence, view),
    listFormerMembers(files).length > 1 &&
      createStage('rejoin', formatRejoinTitle(missing), rejoin, { isDone: missing.length === 0 }),
    createHashStage(evidence, { isDue: view !== undefined && missing.length === 0 }),
  ].filter(isPresent);
}

/** A voter that has rejoined can fail again, or can have its old data back from an unfinished --undo. */
function createRepairStage(evidence: QuorumEvidence, view: ClusterView): Stage | undefined {
  const down = view.members.filter(
    (member) => isVoter(member) && member.sample.statusError && !isParticipating(view, member),
  );
  if (down.length === 0) return undefined;
  return createStage('unblock', `Bring ${joinLabels(down)} back`, [
    'Start or repair it. If you have begun to go back to the old cluster, continue with --undo instead',
    ...down.map(({ label }) => ({
      where: `only if ${label} cannot come back with the new data`,
      command: buildEtcdocCommand(evidence, sh`rescue member ${label}`),
    })),
  ]);
}

function warnAboutNewAddresses(evidence: QuorumEvidence, missing: readonly RescueTarget[]): string[] {
  if (missing.length === 0 || findAddressChange(evidence) === undefined) return [];
  return [
    `The address of this host has changed. Check that --peer-url has the current address of ${joinLabels(missing)}.`,
  ];
}

export function warnAboutOldMembers(members: readonly RescueTarget[]): string[] {
  if (members.length < 2) return [];
  return [
    `Keep clients away from ${joinLabels(members)} until they have rejoined. With their old data, or with none, they can form a second cluster, whose writes are lost.`,
  ];
}

export function describeClientRestart({ distribution, view }: RescueEvidence, { isBumped = false } = {}): string {
  const isKubernetes = getDistributionProfile(distribution).bundlesEtcd || view?.controlPlane !== undefined;
  if (isBumped)
    return isKubernetes
      ? 'The restore raised the revision, so Kubernetes components reload their caches without a restart. Restart any controller that still acts on stale data'
      : 'The restore raised the revision, so old watches fail with "compacted". Restart any client that does not handle that, or that checks the cluster ID';
  const clients = isKubernetes
    ? 'every kube-apiserver, kube-controller-manager, kube-scheduler, kubelet and operator'
    : 'all clients';
  return `After the restore, restart ${clients}. The revision is not raised, so their caches can be ahead of the data`;
}
