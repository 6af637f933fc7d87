import { isPresent, prefixStep } from '../../../model/core/step.ts';
import { joinLabels } from '../../../util/format.ts';
import { findOwnRecord, listNamedMembers } from './data-file.ts';
import { isRebuilt, listFormerMembers, type RescueHost, type UndoEvidence } from './evidence.ts';
import { createStage, type RescueGuide, type Stage, stopRescue } from './guide.ts';
import { formatRevisions, measureRestore } from './old-cluster.ts';
import { listHistoryConflicts } from './other-history.ts';
import { startHint } from './procedures/common-steps.ts';
import { pickProcedure } from './procedures/procedures.ts';
import { createArchiveStep, createFenceStage, createReviveStep } from './service-steps.ts';
import {
  buildEtcdocCommand,
  requireSamePlan,
  toLocalTarget,
  toRescueTarget,
  toUnpolledSample,
} from './shared-steps.ts';
import { requireNoPath, requireOwner } from './steps/preconditions.ts';
import { moveDataAside, putBackMember, toShellPaths, waitForExit } from './steps/shell.ts';
import { type RescueStep, type RescueTarget, renderStep } from './steps/step-record.ts';
import { describeClusterState, isTakingWrites, listLatePasteGuards, requireFreshPaste } from './undo-guards.ts';
import { markUntested } from './untested.ts';

/** The way back to the old cluster from any stage of a rebuild. */
export const planUndo = (evidence: UndoEvidence): RescueGuide => ({
  ...markUntested(evidence, planWayBack(evidence)),
  clusterState: describeClusterState(evidence),
});

function planWayBack(evidence: UndoEvidence): RescueGuide {
  const { host, files } = evidence;
  const { work, local } = files;
  const check = { where: 'to check the cluster', command: buildEtcdocCommand(evidence, 'rescue quorum') };
  const { manualUndo } = pickProcedure(evidence);
  const refuse = (end?: RescueStep) =>
    stopRescue('refused', 'etcdoc cannot undo a restore on this distribution.', manualUndo, end);
  if (host === undefined && manualUndo !== undefined) return refuse();
  if (host === undefined)
    return stopRescue(
      'unknown',
      "No member's data is visible from here.",
      'Run this command as root where the rebuild began',
    );
  if (work === undefined) return stopRescue('nothing', 'No rebuild is in progress on this host.', check);

  const record = findOwnRecord(local) ?? findOwnRecord(work.copy);
  const name = record?.name || host.name || 'this host';
  const self = toLocalTarget(evidence, toUnpolledSample({ peerUrls: host.peerUrls, ...record, name }));
  if (manualUndo !== undefined)
    return refuse(prefixStep('to end the rebuild', createArchiveStep(self, host, work.inode), ', '));
  const guide = { result: 'planned', rerun: buildEtcdocCommand(evidence, 'rescue quorum --undo') } as const;
  // While restored data is in place, the work directory is the only record of the members that it lacks.
  const isBack = requireSamePlan(evidence, guide.rerun, 'archive');
  const archive = createStage('archive', 'End the rebuild', [createArchiveStep(self, host, work.inode, isBack)]);
  // The old data must not start into a cluster that has its ID, but a different history.
  const canStart = listHistoryConflicts(evidence).length === 0;
  const revive = createReviveStep(evidence, [self]) ?? 'Start it with the same settings as before';
  const start = canStart ? [createStage('start', `Start etcd on ${self.label} with its old data`, [revive])] : [];
  if (local === undefined && work.copy !== undefined)
    return {
      ...guide,
      headline: 'The data was moved aside.',
      stages: [createPutBackStage(evidence, host, self, 'stay-stopped'), ...start, archive],
    };
  if (!isRebuilt(files)) {
    const isDone = local?.database?.lock !== undefined || host.pid !== undefined;
    const hasData = local !== undefined && !local.isDamaged;
    return {
      ...guide,
      headline: 'This host has no restored data in place.',
      stages: [...(hasData ? start.map((stage) => ({ ...stage, isDone })) : []), archive],
    };
  }

  const { stages, ...loss } = planPutBack(evidence, host, self);
  // This step has no commands yet, because they would start etcd with the restored data.
  const laterStart = work.copy === undefined ? [] : start.map((stage) => ({ ...stage, steps: [] }));
  return { ...guide, ...loss, stages: [...stages, ...laterStart, archive] };
}

/** Replaces the data of the new cluster on every member, and on this host last. */
function planPutBack(
  evidence: UndoEvidence,
  host: RescueHost,
  self: RescueTarget,
): Pick<RescueGuide, 'headline' | 'cautions'> & { readonly stages: readonly Stage[] } {
  const { files, probed } = evidence;
  const { work, local } = files;
  const rejoined = listNamedMembers(local)
    .filter(({ id, name }) => id !== local?.wal?.memberId && name !== '')
    .map((member) => toRescueTarget(evidence, toUnpolledSample(member)));
  const isServing = ({ sample }: RescueTarget) =>
    probed.some(({ id, clusterId }) => id === sample.id && clusterId === local?.wal?.clusterId);
  const responds = ({ sample }: RescueTarget) => probed.some(({ id, clusterId }) => id === sample.id && clusterId);
  const silent = rejoined.filter((member) => !responds(member));
  const { written } = measureRestore(evidence);
  const others = rejoined.filter(isServing);
  const isBusy = isTakingWrites(evidence);
  const ongoing = isBusy ? ', and more while clients keep writing' : '';
  return {
    headline: `Going back gives up ${formatRevisions(written)} written since the restore${ongoing}. Restart all clients afterwards.`,
    cautions: [
      silent.length > 0 &&
        `It is unknown whether the old data is back on ${joinLabels(silent)}. A member that still has the new data must stay off until rescue member replaces it.`,
    ].filter(isPresent),
    stages: [
      ...others.map((member) => createPutBackStage(evidence, host, member, 'start')),
      // Without the others, a larger cluster has no quorum, so its writes have ended by then.
      ...(isBusy && others.length === 0 ? [createStopStage(evidence, self)] : []),
      createPutBackStage(evidence, host, self, work?.copy === undefined ? 'no-data' : 'stay-stopped'),
    ],
  };
}

/** The last step needs a final count of the writes that it gives up. */
function createStopStage(evidence: UndoEvidence, self: RescueTarget): Stage {
  const clusterId = evidence.files.local?.wal?.clusterId;
  return createFenceStage(evidence, [self], {
    title: `Stop the writes to the new cluster on ${self.label}`,
    loss: 'The next run then counts the revisions that going back gives up.',
    requireOld: (paths) => clusterId !== undefined && requireOwner(paths, [clusterId], notNewData),
    expiry: requireFreshPaste(evidence),
  });
}

const notNewData = 'this is not the data of the new cluster';

function createPutBackStage(
  evidence: UndoEvidence,
  host: RescueHost,
  member: RescueTarget,
  mode: 'start' | 'stay-stopped' | 'no-data',
): Stage {
  const { service, putBack = putBackMember } = pickProcedure(evidence);
  const { local, work } = evidence.files;
  const oldIds = [work?.copy?.wal?.memberId, ...listFormerMembers(evidence.files).map(({ id }) => id)].filter(
    isPresent,
  );
  const newClusterId = local?.wal?.clusterId;
  const starts = mode === 'start';
  const hadNoData = mode === 'no-data';
  const step = renderStep({
    host: member,
    paths: host,
    requires: [
      newClusterId === undefined
        ? requireNoPath(toShellPaths(host).database, notNewData)
        : requireOwner(host, [newClusterId], notNewData),
      ...(newClusterId === undefined ? [] : listLatePasteGuards(evidence, host, starts ? 'other' : 'self')),
    ],
    commands: [
      service?.stop,
      waitForExit(host),
      ...(hadNoData ? moveDataAside(host) : putBack(host, newClusterId, [...new Set(oldIds)])),
      starts && service?.start,
    ],
    remark: service && starts ? startHint : undefined,
    effect: hadNoData
      ? 'This moves the new data aside, with the only copy of its writes. This host had no data before, so keep etcd stopped and replace it with rescue member.'
      : `This moves the new data aside, with the only copy of its writes, and ${starts ? 'starts the old data. If there is none, etcd stays stopped' : 'puts the old data back. etcd stays stopped'}.`,
    undo: 'Stop etcd, and pass the data that was moved aside with --from.',
  });
  return createStage('put-back', `${hadNoData ? 'Stop the new cluster' : 'Put the old data back'} on ${member.label}`, [
    service === undefined &&
      `Stop etcd on ${member.label} before this step${starts ? ', and start it afterwards' : ''}`,
    step,
  ]);
}
