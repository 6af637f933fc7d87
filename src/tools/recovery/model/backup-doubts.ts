import { isPresent } from '../../../model/core/step.ts';
import { historyConflictTexts } from '../../../model/sample/auto-diagnostics.ts';
import { type HistoryVerdict, isHistoryConflict } from '../../../model/stored/data-history.ts';
import type { StoredMember } from '../../../model/stored/database.ts';
import { formatDuration, formatInteger, plural } from '../../../util/format.ts';
import { type DataFile, getFileRevision } from './data-file.ts';
import { isRebuilt, type QuorumEvidence } from './evidence.ts';
import { sharesPeerUrl } from './shared-steps.ts';

type Members = readonly Pick<StoredMember, 'id' | 'learner' | 'peerUrls'>[];

/** A copy in which the only member had peers. That member then probably lost its data, and started a new cluster. */
export function findLargerPast(evidence: QuorumEvidence, members: Members): DataFile | undefined {
  if (members.length !== 1) return undefined;
  return listCopies(evidence).find((file) => isRelated(file, members) && countVoters(file.members) > 1);
}

/** A copy that contradicts the data of a cluster, which therefore can be the wrong data. */
export const findDoubtingCopy = (evidence: QuorumEvidence, members: Members, revision: number): DataFile | undefined =>
  listCopies(evidence).find(
    (file) =>
      isRelated(file, members) && ((getFileRevision(file) ?? 0) > revision || isDoubtful(findVerdict(evidence, file))),
  ) ?? findLargerPast(evidence, members);

export const formatVotersAndRevision = (members: Members, revision: number): string =>
  `${plural(countVoters(members), '# voter')} at revision ${formatInteger(revision)}`;

/** One line for each backup or other copy, to compare with the cluster. */
export function describeCopies(evidence: QuorumEvidence, members: Members): string[] {
  const lines = listCopies(evidence).map((file) => {
    const revision = getFileRevision(file);
    if (revision === undefined) return `${file.path} was not compared, because it is compressed`;
    const origin = isRelated(file, members) ? '' : ', from another cluster';
    const verdict = origin === '' ? findVerdict(evidence, file) : undefined;
    return `${file.path} has ${formatVotersAndRevision(file.members, revision)} (${formatDuration(file.ageSeconds)} old${origin})${verdict ? describeVerdict(verdict) : ''}`;
  });
  return typeof evidence.backup === 'string' ? [...lines, `no backup was compared: ${evidence.backup}`] : lines;
}

/** The worst result among the members. Undefined if none responded. */
export function findVerdict({ histories = [] }: QuorumEvidence, file: DataFile): HistoryVerdict | undefined {
  const verdicts = histories.filter(({ path }) => path === file.path).map(({ verdict }) => verdict);
  return verdicts.find(isHistoryConflict) ?? verdicts.find((verdict) => verdict !== 'unknown') ?? verdicts[0];
}

const isDoubtful = (verdict: HistoryVerdict | undefined): boolean =>
  verdict !== undefined && verdict !== 'shared' && verdict !== 'unknown';

function describeVerdict(verdict: HistoryVerdict): string {
  if (verdict === 'shared' || verdict === 'revision') return '';
  if (verdict === 'unknown') return '; its keys could not be compared';
  return `; ${verdict === 'no-common-key' ? 'the cluster has none of its oldest and newest keys' : historyConflictTexts[verdict]}`;
}

/** After a restore, the work directory is meant to differ from the cluster. */
function listCopies({ files, backup }: QuorumEvidence): DataFile[] {
  const work = isRebuilt(files) ? undefined : files.work;
  const copies = [files.from, ...files.given, work?.copy, work?.snapshot, typeof backup === 'object' && backup].filter(
    isPresent,
  );
  return [...new Map(copies.map((file) => [file.path, file])).values()].filter(
    ({ path }) => path !== files.local?.path,
  );
}

const countVoters = (members: Members): number => members.filter(({ learner }) => !learner).length;

const isRelated = (file: DataFile, members: Members): boolean =>
  file.members.some((stored) => members.some((member) => member.id === stored.id || sharesPeerUrl(member, stored)));
