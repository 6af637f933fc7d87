import { joinLabels, plural } from '../../util/format.ts';
import { getDistributionProfile } from '../commands/distributions.ts';
import { isPresent, type Optional, onHost, type Step } from '../core/step.ts';
import { isUnstarted } from '../sample/access.ts';
import { countUnapplied, countUncommitted, type DataFile, findOwnRecord, getFileRevision } from './data-file.ts';
import { getRescuePaths, isRebuilt, type QuorumEvidence, type RescueFiles, type RescueHost } from './evidence.ts';
import { createStage, type RescueGuide, type Stage, stopRescue } from './guide.ts';
import { revisionBump } from './procedures/etcd-tools.ts';
import { chainCommands, createWorkDir, moveAside, type RescueTarget, sh } from './procedures/procedure.ts';
import { pickProcedure } from './procedures/procedures.ts';
import { createFenceStage, describeClientRestart, formatRejoinTitle, warnAboutOldMembers } from './regrow.ts';
import {
  buildEtcdocCommand,
  buildSnapshotCommand,
  createHashStage,
  toRescueTarget,
  toUnpolledSample,
} from './shared-steps.ts';
import { checkSource, type DataSource, listDataSources, toSourceRows } from './sources.ts';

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
  const refusal = source && checkSource(evidence, source, sources);
  if (source === undefined || refusal !== undefined)
    return { ...(refusal ?? explainNoData(evidence)), sources: toSourceRows(sources, undefined) };

  const hasShell = getDistributionProfile(evidence.distribution).wrapCommand === undefined;
  const host = hasShell ? evidence.host : { dataDir: '/var/lib/etcd', peerUrls: [], initialMembers: [] };
  const guide = { result: 'planned', headline: '', sources: toSourceRows(sources, source) } as const;
  const cautions = listDataCautions(evidence, members, sources, source);
  if (host === undefined || (hasShell && !canRestoreHere(source, from)))
    return { ...guide, cautions, stages: [createChangeHostStage(evidence, source)] };
  const self = hasShell
    ? findSelf(evidence, members)
    : (members.find(({ sample }) => sample === source.member) ??
      findSelf(evidence, members) ??
      running[0] ??
      members[0]);
  if (self === undefined) return { ...guide, ...unknownMember };

  const isOther = ({ sample }: RescueTarget) => sample.id !== self.sample.id && !isUnstarted(sample);
  const [others, stillRunning] = [members.filter(isOther), running.filter(isOther)];
  const isRunning = running.length > stillRunning.length || host.pid !== undefined;
  const pinned = from ?? (source.isLocal ? undefined : source.file);
  return {
    ...guide,
    cautions: [...cautions, ...warnAboutOldMembers(others)],
    stages: [
      ...listStages(evidence, { host, self, source, stillRunning, isRunning, hasShell }),
      ...(others.length > 0 ? [createStage('rejoin', `${formatRejoinTitle(others)} (etcdoc rescue member)`, [])] : []),
      createHashStage(evidence, false),
    ],
    // Without a shell there is no work directory, so a later run cannot tell that a restore took place.
    notes: [adviseUncommitted(evidence, source.file), !hasShell && describeClientRestart(evidence, false)].filter(
      isPresent,
    ),
    rerun: buildRerun(evidence, pinned),
  };
}

/** Without a member's data directory to read, finding no data does not mean that it is lost. */
const explainNoData = ({ host, files }: QuorumEvidence): RescueGuide =>
  host === undefined && files.from === undefined && files.given.length === 0 ? noVisibleData : noData;

const noVisibleData = stopRescue(
  'unknown',
  "No member's data is visible from here.",
  "Run this command as root in a shell on a member's host. Add --data-dir DIR if it does not find the member",
  'To restore a snapshot, pass it with --from, or search a directory with --backups',
);

const noData = stopRescue(
  'refused',
  'No usable copy of the data was found here.',
  'Run this command on the other hosts, or search a directory with --backups',
  'To restore a snapshot even if it is from another cluster, pass it with --from',
);

const unknownMember = stopRescue(
  'unknown',
  'It is unknown which member runs on this host.',
  'Pass its peer URL with --peer-url. If its WAL has a separate directory, pass that with --wal-dir',
);

function buildRerun(evidence: QuorumEvidence, from: DataFile | undefined): string {
  const args = [from && sh`--from ${from.argument}`, evidence.peerUrls && sh`--peer-url ${evidence.peerUrls.join()}`];
  return buildEtcdocCommand(evidence, ['rescue quorum', ...args.filter(isPresent)].join(' '));
}

/** Another member's data is best restored on its own host, where etcd can first apply the rest of its WAL. */
const canRestoreHere = ({ isLocal, file, kind }: DataSource, from: DataFile | undefined): boolean =>
  isLocal === true || (file !== undefined && (from !== undefined || kind === 'snapshot' || countUnapplied(file) === 0));

/** The settings take precedence over the member list, because the host can have a new address. */
function findSelf(evidence: QuorumEvidence, members: readonly RescueTarget[]): RescueTarget | undefined {
  const { host, files } = evidence;
  const record = findOwnRecord(files.local);
  const urls = evidence.peerUrls ?? host?.peerUrls ?? [];
  const listed =
    members.find(({ sample }) => sample.id === files.local?.wal?.memberId) ??
    members.find(({ sample }) => sample.peerUrls.some((url) => urls.includes(url))) ??
    members.find(({ label, sample }) => sample.name === host?.name || label === host?.name) ??
    (members.length === 1 ? members[0] : undefined);
  const sample = listed?.sample ?? toUnpolledSample(record ?? {});
  // etcd replaces the name with its own --name when it starts.
  const [name, peerUrls] = [host?.name ?? (sample.name || 'restored'), urls.length > 0 ? urls : sample.peerUrls];
  return peerUrls.length > 0 ? toRescueTarget(evidence, { ...sample, name, peerUrls }) : undefined;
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
    kind === 'data-dir' &&
      file && {
        where: `or, if etcd runs from ${file.path} on this host`,
        command: buildEtcdocCommand(
          { ...evidence, flags: evidence.connection.envFlags ?? '' },
          sh`rescue quorum --data-dir ${file.argument}`,
        ),
      },
  ]);
}

function listDataCautions(
  { backup, files, programs, host }: QuorumEvidence,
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
    host && !programs.isRoot && `The steps write next to ${host.dataDir}, which usually needs root.`,
    unseen.length > 0 &&
      `The data of ${joinLabels(unseen)} was not compared and can be newer. If it is still readable, pass a copy of each data directory as an argument.`,
    typeof backup === 'string' && files.from === undefined && `No backup was compared: ${backup}.`,
    unapplied > 0 && `The database of ${name} lacks ${formatEntries(unapplied)}. A restore reads only the database.`,
    uncommitted > 0 &&
      `A restore drops ${formatEntries(uncommitted)} that ${name} did not see committed. The old leader could have acknowledged such writes.`,
  ].filter(isPresent);
}

function adviseUncommitted({ programs }: QuorumEvidence, file: DataFile | undefined): Optional<Step> {
  if (file === undefined || countUncommitted(file) === 0) return undefined;
  const first = Math.max(file.wal?.committed ?? 0, file.database?.index ?? 0) + 1;
  return {
    where: 'before the restore, list the uncommitted entries',
    command: programs.etcdoc + sh` entries ${file.argument} --from-index ${String(first)}`,
    remark: 'add -o json --show-value to save their values',
  };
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
  const replay = isSaved || (files.work?.hasReplayed && isCopied) ? undefined : createReplayStage(evidence, rebuild);
  // Later commands are withheld, so that nobody stops etcd again before it has applied its WAL.
  const rest = stages.filter(isPresent).map((stage) => (replay ? { ...stage, steps: [] } : stage));
  return replay ? [replay, ...rest] : rest;
}

/** etcd writes its database up to 100 ms after its WAL, and applies the difference at startup, even without quorum. */
function createReplayStage(evidence: QuorumEvidence, { self, host, source, isRunning, hasShell }: Rebuild) {
  const { file, isLocal } = source;
  if (!isLocal || !hasShell || !file || file.isDamaged || isRunning || countUnapplied(file) === 0) return undefined;
  const { service } = pickProcedure(evidence);
  const copy = getRescuePaths(host.dataDir).beforeReplay;
  return createStage('replay', `Start etcd on ${self.label} once, so that it applies its WAL`, [
    onHost(self, chainCommands(createWorkDir(host), sh`cp -aLT ${host.dataDir}/member ${copy}`, service?.start)),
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
