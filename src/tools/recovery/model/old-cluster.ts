import { isPresent } from '../../../model/core/step.ts';
import { formatInteger, joinLabels, plural } from '../../../util/format.ts';
import { type DataFile, findOwnRecord, getFileRevision } from './data-file.ts';
import {
  type FileEvidence,
  getRescuePaths,
  listFormerMembers,
  type ProbedMember,
  type RescueFiles,
} from './evidence.ts';
import { type RescueGuide, type Stage, stopRescue } from './guide.ts';
import { listHistoryConflicts } from './other-history.ts';
import { revisionBump } from './procedures/etcd-tools.ts';
import { createFenceStage } from './service-steps.ts';
import {
  buildEtcdocCommand,
  buildSnapshotCommands,
  isMemberRunning,
  sharesPeerUrl,
  toRescueTarget,
} from './shared-steps.ts';
import { requireOtherOwner } from './steps/preconditions.ts';
import { chainCommands, sh } from './steps/shell.ts';
import type { RescueTarget } from './steps/step-record.ts';

/** How far the rebuilt cluster has moved on from the data that it was restored from. */
export type RestoreProgress = {
  readonly source: DataFile | undefined;
  /** The revision of the source, and that of the new cluster. */
  readonly restored: number;
  readonly current: number;
  readonly isBumped: boolean;
  /** The revisions since the restore. */
  readonly written: number;
};

export function measureRestore({ files, view, probed }: FileEvidence): RestoreProgress {
  const { from, local, work } = files;
  const candidates = [work?.source, from === local ? undefined : from, work?.copy, work?.snapshot];
  const source = candidates.find((file) => file?.isRestorable);
  const restored = getFileRevision(source) ?? 0;
  const isNew = ({ clusterId }: { clusterId?: string | undefined }) => clusterId === local?.wal?.clusterId;
  const revisions = [
    view && isNew(view) && view.revision,
    ...probed.filter(isNew).map(({ status }) => status?.revision),
  ];
  const current = Math.max(getFileRevision(local) ?? 0, ...revisions.filter(isPresent).map(Number));
  const isBumped = current - restored >= revisionBump;
  return { source, restored, current, isBumped, written: current - restored - (isBumped ? revisionBump : 0) };
}

/** A former member that runs outside the rebuilt cluster. Without quorum, one that was restarted reveals nothing. */
type OldMember = RescueTarget & { readonly sample: ProbedMember; readonly revision: number | undefined };

export function listOldMembers(evidence: FileEvidence): OldMember[] {
  const { files, probed, view } = evidence;
  const newClusterId = files.local?.wal?.clusterId;
  const listed = view?.clusterId === newClusterId ? view?.members.map(({ sample }) => sample) : files.local?.members;
  const isOld = (member: ProbedMember) => {
    if (member.clusterId !== undefined) return member.clusterId !== newClusterId;
    return isMemberRunning(member) && !listed?.some((other) => sharesPeerUrl(other, member));
  };
  const own = findOwnRecord(files.work?.copy);
  return listFormerMembers(files)
    .flatMap(({ id }) => probed.find((member) => member.id === id) ?? [])
    .filter((member) => isOld(member) && (member.id !== own?.id || member.clusterId !== undefined))
    .map((sample) => ({ ...toRescueTarget(evidence, sample), sample, revision: toRevision(sample) }));
}

const toRevision = ({ status }: ProbedMember): number | undefined => status && Number(status.revision);

/** A snapshot of the old cluster counts as current up to this age, because that cluster can still take writes. */
const maxGivenUpAgeSeconds = 600;

/** Stops the recovery if data has appeared that the restore lacks, until the operator has chosen a side. */
export function questionRestore(evidence: FileEvidence): RescueGuide | undefined {
  const { files, host } = evidence;
  const progress = measureRestore(evidence);
  const newer = findNewerData(evidence, progress.restored);
  if (host === undefined || newer === undefined) return undefined;
  const isSaved = (file: DataFile) =>
    (getFileRevision(file) ?? 0) >= newer.revision || file.ageSeconds < maxGivenUpAgeSeconds;
  if (newer.member && listGivenUp(files).some(isSaved)) return undefined;

  const path = `${getRescuePaths(host.dataDir).givenUpPrefix}${newer.revision}.db`;
  const keep = newer.member
    ? chainCommands(...buildSnapshotCommands(evidence, sh`${path}`, newer.member))
    : buildEtcdocCommand(evidence, 'rescue quorum');
  const lost = newer.isOldCluster ? `${formatRevisions(newer.revision - progress.restored)} of` : 'all writes of';
  const guide = stopRescue(
    'refused',
    `${newer.name} is at revision ${formatInteger(newer.revision)}, with writes that the restored data lacks. Choose one side, because they cannot be merged. Until then, keep clients away from both.`,
    {
      where: `to go back, and give up ${formatRevisions(progress.written)} written since the restore`,
      command: buildEtcdocCommand(evidence, 'rescue quorum --undo'),
    },
    {
      where: `to keep the restored data, and give up ${lost} that side`,
      command: keep,
      remark: newer.member && 'saves a snapshot of it; then run this command again',
    },
  );
  const restored = `restored from revision ${formatInteger(progress.restored)}`;
  return { ...guide, evidence: [restored, `${formatRevisions(progress.written)} written since the restore`] };
}

export const formatRevisions = (count: number): string => plural(count, '# revision');

function findNewerData(evidence: FileEvidence, restored: number) {
  const { files } = evidence;
  const oldClusterId = files.work?.copy?.wal?.clusterId;
  const members = listOldMembers(evidence);
  const conflicts = listHistoryConflicts(evidence);
  const running = members.map((member) => {
    const { clusterId } = member.sample;
    const hasOldId = oldClusterId === undefined || clusterId === oldClusterId;
    const isOldCluster = hasOldId && !conflicts.some((conflict) => conflict.member.endpoint === member.sample.endpoint);
    const hosts = joinLabels(members.filter(({ sample }) => sample.clusterId === clusterId));
    const name = `${isOldCluster ? 'The old cluster' : 'Another cluster'} on ${hosts}`;
    return { name, member, revision: member.revision ?? 0, isOldCluster };
  });
  const stored = files.given
    .filter((file) => hasFormerMember(files, file))
    .map((file) => ({ name: file.path, member: undefined, revision: getFileRevision(file) ?? 0, isOldCluster: true }));
  // The revisions of another cluster cannot be compared, and an empty one is at revision 1.
  return [...running, ...stored]
    .filter(({ revision, isOldCluster }) => revision > (isOldCluster ? restored : 1))
    .toSorted((a, b) => b.revision - a.revision)[0];
}

const hasFormerMember = (files: RescueFiles, { members }: DataFile): boolean =>
  listFormerMembers(files).some(({ id }) => members.some((member) => member.id === id));

/** A command that is pasted late saves the new cluster instead. */
const listGivenUp = ({ work, local }: RescueFiles): readonly DataFile[] =>
  (work?.givenUp ?? []).filter(
    (file) => file.isRestorable && !file.members.some(({ id }) => id === local?.wal?.memberId),
  );

export function fenceOldCluster(evidence: FileEvidence, members: readonly OldMember[]): Stage {
  const newClusterId = evidence.files.local?.wal?.clusterId ?? '';
  return createFenceStage(evidence, members, {
    title: `Stop the old cluster on ${joinLabels(members)}`,
    loss: describeOldData(evidence, members),
    requireOld: (paths) => requireOtherOwner(paths, newClusterId, 'this is a member of the new cluster'),
  });
}

function describeOldData(evidence: FileEvidence, members: readonly OldMember[]): string {
  const { restored } = measureRestore(evidence);
  const source = `the restored revision ${formatInteger(restored)}`;
  const silent = members.filter(({ revision }) => revision === undefined);
  if (silent.length > 0)
    return `The data of ${joinLabels(silent)} cannot be compared from here. If etcdoc inspect there shows more than ${source}, it has writes that the restore lacks. To keep those, run etcdoc rescue quorum --undo.`;
  const newest = Math.max(...members.map(({ revision }) => revision ?? 0));
  const state = `Its data is at revision ${formatInteger(newest)}`;
  if (listHistoryConflicts(evidence).length > 0)
    return `${state}, with a different history. All its writes are given up.`;
  if (newest <= restored) return `${state}, which is not newer than ${source}.`;
  return `${state}. The writes after ${source} are given up. To keep them, run etcdoc rescue quorum --undo.`;
}

/** What was restored, and what the cluster lacks for certain or possibly. */
export function describeOutcome(evidence: FileEvidence): string[] {
  const { files } = evidence;
  const { source, restored } = measureRestore(evidence);
  const revision = `revision ${formatInteger(restored)}`;
  const copy = files.work?.copy;
  const dropped = [...listGivenUp(files), ...(copy && (getFileRevision(copy) ?? 0) > restored ? [copy] : [])];
  const own = findOwnRecord(files.local);
  const others = listFormerMembers(files)
    .filter((member) => member.name !== '' && member.id !== copy?.wal?.memberId && !(own && sharesPeerUrl(own, member)))
    .map(({ name }) => ({ label: name }));
  const origin = source === undefined || source === copy ? 'the data of this host' : source.path;
  return [
    `restored: ${origin} at ${revision}`,
    ...dropped.map(
      (file) =>
        `given up: the later writes up to revision ${formatInteger(getFileRevision(file) ?? 0)} in ${file.path}`,
    ),
    others.length > 0 &&
      `given up: any write after ${revision} that only the old data of ${joinLabels(others, 'or')} has`,
    others.length === 0 && dropped.length === 0 && source !== copy && `given up: all writes after ${revision}`,
  ].filter(isPresent);
}
