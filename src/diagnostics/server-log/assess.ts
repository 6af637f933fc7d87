import { describeProbe, formatExitAdvice } from '../../model/commands/exit-advice.ts';
import type { Level, Severity } from '../../model/core/severity.ts';
import { findLoggedLoop } from '../../model/history/logged-loop.ts';
import { formatDuration, formatSeconds, joinLabels } from '../../util/format.ts';
import { joinFirstFew } from '../../util/strings.ts';
import { formatDayTime } from '../../util/time.ts';
import type { Conclusion } from '../diagnostic.ts';
import type { LogEvidence, MemberEvidence } from './evidence.ts';
import { exitKinds } from './exits.ts';
import { formatExitLine, getMessageWithError } from './format-line.ts';
import { addLineStats, type LineStats } from './line-stats.ts';
import { minBurstStarts, restartedKind, unfinishedStartKind } from './member-tally.ts';
import { clientExitPattern } from './patterns/clients.ts';
import { failureWords, fatalPattern } from './patterns/fallbacks.ts';
import type { LogKind } from './patterns/log-pattern.ts';
import { startPattern } from './patterns/server.ts';
import { type RankedRow, rankRows } from './rank.ts';
import { explainEmptyLog, isNearLogEnd, recentLogLabel, summarizeLogGaps } from './read-summary.ts';

/** One kind of message, with its assessment. */
export type LogSummaryRow = RankedRow & {
  /** Empty unless the log has several members that can be told apart. */
  readonly byMember: readonly (LineStats & { readonly label: string })[];
  /** The summary uses `description` for the top row, and `name` for the others. */
  readonly description: string;
  readonly name: string;
  /** Replaces the advice of the pattern. */
  readonly advice?: string | undefined;
};

export const formatOccurrences = (count: number): string => (count === 1 ? 'once' : `${count} times`);

/** Sorted by importance. `end` is the end of the log, and `down` lists the members whose log ends with an exit. */
export function buildLogRows(evidence: LogEvidence, end: number, down: readonly MemberEvidence[]): LogSummaryRow[] {
  const { members, read } = evidence;
  const kinds = new Map(evidence.kinds);
  for (const { unfinishedStart } of members)
    if (unfinishedStart) addLineStats(kinds, unfinishedStartKind, unfinishedStart);
  const isPerMember = members.length > 1 && !read.isInterleaved;
  const formatScope = (list: readonly { readonly label: string }[]) => (isPerMember ? formatMembers(list) : '');
  // The start limit is not a reason, so the exit before it counts.
  const finalKinds = down.map(({ exits }) => exits.findLast(({ kind }) => kind !== exitKinds.startLimit)?.kind);
  // The last line before a failure is only a guess at its reason.
  const hasKnownReason = [...kinds.keys()].some(
    (kind) => kind.severity === 'critical' && kind !== exitKinds.startLimit,
  );
  const rows = [...kinds].map(([pattern, stats]): LogSummaryRow => {
    const byMember = (isPerMember ? members : []).flatMap((member) => {
      const memberStats = pattern === unfinishedStartKind ? member.unfinishedStart : member.kinds.get(pattern);
      return memberStats === undefined ? [] : { ...memberStats, label: member.label, end: member.lastAt || end };
    });
    const isUnresolved = pattern === unfinishedStartKind || down.some(({ finalExit }) => finalExit?.kind === pattern);
    const row: LogSummaryRow = {
      ...stats,
      pattern,
      severity: decideSeverity(pattern, stats, read.lines),
      isRecent: isUnresolved || [{ ...stats, end }, ...byMember].some((part) => isNearLogEnd(part.last, part.end)),
      isFinalExit:
        finalKinds.includes(pattern) &&
        (pattern.severity === 'critical' || (stats.exits !== undefined && !hasKnownReason)),
      byMember: byMember.toSorted((a, b) => b.count - a.count),
      ...describeRow(pattern, stats, formatScope(byMember)),
    };
    const inPod = members.find(
      ({ exits, history }) => exits.at(-1)?.kind === pattern && history.containerRestarts !== undefined,
    );
    if (inPod !== undefined) return withKubelet(row, inPod, formatScope([inPod]));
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

/** Adds the kubelet's part to the row of a container's last exit. Its log files cover only the last two runs. */
function withKubelet(row: LogSummaryRow, { history, probe }: MemberEvidence, scope: string): LogSummaryRow {
  const loop = findLoggedLoop(history);
  const restarts = `${loop ? 'CrashLoopBackOff, ' : ''}restart count ${history.containerRestarts}`;
  const isStop = row.pattern === exitKinds.stopped;
  if (isStop ? loop === undefined : probe === undefined)
    return loop === undefined ? row : { ...row, description: `${row.description}; ${restarts}` };
  const reason = probe === undefined ? 'and reports no error' : describeProbe(probe);
  const name = `etcd ${loop ? 'keeps being' : 'was'} ${isStop ? 'stopped' : 'killed'}${scope} ${reason}`;
  const advice = formatExitAdvice(probe === undefined ? 'stopped-by-kubelet' : 'liveness-probe');
  // The failed requests of a frozen etcd precede the kill, so their times do not link them to it.
  const isFinalExit = row.isFinalExit || probe === 'killed';
  return { ...row, severity: 'warning', isFinalExit, name, description: `${name} (${restarts})`, advice };
}

/** A start that has taken this long is stuck. A shorter one could be cut off by the end of the log. */
const stuckStartMs = 10_000;
/** Someone picked the lines of a log this short, so a single failure in it counts. */
const maxExcerptLines = 20;

function decideSeverity(pattern: LogKind, stats: LineStats, lines: number): Severity {
  const { count, first = 0, last = 0, example, exits } = stats;
  if (pattern === unfinishedStartKind) return last - first >= stuckStartMs ? 'critical' : 'warning';
  if (exits?.line.program !== undefined) return isTool(exits.line.program) ? 'warning' : 'critical';
  if (count >= (pattern.minCount ?? 1)) return pattern.severity;
  const isFailure = !pattern.isFallback || example.fields.error !== undefined || failureWords.test(example.message);
  return pattern.severity === 'critical' || (lines <= maxExcerptLines && isFailure) ? 'warning' : 'info';
}

const isTool = (program: string): boolean => program === 'etcdctl' || program === 'etcdutl';

function describeRow(pattern: LogKind, stats: LineStats, scope: string): Pick<LogSummaryRow, 'description' | 'name'> {
  const { count, example, exits, longestSeconds } = stats;
  const text = getMessageWithError(example);
  const subject = pattern.extractSubject?.(text);
  const statement = pattern.describe?.(text, example);
  const name = subject === undefined ? pattern.title : `${pattern.title} ${subject}`;
  const times = formatOccurrences(count) + scope;
  if (pattern === unfinishedStartKind)
    return { name, description: `etcd did not finish starting${scope} (last line: ${formatExitLine(example)})` };
  if (exits !== undefined) {
    const reason = formatExitLine(exits.line);
    if (pattern === exitKinds.failed) return { name, description: `${name} ${times} (last line: ${reason})` };
    const exited = `${exits.line.program ?? 'etcd'} exited`;
    const counted = `${exited} ${formatOccurrences(exits.count)}${scope}`;
    const explained = `${counted} (${formatLastReason(exits)})`;
    if (pattern === fatalPattern || pattern === clientExitPattern)
      return { name: `${exited} (${reason})`, description: explained };
    return { name: `${name} (${exited})`, description: `${statement ?? name}: ${subject ? counted : explained}` };
  }
  const author = example.program === undefined ? '' : ` by ${example.program}`;
  if (statement !== undefined) return { name, description: `${statement} (logged ${times}${author})` };
  if (pattern.isFallback)
    return { name, description: `${example.program ?? 'etcd'} logged "${formatExitLine(example)}" ${times}` };
  if (author !== '') return { name, description: `${name} ${times} (logged${author}: ${formatExitLine(example)})` };
  return {
    name,
    description: `${name} ${times}${longestSeconds === undefined ? '' : `, longest ${formatSeconds(longestSeconds)}`}`,
  };
}

const formatLastReason = ({ line, isMixed }: NonNullable<LineStats['exits']>): string =>
  `${isMixed ? 'last: ' : ''}${formatExitLine(line)}`;

function formatMembers(members: readonly { readonly label: string }[]): string {
  if (members.length === 0) return '';
  return ` on ${members.length > 3 ? `${members.length} members` : joinLabels(members)}`;
}

const maxNames = 5;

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
  const listNames = (list: readonly LogSummaryRow[]) =>
    joinFirstFew([...new Set(list.map(({ name }) => name))], maxNames);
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
