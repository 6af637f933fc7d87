import { dayTime } from '../../model/basics/clock.ts';
import { plural } from '../../model/basics/format.ts';
import { stepText } from '../../model/basics/step.ts';
import type { Conclusion, HostContext, LogChoice } from '../diagnostic.ts';
import { isoTime } from './api-server.ts';
import { whoSeesJournal } from './journal.ts';
import type { UnreadWhy } from './parse/log-entry.ts';
import type { LogRead } from './read.ts';

/** ★ Why lines were not understood, and what to do. */
const unreadWords: Readonly<Record<UnreadWhy, string>> = {
  pager: 'truncated by a pager: use journalctl --no-pager and redirect to a file',
  cut: 'truncated: save the log to a file instead of copying it from a terminal',
  'too-long': 'too long to read: view it with less',
  form: 'in an unknown format: pass the log as etcd wrote it',
};

/** What is missing of the log, in a few words; undefined when all was read. The trouble may stand there, so no verdict is then ok. */
export function missingText({ unread, dropped, failures }: LogRead): string | undefined {
  const count = unread.reduce((sum, one) => sum + one.count, 0);
  const all = [
    count > 0 && `${plural(count, '# line')} could not be read`,
    dropped > 0 && `journald dropped ${plural(dropped, '# line')}`,
    failures.length > 0 && 'the log was only partly read',
  ];
  return all.filter((text) => text !== false).join(', ') || undefined;
}

const mostNamed = 5;
const some = (names: readonly string[]): string =>
  names.slice(0, mostNamed).join(', ') + (names.length > mostNamed ? ` and ${names.length - mostNamed} more` : '');

/** The same with where, and what to do. */
export const missingNotes = ({ unread, dropped, failures }: LogRead): Conclusion['notes'] => [
  ...unread.map(
    ({ why, count, log, line }) =>
      `Not counted: ${plural(count, '# line')} from etcd, ${count === 1 ? '' : 'starting at '}line ${line} of ${log}, ${unreadWords[why]}.`,
  ),
  dropped > 0 &&
    `journald dropped ${plural(dropped, '# line')} of the service, so the real counts are higher. Raise LogRateLimitBurst= in the unit to keep more.`,
  ...failures.slice(0, mostNamed),
  failures.length > mostNamed && `${failures.length - mostNamed} more unread files are listed in -o json.`,
];

/** Why there is no line of etcd: what the one file is that was named, or that none was found. */
export function noLineText(read: LogRead): string {
  const { names, noLogs, unread, window } = read;
  const [only] = names.length === 0 && noLogs.length === 1 ? noLogs : [];
  if (only !== undefined) return `${only.name} is not a log: ${only.why}`;
  if (unread.length > 0) return 'no etcd log line could be read';
  return `no etcd log line was found${window.older > 0 ? ` since ${dayTime(window.since)}` : ''}`;
}

/** Where it was read, or why nothing was, and what was left out as it was asked. */
export function readingNotes(read: LogRead, members: readonly string[], log: LogChoice): Conclusion['notes'] {
  const { names, withLines, noLogs, lines, cut, failures } = read;
  const shown = withLines.length > 0 ? withLines : names;
  const passed = names.length - shown.length + (names.length > 0 || noLogs.length > 1 ? noLogs.length : 0);
  const isEmpty = withLines.length + failures.length === 0;
  return [
    ...read.notes,
    isEmpty &&
      names.some((name) => name.startsWith('the journal of ')) &&
      process.geteuid?.() !== 0 &&
      `The journal possibly has more: ${whoSeesJournal}.`,
    cut > 0 &&
      `${plural(cut, '# line')} ${plural(cut, 'is', 'are')} truncated, so some figures can be missing. Use journalctl --no-pager.`,
    windowText(read, log),
    ...read.filledIn.slice(0, mostNamed),
    members.length > 1 &&
      `Lines from ${members.length} members: ${some(members.toSorted())}.${read.isMixed ? ' Most lines do not name their member. Pass one file per member, or use kubectl logs --prefix.' : ''}`,
    shown.length > 0 &&
      (withLines.length > 0 || failures.length === 0) &&
      `Read: ${some(shown)}: ${plural(lines, '# line')} from etcd; times are UTC.`,
    passed > 0 && `Skipped: ${plural(passed, '# file')} without etcd log lines.`,
    read.doubted.length > 0 &&
      `Nothing shows that etcd wrote ${some(read.doubted)}. Pass it as the only file to read it as an etcd log.`,
    withLines.length === 0 &&
      log.files === undefined &&
      'Pass another log with --log-file FILE, or - for standard input.',
  ];
}

function windowText({ window: { since, older, end }, lines }: LogRead, log: LogChoice): string | false {
  const left =
    older === 0 ? 'no line is older' : `${plural(older, '# older line')} ${plural(older, 'is', 'are')} ignored`;
  if (end === undefined || log.since === undefined || 'at' in log.since) {
    if (lines === 0) return older > 0 && `All ${plural(older, '# line')} from etcd are older than that (see --since).`;
    return log.since !== undefined && older > 0 && `Counted from ${dayTime(since)}: ${left}.`;
  }
  if (since < end - log.since.seconds * 1000)
    return `Counted from ${dayTime(since)}, which is earlier than --since asks for, because a pipe cannot be buffered until its end. Pass a file, or give --since a date.`;
  return `--since counts back from the end of the log, ${dayTime(end)}: ${left}.`;
}

/** The same for scripts. */
export const readingData = (read: LogRead) => ({
  files: read.withLines,
  since: isoTime(Number.isFinite(read.window.since) ? read.window.since : undefined),
  isComplete: missingText(read) === undefined,
  cutLines: read.cut,
  unreadLines: read.unread.map(({ why, count, log, line }) => ({ why, count, file: log, firstLine: line })),
  droppedLines: read.dropped,
  notRead: read.failures.map(stepText),
});

/** What is older than this before the end of the log is over, as far as the log tells. */
const recentMs = 900_000;

export const recentWords = `the last ${recentMs / 60_000} minutes of the log`;

/** Where the log ends, wall ms. Without a line of etcd that is now, and for a file the last of these times, of what else it tells. */
export const endOf = ({ to }: LogRead, { files }: LogChoice, times: readonly (number | undefined)[]): number =>
  to ?? (files === undefined ? Date.now() : Math.max(0, ...times.map((at) => at ?? 0)));

/** Whether something of this time may still go on where the log ends. */
export const isRecent = (at: number | undefined, end: number): boolean => (at ?? end) >= end - recentMs;

/** A file may come from anywhere: what the members say now stands beside it only where it is theirs. */
export function isOfCluster({ members }: LogRead, { view, log }: HostContext): boolean {
  if (log.files === undefined) return true;
  if (members.some((one) => view?.members.some(({ id }) => id === one.id))) return true;
  const clusters = members.flatMap(({ clusterId }) => clusterId ?? []);
  if (view?.clusterId !== undefined && clusters.length > 0) return clusters.includes(view.clusterId);
  return log.isOfAnyCluster !== true;
}
