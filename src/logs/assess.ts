import { describeProbe } from '../model/commands/exit-advice.ts';
import type { LogAdviceId } from '../model/commands/log-advice.ts';
import type { Verdict } from '../model/core/report.ts';
import type { Level, Severity } from '../model/core/severity.ts';
import { findLoggedLoop } from '../model/history/episodes/crash-loop.ts';
import { areLinesUsual, type KnownLatency } from '../model/summary/usual-lines.ts';
import { formatDuration, formatSeconds, joinLabels } from '../util/format.ts';
import { joinFirstFew } from '../util/strings.ts';
import { formatDayTime } from '../util/time.ts';
import type { LogEvidence, MemberEvidence } from './evidence.ts';
import { exitKinds } from './exits.ts';
import { formatExitLine, getMessageWithError } from './format-line.ts';
import { addLineStats, type LineStats } from './line-stats.ts';
import { minBurstStarts, restartedKind, unfinishedStartKind } from './member-tally.ts';
import { findClientProgram } from './parse/client-programs.ts';
import { decisiveMessage, reportsFailure } from './patterns/about-etcd.ts';
import { clientExitPattern, managerFailedKind } from './patterns/clients.ts';
import { fatalPattern, isOnlyContext } from './patterns/fallbacks.ts';
import type { LogKind } from './patterns/log-pattern.ts';
import { noLeaderPattern, startPattern } from './patterns/server.ts';
import { describeQuorumLoss, listQuorumLosses } from './quorum.ts';
import { type RankedRow, rankRows } from './rank.ts';
import type { LogReadResult } from './read.ts';
import { explainEmptyLog, isNearLogEnd, recentLogLabel, summarizeLogGaps } from './read-summary.ts';
import { describeRestarts, overlappingStopsKind } from './restarts.ts';
import { describeLargeResponses, toLineCounts } from './slow-requests.ts';
import { describeStop } from './stops.ts';

/** One kind of message, with its assessment. */
export type LogSummaryRow = RankedRow & {
  /** Empty unless the log has several members that can be told apart. */
  readonly byMember: readonly (LineStats & { readonly label: string })[];
  /** The headline uses `description` for the top row, and `name` for the others. */
  readonly description: string;
  readonly name: string;
  /** Replaces the advice of the pattern. */
  readonly advice?: LogAdviceId | undefined;
  readonly isUsual?: boolean | undefined;
  /** The problem rules out OK, however long ago it was. */
  readonly isLasting?: boolean | undefined;
};

export const formatOccurrences = (count: number): string => (count === 1 ? 'once' : `${count} times`);

/** Sorted by importance. `end` is the end of the log, and `down` lists the members whose log ends with an exit. */
export function buildLogRows(
  evidence: LogEvidence,
  end: number,
  down: readonly MemberEvidence[],
  latency?: KnownLatency,
): LogSummaryRow[] {
  const { members, read } = evidence;
  const kinds = new Map(evidence.kinds);
  for (const { unfinishedStart } of members)
    if (unfinishedStart) addLineStats(kinds, unfinishedStartKind, unfinishedStart);
  const losses = listQuorumLosses(members);
  const [loss] = losses;
  if (loss !== undefined && !kinds.has(noLeaderPattern)) kinds.set(noLeaderPattern, loss.campaigns);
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
    const isUnresolved =
      (pattern.isFromHost && read.lines > 0) ||
      pattern === unfinishedStartKind ||
      (pattern === noLeaderPattern && loss !== undefined && loss.until === undefined) ||
      down.some(({ finalExit }) => finalExit?.kind === pattern);
    const row: LogSummaryRow = {
      ...stats,
      pattern,
      severity: decideSeverity(pattern, stats, read),
      isRecent: isUnresolved || [{ ...stats, end }, ...byMember].some((part) => isNearLogEnd(part.last, part.end)),
      isFinalExit:
        finalKinds.includes(pattern) &&
        (pattern.severity === 'critical' || (stats.exits !== undefined && !hasKnownReason)),
      byMember: byMember.toSorted((a, b) => b.count - a.count),
      ...describeRow(pattern, stats, formatScope(byMember)),
    };
    if (areLinesUsual(toLineCounts(pattern, stats), latency)) return { ...row, severity: 'info', isUsual: true };
    if (pattern === noLeaderPattern && loss !== undefined) {
      const scope = formatScope(losses.map(({ member }) => member));
      return { ...row, severity: 'critical', ...describeQuorumLoss(loss, scope, members) };
    }
    if (stats.example.quotedIn !== undefined) return { ...row, description: describeQuote(row) };
    if (stats.exits?.hasRecovered !== undefined) return withRecovery(row, stats.exits);
    const large = describeLargeResponses(stats);
    if (large !== undefined)
      return { ...row, description: `${row.description}: ${large.text}`, advice: 'large-responses' };
    return withRestarts(row, members, end, formatScope);
  });
  const ranked = rankRows(rows);
  return loss === undefined ? ranked : putQuorumFirst(ranked);
}

/** Adds how often the kubelet or systemd restarted etcd to the rows about its starts and exits. */
function withRestarts(
  row: LogSummaryRow,
  members: readonly MemberEvidence[],
  end: number,
  formatScope: (members: readonly MemberEvidence[]) => string,
): LogSummaryRow {
  const { pattern } = row;
  const inPod = members.find(
    ({ exits, history }) => exits.at(-1)?.kind === pattern && history.containerRestarts !== undefined,
  );
  if (inPod !== undefined) return withKubelet(row, inPod, formatScope([inPod]));
  const [looping] = members.toSorted((a, b) => (b.lastBurst?.to ?? 0) - (a.lastBurst?.to ?? 0));
  if (pattern === startPattern && looping?.lastBurst !== undefined) {
    const { count, from, to } = looping.lastBurst;
    const description = `etcd started ${count} times within ${formatDuration((to - from) / 1000)}${formatScope([looping])}`;
    const name = isNearLogEnd(to, end) ? description : `${description}, until ${formatDayTime(to)}`;
    return { ...row, severity: 'warning', isRecent: isNearLogEnd(to, end), isLasting: true, description, name };
  }
  const counter = Math.max(0, ...members.map(({ restartCounter = 0 }) => restartCounter));
  if (pattern !== restartedKind || counter + 1 < minBurstStarts) return row;
  const description = `systemd's restart counter is at ${counter}${formatScope(members.filter((member) => member.restartCounter === counter))}`;
  return { ...row, severity: 'warning', description, name: description };
}

/** An unreachable peer is how quorum is lost rather than why, and the row of the lost quorum names the peers. */
function putQuorumFirst(rows: readonly LogSummaryRow[]): LogSummaryRow[] {
  const index = rows.findIndex(({ pattern }) => pattern === noLeaderPattern);
  const target = rows.findIndex(({ pattern }) => pattern.id === 'peer-lost' || pattern === noLeaderPattern);
  const row = rows[index];
  if (row === undefined) return [...rows];
  const explainedBy = row.explainedBy?.id === 'peer-lost' ? undefined : row.explainedBy;
  return rows.toSpliced(index, 1).toSpliced(target, 0, { ...row, explainedBy });
}

function describeQuote({ pattern, example, name }: LogSummaryRow): string {
  const problem = pattern.isFallback ? 'a failure' : (pattern.describe?.(example.message, example) ?? name);
  return `${problem} (quoted in ${example.quotedIn}: ${formatExitLine(example)})`;
}

/** The exit of a program that manages etcd is a current problem until that program has started successfully. */
function withRecovery(row: LogSummaryRow, exits: NonNullable<LineStats['exits']>): LogSummaryRow {
  const { hasRecovered, restartCounter, line } = exits;
  const isCounted = restartCounter !== undefined && !line.fields.counter;
  const counter = isCounted ? `; systemd's restart counter is at ${restartCounter}` : '';
  // The other lines of the row can show that the problem goes on.
  if (hasRecovered && row.count > exits.count) return { ...row, isLasting: true };
  if (hasRecovered)
    return { ...row, severity: 'warning', isLasting: true, description: `${row.description}, but started again later` };
  const isRecent = row.isRecent || row.severity === 'critical';
  return { ...row, isRecent, isLasting: true, description: row.description + counter };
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
  const advice = probe === undefined ? 'exit:stopped-by-kubelet' : 'exit:liveness-probe';
  // The failed requests of a frozen etcd precede the kill, so their times do not link them to it.
  const isFinalExit = row.isFinalExit || probe === 'killed';
  return { ...row, severity: 'warning', isFinalExit, name, description: `${name} (${restarts})`, advice };
}

/** A start that has taken this long is stuck. A shorter one could be cut off by the end of the log. */
const stuckStartMs = 10_000;
/** Someone picked the lines of a log this short, so a single failure in it counts. */
const maxExcerptLines = 20;

function decideSeverity(pattern: LogKind, stats: LineStats, read: LogReadResult): Severity {
  const { count, first = 0, last = 0, example, exits } = stats;
  if (pattern === unfinishedStartKind) return last - first >= stuckStartMs ? 'critical' : 'warning';
  const client = findClientProgram(exits?.line.program);
  if (client !== undefined && !client.isTool) return 'critical';
  if (pattern === clientExitPattern) return 'warning';
  if (isOnlyContext(pattern, example)) return 'info';
  if (count >= (pattern.minCount ?? 1) || decisiveMessage.test(example.message)) return pattern.severity;
  return pattern.severity === 'critical' || read.lines <= maxExcerptLines || isAfterLog(stats, read)
    ? 'warning'
    : 'info';
}

/** Whether the program that manages etcd reports a failure after the end of etcd's saved log. */
function isAfterLog({ last = 0, example }: LineStats, { to = last, fileOrigins }: LogReadResult): boolean {
  const isManager = findClientProgram(example.program)?.managesEtcd === true;
  return isManager && fileOrigins.size > 0 && last > to && reportsFailure(example.message);
}

function describeRow(pattern: LogKind, stats: LineStats, scope: string): Pick<LogSummaryRow, 'description' | 'name'> {
  const { count, example, exits, longestSeconds } = stats;
  const text = getMessageWithError(example);
  const subject = pattern.extractSubject?.(text);
  const statement = pattern.describe?.(text, example);
  const name = subject === undefined ? pattern.title : `${pattern.title} ${subject}`;
  const times = formatOccurrences(count) + scope;
  if (pattern === unfinishedStartKind)
    return { name, description: `etcd did not finish starting${scope} (last line: ${formatExitLine(example)})` };
  if (pattern === overlappingStopsKind) return { name, description: example.message };
  if (exits !== undefined) {
    const reason = formatExitLine(exits.line);
    if (pattern === exitKinds.failed) return { name, description: `${name} ${times} (last line: ${reason})` };
    const exited = `${exits.line.program ?? 'etcd'} exited`;
    const counted = `${exited} ${formatOccurrences(exits.count)}${scope}`;
    const explained = `${counted} (${formatLastReason(exits)})`;
    if (pattern === fatalPattern || pattern === clientExitPattern || pattern === managerFailedKind)
      return { name: `${exited} (${reason})`, description: explained };
    return { name: `${name} (${exited})`, description: `${statement ?? name}: ${subject ? counted : explained}` };
  }
  const author = example.program === undefined ? '' : ` by ${example.program}`;
  if (pattern.isFromHost)
    return { name, description: `${name} (logged ${times}${author}: ${formatExitLine(example)})` };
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
  { read, members, restarts, doubt }: LogEvidence,
  down: readonly MemberEvidence[],
): Verdict {
  const level = decideLevel(rows, down);
  const missing = [summarizeLogGaps(read), doubt].filter(Boolean).join('; ') || undefined;
  if (level === 'ok' && read.lines === 0) return { level: 'unknown', headline: explainEmptyLog(read) };
  const problems = rows.filter(({ severity }) => severity !== 'info');
  const [first, ...others] = problems.filter((row) => row.isRecent);
  const earlier = problems.filter((row) => !row.isRecent);
  const listNames = (list: readonly LogSummaryRow[]) =>
    joinFirstFew([...new Set(list.map(({ name }) => name))], maxNames);
  const usual = rows.filter(({ isUsual }) => isUsual);
  const isQuiet = first === undefined && down.length === 0;
  const parts = [
    isQuiet &&
      (missing === undefined ? `no problems in ${recentLogLabel}` : `${missing}; ${describeRemainder(earlier)}`),
    first?.description,
    others.length > 0 && `also: ${listNames(others)}`,
    down.length > 0 &&
      `the log ends with etcd ${down.every(isStopped) ? 'stopped' : 'down'}${members.length > 1 ? formatMembers(down) : ''}${describeStop(down)}`,
    isQuiet && restarts.length > 0 && describeRestarts(restarts),
    earlier.length > 0 && `earlier: ${listNames(earlier)}`,
    usual.length > 0 && `as usual for this cluster: ${listNames(usual)}`,
    !isQuiet && missing,
  ];
  const headline = parts.filter((part) => typeof part === 'string').join('; ');
  return { level: level === 'ok' && missing !== undefined ? 'unknown' : level, headline };
}

const describeRemainder = (earlier: readonly LogSummaryRow[]): string =>
  `no problems in ${earlier.length === 0 ? 'the rest' : `what was read of ${recentLogLabel}`}`;

const isStopped = ({ finalExit }: MemberEvidence): boolean => finalExit?.kind === exitKinds.stopped;

function decideLevel(rows: readonly LogSummaryRow[], down: readonly MemberEvidence[]): Level {
  if (!down.every(isStopped) || rows.some((row) => row.severity === 'critical' && row.isRecent)) return 'critical';
  const isWarning = ({ severity, isRecent, isLasting }: LogSummaryRow) =>
    severity === 'critical' || (severity === 'warning' && (isRecent || isLasting === true));
  return down.length > 0 || rows.some(isWarning) ? 'warning' : 'ok';
}
