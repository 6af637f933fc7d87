import { getDistributionProfile } from '../../../model/commands/distributions.ts';
import { isPresent, type Optional, onHost, type Step } from '../../../model/core/step.ts';
import { getMemberLabel, isUnstarted } from '../../../model/sample/access.ts';
import { formatInteger, joinLabels, plural } from '../../../util/format.ts';
import { countUnapplied, countUncommitted, type DataFile, findOwnRecord } from './data-file.ts';
import { getRescuePaths, isRebuilt, type QuorumEvidence } from './evidence.ts';
import { createStage, type RescueGuide, type Stage, stopRescue } from './guide.ts';
import { formatRevisions } from './old-cluster.ts';
import { listRebuildStages, type Rebuild } from './rebuild-stages.ts';
import { describeClientRestart, formatRejoinTitle, maxRestoreSeconds, warnAboutOldMembers } from './regrow.ts';
import {
  buildEtcdocCommand,
  createHashStage,
  toLocalTarget,
  toRescueTarget,
  toUnpolledSample,
} from './shared-steps.ts';
import { checkSource, type DataSource, listDataSources, toSourceRows } from './sources.ts';
import { assessSpace } from './space.ts';
import { chainCommands, sh } from './steps/shell.ts';
import type { RescueStep, RescueTarget } from './steps/step-record.ts';
import { isMemberStopped } from './survivors.ts';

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
  const unseen = members.filter(
    ({ sample }) => !isUnstarted(sample) && !sources.some(({ member }) => member === sample),
  );
  const cautions = listDataCautions(evidence, { source, sources, unseen });
  if (host === undefined || (hasShell && !canRestoreHere(source, from))) {
    const stage = createChangeHostStage(evidence, source);
    return { ...guide, cautions, stages: [stage], begin: stage.steps };
  }
  const self = hasShell ? findSelf(evidence, members) : pickRemoteSelf(evidence, source, members, running);
  if (self === undefined) return { ...guide, ...unknownMember };

  const isOther = ({ sample }: RescueTarget) => sample.id !== self.sample.id && !isUnstarted(sample);
  const [others, stillRunning] = [members.filter(isOther), running.filter(isOther)];
  const isRunning = running.length > stillRunning.length || host.pid !== undefined;
  const loss = describeLoss({ source, sources, unseen });
  const lost = others.filter(({ sample }) => isMemberStopped(sample));
  const rebuild = { host, self, source, stillRunning, lost, isRunning, hasShell, loss, rerun: buildRerun(evidence) };
  const stages = listRebuildStages(evidence, rebuild);
  const space = assessSpace(evidence, source, stages);
  if (space.refusal !== undefined) return { ...guide, ...space.refusal, cautions };
  return {
    ...guide,
    begin: listBeginSteps(evidence, rebuild, stages, space.summary),
    cautions: [!hasShell && untrackedCaution, ...cautions, ...warnAboutOldMembers(others)].filter(isPresent),
    stages: [
      ...stages,
      ...(others.length > 0 ? [createStage('rejoin', `${formatRejoinTitle(others)} (etcdoc rescue member)`, [])] : []),
      createHashStage(evidence, { isDue: false }),
    ],
    // Without a shell there is no work directory, so a later run cannot tell that a restore took place.
    notes: [
      adviseUncommitted(evidence, source),
      space.summary && `The remaining steps need ${space.summary}`,
      !hasShell && describeClientRestart(evidence),
    ].filter(isPresent),
    rerun: rebuild.rerun,
  };
}

const untrackedCaution = 'etcdoc cannot see which of these steps are done. Print them all with --all.';

/** Creating the work directory is the decision to rebuild. Returns undefined once that is made. */
function listBeginSteps(
  evidence: QuorumEvidence,
  rebuild: Rebuild,
  [first]: readonly Stage[],
  space: string | undefined,
) {
  const { host, hasShell, rerun } = rebuild;
  const { work } = evidence.files;
  if (!hasShell) return [{ where: 'print the steps', command: `${rerun} --all` }];
  if (work === undefined) {
    const command = chainCommands(sh`mkdir -m 700 ${getRescuePaths(host.dataDir).workDir}`, rerun);
    return [{ where: 'begin the rebuild', command, remark: space && `needs ${space}` }] satisfies RescueStep[];
  }
  const isEarlier = isRebuilt(evidence.files) || work.ageSeconds > maxRestoreSeconds;
  return isEarlier && first?.id === 'archive' ? first.steps : undefined;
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
  'If no host has intact data or a backup, etcd cannot be restored. Keep any damaged files: etcdoc keys --file DATA_DIR lists the keys that are still readable',
);

const unknownMember = stopRescue(
  'unknown',
  'It is unknown which member runs on this host.',
  'Pass its peer URL with --peer-url. If its WAL has a separate directory, pass that with --wal-dir',
);

/** Repeats the question rather than the answer, so that each run chooses the data again. */
function buildRerun(evidence: QuorumEvidence): string {
  const { files, peerUrls, backupDir } = evidence;
  const args = [
    ...files.given.map(({ argument }) => sh`${argument}`),
    files.from && sh`--from ${files.from.argument}`,
    backupDir && sh`--backups ${backupDir}`,
    peerUrls && sh`--peer-url ${peerUrls.join()}`,
  ];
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
  return peerUrls.length > 0 ? toLocalTarget(evidence, { ...sample, name, peerUrls }) : undefined;
}

/** Where the steps run through an API, any member can be rebuilt. */
const pickRemoteSelf = (
  evidence: QuorumEvidence,
  source: DataSource,
  members: readonly RescueTarget[],
  running: readonly RescueTarget[],
): RescueTarget | undefined =>
  members.find(({ sample }) => sample === source.member) ?? findSelf(evidence, members) ?? running[0] ?? members[0];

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

type DataChoice = {
  readonly source: DataSource;
  readonly sources: readonly DataSource[];
  /** The members whose data was not compared. */
  readonly unseen: readonly RescueTarget[];
};

function findNewerSource({ source, sources }: DataChoice): DataSource | undefined {
  const isNewer = ({ revision = 0, problem }: DataSource) => problem === undefined && revision > (source.revision ?? 0);
  return source.revision === undefined ? undefined : sources.find(isNewer);
}

function describeLoss(choice: DataChoice): string {
  const { file, member, name } = choice.source;
  const uncommitted = file ? countUncommitted(file) : 0;
  if (uncommitted === 0) return describeLaterWrites(choice);
  const owner = member ? getMemberLabel(member) : name;
  return `${describeLaterWrites(choice)} This also gives up ${formatEntries(uncommitted)} that ${owner} did not see committed.`;
}

const formatEntries = (count: number): string => plural(count, '# WAL entry', '# WAL entries');

function describeLaterWrites(choice: DataChoice): string {
  const { source, unseen } = choice;
  if (source.revision === undefined) return `All writes after ${source.name} are given up.`;
  const end = `Writes after revision ${formatInteger(source.revision)}`;
  const newer = findNewerSource(choice);
  if (newer !== undefined)
    return `${end} are given up, though ${newer.name} has ${formatInteger(newer.revision ?? 0)}.`;
  if (unseen.length > 0) return `${end} that only ${joinLabels(unseen, 'or')} has are given up.`;
  return `${end} are given up, if there were any.`;
}

function listDataCautions({ backup, files, programs, host }: QuorumEvidence, choice: DataChoice): string[] {
  const { source, unseen } = choice;
  const { file, name, kind, revision = 0 } = source;
  const newer = findNewerSource(choice);
  const unapplied = file && kind !== 'member' ? countUnapplied(file) : 0;
  const uncommitted = file ? countUncommitted(file) : 0;
  return [
    newer &&
      `${newer.name} is at revision ${formatInteger(newer.revision ?? 0)}, and ${name} at ${formatInteger(revision)}. This restore gives up ${formatRevisions((newer.revision ?? 0) - revision)}.`,
    host && !programs.isRoot && `The steps write next to ${host.dataDir}, which usually needs root.`,
    unseen.length > 0 &&
      `The data of ${joinLabels(unseen)} was not compared and can be newer. If it is still readable, pass a copy of each data directory as an argument.`,
    uncommitted > 0 &&
      `A restore drops ${formatEntries(uncommitted)} that ${name} did not see committed. The old leader could have acknowledged such writes.`,
    unapplied > 0 && `The database of ${name} lacks ${formatEntries(unapplied)}. A restore reads only the database.`,
    typeof backup === 'string' && files.from === undefined && `No backup was compared: ${backup}.`,
  ].filter(isPresent);
}

function adviseUncommitted({ programs }: QuorumEvidence, { file }: DataSource): Optional<Step> {
  if (file === undefined || countUncommitted(file) === 0) return undefined;
  const first = Math.max(file.wal?.committed ?? 0, file.database?.index ?? 0) + 1;
  return {
    where: 'before the restore, list the uncommitted entries',
    command: programs.etcdoc + sh` entries ${file.walArgument ?? file.argument} --from-index ${String(first)}`,
    remark: 'add -o json --show-value to save their values',
  };
}
