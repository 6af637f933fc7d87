import { journalAccessHint } from '../etcd/host/read-journal.ts';
import type { Optional, Step } from '../model/core/step.ts';
import { formatStep } from '../model/core/step.ts';
import type { ClusterView } from '../model/view/view.ts';
import { formatDuration, plural } from '../util/format.ts';
import { sumBy } from '../util/math.ts';
import { joinFirstFew } from '../util/strings.ts';
import { formatDayTime, toIsoOrNull } from '../util/time.ts';
import type { TimeJump } from './clock-steps.ts';
import type { UnparsedReason } from './parse/log-entry.ts';
import type { LogReadResult } from './read.ts';
import type { LogSelection } from './sources/log-selection.ts';

const unparsedAdvice: Readonly<Record<UnparsedReason, string>> = {
  pager: 'truncated by a pager: use journalctl --no-pager and redirect to a file',
  cut: 'truncated: save the log to a file instead of copying it from a terminal',
  'too-long': 'too long to read: view it with less',
  form: 'in an unknown format: pass the log as etcd wrote it',
};

/** Returns undefined if the whole log was read. Otherwise the verdict cannot be ok, as a gap could hide a problem. */
export function summarizeLogGaps(read: LogReadResult): string | undefined {
  const { unparsed, dropped, failures, window } = read;
  const count = sumBy(unparsed, (group) => group.count);
  const parts = [
    count > 0 && `${plural(count, '# line')} could not be read`,
    dropped > 0 && `journald dropped ${plural(dropped, '# line')}`,
    failures.length > 0 && 'the log was only partly read',
    window.older > 0 &&
      read.jumps.some(({ kind, end }) => kind === 'back' && end < window.since) &&
      'the last lines are dated before the period that was read',
  ];
  return parts.filter((text) => text !== false).join(', ') || undefined;
}

const maxListed = 5;
const formatList = (names: readonly string[]): string => joinFirstFew(names, maxListed);

export const buildLogGapNotes = ({ unparsed, dropped, failures }: LogReadResult): readonly Optional<Step>[] => [
  ...unparsed.map(
    ({ reason, count, log, line }) =>
      `Not counted: ${plural(count, '# line')} from etcd, ${count === 1 ? '' : 'starting at '}line ${line} of ${log}, ${unparsedAdvice[reason]}.`,
  ),
  dropped > 0 &&
    `journald dropped ${plural(dropped, '# line')} of the service, so the real counts are higher. Raise LogRateLimitBurst= in the unit to keep more.`,
  ...failures.slice(0, maxListed),
  failures.length > maxListed && `${failures.length - maxListed} more unread files are listed in -o json.`,
];

export function explainEmptyLog(read: LogReadResult): string {
  const { names, nonLogs, unparsed, window, invisible } = read;
  if (invisible !== undefined) return invisible;
  const [only] = names.length === 0 && nonLogs.length === 1 ? nonLogs : [];
  if (only !== undefined) return `${only.name} is not a log: ${only.reason}`;
  if (unparsed.length > 0 || (read.hasJournal && read.failures.length > 0)) return 'no etcd log line could be read';
  if (read.programs.length > 0 && window.older === 0)
    return `no etcd log line was found: this is the log of ${formatList(read.programs.map(({ name }) => name))}`;
  return `no etcd log line was found${window.older > 0 ? ` since ${formatDayTime(window.since)}` : ''}`;
}

/** Describes which logs were read, and what was skipped. */
export function buildLogReadNotes(read: LogReadResult, members: readonly { label: string }[], log: LogSelection) {
  const { names, etcdLogs, nonLogs, lines, truncated, failures } = read;
  const shown = etcdLogs.length > 0 ? etcdLogs : names;
  const skipped = names.length - shown.length + (names.length > 0 || nonLogs.length > 1 ? nonLogs.length : 0);
  const isEmpty = etcdLogs.length + failures.length === 0;
  return [
    ...read.notes,
    isEmpty && read.hasJournal && process.geteuid?.() !== 0 && `The journal possibly has more: ${journalAccessHint}.`,
    truncated > 0 &&
      `${plural(truncated, '# line')} ${plural(truncated, 'is', 'are')} truncated, so some figures can be missing. Use journalctl --no-pager.`,
    describeWindow(read, log),
    ...read.assumptions.slice(0, maxListed),
    members.length > 1 &&
      `Lines from ${members.length} members: ${formatList(members.map(({ label }) => label).sort())}.${read.isInterleaved ? ' Most lines do not name their member. Pass one file per member, or use kubectl logs --prefix.' : ''}`,
    shown.length > 0 &&
      (etcdLogs.length > 0 || failures.length === 0) &&
      `Read: ${formatList(shown)}: ${plural(lines, '# line')} from etcd; times are UTC.`,
    skipped > 0 && `Skipped: ${plural(skipped, '# file')} without etcd log lines.`,
    read.unconfirmed.length > 0 &&
      names.length > 1 &&
      `Nothing shows that etcd wrote ${formatList(read.unconfirmed)}. Pass it as the only file to read it as an etcd log.`,
    etcdLogs.length === 0 &&
      log.files === undefined &&
      'Pass another log with --log-file FILE, or - for standard input.',
  ];
}

function describeWindow({ window: { since, older, end }, lines }: LogReadResult, log: LogSelection): string | false {
  const ignored =
    older === 0 ? 'no line is older' : `${plural(older, '# older line')} ${plural(older, 'is', 'are')} ignored`;
  if (end === undefined || log.since === undefined || 'at' in log.since) {
    if (lines === 0) return older > 0 && `All ${plural(older, '# line')} from etcd are older than that (see --since).`;
    return log.since !== undefined && older > 0 && `Counted from ${formatDayTime(since)}: ${ignored}.`;
  }
  if (since < end - log.since.seconds * 1000)
    return `Counted from ${formatDayTime(since)}, which is earlier than --since asks for, because a pipe cannot be buffered until its end. Pass a file, or give --since a date.`;
  return `--since counts back from the end of the log, ${formatDayTime(end)}: ${ignored}.`;
}

export type LogReadData = ReturnType<typeof toLogReadData>;

export const toLogReadData = (read: LogReadResult) => ({
  files: read.etcdLogs,
  since: toIsoOrNull(Number.isFinite(read.window.since) ? read.window.since : undefined),
  isComplete: summarizeLogGaps(read) === undefined,
  cutLines: read.truncated,
  unreadLines: read.unparsed.map(({ reason, count, log, line }) => ({
    why: reason,
    count,
    file: log,
    firstLine: line,
  })),
  droppedLines: read.dropped,
  notRead: read.failures.map(formatStep),
});

/** A problem counts as ongoing if it was logged within this time before the end of the log. */
const recentMs = 900_000;

export const recentLogLabel = `the last ${recentMs / 60_000} minutes of the log`;

/** In epoch ms. Without etcd lines, a local log ends now, and a file ends at the latest of `times`. */
export function findLogEnd(
  { to, jumps }: LogReadResult,
  log: LogSelection,
  times: readonly (number | undefined)[],
): number {
  if (to === undefined) return log.files === undefined ? Date.now() : Math.max(0, ...times.map((at) => at ?? 0));
  // If the times go back, the latest one need not be the end.
  return jumps.reduce((end, jump) => (jump.kind !== 'ahead' && jump.from >= to ? Math.min(end, jump.end) : end), to);
}

const jumpTexts: Readonly<Record<TimeJump['kind'], (from: string, to: string, duration: string) => string>> = {
  corrected: (from, to, duration) =>
    `The clock was stepped back by ${duration}, from ${from} to ${to}. The times before that clock step are corrected.`,
  back: (from, to, duration) =>
    `The timestamps go back by ${duration}, from ${from} to ${to}. This is a clock step, or several logs in one file, so earlier problems can count as current.`,
  ahead: (from, to, duration) =>
    `The timestamps skip ${duration}, from ${from} to ${to}. Either etcd logged nothing, or this is a clock step.`,
};

/** Describes the last backward jump, or else a forward one that `isRelevant` accepts. */
export function describeTimeJump({ jumps }: LogReadResult, isRelevant: (jump: TimeJump) => boolean): string | false {
  const jump = jumps.findLast(({ kind }) => kind !== 'ahead') ?? jumps.findLast(isRelevant);
  if (jump === undefined) return false;
  const { kind, from, to } = jump;
  return jumpTexts[kind](formatDayTime(from), formatDayTime(to), formatDuration(Math.abs(to - from) / 1000));
}

export const isNearLogEnd = (at: number | undefined, end: number): boolean => (at ?? end) >= end - recentMs;

/** A file can come from any cluster, so the live state is shown only if the log belongs to the monitored one. */
export function isLogFromCluster(
  { members }: LogReadResult,
  view: ClusterView | undefined,
  log: LogSelection,
): boolean {
  if (log.files === undefined) return true;
  if (members.some((member) => view?.members.some(({ id }) => id === member.id))) return true;
  const clusters = members.flatMap(({ clusterId }) => clusterId ?? []);
  if (view?.clusterId !== undefined && clusters.length > 0) return clusters.includes(view.clusterId);
  return log.isClusterImplicit !== true;
}
