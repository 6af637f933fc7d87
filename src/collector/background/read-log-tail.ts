import { join } from 'node:path';
import type { EtcdLocation } from '../../etcd/discovery/etcd-location.ts';
import { globHostFiles, openHost } from '../../etcd/discovery/host-files.ts';
import { readNextStart } from '../../etcd/discovery/next-start.ts';
import { findUnusualStart } from '../../etcd/discovery/unusual-start.ts';
import { listSegments, resolveWalDirectory } from '../../etcd/wal/wal-files.ts';
import { buildLogRows } from '../../logs/assess.ts';
import { toServerEvents } from '../../logs/events.ts';
import { type MemberEvidence, readLogEvidence } from '../../logs/evidence.ts';
import { describeServerExit, exitKinds, findProbableReason, type ServerExit } from '../../logs/exits.ts';
import { formatExitLine, getMessageWithError } from '../../logs/format-line.ts';
import { rankCrashLine } from '../../logs/parse/crash.ts';
import type { LogLine } from '../../logs/parse/log-entry.ts';
import { clientExitPattern, managerFailedKind } from '../../logs/patterns/clients.ts';
import { fatalErrors, fatalPattern } from '../../logs/patterns/fallbacks.ts';
import { matchLogPattern, pickAdvice } from '../../logs/patterns/match-pattern.ts';
import { startPattern } from '../../logs/patterns/server.ts';
import { type LogReadResult, readServerLog, resolveLocalSince } from '../../logs/read.ts';
import { parseSlowRequest } from '../../logs/slow-requests.ts';
import { findServerLog, getLogLocations } from '../../logs/sources/find-logs.ts';
import { findNewestFile } from '../../logs/sources/follow-log.ts';
import type { LogSelection, LogTail } from '../../logs/sources/log-selection.ts';
import { genericProfile, getDistributionProfile } from '../../model/commands/distributions.ts';
import { findLoggedLoop } from '../../model/history/episodes/crash-loop.ts';
import type { ClientComplaint, LoggedExit, UnfinishedStart } from '../../model/sample/log-sample.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { runToEnd } from '../../system/progress.ts';
import { shorten } from '../../util/shorten.ts';
import type { LocalServer } from './local-servers.ts';

/** The exit reason can be followed by a dump of all goroutines. */
const exitTail: LogTail = { bytes: 2 ** 20, lines: 5000 };
const bootstrapTail: LogTail = { bytes: 8 * 2 ** 20, lines: 20_000 };
/** The files and log lines of one exit are written within this time. */
const sameExitMs = 5000;

/** The last exit in the log of a local etcd. Undefined if the log is outdated or could be another server's. */
export async function readLastExit(server: LocalServer, signal: AbortSignal): Promise<LoggedExit | undefined> {
  const { location } = server;
  if (await isPodReplaced(location)) return undefined;
  const readFrom = (since?: { readonly at: number }) =>
    runToEnd(readLogEvidence({ location, log: { since, tail: exitTail }, signal }));
  const unfiltered = await readFrom();
  // A restore gives the member a new ID, so the lines from before it seem to be another member's.
  const evidence =
    unfiltered && !isOwnLog(server, unfiltered.read) ? await readFrom({ at: await readWalTime(location) }) : unfiltered;
  const [member] = evidence?.members ?? [];
  if (evidence === undefined || member === undefined || !isOwnLog(server, evidence.read)) return undefined;
  const exit = findUnloggedExit(member) ?? (await findLoggedExit(member, location));
  return (
    exit && {
      memberId: server.memberId ?? member.id,
      name: shorten(member.label) || undefined,
      ...exit,
      unusualFlags: exit.kind === fatalPattern.id ? await readUnusualFlags(location) : undefined,
      history: member.history,
      dataDir: location.dataDir,
      walDir: location.walDir,
      manifest: getDistributionProfile(location.distribution).manifest,
    }
  );
}

/**
 * Whether a newer pod of the same name has no log yet, for example while its image is pulled. Each edit of a manifest
 * creates a pod, so the last log is then about settings that no longer apply.
 */
async function isPodReplaced(location: EtcdLocation): Promise<boolean> {
  const [first] = getLogLocations(location);
  const path = first !== undefined && 'files' in first ? await findNewestFile(first.files, location.root) : undefined;
  const [file, podPrefix] = /(\/var\/log\/pods\/[^/]+_)[^/]+\/[^/]+\/[^/]+$/.exec(path ?? '') ?? [];
  if (file === undefined) return false;
  const host = openHost(location.root);
  return runDeferredReads(() => {
    const loggedAt = host.stat(file)?.mtimeMs ?? Number.POSITIVE_INFINITY;
    const others = globHostFiles(host, `${podPrefix}*`).filter((directory) => !file.startsWith(`${directory}/`));
    return others.some((directory) => (host.stat(directory)?.mtimeMs ?? 0) > loggedAt);
  });
}

async function readUnusualFlags({ root, dataDir }: EtcdLocation): Promise<readonly string[] | undefined> {
  const host = openHost(root);
  const next = await runDeferredReads(() => readNextStart(host, { dataDir }));
  const unusual = next && findUnusualStart(host, next.launch.server);
  return unusual && [...new Set([...unusual.connections, ...unusual.speed])];
}

/** SIGKILL and a power failure leave nothing but the next start. That matters only if it keeps happening. */
function findUnloggedExit({ history }: MemberEvidence): LoggedExit | undefined {
  const last = findLoggedLoop(history)?.runs.at(-1);
  if (last === undefined || last.kind !== undefined) return undefined;
  return { at: last.endedAt, kind: 'unlogged', text: 'no reason was logged', count: 1, hasRestarted: true };
}

async function findLoggedExit(member: MemberEvidence, location: EtcdLocation): Promise<LoggedExit | undefined> {
  const exits = member.exits.filter(isOwnExit).map(withProbableReason);
  const last = exits.at(-1);
  const at =
    last &&
    (await resolveExitTime(last, last === member.finalExit && !member.hasRestarted && location.logs !== undefined));
  if (last === undefined || at === undefined || at > Date.now() + sameExitMs) return undefined;
  const describe = (exit: ServerExit) => (exit.line ? formatExitLine(exit.line) : shorten(describeServerExit(exit)));
  const isRepeat = (exit: ServerExit) =>
    exit.kind === last.kind && (exit.kind !== fatalPattern || describe(exit) === describe(last));
  return {
    at,
    ...classifyExit(last),
    text: describe(last),
    count: exits.length - 1 - exits.findLastIndex((exit) => !isRepeat(exit)),
    hasRestarted: member.hasRestarted || (await readWalTime(location)) > at + sameExitMs,
    hitStartLimit: member.exits.at(-1)?.reports.some(({ kind }) => kind === exitKinds.startLimit),
    probe: member.probe,
  };
}

/** etcd 3.4 writes no level to the journal, so its fatal line is only the last one before the failure. */
function withProbableReason(exit: ServerExit): ServerExit {
  const line = findProbableReason(exit);
  if (line?.level !== 'unknown') return exit;
  const pattern = matchLogPattern({ ...line, level: 'fatal' });
  return { ...exit, line, kind: pattern?.severity === 'critical' ? pattern : fatalPattern };
}

/** `files` changes with each new log file or pod, and `content` whenever they grow. Undefined for a journal. */
export async function fingerprintLog({ location }: LocalServer): Promise<LogFingerprint | undefined> {
  const { sources } = await runDeferredReads(() =>
    findServerLog(getLogLocations(location), location, resolveLocalSince({}), { ...exitTail, bytes: Number.MAX_VALUE }),
  );
  if (sources.some(({ bytes }) => bytes === undefined)) return undefined;
  const files = [await isPodReplaced(location), ...sources.map(({ name }) => name)].join();
  return { files, content: [files, await readWalTime(location), ...sources.map(({ bytes }) => bytes)].join() };
}

export type LogFingerprint = { readonly files: string; readonly content: string };

/** A client retries every few seconds. The errors of a normal start end sooner than this. */
const complaintMs = { minLength: 15_000, maxAge: 30_000 };

/** The first critical row of `diagnose logs` that another program than etcd has logged, if it is still going on. */
export async function readClientComplaint(
  { location }: LocalServer,
  since: number,
  signal: AbortSignal,
): Promise<ClientComplaint | undefined> {
  const now = Date.now();
  const log = { since: { at: since }, tail: { ...exitTail, hasClients: true } } as const;
  const evidence = await runToEnd(readLogEvidence({ location, log, signal }));
  const rows = evidence ? buildLogRows(evidence, now, []) : [];
  const row = rows.find(({ severity, pattern, example, first = 0, last = 0, exits }) => {
    // The kubelet doubles its delay after each exit, and keeps the logs of only two.
    const maxAge = Math.max(complaintMs.maxAge, exits?.count === 2 ? 2 * (last - first) : 0);
    const isOngoing = last - first >= complaintMs.minLength && now - last <= maxAge && !exits?.hasRecovered;
    return severity === 'critical' && example.program !== undefined && !pattern.isMeasured && isOngoing;
  });
  return (
    row && {
      text: shorten(row.description),
      brief: shorten(row.name),
      adviceId: row.advice ?? pickAdvice(row.pattern, row.example),
      lastAt: Math.round(row.last ?? now),
      isOwnError: row.pattern === clientExitPattern || row.pattern === managerFailedKind,
    }
  );
}

/** etcd logs this only if it has no WAL. With one, it is "restarting". */
const bootstrapping = /^starting local member|^(?:etcdserver: )?starting member [0-9a-f]+ in cluster/;
const defaultUrls = 'ClientURLs:[http://localhost:2379]';
const serving = /ready to serve|scheduled compaction|saved snapshot|leadership transfer/;

/** The start without a WAL that created one at `createdAt`, if the log still has it. */
export async function readBootstrap({ location }: LocalServer, createdAt: number, signal: AbortSignal) {
  let bootstrappedAt: number | undefined;
  let firstServedAt = Number.POSITIVE_INFINITY;
  let isJoin = false;
  const announced = { before: new Set<boolean>(), after: new Set<boolean>() };
  const onLine = ({ at, message, fields }: LogLine) => {
    if (at === undefined) return;
    if (serving.test(message)) firstServedAt = Math.min(firstServedAt, at);
    if (/^(?:etcdserver: )?published /.test(message))
      announced[at < createdAt ? 'before' : 'after'].add(
        (fields['local-member-attributes'] ?? message).includes(defaultUrls),
      );
    if (Math.abs(at - createdAt) > 2 * sameExitMs) return;
    if (bootstrapping.test(message)) bootstrappedAt = Math.max(bootstrappedAt ?? at, at);
    isJoin ||= fields['initial-cluster-state'] === 'existing';
  };
  // The host can have been off for days.
  const log = { since: { at: createdAt - 30 * 86_400_000 }, tail: bootstrapTail };
  const isOwn = await scanLog({ location, memberId: undefined }, log, signal, onLine);
  // Debian's package starts etcd with the defaults, so a first install has to delete that data.
  const isInstall = announced.before.has(true) && !announced.before.has(false) && !announced.after.has(true);
  return isOwn && bootstrappedAt && !isJoin && !isInstall
    ? { hasServedBefore: firstServedAt < bootstrappedAt }
    : undefined;
}

/** Once raft is running, probing the peer port reveals more than the log does. */
const isRaftRunning = (line: LogLine): boolean =>
  line.message.includes('became follower') ||
  toServerEvents(line, undefined).some(({ kind }) => kind === 'vote' || kind === 'leader' || kind === 'serving');

/** The last start of a local etcd, if its log ends before raft runs. */
export async function readUnfinishedStart(
  server: LocalServer,
  signal: AbortSignal,
): Promise<UnfinishedStart | undefined> {
  let start: { readonly at: number; readonly last: LogLine } | undefined;
  const onLine = (line: LogLine) => {
    const at = matchLogPattern(line) === startPattern ? line.at : start?.at;
    const hasEnded = line.level === 'fatal' || isRaftRunning(line) || parseSlowRequest(line) !== undefined;
    start = at === undefined || hasEnded ? undefined : { at, last: line };
  };
  if (!(await scanLog(server, { tail: exitTail }, signal, onLine)) || start === undefined) return undefined;
  const { at, last } = start;
  if ((await readWalTime(server.location)) > (last.at ?? at) + sameExitMs) return undefined;
  const pattern = matchLogPattern(last);
  const unfinished = { memberId: server.memberId, at, lastLine: formatExitLine(last) };
  if (pattern === undefined || pattern.severity === 'info' || pattern.isFallback) return unfinished;
  return { ...unfinished, title: pattern.title, adviceId: pattern.advice };
}

/** Go prints panics and flag errors without a timestamp. At the end of etcd's output file, the mtime is used. */
async function resolveExitTime({ at, line, reports }: ServerExit, isAtEndOfFile: boolean): Promise<number | undefined> {
  const file = reports[0]?.log;
  if (!isAtEndOfFile || !file?.includes('/') || line === undefined || rankCrashLine(line.message) === undefined)
    return at;
  return guardedFs.stat(file).then(
    ({ mtimeMs }) => Math.round(mtimeMs),
    () => at,
  );
}

/** If the log has member IDs, one must be this server's. Otherwise, the log's location must not be a guess. */
export function isOwnLog({ location, memberId }: LocalServer, { members }: LogReadResult): boolean {
  const ids = members.flatMap(({ writers }) => writers.flatMap(({ id }) => id ?? []));
  if (memberId !== undefined && ids.length > 0) return ids.includes(memberId);
  return getLogLocations(location) !== genericProfile.logs;
}

function isOwnExit({ kind, at = 0, reports }: ServerExit, index: number, exits: readonly ServerExit[]): boolean {
  // The kernel names only the program, and a host can run several.
  if (kind === exitKinds.startLimit || reports.every(({ source }) => source === 'the kernel')) return false;
  const previous = exits[index - 1];
  const followsError = previous?.line !== undefined && at - (previous.at ?? 0) < sameExitMs;
  if (!followsError) return true;
  // systemd reports a clean stop if etcd exits with code 0 after an error, or is stopped between two starts.
  return !(kind === exitKinds.stopped && reports.every(({ source }) => source !== 'etcd'));
}

function classifyExit({ kind, line }: ServerExit): Pick<LoggedExit, 'kind' | 'subject'> {
  const text = line === undefined ? '' : shorten(getMessageWithError(line));
  const match = kind === fatalPattern ? fatalErrors.find(({ regex }) => regex.test(text)) : undefined;
  return match
    ? { kind: match.id, subject: match.regex.exec(text)?.[1] }
    : { kind: kind.id, subject: kind.extractSubject?.(text) };
}

/** When the WAL was last written; 0 if unknown. It reveals a later run that logged elsewhere, or not at all. */
async function readWalTime({ dataDir, walDir }: EtcdLocation): Promise<number> {
  if (dataDir === undefined) return 0;
  try {
    const directory = await resolveWalDirectory({ dataDir, walDir });
    const newest = (await listSegments(directory)).at(-1);
    return newest === undefined ? 0 : (await guardedFs.stat(join(directory, newest))).mtimeMs;
  } catch {
    return 0;
  }
}

/** Returns false if the scan was canceled, or if the log could be another server's. */
async function scanLog(server: LocalServer, log: LogSelection, signal: AbortSignal, onLine: (line: LogLine) => void) {
  const read = await runToEnd(readServerLog({ location: server.location, log, signal }, { onLine, onTrace: () => {} }));
  return read !== undefined && isOwnLog(server, read);
}
