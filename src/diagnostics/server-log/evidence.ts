import { getOrCreate } from '../../model/basics/get-or-create.ts';
import type { Progress } from '../diagnostic.ts';
import { type ApiServerRead, createApiServerLog, nameOf } from './api-server.ts';
import { type Counted, joinError, oneLine, together } from './counted.ts';
import { type Ending, endingsOf, endingText, stoppingMs, type Witness, witnessOf } from './ending.ts';
import { readHostEndings } from './host-endings.ts';
import type { LogKind } from './log-pattern.ts';
import type { LogMember, Writer } from './members.ts';
import type { LogLine } from './parse/log-entry.ts';
import { otherError, patternOf, secondsIn } from './pattern-of.ts';
import { started } from './patterns.ts';
import { type Listener, type LogRead, type Reading, readServerLog } from './read.ts';

export type MemberEvidence = Pick<LogMember, 'label' | 'id'> & Life;

/** Combines etcd's log with what systemd, the container runtime, the kernel and the API server report. */
export type LogEvidence = {
  /** Totals over all members. */
  readonly kinds: ReadonlyMap<LogKind, Counted>;
  readonly members: readonly MemberEvidence[];
  /** Errors that match no pattern, grouped by message, most frequent first. */
  readonly errors: readonly Counted[];
  readonly apiServer: ApiServerRead;
  readonly read: LogRead;
};

export const slowInApiServer: LogKind = {
  id: 'api-server-slow',
  title: 'slow API server request',
  severity: 'warning',
  means:
    'A Kubernetes API request took more than 500 ms. If etcd logged nothing slow at that time, the cause is a large response, a webhook or the API server itself.',
};

export const restarted: LogKind = {
  id: 'restarted',
  title: 'restarted by systemd',
  severity: 'info',
  means: 'The restart counter shows how often etcd has exited since it was last started by hand or at boot.',
};

export const suppressed: LogKind = {
  id: 'suppressed',
  title: 'log lines dropped',
  severity: 'info',
  means: 'journald rate-limits the lines of a service.',
};

const maxErrorGroups = 200;

/** Reads the specified files, or else all local logs. Returns undefined if canceled. */
export async function* readEvidence(options: Reading): AsyncGenerator<Progress, LogEvidence | undefined> {
  const tallies = new Map<Writer, Gathered>();
  const errors = new Map<string, Counted>();
  const apiServerLog = createApiServerLog(options);
  let order = 0;
  const listener: Listener = {
    line(line, writer, log) {
      const tally = getOrCreate(tallies, writer, newGathered);
      const { at } = line;
      order += 1;
      tally.lastAt = Math.max(tally.lastAt ?? 0, at ?? 0);
      const pattern = patternOf(line);
      const report = witnessOf(line, pattern);
      if (report !== undefined) return addWitness(tally, { ...report, log, order });
      if (pattern === undefined) return;
      count(tally, pattern, oneLine(line, secondsIn(pattern, line)));
      if (pattern === started) tally.lastStart = later(tally.lastStart, { at, order });
      if (pattern === started && at !== undefined) addStart(tally, at);
      if (pattern !== otherError) return;
      const key = normalizeError(line);
      if (errors.has(key) || errors.size < maxErrorGroups) errors.set(key, together(errors.get(key), oneLine(line)));
    },
    news(event, at, writer, log) {
      const tally = getOrCreate(tallies, writer, newGathered);
      order += 1;
      if (event.is === 'end') addWitness(tally, { ...event.witness, log, order });
      else if (event.is === 'start') tally.lastStart = later(tally.lastStart, { at, order });
      else if (event.is === 'dropped')
        count(tally, suppressed, oneLine(lineOf(`Suppressed ${event.count} messages`, at)));
      else {
        count(tally, restarted, oneLine(lineOf(`restart counter is at ${event.count}`, at)));
        tally.restartCounter = Math.max(tally.restartCounter ?? 0, event.count);
      }
    },
    trace: apiServerLog.addLine,
  };
  const serverLog = yield* readServerLog(options, listener);
  if (serverLog === undefined) return undefined;
  // The local log has only one member, so all exits on this host are attributed to it.
  const hostTally = newGathered();
  const isLocal = options.log.files === undefined;
  const problems = isLocal ? yield* readHostEndings(options, (report) => addWitness(hostTally, report)) : [];
  const apiServer = yield* apiServerLog.finish();
  if (options.signal.aborted) return undefined;
  const members = serverLog.members.map(({ label, id, writers }) => ({
    label,
    id,
    ...lifeOf([...writers.flatMap((writer) => tallies.get(writer) ?? []), hostTally]),
  }));
  const total = newGathered();
  for (const { kinds } of members) for (const [kind, stats] of kinds) count(total, kind, stats);
  for (const { longestSeconds: seconds, ...slow } of apiServer.slow)
    count(total, slowInApiServer, { ...slow, seconds, example: lineOf(nameOf(slow), slow.last) });
  const read = { ...serverLog, notes: [...serverLog.notes, ...problems] };
  const topErrors = [...errors.values()].toSorted((a, b) => b.count - a.count);
  return { kinds: total.kinds, members, errors: topErrors, apiServer, read };
}

/** Masks numbers, addresses and IDs, so that similar errors are grouped. */
const normalizeError = (line: LogLine): string => joinError(line).replace(/[0-9a-f]{8,}|\d+/g, '0');

/** `order` breaks ties between equal timestamps. */
type Position = Pick<Witness, 'at' | 'order'>;

/** Accumulates one member's lines while the log is read. */
export type Gathered = {
  readonly kinds: Map<LogKind, Counted>;
  witnesses: Witness[];
  starts: number[];
  lastStart?: Position | undefined;
  /** The time of the member's last line. */
  lastAt?: number | undefined;
  /** The highest value that systemd logged. */
  restartCounter?: number | undefined;
};

export const newGathered = (): Gathered => ({ kinds: new Map(), witnesses: [], starts: [] });

export const count = ({ kinds }: Pick<Gathered, 'kinds'>, kind: LogKind, stats: Counted): void =>
  void kinds.set(kind, together(kinds.get(kind), stats));

export const lineOf = (message: string, at?: number): LogLine => ({ at, level: 'unknown', message, fields: {} });

const comparePositions = (a: Position, b: Position): number =>
  (a.at ?? 0) - (b.at ?? 0) || (a.order ?? 0) - (b.order ?? 0);
export const later = (a: Position | undefined, b: Position): Position =>
  a !== undefined && comparePositions(a, b) > 0 ? a : b;

/** These limits bound the memory for a long crash loop. */
const maxReports = 2000;
const maxStarts = 100_000;
const maxExits = 20;

const countExit = (tally: Pick<Gathered, 'kinds'>, exit: Ending) =>
  count(tally, exit.kind, oneLine(exit.line ?? lineOf(endingText(exit), exit.at)));

export function addWitness(tally: Gathered, report: Witness): void {
  if (tally.witnesses.push(report) < maxReports) return;
  // Exits that were read last stay open for more reports, even if the log is in reverse order.
  const open = new Set(tally.witnesses.slice(-maxExits));
  const exits = endingsOf(tally.witnesses);
  tally.witnesses = [];
  for (const [index, exit] of exits.entries())
    if (index < exits.length - maxExits && !exit.witnesses.some((other) => open.has(other))) countExit(tally, exit);
    else tally.witnesses.push(...exit.witnesses);
}

export function addStart(tally: Gathered, at: number): void {
  if (tally.starts.push(at) > maxStarts) tally.starts = tally.starts.toSorted((a, b) => a - b).slice(-maxStarts / 2);
}

/** Many starts in quick succession. Times are in epoch ms. */
type StartBurst = { readonly count: number; readonly from: number; readonly to: number };

export type Life = Pick<Gathered, 'restartCounter'> & {
  readonly kinds: ReadonlyMap<LogKind, Counted>;
  /** The most recent exits, oldest first. */
  readonly endings: readonly Ending[];
  /** The most recent burst. */
  readonly burst: StartBurst | undefined;
  /** The last exit, unless the log shows etcd running after it. */
  readonly lastEnd: Ending | undefined;
};

export function lifeOf(parts: readonly Gathered[]): Life {
  const total = { kinds: new Map<LogKind, Counted>() };
  for (const { kinds } of parts) for (const [kind, stats] of kinds) count(total, kind, stats);
  const exits = endingsOf(parts.flatMap(({ witnesses }) => witnesses));
  for (const exit of exits) countExit(total, exit);
  const last = exits.at(-1);
  const exitPosition = last?.witnesses.reduce<Position | undefined>(later, undefined);
  const isActiveAfterExit = ({ lastStart, lastAt = 0 }: Gathered) =>
    exitPosition === undefined ||
    (lastStart !== undefined && comparePositions(lastStart, exitPosition) > 0) ||
    lastAt > (exitPosition.at ?? 0) + stoppingMs;
  const counters = parts.flatMap(({ restartCounter }) => restartCounter ?? []);
  return {
    kinds: total.kinds,
    endings: exits.slice(-maxExits),
    burst: findLastBurst(parts.flatMap(({ starts }) => starts)),
    lastEnd: parts.some(isActiveAfterExit) ? undefined : last,
    restartCounter: counters.length === 0 ? undefined : Math.max(...counters),
  };
}

/** More starts than maintenance explains. The window allows for kubelet's restart backoff of up to five minutes. */
export const manyStarts = 4;
const burstWindowMs = 30 * 60_000;

function findLastBurst(times: readonly number[]): StartBurst | undefined {
  // An identical millisecond timestamp is the same line from another file.
  const starts = times.toSorted((a, b) => a - b).filter((at, i, sorted) => at !== sorted[i - 1] || at % 1000 === 0);
  const isBurstEnd = (index: number) =>
    (starts[index] ?? 0) - (starts[index - manyStarts + 1] ?? Number.NEGATIVE_INFINITY) <= burstWindowMs;
  const last = starts.findLastIndex((_, index) => isBurstEnd(index));
  if (last < 0) return undefined;
  let firstEnd = last;
  while (isBurstEnd(firstEnd - 1)) firstEnd -= 1;
  const first = firstEnd - manyStarts + 1;
  return { count: last - first + 1, from: starts[first] ?? 0, to: starts[last] ?? 0 };
}
