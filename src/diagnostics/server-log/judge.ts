import { dayTime } from '../../model/basics/clock.ts';
import { formatDuration, formatSeconds, joinNames } from '../../model/basics/format.ts';
import { compareSeverity, type Level, type Severity } from '../../model/basics/severity.ts';
import type { Conclusion } from '../diagnostic.ts';
import { type Counted, formatExitLine, joinError } from './counted.ts';
import { endKinds } from './ending.ts';
import { type LogEvidence, type MemberEvidence, restarted } from './evidence.ts';
import { manyStarts } from './life.ts';
import type { LogKind } from './log-pattern.ts';
import { fatal } from './pattern-of.ts';
import { started } from './patterns.ts';
import { isRecent, missingText, noLineText, recentWords } from './reading-words.ts';

/** One kind of message, judged. */
export type Row = Counted & {
  readonly pattern: LogKind;
  readonly severity: Severity;
  readonly isRecent: boolean;
  /** The share of each member, where the log has several. */
  readonly shares: readonly (Counted & { readonly label: string })[];
  /** For the summary: in full, and as one of many. */
  readonly told: string;
  readonly name: string;
  /** The row that probably caused this one. */
  readonly explainedBy?: LogKind | undefined;
};

export const timesText = (count: number): string => (count === 1 ? 'once' : `${count} times`);

/** The rows of a log that ends at `end` (wall ms), the most important first. `down` are the members with whose end it ends. */
export function rowsOf(
  { kinds, members, read }: LogEvidence,
  end: number,
  down: readonly MemberEvidence[],
): readonly Row[] {
  const isTold = members.length > 1 && !read.isMixed;
  const on = (some: readonly { readonly label: string }[]) => (isTold ? onText(some) : '');
  const rows = [...kinds].map(([pattern, all]): Row => {
    const shares = members.flatMap(({ label, kinds: own }) => {
      const share = isTold ? own.get(pattern) : undefined;
      return share === undefined ? [] : { ...share, label };
    });
    const longest = all.seconds === undefined ? '' : `, longest ${formatSeconds(all.seconds)}`;
    const title = [pattern.title, pattern.subject?.(joinError(all.example))].filter(Boolean).join(' ');
    const reason = pattern === fatal ? ` (${formatExitLine(all.example)})` : '';
    const row = {
      ...all,
      pattern,
      severity: pattern.severity,
      isRecent: isRecent(all.last, end) || down.some(({ lastEnd }) => lastEnd?.kind === pattern),
      shares: shares.toSorted((a, b) => b.count - a.count),
      told: `${title} ${timesText(all.count)}${on(shares)}${longest}${reason}`,
      name: title,
    };
    const [looping] = members.toSorted((a, b) => (b.burst?.to ?? 0) - (a.burst?.to ?? 0));
    if (pattern === started && looping?.burst !== undefined) {
      const { count, from, to } = looping.burst;
      const told = `etcd started ${count} times within ${formatDuration((to - from) / 1000)}${on([looping])}`;
      const name = isRecent(to, end) ? told : `${told}, until ${dayTime(to)}`;
      return { ...row, severity: 'warning', isRecent: isRecent(to, end), told, name };
    }
    const counter = Math.max(0, ...members.map(({ restartCounter = 0 }) => restartCounter));
    if (pattern !== restarted || counter + 1 < manyStarts) return row;
    const told = `systemd's restart counter is at ${counter}${on(members.filter((one) => one.restartCounter === counter))}`;
    return { ...row, severity: 'warning', told, name: told };
  });
  return rankRows(rows);
}

function rankRows(found: readonly Row[]): readonly Row[] {
  const listEffects = (cause: Row) => found.filter((row) => canExplain(cause, row));
  const rows = found.map(
    (row): Row => ({
      ...row,
      // Routine work is a problem only if requests suffered from it.
      severity: row.severity === 'info' && listEffects(row).length > 0 ? 'warning' : row.severity,
      explainedBy: found.find((cause) => canExplain(cause, row))?.pattern,
    }),
  );
  const weigh = (row: Row) => listEffects(row).reduce((sum, { count }) => sum + count, row.count);
  // That systemd tried again, or gave up, follows from why etcd ended.
  const follows = ({ pattern }: Row) => Number(pattern === restarted || pattern === endKinds.givenUp);
  return rows.toSorted(
    (a, b) =>
      Number(b.isRecent) - Number(a.isRecent) ||
      compareSeverity(a.severity, b.severity) ||
      follows(a) - follows(b) ||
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

function onText(some: readonly { readonly label: string }[]): string {
  if (some.length === 0) return '';
  return ` on ${some.length > 3 ? `${some.length} members` : joinNames(some.map(({ label }) => label))}`;
}

/** What happened lately counts as it is; what is over is a warning at most; and what was not read is no sign of health. */
export function verdictOn(
  rows: readonly Row[],
  { read, members }: LogEvidence,
  down: readonly MemberEvidence[],
): Pick<Conclusion, 'verdict' | 'summary'> {
  const level = levelOf(rows, down);
  const missing = missingText(read);
  if (level === 'ok' && read.lines === 0) return { verdict: 'unknown', summary: noLineText(read) };
  const troubles = rows.filter(({ severity }) => severity !== 'info');
  const [first, ...others] = troubles.filter((row) => row.isRecent);
  const earlier = troubles.filter((row) => !row.isRecent);
  const names = (some: readonly Row[]) => some.map(({ name }) => name).join(', ');
  const isQuiet = first === undefined && down.length === 0;
  const parts = [
    isQuiet && (missing === undefined ? `no problems in ${recentWords}` : `${missing}; ${restText(earlier)}`),
    first?.told,
    others.length > 0 && `also: ${names(others)}`,
    down.length > 0 &&
      `the log ends with etcd ${down.every(isStopped) ? 'stopped' : 'down'}${members.length > 1 ? onText(down) : ''}`,
    earlier.length > 0 && `earlier: ${names(earlier)}`,
    !isQuiet && missing,
  ];
  const summary = parts.filter((part) => typeof part === 'string').join('; ');
  return { verdict: level === 'ok' && missing !== undefined ? 'unknown' : level, summary };
}

const restText = (earlier: readonly Row[]): string =>
  `no problems in ${earlier.length === 0 ? 'the rest' : `what was read of ${recentWords}`}`;

const isStopped = ({ lastEnd }: MemberEvidence): boolean => lastEnd?.kind === endKinds.stopped;

function levelOf(rows: readonly Row[], down: readonly MemberEvidence[]): Level {
  if (!down.every(isStopped) || rows.some((row) => row.severity === 'critical' && row.isRecent)) return 'critical';
  const warns = ({ severity, isRecent: isNow, pattern }: Row) =>
    severity === 'critical' || (severity === 'warning' && (isNow || pattern === started));
  return down.length > 0 || rows.some(warns) ? 'warning' : 'ok';
}
