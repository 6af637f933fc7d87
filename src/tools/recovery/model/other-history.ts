import { historyConflictTexts } from '../../../model/sample/auto-diagnostics.ts';
import { isHistoryConflict } from '../../../model/stored/data-history.ts';
import { compareNames } from '../../../model/view/members/members.ts';
import { formatInteger, joinLabels } from '../../../util/format.ts';
import { type FileEvidence, getRescuePaths, type HistoryComparison, isRebuilt } from './evidence.ts';
import { type RescueGuide, stopRescue } from './guide.ts';
import { pickProcedure } from './procedures/procedures.ts';
import { findSharedPaths } from './service-steps.ts';
import { buildEtcdocCommand, toRescueTarget, toStableName } from './shared-steps.ts';
import { requireOwner } from './steps/preconditions.ts';
import { moveDataAside, waitForExit } from './steps/shell.ts';
import { type RescueStep, type RescueTarget, renderStep } from './steps/step-record.ts';

/** The comparisons in which a running member contradicts the data of this host, although it has its cluster ID. */
export function listHistoryConflicts({ histories = [], files }: FileEvidence): HistoryComparison[] {
  // A restore can repeat the cluster ID, and is meant to differ from the work directory.
  const rebuiltId = isRebuilt(files) ? files.local?.wal?.clusterId : undefined;
  return histories
    .filter(({ kind, clusterId }) => kind === 'local' || (kind === 'work' && clusterId !== rebuiltId))
    .filter(({ verdict, clusterId, member }) => isHistoryConflict(verdict) && clusterId === member.clusterId);
}

/**
 * Stops a recovery until the operator has chosen between the data of this host and a cluster with a different history.
 * Raft cannot detect that, so a start would silently drop or mix writes. `replacedId` is about to lose its data anyway.
 */
export function questionHistory(evidence: FileEvidence, replacedId?: string): RescueGuide | undefined {
  const { files, host } = evidence;
  const all = listHistoryConflicts(evidence).filter(
    // After a restore, `questionRestore` compares the work directory.
    ({ kind, member }) => (kind === 'work' ? !isRebuilt(files) : member.id !== replacedId),
  );
  const [first] = all.toSorted((a, b) => Number(b.kind === 'local') - Number(a.kind === 'local'));
  if (first === undefined || host === undefined || !isHistoryConflict(first.verdict)) return undefined;
  const conflicts = all.filter(({ path }) => path === first.path);
  const members = conflicts
    .map(({ member }) => toRescueTarget(evidence, member))
    .toSorted((a, b) => compareNames(a.label, b.label));
  const own = `revision ${formatInteger(first.revision)}`;
  const theirs = `revision ${formatInteger(Math.max(...members.map(({ sample }) => Number(sample.status?.revision))))}`;
  const kept = [
    first.kind === 'local' && `${host.dataDir}/member`,
    first.kind === 'local' && host.walDir,
    files.work && getRescuePaths(host.dataDir).workDir,
  ].filter(Boolean);
  const guide = stopRescue(
    'refused',
    `The data on ${joinLabels(members)} (${theirs}) has a different history than ${first.path} (${own}), although the cluster ID is the same. Choose one side, because they cannot be merged. Until then, keep clients away, and do not start or replace a member.`,
    `To keep the data of this host, give up all writes on ${joinLabels(members)}, up to ${theirs}`,
    createGiveUpStep(evidence, members),
    {
      where: `then, on ${host.name ? toStableName(evidence, host.name) : 'this host'}`,
      command: buildEtcdocCommand(evidence, 'rescue quorum'),
    },
    `To keep that data instead, and give up the writes of this host up to ${own}, ${first.kind === 'local' ? 'stop etcd here, ' : ''}rename ${kept.join(' and ')}, and run this command again`,
  );
  return { ...guide, evidence: [historyConflictTexts[first.verdict]] };
}

/** The data moves aside, so that no later step or reboot starts it beside the data that is kept. */
function createGiveUpStep(evidence: FileEvidence, members: readonly RescueTarget[]): RescueStep {
  const { service } = pickProcedure(evidence);
  const paths = findSharedPaths(evidence, members);
  const hosts = joinLabels(members);
  if (service === undefined || paths === undefined)
    return `Stop etcd on ${hosts}, make sure that nothing restarts it, and rename its data directory`;
  const ids = members.map(({ sample }) => sample.id);
  return renderStep({
    host: `on ${hosts}`,
    paths,
    requires: [requireOwner(paths, ids, 'this host has other data')],
    commands: [service.stop, waitForExit(paths), ...moveDataAside(paths, 'other-old')],
    effect: `This stops ${service.scope ?? 'etcd'}, and renames the only copy of those writes to member.other-old-TIME.`,
    undo: 'Rename it back, and start etcd.',
  });
}
