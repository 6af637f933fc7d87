import { dayTime } from '../../model/basics/clock.ts';
import { formatDuration, formatSeconds, joinNames } from '../../model/basics/format.ts';
import { compareSeverity, type Level, type Severity } from '../../model/basics/severity.ts';
import type { Conclusion } from '../diagnostic.ts';
import { type Counted, formatExitLine, joinError } from './counted.ts';
import { endKinds } from './ending.ts';
import { type LogEvidence, type MemberEvidence, manyStarts, restarted } from './evidence.ts';
import type { LogKind } from './log-pattern.ts';
import { fatal } from './pattern-of.ts';
import { started } from './patterns.ts';
import { isRecent, missingText, noLineText, recentWords } from './reading-words.ts';

/** One kind of message, with its assessment. */
export type Row = Counted & {
  readonly pattern: LogKind;
  readonly severity: Severity;
  readonly isRecent: boolean;
  /** Empty unless the log has several members that can be told apart. */
  readonly shares: readonly (Counted & { readonly label: string })[];
  /** The summary uses `description` for the top row, and `name` for the others. */
  readonly description: string;
  readonly name: string;
  /** The row that probably caused this one. */
  readonly explainedBy?: LogKind | undefined;
};

export const timesText = (count: number): string => (count === 1 ? 'once' : `${count} times`);

/** Sorted by importance. `end` is the end of the log, and `down` lists the members whose log ends with an exit. */
export function rowsOf(
  { kinds, members, read }: LogEvidence,
  end: number,
  down: readonly MemberEvidence[],
): readonly Row[] {
  const isPerMember = members.length > 1 && !read.isMixed;
  const formatWhere = (list: readonly { readonly label: string }[]) => (isPerMember ? formatMembers(list) : '');
  const rows = [...kinds].map(([pattern, stats]): Row => {
    const shares = members.flatMap(({ label, kinds: memberKinds }) => {
      const share = isPerMember ? memberKinds.get(pattern) : undefined;
      return share === undefined ? [] : { ...share, label };
    });
    const longest = stats.seconds === undefined ? '' : `, longest ${formatSeconds(stats.seconds)}`;
    const title = [pattern.title, pattern.subject?.(joinError(stats.example))].filter(Boolean).join(' ');
    const reason = pattern === fatal ? ` (${formatExitLine(stats.example)})` : '';
    const row: Row = {
      ...stats,
      pattern,
      severity: pattern.severity,
      isRecent: isRecent(stats.last, end) || down.some(({ lastEnd }) => lastEnd?.kind === pattern),
      shares: shares.toSorted((a, b) => b.count - a.count),
      description: `${title} ${timesText(stats.count)}${formatWhere(shares)}${longest}${reason}`,
      name: title,
    };
    const [looping] = members.toSorted((a, b) => (b.burst?.to ?? 0) - (a.burst?.to ?? 0));
    if (pattern === started && looping?.burst !== undefined) {
      const { count, from, to } = looping.burst;
      const description = `etcd started ${count} times within ${formatDuration((to - from) / 1000)}${formatWhere([looping])}`;
      const name = isRecent(to, end) ? description : `${description}, until ${dayTime(to)}`;
      return { ...row, severity: 'warning', isRecent: isRecent(to, end), description, name };
    }
    const counter = Math.max(0, ...members.map(({ restartCounter = 0 }) => restartCounter));
    if (pattern !== restarted || counter + 1 < manyStarts) return row;
    const description = `systemd's restart counter is at ${counter}${formatWhere(members.filter((member) => member.restartCounter === counter))}`;
    return { ...row, severity: 'warning', description, name: description };
  });
  return rankRows(rows);
}

function rankRows(unranked: readonly Row[]): readonly Row[] {
  const listEffects = (cause: Row) => unranked.filter((row) => canExplain(cause, row));
  const rows = unranked.map(
    (row): Row => ({
      ...row,
      // Routine work is a problem only if requests suffered from it.
      severity: row.severity === 'info' && listEffects(row).length > 0 ? 'warning' : row.severity,
      explainedBy: unranked.find((cause) => canExplain(cause, row))?.pattern,
    }),
  );
  const weigh = (row: Row) => listEffects(row).reduce((sum, { count }) => sum + count, row.count);
  // Restarts and the start limit are only consequences of the exit reason.
  const rankConsequence = ({ pattern }: Row) => Number(pattern === restarted || pattern === endKinds.givenUp);
  return rows.toSorted(
    (a, b) =>
      Number(b.isRecent) - Number(a.isRecent) ||
      compareSeverity(a.severity, b.severity) ||
      rankConsequence(a) - rankConsequence(b) ||
      weigh(b) - weigh(a),
  );
}

/** A request is logged when it ends or times out, which can be this long after its cause. */
const effectDelayMs = 30_000;

/** Whether the worst or latest line of `effect` coincides with the first, worst or last line of the cause. */
function canExplain({ pattern, first, last, seconds, example }: Row, effect: Row): boolean {
  const { at } = effect.example;
  if (!pattern.explains?.includes(effect.pattern.id)) return false;
  if (at === undefined) return false;
  if (pattern.took !== undefined && (seconds ?? 0) < 1) return false;
  return [first, example.at, last].some(
    (end) => end !== undefined && at >= end - (seconds ?? 0) * 1000 - effectDelayMs && at <= end + effectDelayMs,
  );
}

function formatMembers(members: readonly { readonly label: string }[]): string {
  if (members.length === 0) return '';
  return ` on ${members.length > 3 ? `${members.length} members` : joinNames(members.map(({ label }) => label))}`;
}

/** Recent problems keep their severity, and older ones are at most warnings. An incomplete read is never ok. */
export function verdictOn(
  rows: readonly Row[],
  { read, members }: LogEvidence,
  down: readonly MemberEvidence[],
): Pick<Conclusion, 'verdict' | 'summary'> {
  const level = decideLevel(rows, down);
  const missing = missingText(read);
  if (level === 'ok' && read.lines === 0) return { verdict: 'unknown', summary: noLineText(read) };
  const problems = rows.filter(({ severity }) => severity !== 'info');
  const [first, ...others] = problems.filter((row) => row.isRecent);
  const earlier = problems.filter((row) => !row.isRecent);
  const listNames = (list: readonly Row[]) => list.map(({ name }) => name).join(', ');
  const isQuiet = first === undefined && down.length === 0;
  const parts = [
    isQuiet && (missing === undefined ? `no problems in ${recentWords}` : `${missing}; ${describeRemainder(earlier)}`),
    first?.description,
    others.length > 0 && `also: ${listNames(others)}`,
    down.length > 0 &&
      `the log ends with etcd ${down.every(isStopped) ? 'stopped' : 'down'}${members.length > 1 ? formatMembers(down) : ''}`,
    earlier.length > 0 && `earlier: ${listNames(earlier)}`,
    !isQuiet && missing,
  ];
  const summary = parts.filter((part) => typeof part === 'string').join('; ');
  return { verdict: level === 'ok' && missing !== undefined ? 'unknown' : level, summary };
}

const describeRemainder = (earlier: readonly Row[]): string =>
  `no problems in ${earlier.length === 0 ? 'the rest' : `what was read of ${recentWords}`}`;

const isStopped = ({ lastEnd }: MemberEvidence): boolean => lastEnd?.kind === endKinds.stopped;

function decideLevel(rows: readonly Row[], down: readonly MemberEvidence[]): Level {
  if (!down.every(isStopped) || rows.some((row) => row.severity === 'critical' && row.isRecent)) return 'critical';
  const isWarning = ({ severity, isRecent: isNow, pattern }: Row) =>
    severity === 'critical' || (severity === 'warning' && (isNow || pattern === started));
  return down.length > 0 || rows.some(isWarning) ? 'warning' : 'ok';
}
