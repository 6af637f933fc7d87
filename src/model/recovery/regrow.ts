import { formatInteger, joinLabels } from '../../util/format.ts';
import { createCommands } from '../commands/commands.ts';
import { getDistributionProfile } from '../commands/distributions.ts';
import { isPresent, onHost, prefixStep } from '../core/step.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView } from '../view/view.ts';
import { findOwnRecord, getFileRevision } from './data-file.ts';
import {
  getRescuePaths,
  listFormerMembers,
  type QuorumEvidence,
  type RescueEvidence,
  type RescueFiles,
  type RescueHost,
} from './evidence.ts';
import { createStage, type RescueGuide, type Stage, stopRescue } from './guide.ts';
import { revisionBump } from './procedures/etcd-tools.ts';
import { createStartStage, moveAside, type RescueTarget, sh } from './procedures/procedure.ts';
import { pickProcedure } from './procedures/procedures.ts';
import {
  buildEtcdocCommand,
  createDisarmStage,
  createHashStage,
  toRescueTarget,
  toUnpolledSample,
} from './shared-steps.ts';

/** An outage that is found later than this after the copy is a new one. */
const maxRestoreSeconds = 86_400;

/** The stages after the restore. Returns undefined if the rebuilt cluster has to be rebuilt again. */
export function planRegrowth(evidence: QuorumEvidence): RescueGuide | undefined {
  const { files, host } = evidence;
  const { local, work } = files;
  if (host === undefined || local === undefined || work === undefined || asksForOtherData(files)) return undefined;
  const hasQuorum = evidence.view?.quorum.state === 'ok' && evidence.view.clusterId === local.wal?.clusterId;
  const view = hasQuorum ? evidence.view : undefined;
  const isAlone = local.members.filter(({ learner }) => !learner).length === 1;
  if (view === undefined && (!isAlone || local.isDamaged || work.ageSeconds > maxRestoreSeconds)) return undefined;

  const [before, now] = [getFileRevision(findOriginal(files)) ?? 0, Number(view?.revision ?? getFileRevision(local))];
  if (now < before) return refuseMissingData(host, now, before);

  const listed = view?.members.find(({ id }) => id === local.wal?.memberId)?.sample;
  const self = toRescueTarget(
    evidence,
    listed ?? toUnpolledSample({ ...findOwnRecord(local), name: findOwnName(evidence) }),
  );
  const missing = listMissingVoters(evidence, view, self);
  const stages = listStages(evidence, { view, self, missing });
  const isDone = stages.every((stage) => stage.isDone);
  const { workDir } = getRescuePaths(host.dataDir);
  return {
    result: isDone ? 'done' : 'planned',
    headline: formatHeadline(view, stages),
    cautions: warnAboutOldMembers(missing),
    stages,
    notes: [
      view
        ? describeClientRestart(evidence, now - before >= revisionBump)
        : prefixStep('if it does not start', createCommands(evidence.distribution).logs(self), ', '),
      isDone && onHost(self, moveAside(workDir), 'ends this recovery'),
      isDone && 'Take a new backup. Then delete the directories named *.old-*, which contain all keys and values',
    ].filter(isPresent),
    rerun: isDone ? undefined : buildEtcdocCommand(evidence, 'rescue quorum'),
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

const findOriginal = ({ from, local, work }: RescueFiles) =>
  [work?.source, from === local ? undefined : from, work?.copy, work?.snapshot].find((file) => file?.isRestorable);

export const formatRejoinTitle = (members: readonly RescueTarget[]): string =>
  `Add ${joinLabels(members) || 'the other members'} again${members.length > 1 ? ', one at a time' : ''}`;

function formatHeadline(view: ClusterView | undefined, stages: readonly Stage[]): string {
  if (view === undefined) return 'The data is restored, but the new cluster does not respond yet.';
  if (stages.some(({ id }) => id === 'fence')) return 'Quorum is back, but the old cluster is running too.';
  const { healthy, voters } = view.quorum;
  const state = stages.every(({ isDone }) => isDone) ? 'The cluster is recovered' : 'Quorum is back';
  return `${state}: ${healthy}/${voters} voters up.`;
}

function refuseMissingData({ dataDir }: RescueHost, now: number, before: number): RescueGuide {
  const { workDir } = getRescuePaths(dataDir);
  return stopRescue(
    'refused',
    `The new cluster is at revision ${formatInteger(now)}, but the old data reaches ${formatInteger(before)}.`,
    'If you restored an older snapshot on purpose, pass it with --from',
    `Otherwise etcd probably started with an empty data directory. Stop it, rename ${workDir}, and pass the new path with --from`,
  );
}

/** A new host can take the place of a lost one, so nothing is missing once the old size is reached. */
function listMissingVoters(evidence: QuorumEvidence, view: ClusterView | undefined, self: RescueTarget) {
  const former = listFormerMembers(evidence.files).filter(({ learner, name }) => !learner && name !== '');
  const voters = view?.members.filter(isVoter).map(({ sample }) => toRescueTarget(evidence, sample)) ?? [self];
  const isSame = (a: RescueTarget, b: RescueTarget) =>
    a.label === b.label || a.sample.peerUrls.some((url) => b.sample.peerUrls.includes(url));
  return (voters.length >= former.length ? [] : former)
    .map((member) => toRescueTarget(evidence, toUnpolledSample(member)))
    .filter((member) => !voters.some((voter) => isSame(voter, member)));
}

type Regrowth = {
  /** Undefined until the new cluster has quorum. */
  readonly view: ClusterView | undefined;
  readonly self: RescueTarget;
  readonly missing: readonly RescueTarget[];
};

function listStages(evidence: QuorumEvidence, { view, self, missing }: Regrowth): Stage[] {
  const { files, probed } = evidence;
  const { service } = pickProcedure(evidence);
  const revived = probed
    .filter(({ clusterId }) => clusterId !== undefined && clusterId !== files.local?.wal?.clusterId)
    .map((member) => toRescueTarget(evidence, member));
  const rejoin = missing.map(({ label, sample }) => ({
    command: buildEtcdocCommand(evidence, sh`rescue member ${label} --peer-url ${sample.peerUrls.join()}`),
  }));
  return [
    files.work?.copy && createStage('copy', `Copy the old data to ${files.work.copy.path}`, [], true),
    createStage('install', 'Restore the data as a new cluster', [], true),
    createStartStage(self, service?.start, view !== undefined),
    revived.length > 0 && createFenceStage(evidence, revived),
    view && createDisarmStage(evidence, view),
    listFormerMembers(files).length > 1 &&
      createStage('rejoin', formatRejoinTitle(missing), rejoin, missing.length === 0),
    createHashStage(evidence, view !== undefined && missing.length === 0),
  ].filter(isPresent);
}

export function createFenceStage(evidence: RescueEvidence, members: readonly RescueTarget[]): Stage {
  const { service } = pickProcedure(evidence);
  return createStage('fence', `Stop the old cluster on ${joinLabels(members)}`, [
    service
      ? onHost(`on ${joinLabels(members)}`, service.stop)
      : `Stop etcd on ${joinLabels(members)}, and make sure that nothing restarts it`,
  ]);
}

export function warnAboutOldMembers(members: readonly RescueTarget[]): string[] {
  if (members.length < 2) return [];
  return [
    `Keep clients away from ${joinLabels(members)} until they have rejoined: power them off, or remove them from the load balancer. With their old data they can form a second cluster, whose writes are lost.`,
  ];
}

export function describeClientRestart({ distribution, view }: RescueEvidence, isBumped: boolean): string {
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
