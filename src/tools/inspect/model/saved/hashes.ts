import { sharedRemedies } from '../../../../model/checks/check.ts';
import type { Severity } from '../../../../model/core/severity.ts';
import type { Step } from '../../../../model/core/step.ts';
import { maxCaughtUpLag } from '../../../../model/sample/raft-status.ts';
import { clusterSubject } from '../../../../model/view/finding.ts';
import { listDistinct, listGroups } from '../../../../util/collections.ts';
import { formatInteger } from '../../../../util/format.ts';
import { joinFirstFew } from '../../../../util/strings.ts';
import {
  hasPair,
  type LabelLookup,
  type OpenQuestion,
  type SavedEvidence,
  type SavedFinding,
  type SavedHash,
  type SavedState,
  savedSource,
} from './evidence.ts';

/** `areEqual` is set if hashes were compared, and no difference is left to explain. */
export type SavedHashComparison = {
  readonly areEqual: boolean;
  readonly findings: readonly SavedFinding[];
  readonly questions: readonly OpenQuestion[];
};

/** Compares the rows of each `endpoint hashkv` command, and those of all commands that asked one endpoint. */
export function compareSavedHashes({ hashes, states }: SavedEvidence, getLabel: LabelLookup): SavedHashComparison {
  const commands = listGroups(hashes, ({ command }) => command);
  const singles = commands.filter((rows) => rows.length === 1).flat();
  const sets = [...commands, singles].filter(hasSeveralMembers);
  const differing = sets.filter((rows) => countHashes(rows) > 1);
  const activity = findActivity(states);
  const verdicts = differing.map((rows) => assessDifference(rows, activity, getLabel));
  // Equal hashes in one command answer the question that writes left open in another.
  const hasEqualSet = differing.length < sets.length;
  const worst = levels.flatMap((level) => verdicts.filter((verdict) => verdict.level === level))[0];
  const isAnswered = hasEqualSet && (worst?.level === 'info' || worst?.level === 'unknown');
  if (worst === undefined || isAnswered) return { areEqual: hasEqualSet, findings: [], questions: [] };
  const { level, text, step } = worst;
  if (level === 'unknown') return { areEqual: false, findings: [], questions: [{ text, step }] };
  const finding = { check: 'hash-mismatch', severity: level, text, remedy: step, source: savedSource } as const;
  return { areEqual: false, findings: [{ ...clusterSubject, ...finding }], questions: [] };
}

const levels = ['critical', 'warning', 'unknown', 'info'] as const;

type Verdict = { readonly level: Severity | 'unknown'; readonly text: string; readonly step: Step };

/** What the status rows say about writes. */
type Activity = 'writes' | 'idle' | 'unknown';

const countHashes = (rows: readonly SavedHash[]): number => listDistinct(rows, ({ hash }) => hash).length;

/** A masked or balanced address can be another member in each row, and a loopback address in each command. */
const hasSeveralMembers = (rows: readonly SavedHash[]): boolean =>
  hasPair(rows, (a, b) => a.command === b.command || a.address !== b.address || a.id !== b.id || (a.isLocal && !a.id));

const hasMajorityHash = (rows: readonly SavedHash[]): boolean =>
  listGroups(rows, ({ hash }) => hash).some((group) => group.length > rows.length / 2);

function findActivity(states: readonly SavedState[]): Activity {
  const statuses = states.filter(({ origin }) => origin === 'status');
  const countIndexes = (rows: readonly SavedState[]) => listDistinct(rows, ({ raftIndex }) => raftIndex).length;
  if (listGroups(statuses, ({ command }) => command).some((rows) => countIndexes(rows) > 1)) return 'writes';
  return statuses.length > 1 && countIndexes(statuses) === 1 ? 'idle' : 'unknown';
}

function assessDifference(rows: readonly SavedHash[], activity: Activity, getLabel: LabelLookup): Verdict {
  const isOneCommand = listDistinct(rows, ({ command }) => command).length === 1;
  const revisions = listDistinct(rows, ({ revision }) => revision);
  // With --rev, older releases print only the current revision. Equal hashes at different revisions reveal that.
  const dated = rows.filter(({ revision }) => revision !== undefined);
  const isPinned = isOneCommand && hasPair(dated, (a, b) => a.hash === b.hash && a.revision !== b.revision);
  const comparable = listGroups(
    dated,
    ({ revision, compactRevision }) => `${isPinned || revision} ${compactRevision}`,
  ).find((group) => countHashes(group) > 1 && hasSeveralMembers(group));
  if (comparable) {
    const where = isPinned ? 'the requested revision' : `revision ${formatInteger(comparable[0]?.revision ?? 0)}`;
    const hasCompaction = comparable[0]?.compactRevision !== undefined;
    const result = hasCompaction ? 'the data has diverged' : 'the data has diverged, unless a compaction ran just then';
    const text = `${describeHashes(comparable, getLabel)} at ${where}: ${result}`;
    return {
      level: hasCompaction || isOneCommand ? 'critical' : 'warning',
      text,
      step: sharedRemedies['alarm-corrupt'],
    };
  }
  const step = {
    where: 'Compare the hashes at one revision that all members have',
    command: `etcdctl endpoint hashkv --cluster -w json --rev ${revisions.length > 0 ? Math.min(...revisions) : 'REVISION'}`,
  };
  const [level, reason] =
    revisions.length > 0 ? explainRevisions(rows, activity, isOneCommand) : explainBareHashes(rows, activity);
  return { level, text: `${describeHashes(rows, getLabel)}${reason}`, step };
}

type Explanation = readonly [level: Verdict['level'], reason: string];

function explainRevisions(rows: readonly SavedHash[], activity: Activity, isOneCommand: boolean): Explanation {
  const revisions = listDistinct(rows, ({ revision }) => revision);
  if (revisions.length === 1) return ['unknown', ', but so do the compact revisions, so they cannot be compared'];
  const figures = `revisions ${joinFirstFew(revisions.map(formatInteger), 5, ' / ')}`;
  const hasMajority = hasMajorityHash(rows);
  const maxDrop = hasMajority && activity !== 'writes' ? 0 : maxCaughtUpLag;
  // Writes only raise the revision of the members that are asked later.
  if (isOneCommand && hasPair(rows, (earlier, later) => (earlier.revision ?? 0) - (later.revision ?? 0) > maxDrop))
    return ['warning', ` (${figures}): a member that was asked later has a lower revision, so it lags or has diverged`];
  const isClose = Math.max(...revisions) - Math.min(...revisions) <= maxCaughtUpLag;
  // One odd hash is also what --rev gives for a diverged member, if the output has only the current revisions.
  const hasWrites = !hasMajority && (activity === 'writes' || revisions.length > 2);
  return [hasWrites && isClose ? 'info' : 'unknown', ` (${figures}), which writes can explain`];
}

function explainBareHashes(rows: readonly SavedHash[], activity: Activity): Explanation {
  const caveat = 'this output has no revision, so writes can explain that';
  const hasMajority = hasMajorityHash(rows);
  if (activity === 'idle')
    return ['warning', `, although all members are at the same raft index: the data has probably diverged (${caveat})`];
  if (activity === 'writes') return [hasMajority ? 'unknown' : 'info', `: ${caveat}, and the status shows writes`];
  // After a write, an earlier hash does not return.
  const hasReturned = rows.some(
    ({ hash }, index) => hash !== rows[index - 1]?.hash && rows.findIndex((row) => row.hash === hash) < index,
  );
  if (hasReturned) return ['warning', `: the data has possibly diverged, but ${caveat} if a member lags`];
  return ['unknown', hasMajority ? `: the data has possibly diverged, but ${caveat}` : `, but ${caveat}`];
}

function describeHashes(rows: readonly SavedHash[], getLabel: LabelLookup): string {
  const toLabel = ({ id, address }: SavedHash) => (id === undefined || getLabel(id) === id ? address : getLabel(id));
  const [most = [], ...others] = listGroups(rows, ({ hash }) => hash).toSorted((a, b) => b.length - a.length);
  if (!hasMajorityHash(rows)) return `the hashes of ${joinFirstFew(rows.map(toLabel), 5)} differ`;
  return `the hash of ${joinFirstFew(others.flat().map(toLabel), 5)} differs from the other ${most.length}`;
}
