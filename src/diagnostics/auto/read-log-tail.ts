import { join } from 'node:path';
import { logDirectoryOf } from '../../collector/write-log/log-owner.ts';
import { listSegments } from '../../collector/write-log/wal-segment.ts';
import { anyHost, distributionOf } from '../../model/commands/distributions.ts';
import type { LoggedExit, LoggedStall, LoggedWarning, UnfinishedStart } from '../../model/sample/auto-diagnostics.ts';
import { runBlockingReads } from '../../system/guarded-fs/blocking-reads.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { shorten } from '../../text/shorten.ts';
import type { HostPlace, LogTail } from '../diagnostic.ts';
import { formatExitLine, joinError } from '../server-log/counted.ts';
import { type Ending, endingText, endKinds } from '../server-log/ending.ts';
import { readEvidence } from '../server-log/evidence.ts';
import type { LogPattern } from '../server-log/log-pattern.ts';
import { crashRank } from '../server-log/parse/crash.ts';
import type { LogLine } from '../server-log/parse/log-entry.ts';
import { fatal, patternOf, secondsIn, storageError } from '../server-log/pattern-of.ts';
import { started } from '../server-log/patterns.ts';
import { findLog, logPlacesOf } from '../server-log/places.ts';
import { type LogRead, type Reading, readServerLog, sinceOnHost } from '../server-log/read.ts';
import { requestIn } from '../server-log/request.ts';
import type { LocalServer } from './local-servers.ts';

/** The reason can be followed by a dump of all goroutines. */
const exitTail: LogTail = { bytes: 2 ** 20, lines: 5000 };
const stallTail: LogTail = { bytes: 8 * 2 ** 20, lines: 20_000 };
/** The files and log lines of one exit are written within this time. */
const sameExitMs = 5000;

/** The last exit in the log of a local etcd. Undefined if the log could be another server's. */
export async function readLastExit(server: LocalServer, signal: AbortSignal): Promise<LoggedExit | undefined> {
  const { place } = server;
  const readFrom = (since?: { readonly at: number }) =>
    runToEnd(readEvidence({ place, log: { since, tail: exitTail }, signal }));
  const unfiltered = await readFrom();
  // A restore gives the member a new ID, so the lines from before it seem to be another member's.
  const evidence =
    unfiltered && !isOwnLog(server, unfiltered.read) ? await readFrom({ at: await readWalTime(place) }) : unfiltered;
  const [member] = evidence?.members ?? [];
  if (evidence === undefined || member === undefined || !isOwnLog(server, evidence.read)) return undefined;
  const exits = member.endings.filter(isOwnExit);
  const last = exits.at(-1);
  const at = last && (await dateExit(last, last === member.lastEnd && place.logs !== undefined));
  if (last === undefined || at === undefined || at > Date.now() + sameExitMs) return undefined;
  const describe = (exit: Ending) => (exit.line ? formatExitLine(exit.line) : shorten(endingText(exit)));
  const isRepeat = (exit: Ending) =>
    exit.kind === last.kind && (exit.kind !== fatal || describe(exit) === describe(last));
  return {
    memberId: server.memberId ?? member.id,
    name: shorten(member.label) || undefined,
    at,
    ...classifyExit(last),
    text: describe(last),
    count: exits.length - 1 - exits.findLastIndex((exit) => !isRepeat(exit)),
    hasRestarted: member.lastEnd === undefined || (await readWalTime(place)) > at + sameExitMs,
    hitStartLimit: member.endings.at(-1)?.witnesses.some(({ kind }) => kind === endKinds.givenUp),
    dataDir: place.dataDir,
    walDir: place.walDir,
    manifest: distributionOf(place.distribution).manifest,
  };
}

/** Changes whenever the log files do. Undefined for a journal. */
export async function fingerprintLog({ place }: LocalServer): Promise<string | undefined> {
  const { sources } = await runBlockingReads(() =>
    findLog(logPlacesOf(place), place, sinceOnHost({}), { ...exitTail, bytes: Number.MAX_VALUE }),
  );
  if (sources.some(({ bytes }) => bytes === undefined)) return undefined;
  return JSON.stringify([await readWalTime(place), sources.map(({ name, bytes }) => [name, bytes])]);
}

/** The "slow fdatasync" lines from `since` (wall ms) on. */
export async function readStalls(server: LocalServer, since: number, signal: AbortSignal) {
  const stalls: Omit<LoggedStall, 'memberId'>[] = [];
  const onLine = (line: LogLine) => {
    const pattern = patternOf(line);
    const seconds = pattern?.id === 'slow-fsync' ? secondsIn(pattern, line) : undefined;
    if (seconds !== undefined && line.at !== undefined) stalls.push({ at: line.at, seconds });
  };
  return (await scanLog(server, { since: { at: since }, tail: stallTail }, signal, onLine)) ? stalls : [];
}

const warningWindowMs = 60_000;
/** Peers retry several times per second. etcdoc's own probes of the peer port cause fewer warnings than this. */
const minRepeats = 20;

/** Finds the most repeated warning of the last minute. A warning that explains a failed start takes precedence. */
export async function readRepeatedWarning(
  server: LocalServer,
  signal: AbortSignal,
): Promise<LoggedWarning | undefined> {
  const groups = new Map<string, { line: LogLine; pattern: LogPattern | undefined; count: number }>();
  const onLine = (line: LogLine) => {
    const pattern = patternOf(line);
    // Lines about requests contain keys.
    if (line.level === 'info' || line.level === 'debug' || requestIn(line)) return;
    const key = pattern?.id ?? line.message;
    groups.set(key, { line, pattern, count: (groups.get(key)?.count ?? 0) + 1 });
  };
  const log = { since: { at: Date.now() - warningWindowMs }, tail: exitTail };
  if (!(await scanLog(server, log, signal, onLine))) return undefined;
  const repeated = [...groups.values()].filter(({ count }) => count >= minRepeats).sort((a, b) => b.count - a.count);
  const first = repeated.find(({ pattern }) => pattern?.blocksJoin) ?? repeated[0];
  if (first === undefined) return undefined;
  const { line, pattern, count } = first;
  const explanation = pattern?.blocksJoin && { title: pattern.title, advice: pattern.means };
  return { memberId: server.memberId, count, text: formatExitLine(line), ...explanation };
}

/** Once raft is running, probing the peer port reveals more than the log does. */
const raftRunning = /became (?:follower|candidate|leader)|elected leader|ready to serve/;

/** The last start of a local etcd, if its log ends before raft runs. */
export async function readUnfinishedStart(
  server: LocalServer,
  signal: AbortSignal,
): Promise<UnfinishedStart | undefined> {
  let start: { readonly at: number; readonly last: LogLine } | undefined;
  const onLine = (line: LogLine) => {
    const at = patternOf(line) === started ? line.at : start?.at;
    const hasEnded = line.level === 'fatal' || raftRunning.test(line.message) || requestIn(line) !== undefined;
    start = at === undefined || hasEnded ? undefined : { at, last: line };
  };
  if (!(await scanLog(server, { tail: exitTail }, signal, onLine))) return undefined;
  if (start === undefined) return undefined;
  const { at, last } = start;
  if ((await readWalTime(server.place)) > (last.at ?? at) + sameExitMs) return undefined;
  const pattern = patternOf(last);
  const explanation = pattern && pattern.severity !== 'info' && { title: pattern.title, advice: pattern.means };
  return { memberId: server.memberId, at, lastLine: formatExitLine(last), ...explanation };
}

/** Go prints panics and flag errors without a timestamp. At the end of etcd's output file, the mtime is used. */
async function dateExit({ at, line, witnesses }: Ending, endsOwnFile: boolean): Promise<number | undefined> {
  const file = witnesses[0]?.log;
  if (!endsOwnFile || !file?.includes('/') || line === undefined || crashRank(line.message) === undefined) return at;
  return guardedFs.stat(file).then(
    ({ mtimeMs }) => Math.round(mtimeMs),
    () => at,
  );
}

/** A log whose location is a guess must name the member. Any other log must not name only other members. */
function isOwnLog({ place, memberId }: LocalServer, { members }: LogRead): boolean {
  const ids = members.flatMap(({ writers }) => writers.flatMap(({ id }) => id ?? []));
  if (memberId !== undefined && ids.length > 0) return ids.includes(memberId);
  return logPlacesOf(place) !== anyHost.logs;
}

function isOwnExit({ kind, at = 0, witnesses, line }: Ending, index: number, exits: readonly Ending[]): boolean {
  // The kernel names only the program, and a host can run several.
  if (kind === endKinds.givenUp || witnesses.every(({ by }) => by === 'the kernel')) return false;
  const previous = exits[index - 1];
  const followsError = previous?.line !== undefined && at - (previous.at ?? 0) < sameExitMs;
  if (!followsError) return true;
  // etcd's scheduler logs a panic a second time, without its reason.
  if (line?.message.endsWith('execute job failed')) return false;
  // systemd reports a clean stop if etcd exits with code 0 after an error, or is stopped between two starts.
  return !(kind === endKinds.stopped && witnesses.every(({ by }) => by !== 'etcd'));
}

/** Fatal errors that have no log pattern. The first capture group is the subject. */
const fatalKinds: readonly (readonly [kind: string, regex: RegExp])[] = [
  ['file-denied', /(?:(\/[^\s:"]{1,300}): )?permission denied/],
  ['read-only', /(?:(\/[^\s:"]{1,300}): )?read-only file system/],
  ['io-error', /input\/output error/],
  ['file-missing', /(?:open|stat) (?!\S{0,300}member\/)([^\s:"]{1,300}): no such file or directory/],
  ['address-missing', /listen tcp\d? (\S{1,99}): bind: cannot assign requested address/],
  ['bad-setting', /\bflags?\b|environment variable|initial cluster configuration|\s--[a-z]/],
  ['storage', storageError],
];

function classifyExit({ kind, line }: Ending): Pick<LoggedExit, 'kind' | 'subject'> {
  const text = line === undefined ? '' : shorten(joinError(line));
  const match = kind === fatal ? fatalKinds.find(([, regex]) => regex.test(text)) : undefined;
  return match
    ? { kind: match[0], subject: match[1].exec(text)?.[1] }
    : { kind: kind.id, subject: kind.subject?.(text) };
}

/** When the WAL was last written; 0 if unknown. It reveals a later run that logged elsewhere, or not at all. */
async function readWalTime({ dataDir, walDir }: HostPlace): Promise<number> {
  if (dataDir === undefined) return 0;
  try {
    const directory = await logDirectoryOf({ dataDir, walDir });
    const newest = (await listSegments(directory)).at(-1);
    return newest === undefined ? 0 : (await guardedFs.stat(join(directory, newest))).mtimeMs;
  } catch {
    return 0;
  }
}

/** Returns false if the scan was canceled, or if the log could be another server's. */
async function scanLog(server: LocalServer, log: Reading['log'], signal: AbortSignal, onLine: (line: LogLine) => void) {
  const read = await runToEnd(readServerLog({ place: server.place, log, signal }, { line: onLine, trace: () => {} }));
  return read !== undefined && isOwnLog(server, read);
}

async function runToEnd<T>(run: AsyncGenerator<unknown, T>): Promise<T> {
  for (;;) {
    const step = await run.next();
    if (step.done) return step.value;
  }
}
