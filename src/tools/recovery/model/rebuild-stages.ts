import { joinLabels } from '../../../util/format.ts';
import { countUnapplied, type DataFile, getFileRevision } from './data-file.ts';
import { getRescuePaths, isRebuilt, type QuorumEvidence, type RescueFiles, type RescueHost } from './evidence.ts';
import { createStage, type Stage } from './guide.ts';
import { createWorkDir, requireSameData, requireWorkSpace, startHint, undoRebuild } from './procedures/common-steps.ts';
import { revisionBump } from './procedures/etcd-tools.ts';
import type { RebuildContext } from './procedures/procedure.ts';
import { pickProcedure } from './procedures/procedures.ts';
import { createArchiveStep, createFenceStage } from './service-steps.ts';
import { buildSnapshotCommands, requireNoOtherHistory, requireSamePlan } from './shared-steps.ts';
import type { DataSource } from './sources.ts';
import { measureSteps } from './space.ts';
import { requireOwner, requireOwnerOrNoData, requirePath, requireStopped } from './steps/preconditions.ts';
import { sh, toShellPaths } from './steps/shell.ts';
import { type RescueTarget, renderStep } from './steps/step-record.ts';

/** The decisions from which the stages follow. */
export type Rebuild = Pick<RebuildContext, 'host' | 'self' | 'isRunning' | 'loss'> & {
  readonly source: DataSource;
  /** The other members that are running. */
  readonly stillRunning: readonly RescueTarget[];
  /** The other members whose host is up, but refuses connections. */
  readonly lost: readonly RescueTarget[];
  readonly hasShell: boolean;
  readonly rerun: string;
};

/** The stages up to the start of the new cluster. Each is done if its result is in the files. */
export function listRebuildStages(evidence: QuorumEvidence, rebuild: Rebuild): Stage[] {
  const { host, self, source, stillRunning, hasShell } = rebuild;
  const { files } = evidence;
  const context = createContext(evidence, rebuild);
  const isSaved = hasCurrentSnapshot(files, source);
  const hasReplayed = isSaved || (files.work?.hasReplayed === true && context.isCopied);
  const isRestored = context.isCopied && isRestoredFrom(files.restored, source.file);

  const stages: Stage[] = [];
  if (files.work !== undefined && isWorkOutdated(files)) stages.push(createArchiveStage(host, self, files.work.inode));
  if (context.hasSnapshot) stages.push({ ...createSnapshotStage(evidence, rebuild, context), isDone: isSaved });
  const unfenced = listUnfenced(evidence, rebuild);
  if (unfenced.length > 0) stages.push(fenceLostHosts(evidence, rebuild, unfenced));
  if (!hasReplayed && needsReplay(rebuild)) stages.push(createReplayStage(evidence, context));
  if (hasShell && stillRunning.length > 0) stages.push(fenceSurvivors(evidence, rebuild));
  for (const stage of pickProcedure(evidence).rebuild(context))
    stages.push(stage.id === 'restore' ? { ...stage, isDone: isRestored } : stage);
  // Later commands are withheld, so that nobody stops etcd again before it has applied its WAL.
  const replay = stages.findIndex(({ id }) => id === 'replay');
  return stages.map((stage, index) => (replay >= 0 && index > replay ? { ...stage, steps: [] } : stage));
}

function createContext(evidence: QuorumEvidence, rebuild: Rebuild): RebuildContext {
  const { host, self, source, isRunning, hasShell, loss, rerun } = rebuild;
  const { files, programs } = evidence;
  const { local, restored } = files;
  const isOutdated = isWorkOutdated(files);
  const work = isOutdated ? undefined : files.work;
  const from = source.isLocal ? undefined : source.file;
  const [unfenced] = isRunning ? listUnfenced(evidence, rebuild) : [];
  const canSnapshot = hasShell && from === undefined && self.sample.status?.learner === false;
  return {
    ...{ self, host, programs, local, from, isRunning, loss },
    ...measureSteps(files, source),
    hasSnapshot: canSnapshot || hasCurrentSnapshot(files, source),
    hasRestored: restored !== undefined && !isOutdated,
    hasWorkDir: work !== undefined,
    hasWorkDisk: files.disk?.workFreeBytes !== undefined,
    alarms: source.kind === 'member' ? evidence.view?.alarms.map(({ type }) => type) : source.file?.database?.alarms,
    isCopied: work !== undefined && (local === undefined || work.copy !== undefined),
    requireFence: unfenced && requirePath(toStoppedMarker(host, unfenced), `stop etcd on ${unfenced.label} first`),
    requireNext: (id) => hasShell && requireSamePlan(evidence, rerun, id),
  };
}

function hasCurrentSnapshot(files: RescueFiles, { isLocal, file, revision }: DataSource): boolean {
  const snapshot = files.work?.snapshot;
  if (isWorkOutdated(files) || (!isLocal && file !== undefined)) return false;
  return snapshot?.isRestorable === true && getFileRevision(snapshot) === revision;
}

function createArchiveStage(host: RescueHost, self: RescueTarget, inode: bigint): Stage {
  const title = `Move ${getRescuePaths(host.dataDir).workDir} aside, because its copy does not match the current data`;
  return createStage('archive', title, [createArchiveStep(self, host, inode)]);
}

function createSnapshotStage(
  evidence: QuorumEvidence,
  { source, stillRunning }: Rebuild,
  context: RebuildContext,
): Stage {
  const { self, host } = context;
  const pinned = stillRunning.length > 0 ? self : undefined;
  const step = renderStep({
    host: self,
    paths: host,
    requires: [requireSameData(context), requireWorkSpace(context, measureSteps(evidence.files, source).snapshotBytes)],
    commands: [createWorkDir(host), ...buildSnapshotCommands(evidence, toShellPaths(host).snapshot, pinned)],
    effect: `This writes ${getRescuePaths(host.dataDir).snapshot}, which is unconfirmed without quorum. The cluster does not change.`,
    undo: undoRebuild,
  });
  return createStage('snapshot', `Save a snapshot of ${self.label}`, [step]);
}

/** The lost hosts that must be stopped before the survivor is. */
function listUnfenced(evidence: QuorumEvidence, { lost, isRunning }: Rebuild): readonly RescueTarget[] {
  const work = isWorkOutdated(evidence.files) ? undefined : evidence.files.work;
  // A distribution with its own restore leaves the survivor running, and manages the other members itself.
  if (pickProcedure(evidence).manualUndo !== undefined || (work?.copy !== undefined && !isRunning)) return [];
  return lost.filter(({ sample }) => !work?.stoppedIds?.includes(sample.id));
}

const toStoppedMarker = (host: RescueHost, { sample }: RescueTarget): string =>
  toShellPaths(host).stoppedPrefix + sh`${sample.id}`;

/**
 * A member without data exits at each start only as long as the survivor rejects it. Nothing shows from here whether a
 * supervisor keeps trying, so the operator confirms the stop.
 */
function fenceLostHosts(evidence: QuorumEvidence, { host, self }: Rebuild, members: readonly RescueTarget[]): Stage {
  const ids = members.map(({ sample }) => sample.id);
  const stage = createFenceStage(evidence, members, {
    title: `Stop etcd on ${joinLabels(members)}, so that nothing restarts it`,
    loss: 'It is not running now, but members that restart without their data create an empty cluster.',
    requireOld: (paths) => requireOwnerOrNoData(paths, ids, 'this is not a lost member'),
  });
  const markers = members.map((member) => toStoppedMarker(host, member));
  const confirm = renderStep({
    host: self,
    paths: host,
    commands: [createWorkDir(host), `touch ${markers.join(' ')}`],
    effect: 'This records that you have done so.',
    undo: undoRebuild,
  });
  return { ...stage, steps: [...stage.steps, confirm] };
}

function fenceSurvivors(evidence: QuorumEvidence, { stillRunning, loss }: Rebuild): Stage {
  const clusterId = evidence.view?.clusterId ?? evidence.files.local?.wal?.clusterId;
  return createFenceStage(evidence, stillRunning, {
    title: `Stop the old cluster on ${joinLabels(stillRunning)}`,
    loss,
    requireOld: (paths) => clusterId !== undefined && requireOwner(paths, [clusterId], 'the old data is not here'),
  });
}

/** etcd writes its database up to 100 ms after its WAL, and applies the difference at startup, even without quorum. */
function needsReplay({ source: { file, isLocal }, isRunning, hasShell }: Rebuild): boolean {
  if (!isLocal || !hasShell || isRunning || file === undefined) return false;
  return !file.isDamaged && countUnapplied(file) > 0;
}

function createReplayStage(evidence: QuorumEvidence, context: RebuildContext): Stage {
  const { self, host, copyBytes } = context;
  const { service } = pickProcedure(evidence);
  const { member, beforeReplay } = toShellPaths(host);
  const copy = getRescuePaths(host.dataDir).beforeReplay;
  const isCopied = evidence.files.work?.hasReplayed === true && context.hasWorkDir;
  const step = renderStep({
    host: self,
    paths: host,
    requires: [
      requireSameData(context),
      requireStopped(host),
      !isCopied && requireWorkSpace(context, copyBytes),
      service && requireNoOtherHistory(evidence),
    ],
    remark: service && startHint,
    commands: [createWorkDir(host), `{ [ -e ${beforeReplay} ] || cp -aLT ${member} ${beforeReplay}; }`, service?.start],
    effect: `This copies the data to ${copy}${service ? ' and starts etcd with its old data' : ''}.`,
    undo: undoRebuild,
  });
  return createStage('replay', `Start etcd on ${self.label} once, so that it applies its WAL`, [
    step,
    service === undefined && `Start etcd on ${self.label} with the same settings as before`,
    sh`If it cannot start, give up those entries with --from ${copy}/snap/db`,
  ]);
}

/** The work directory is from an earlier recovery, or its copy is stale or damaged. */
function isWorkOutdated(files: RescueFiles): boolean {
  const { local, work } = files;
  return (
    isRebuilt(files) ||
    work?.isCopyStale === true ||
    (local?.isRestorable === true && work?.copy?.isRestorable === false)
  );
}

function isRestoredFrom(restored: DataFile | undefined, source: DataFile | undefined): boolean {
  if (!restored?.database || !restored.wal || restored.isDamaged || !source?.database) return false;
  const bump = restored.database.revision - source.database.revision;
  return bump === 0 || bump === revisionBump;
}
