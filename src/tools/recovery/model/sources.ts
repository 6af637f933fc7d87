import { getDistributionProfile } from '../../../model/commands/distributions.ts';
import { getMemberLabel } from '../../../model/sample/access.ts';
import type { MemberSample } from '../../../model/sample/sample.ts';
import { isAlarmActive } from '../../../model/view/alarms.ts';
import { formatDuration, plural } from '../../../util/format.ts';
import { countUnapplied, type DataFile, findOwnRecord, getFileRevision, getRecoverableIndex } from './data-file.ts';
import type { QuorumEvidence } from './evidence.ts';
import { type SourceRow, stopRescue } from './guide.ts';
import { buildInspectCommand } from './shared-steps.ts';
import { sh } from './steps/shell.ts';

export type DataSource = Omit<SourceRow, 'isChosen' | 'loss'> & {
  readonly file?: DataFile | undefined;
  readonly member?: MemberSample | undefined;
  readonly isLocal?: boolean | undefined;
  /** Why it is never chosen by default. */
  readonly problem?: string | undefined;
};

/** Lists every known copy of the data, best first. Among equals, the local member wins. */
export function listDataSources({ files, backup }: QuorumEvidence, members: readonly MemberSample[]): DataSource[] {
  const { local, given, from, work } = files;
  const self = members.find(({ id }) => id === local?.wal?.memberId);
  const toSource = (file: DataFile) => toFileSource(file, members);
  const others = [
    ...given,
    from,
    local?.isRestorable ? undefined : work?.copy,
    local?.isRestorable ? undefined : work?.snapshot,
    typeof backup === 'object' ? backup : undefined,
  ].flatMap((file) => (file === undefined || file.path === local?.path ? [] : [[file.path, file] as const]));
  const sources: DataSource[] = [
    ...(local ? [{ ...toSource(local), ...(self && toMemberSource(self)), isLocal: true }] : []),
    ...members.flatMap((member) => (member === self ? [] : (toMemberSource(member) ?? []))),
    ...[...new Map(others).values()].map(toSource),
  ];
  return sources.toSorted(
    (a, b) => Number(a.problem !== undefined) - Number(b.problem !== undefined) || (b.index ?? 0) - (a.index ?? 0),
  );
}

function toMemberSource(member: MemberSample): DataSource | undefined {
  if (member.status === undefined) return undefined;
  const [index, revision] = [member.status.raftIndex, member.status.revision].map(Number);
  return { name: getMemberLabel(member), kind: 'member', index, revision, member };
}

function toFileSource(file: DataFile, members: readonly MemberSample[]): DataSource {
  const member = members.find(({ id }) => id === file.wal?.memberId);
  return {
    name: member ? `${getMemberLabel(member)} (${file.path})` : file.path,
    kind: file.path === file.databasePath ? 'snapshot' : 'data-dir',
    index: getRecoverableIndex(file),
    revision: getFileRevision(file),
    file,
    member,
    problem: findFileProblem(file, members),
  };
}

function findFileProblem(file: DataFile, members: readonly MemberSample[]): string | undefined {
  if (!file.isRestorable) return file.isDamaged ? 'its database is damaged or missing' : 'it has no readable database';
  const listed = file.members;
  const isMember = (id: string | undefined) => members.some((member) => member.id === id);
  if (listed.length > 0 && !listed.some(({ id }) => isMember(id)))
    return 'it is from another cluster, or from before a restore';
  if (file.wal === undefined) return undefined;
  // The first leader of a cluster is elected in term 2.
  const hasJoined = file.database?.revision !== 0 || file.wal.elections.some(({ term }) => term > 1);
  if (listed.length === 0 || !hasJoined) return 'it is empty';
  return findOwnRecord(file) && isMember(file.wal.memberId) ? undefined : 'its member was removed';
}

/** Returns why the plan cannot go on with this source, if there is a reason. */
export function checkSource(evidence: QuorumEvidence, source: DataSource, sources: readonly DataSource[]) {
  const { file, name, isLocal, member } = source;
  const { restorableArchive } = getDistributionProfile(evidence.distribution);
  const isExplicit = evidence.files.from !== undefined;
  if (file && !file.isRestorable)
    return stopRescue('refused', `${name} cannot be restored.`, {
      command: buildInspectCommand(evidence.programs, file),
    });
  if (file?.isPacked && !restorableArchive?.test(file.path))
    return stopRescue('refused', `${name} is compressed or an archive.`, 'Unpack it, and pass the result with --from');
  if (file && isExplicit && !isLocal && !file.isDamaged && countUnapplied(file) > 0)
    return stopRescue(
      'refused',
      `The database of ${name} is behind its WAL, and a restore reads only the database.`,
      'Start an etcd on that directory once and stop it, or run this command on the host of that member',
      'To give up those entries instead, pass its member/snap/db with --from',
    );
  if (isExplicit) return undefined;
  const decide = 'Decide which data is correct, and pass its data directory or snapshot with --from';
  if (
    file?.database?.alarms.includes('CORRUPT') ||
    (member?.status && evidence.view && isAlarmActive(evidence.view, 'CORRUPT'))
  )
    return stopRescue(
      'unknown',
      'The CORRUPT alarm is active, so the newest data can be wrong.',
      {
        where: 'to see which member it names',
        command: evidence.programs.etcdoc + sh` keys --file ${file?.argument ?? 'DATA_DIR'} --bucket alarm`,
      },
      decide,
    );
  const other = findContradiction(source, sources);
  const reason = `has a higher revision than ${name} without more entries, so one of them was restored or has diverged`;
  return other && stopRescue('unknown', `${other.name} ${reason}.`, decide);
}

/** More entries never give a lower revision, unless a restore reset the raft index or a member has diverged. */
const findContradiction = (best: DataSource, sources: readonly DataSource[]): DataSource | undefined =>
  sources.find(
    (other) =>
      other.problem === undefined &&
      getAppliedIndex(other) <= getAppliedIndex(best) &&
      (other.revision ?? 0) > (best.revision ?? 0),
  );

const getAppliedIndex = ({ kind, member, file }: DataSource): number =>
  Number((kind === 'member' ? member?.status?.appliedIndex : file?.database?.index) ?? 0);

export const toSourceRows = (sources: readonly DataSource[], chosen: DataSource | undefined): SourceRow[] =>
  sources.map((source) => {
    const { name, kind, index, revision, file, problem } = source;
    const age = kind === 'snapshot' && file ? `${formatDuration(file.ageSeconds)} old; ` : '';
    const loss = age + (problem ?? describeLoss(source, sources));
    return { name, kind, index, revision, isChosen: source === chosen, loss };
  });

function describeLoss({ index, revision, kind, file }: DataSource, [newest]: readonly DataSource[]): string {
  if (index === undefined || revision === undefined || (kind === 'snapshot' && file === newest?.file))
    return 'loses all later writes';
  const [entries, revisions] = [(newest?.index ?? 0) - index, (newest?.revision ?? 0) - revision];
  if (entries <= 0) return 'the newest known data';
  const inRevisions = revisions > 0 ? ` (${plural(revisions, '# revision')})` : '';
  return `loses ${plural(entries, '# entry', '# entries')}${inRevisions}`;
}
