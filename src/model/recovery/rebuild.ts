import { joinLabels, plural } from '../../util/format.ts';
import { getDistributionProfile } from '../commands/distributions.ts';
import { isPresent, type Optional, onHost } from '../core/step.ts';
import { isUnstarted } from '../sample/access.ts';
import { countUnapplied, countUncommitted, type DataFile, findOwnRecord, getFileRevision } from './data-file.ts';
import { getRescuePaths, isRebuilt, type QuorumEvidence, type RescueFiles, type RescueHost } from './evidence.ts';
import { createStage, type RescueGuide, type Stage, stopRescue } from './guide.ts';
import { revisionBump } from './procedures/etcd-tools.ts';
import { chainCommands, createWorkDir, moveAside, type RescueTarget, sh } from './procedures/procedure.ts';
import { pickProcedure } from './procedures/procedures.ts';
import { createFenceStage, describeClientRestart, warnAboutOldMembers } from './regrow.ts';
import {
  buildEtcdocCommand,
  buildSnapshotCommand,
  createHashStage,
  toRescueTarget,
  toUnpolledSample,
} from './shared-steps.ts';
import { type DataSource, findContradiction, listDataSources, toSourceRows } from './sources.ts';

/** Picks the data, and lists the stages that create a new cluster from it. The headline adds to that of the outage. */
export function planRebuild(
  evidence: QuorumEvidence,
  members: readonly RescueTarget[],
  running: readonly RescueTarget[],
): RescueGuide {
  const { from } = evidence.files;
  const sources = listDataSources(
    evidence,
    members.map(({ sample }) => sample),
  );
  const source = sources.find(({ file, problem }) => (from ? file?.path === from.path : problem === undefined));
  const refusal = checkSource(evidence, source, sources);
  if (source === undefined || refusal !== undefined)
    return { ...(refusal ?? noData), sources: toSourceRows(sources, undefined) };

  const hasShell = getDistributionProfile(evidence.distribution).wrapCommand === undefined;
  const self = hasShell ? findSelf(evidence, members) : members.find(({ sample }) => sample === source.member);
  const host = hasShell ? evidence.host : { dataDir: '/var/lib/etcd', peerUrls: [], initialMembers: [] };
  const guide = { result: 'planned', headline: '', sources: toSourceRows(sources, source) } as const;
  const cautions = listDataCautions(evidence, members, sources, source);
  if (host === undefined || self === undefined || (hasShell && !canRestoreHere(source, from)))
    return { ...guide, cautions, stages: [createChangeHostStage(evidence, source)] };

  const isOther = ({ sample }: RescueTarget) => sample.id !== self.sample.id && !isUnstarted(sample);
  const [others, stillRunning] = [members.filter(isOther), running.filter(isOther)];
  const isRunning = running.length > stillRunning.length || host.pid !== undefined;
  const pinned = from ?? (source.isLocal ? undefined : source.file);
  return {
    ...guide,
    cautions: [...cautions, ...warnAboutOldMembers(others)],
    stages: [
      ...listStages(evidence, { host, self, source, stillRunning, isRunning, hasShell }),
      ...(others.length > 0 ? [createStage('rejoin', `Add ${joinLabels(others)} again, one at a time`, [])] : []),
      createHashStage(evidence, false),
    ],
    // Without a shell there is no work directory, so a later run cannot tell that a restore took place.
    notes: hasShell ? [] : [describeClientRestart(evidence, false)],
    rerun: buildEtcdocCommand(evidence, pinned ? sh`rescue quorum --from ${pinned.path}` : 'rescue quorum'),
  };
}

const noData = stopRescue(
  'refused',
  'No usable copy of the data was found here.',
  'Run this command on the other hosts, or pass a snapshot with --from or its directory with --backups',
);

function checkSource(evidence: QuorumEvidence, source: DataSource | undefined, sources: readonly DataSource[]) {
  if (source === undefined) return undefined;
  const { file, name } = source;
  if (file && !file.isRestorable)
    return stopRescue('refused', `${name} cannot be restored.`, { command: sh`etcdoc inspect ${file.path}` });
  if (file?.isPacked && !getDistributionProfile(evidence.distribution).restorableArchive?.test(file.path))
    return stopRescue('refused', `${name} is compressed or an archive.`, 'Unpack it, and pass the result with --from');
  const other = evidence.files.from ? undefined : findContradiction(source, sources);
  return (
    other &&
    stopRescue(
      'unknown',
      `${other.name} has a higher revision than ${name} without more entries, so one of them was restored or has diverged.`,
      'Decide which data is correct, and pass its data directory or snapshot with --from',
    )
  );
}

/** Another member's data is best restored on its own host, where etcd can first apply the rest of its WAL. */
const canRestoreHere = ({ isLocal, file, kind }: DataSource, from: DataFile | undefined): boolean =>
  isLocal === true || (file !== undefined && (from !== undefined || kind === 'snapshot' || countUnapplied(file) === 0));

/** The settings take precedence over the member list, because the host can have a new address. */
function findSelf(evidence: QuorumEvidence, members: readonly RescueTarget[]): RescueTarget | undefined {
  const { host, files } = evidence;
  const record = findOwnRecord(files.local);
  const listed =
    members.find(({ sample }) => sample.id === files.local?.wal?.memberId) ??
    members.find(({ sample }) => sample.name === host?.name) ??
    (members.length === 1 ? members[0] : undefined);
  const sample = listed?.sample ?? toUnpolledSample(record ?? {});
  const [name, peerUrls] = [host?.name ?? sample.name, host?.peerUrls.length ? host.peerUrls : sample.peerUrls];
  return name && peerUrls.length > 0 ? toRescueTarget(evidence, { ...sample, name, peerUrls }) : undefined;
}

function createChangeHostStage(evidence: QuorumEvidence, { member, file, kind }: DataSource): Stage {
  const label = member ? toRescueTarget(evidence, member).label : "a member's host";
  const isSnapshot = kind === 'snapshot' && file !== undefined;
  return createStage('change-host', `Continue on ${label}, where etcdoc can verify each step`, [
    isSnapshot && `Copy ${file.path} to that host`,
    onHost(
      { label },
      isSnapshot ? sh`etcdoc rescue quorum --from ${file.path}` : 'etcdoc rescue quorum',
      'as root; add --data-dir DIR if it does not find the member',
    ),
  ]);
}

function listDataCautions(
  { backup, files }: QuorumEvidence,
  members: readonly RescueTarget[],
  sources: readonly DataSource[],
  { file, name, kind }: DataSource,
): string[] {
  const unseen = members.filter(
    ({ sample }) => !isUnstarted(sample) && !sources.some(({ member }) => member === sample),
  );
  const unapplied = file && kind !== 'member' ? countUnapplied(file) : 0;
  const uncommitted = file ? countUncommitted(file) : 0;
  const formatEntries = (count: number) => plural(count, '# WAL entry', '# WAL entries');
  return [
    unseen.length > 0 &&
      `The data of ${joinLabels(unseen)} was not compared and can be newer. If it is still readable, pass a copy of each data directory as an argument.`,
    typeof backup === 'string' && files.from === undefined && `No backup was compared: ${backup}.`,
    unapplied > 0 &&
      `The database of ${name} lacks ${formatEntries(unapplied)}. A restore reads only the database, so etcd has to apply its WAL first.`,
    uncommitted > 0 &&
      `A restore drops ${formatEntries(uncommitted)} that ${name} did not see committed. The old leader could have acknowledged such writes. To list them, use etcdoc entries.`,
    file?.database?.alarms.includes('CORRUPT') === true &&
      'The CORRUPT alarm is active, so this data can differ from that of the other members.',
  ].filter(isPresent);
}

type Rebuild = {
  readonly host: RescueHost;
  readonly self: RescueTarget;
  readonly source: DataSource;
  /** The other members that are running. */
  readonly stillRunning: readonly RescueTarget[];
  readonly isRunning: boolean;
  readonly hasShell: boolean;
};

function listStages(evidence: QuorumEvidence, rebuild: Rebuild): Stage[] {
  const { host, self, source, stillRunning, isRunning, hasShell } = rebuild;
  const { files, programs } = evidence;
  const { local, restored } = files;
  const procedure = pickProcedure(evidence);
  const paths = getRescuePaths(host.dataDir);
  const isOutdated = isWorkOutdated(files);
  const work = isOutdated ? undefined : files.work;
  const from = source.isLocal ? undefined : source.file;

  const canSnapshot = hasShell && !from && self.sample.status?.learner === false;
  const isSaved = !from && work?.snapshot?.isRestorable === true && getFileRevision(work.snapshot) === source.revision;
  const snapshot = buildSnapshotCommand(evidence, paths.snapshot, stillRunning.length > 0 ? self : undefined);
  const isCopied = work !== undefined && (local === undefined || work.copy !== undefined);
  const isRestored = isCopied && isRestoredFrom(restored, source.file);
  const hasSnapshot = isSaved || canSnapshot;
  const stages: Optional<Stage>[] = [
    isOutdated &&
      createStage('archive', `Move ${paths.workDir} aside, because its copy does not match the current data`, [
        onHost(self, moveAside(paths.workDir)),
      ]),
    hasSnapshot &&
      createStage(
        'snapshot',
        `Save a snapshot of ${self.label}`,
        [onHost(self, chainCommands(createWorkDir(host), snapshot))],
        isSaved,
      ),
    stillRunning.length > 0 && hasShell && createFenceStage(evidence, stillRunning),
    ...procedure
      .rebuild({
        self,
        host,
        programs,
        local,
        from,
        hasSnapshot,
        hasRestored: restored !== undefined,
        isCopied,
        isRunning,
      })
      .map((stage) => (stage.id === 'restore' ? { ...stage, isDone: isRestored } : stage)),
  ];
  const replay = isCopied ? undefined : createReplayStage(evidence, rebuild);
  // Later commands are withheld, so that nobody stops etcd again before it has applied its WAL.
  const rest = stages.filter(isPresent).map((stage) => (replay ? { ...stage, steps: [] } : stage));
  return replay ? [replay, ...rest] : rest;
}

/** etcd writes its database up to 100 ms after its WAL, and applies the difference at startup, even without quorum. */
function createReplayStage(evidence: QuorumEvidence, { self, host, source, isRunning, hasShell }: Rebuild) {
  const { file, isLocal } = source;
  if (!isLocal || !hasShell || !file || file.isDamaged || isRunning || countUnapplied(file) === 0) return undefined;
  const { service } = pickProcedure(evidence);
  const copy = `${getRescuePaths(host.dataDir).workDir}/before-replay`;
  return createStage('replay', `Start etcd on ${self.label} once, so that it applies its WAL`, [
    onHost(self, chainCommands(createWorkDir(host), sh`cp -aLT ${host.dataDir}/member ${copy}`, service?.start)),
    service === undefined && `Start etcd on ${self.label} with the same settings as before`,
    sh`If it cannot start, continue without those entries with --from ${copy}`,
  ]);
}

/** The work directory is from an earlier recovery, or the member received entries after it was copied. */
function isWorkOutdated(files: RescueFiles): boolean {
  const { local, work } = files;
  if (isRebuilt(files)) return true;
  if (!local?.isRestorable || work?.copy === undefined) return false;
  const { copy } = work;
  return (
    !copy.isRestorable ||
    copy.database?.index !== local.database?.index ||
    getFileRevision(copy) !== getFileRevision(local)
  );
}

function isRestoredFrom(restored: DataFile | undefined, source: DataFile | undefined): boolean {
  if (!restored?.database || !restored.wal || restored.isDamaged || !source?.database) return false;
  const bump = restored.database.revision - source.database.revision;
  return bump === 0 || bump === revisionBump;
}
