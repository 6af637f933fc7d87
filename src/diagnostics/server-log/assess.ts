import { compareSeverity, type Level, type Severity } from '../../model/core/severity.ts';
import { formatDuration, formatSeconds, joinLabels } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { formatDayTime } from '../../util/time.ts';
import type { Conclusion } from '../diagnostic.ts';
import { type LogEvidence, type MemberEvidence, minBurstStarts, restartedKind } from './evidence.ts';
import { exitKinds } from './exits.ts';
import { formatExitLine, getMessageWithError, type LineStats } from './line-stats.ts';
import type { LogKind } from './log-pattern.ts';
import { fatalPattern } from './match-pattern.ts';
import { startPattern } from './patterns.ts';
import { explainEmptyLog, isNearLogEnd, recentLogLabel, summarizeLogGaps } from './read-summary.ts';

/** One kind of message, with its assessment. */
export type LogSummaryRow = LineStats & {
  readonly pattern: LogKind;
  readonly severity: Severity;
  readonly isRecent: boolean;
  /** Empty unless the log has several members that can be told apart. */
  readonly byMember: readonly (LineStats & { readonly label: string })[];
  /** The summary uses `description` for the top row, and `name` for the others. */
  readonly description: string;
  readonly name: string;
  /** The row that probably caused this one. */
  readonly explainedBy?: LogKind | undefined;
};

export const formatOccurrences = (count: number): string => (count === 1 ? 'once' : `${count} times`);

/** Sorted by importance. `end` is the end of the log, and `down` lists the members whose log ends with an exit. */
export function buildLogRows(evidence: LogEvidence, end: number, down: readonly MemberEvidence[]): LogSummaryRow[] {
  const { kinds, members, read } = evidence;
  const isPerMember = members.length > 1 && !read.isInterleaved;
  const formatScope = (list: readonly { readonly label: string }[]) => (isPerMember ? formatMembers(list) : '');
  const rows = [...kinds].map(([pattern, stats]): LogSummaryRow => {
    const byMember = members.flatMap(({ label, kinds: memberKinds }) => {
      const memberStats = isPerMember ? memberKinds.get(pattern) : undefined;
      return memberStats === undefined ? [] : { ...memberStats, label };
    });
    const longest = stats.longestSeconds === undefined ? '' : `, longest ${formatSeconds(stats.longestSeconds)}`;
    const title = [pattern.title, pattern.extractSubject?.(getMessageWithError(stats.example))]
      .filter(Boolean)
      .join(' ');
    const reason = pattern === fatalPattern ? ` (${formatExitLine(stats.example)})` : '';
    const row: LogSummaryRow = {
      ...stats,
      pattern,
      severity: pattern.severity,
      isRecent: isNearLogEnd(stats.last, end) || down.some(({ finalExit }) => finalExit?.kind === pattern),
      byMember: byMember.toSorted((a, b) => b.count - a.count),
      description: `${title} ${formatOccurrences(stats.count)}${formatScope(byMember)}${longest}${reason}`,
      name: title,
    };
    const [looping] = members.toSorted((a, b) => (b.lastBurst?.to ?? 0) - (a.lastBurst?.to ?? 0));
    if (pattern === startPattern && looping?.lastBurst !== undefined) {
      const { count, from, to } = looping.lastBurst;
      const description = `etcd started ${count} times within ${formatDuration((to - from) / 1000)}${formatScope([looping])}`;
      const name = isNearLogEnd(to, end) ? description : `${description}, until ${formatDayTime(to)}`;
      return { ...row, severity: 'warning', isRecent: isNearLogEnd(to, end), description, name };
    }
    const counter = Math.max(0, ...members.map(({ restartCounter = 0 }) => restartCounter));
    if (pattern !== restartedKind || counter + 1 < minBurstStarts) return row;
    const description = `systemd's restart counter is at ${counter}${formatScope(members.filter((member) => member.restartCounter === counter))}`;
    return { ...row, severity: 'warning', description, name: description };
  });
  return rankRows(rows);
}

function rankRows(unranked: readonly LogSummaryRow[]): LogSummaryRow[] {
  const listEffects = (cause: LogSummaryRow) => unranked.filter((row) => canExplain(cause, row));
  const rows = unranked.map(
    (row): LogSummaryRow => ({
      ...row,
      // Routine work is a problem only if requests suffered from it.
      severity: row.severity === 'info' && listEffects(row).length > 0 ? 'warning' : row.severity,
      explainedBy: unranked.find((cause) => canExplain(cause, row))?.pattern,
    }),
  );
  const weigh = (row: LogSummaryRow) => row.count + sumBy(listEffects(row), ({ count }) => count);
  // Restarts and the start limit are only consequences of the exit reason.
  const rankConsequence = ({ pattern }: LogSummaryRow) =>
    Number(pattern === restartedKind || pattern === exitKinds.startLimit);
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
function canExplain({ pattern, first, last, longestSeconds, example }: LogSummaryRow, effect: LogSummaryRow): boolean {
  const { at } = effect.example;
  if (at === undefined || !pattern.explains?.includes(effect.pattern.id)) return false;
  if (pattern.duration !== undefined && (longestSeconds ?? 0) < 1) return false;
  return [first, example.at, last].some(
    (end) => end !== undefined && at >= end - (longestSeconds ?? 0) * 1000 - effectDelayMs && at <= end + effectDelayMs,
  );
}

function formatMembers(members: readonly { readonly label: string }[]): string {
  if (members.length === 0) return '';
  return ` on ${members.length > 3 ? `${members.length} members` : joinLabels(members)}`;
}

/** Recent problems keep their severity, and older ones are at most warnings. An incomplete read is never ok. */
export function assessLog(
  rows: readonly LogSummaryRow[],
  { read, members }: LogEvidence,
  down: readonly MemberEvidence[],
): Pick<Conclusion, 'verdict' | 'summary'> {
  const level = decideLevel(rows, down);
  const missing = summarizeLogGaps(read);
  if (level === 'ok' && read.lines === 0) return { verdict: 'unknown', summary: explainEmptyLog(read) };
  const problems = rows.filter(({ severity }) => severity !== 'info');
  const [first, ...others] = problems.filter((row) => row.isRecent);
  const earlier = problems.filter((row) => !row.isRecent);
  const listNames = (list: readonly LogSummaryRow[]) => list.map(({ name }) => name).join(', ');
  const isQuiet = first === undefined && down.length === 0;
  const parts = [
    isQuiet &&
      (missing === undefined ? `no problems in ${recentLogLabel}` : `${missing}; ${describeRemainder(earlier)}`),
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

const describeRemainder = (earlier: readonly LogSummaryRow[]): string =>
  `no problems in ${earlier.length === 0 ? 'the rest' : `what was read of ${recentLogLabel}`}`;

const isStopped = ({ finalExit }: MemberEvidence): boolean => finalExit?.kind === exitKinds.stopped;

function decideLevel(rows: readonly LogSummaryRow[], down: readonly MemberEvidence[]): Level {
  if (!down.every(isStopped) || rows.some((row) => row.severity === 'critical' && row.isRecent)) return 'critical';
  const isWarning = ({ severity, isRecent, pattern }: LogSummaryRow) =>
    severity === 'critical' || (severity === 'warning' && (isRecent || pattern === startPattern));
  return down.length > 0 || rows.some(isWarning) ? 'warning' : 'ok';
}
