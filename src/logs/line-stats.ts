import { recentCountSeconds } from '../model/summary/usual-lines.ts';
import { quoteLogText } from '../text/redact-log.ts';
import { getMessageWithError } from './format-line.ts';
import type { LogLine } from './parse/log-entry.ts';
import type { LogKind } from './patterns/log-pattern.ts';

/** Statistics for the lines that match one pattern. */
export type LineStats = {
  readonly count: number;
  readonly first?: number | undefined;
  readonly last?: number | undefined;
  /** When the latest unbroken series of lines began. */
  readonly since?: number | undefined;
  readonly longestSeconds?: number | undefined;
  /** The count at `last`, in which a line's weight decays over `recentCountSeconds`. Defaults to `count`. */
  readonly recentCount?: number | undefined;
  /** The last line about a delay of at least a second, or about a request that failed. */
  readonly lastStallAt?: number | undefined;
  /** The line with the longest duration, or else the newest. */
  readonly example: LogLine;
  readonly exits?: ExitStats | undefined;
  /** How many of the lines were about a large response, and the largest one. */
  readonly large?: { readonly count: number; readonly bytes: number; readonly line: LogLine } | undefined;
};

/** How many of the lines were exits, and the reason for the last one. */
type ExitStats = {
  readonly count: number;
  readonly line: LogLine;
  /** Set if the reasons differ. */
  readonly isMixed?: boolean | undefined;
  /** For a program that manages etcd: whether it started successfully after its last exit, and systemd's counter. */
  readonly hasRecovered?: boolean | undefined;
  readonly restartCounter?: number | undefined;
};

/** Returns the row that a line belongs to. */
export type KindResolver = (pattern: LogKind, line: LogLine) => LogKind;

/** Further messages share the row of their fallback pattern. */
const maxMessages = 200;

/** Gives each message without a pattern its own kind. Numbers, addresses, IDs and quoted requests are ignored. */
export function createKindResolver(): KindResolver {
  const kinds = new Map<LogKind, Map<string, LogKind>>();
  return (pattern, line) => {
    if (!pattern.isFallback) return pattern;
    const byMessage = kinds.getOrInsertComputed(pattern, () => new Map<string, LogKind>());
    const text = line.level === 'error' ? getMessageWithError(line) : line.message;
    const key = byMessage.has(text) ? text : text.replace(/request ".*"|[0-9a-f]{8,}|\d+|token:? \S+/g, '0');
    if (byMessage.size >= maxMessages) return byMessage.get(key) ?? pattern;
    return byMessage.getOrInsertComputed(key, () => ({ ...pattern, title: `"${formatLineTitle(line)}"` }));
  };
}

const maxTitleLength = 28;

/** etcd logs the error in a field. Other programs append it to the message, so the cause is at the end. */
export function formatLineTitle({ message, program }: LogLine): string {
  const text = quoteLogText(message);
  if (program === undefined || text.length <= maxTitleLength || !text.includes(': '))
    return quoteLogText(message, maxTitleLength);
  const end = text.slice(-18).replace(/^.*: |^\S* |"+$/g, '');
  return `${text.slice(0, maxTitleLength - end.length).trimEnd()}...${end}`;
}

export const toLogLine = (message: string, at?: number): LogLine => ({ at, level: 'unknown', message, fields: {} });

export const addLineStats = (kinds: Map<LogKind, LineStats>, kind: LogKind, stats: LineStats): void =>
  void kinds.set(kind, mergeLineStats(kinds.get(kind), stats));

export function toLineStats(line: LogLine, longestSeconds?: number, large?: LineStats['large']): LineStats {
  const isStall = (longestSeconds ?? 0) >= 1 || 'error' in line.fields || 'timeout' in line.fields;
  return {
    count: 1,
    first: line.at,
    last: line.at,
    since: line.at,
    longestSeconds,
    lastStallAt: isStall ? line.at : undefined,
    example: line,
    large,
  };
}

export function mergeLineStats(current: LineStats | undefined, added: LineStats): LineStats {
  if (current === undefined) return added;
  const isLonger = (added.longestSeconds ?? 0) > (current.longestSeconds ?? 0);
  const isNewer = current.longestSeconds === undefined && (added.last ?? 0) >= (current.last ?? 0);
  const last = maxDefined(current.last, added.last);
  return {
    count: current.count + added.count,
    first: minDefined(current.first, added.first),
    last,
    recentCount: decayCount(current, last) + decayCount(added, last),
    lastStallAt: maxDefined(current.lastStallAt, added.lastStallAt),
    since: (added.last ?? 0) >= (current.last ?? 0) ? extendSeries(added, current) : extendSeries(current, added),
    longestSeconds: isLonger ? added.longestSeconds : current.longestSeconds,
    example: isLonger || isNewer ? added.example : current.example,
    exits: mergeExits(current.exits, added.exits),
    large: mergeLarge(current.large, added.large),
  };
}

const decayCount = ({ count, recentCount = count, last }: LineStats, at = 0): number =>
  recentCount * Math.exp(((last ?? at) - at) / (recentCountSeconds * 1000));

const maxSeriesGapMs = 60_000;

const extendSeries = ({ since }: LineStats, earlier: LineStats): number | undefined =>
  (earlier.last ?? 0) >= (since ?? 0) - maxSeriesGapMs ? minDefined(since, earlier.since) : since;

function mergeExits(a: LineStats['exits'], b: LineStats['exits']): LineStats['exits'] {
  if (a === undefined || b === undefined) return a ?? b;
  const isMixed = a.isMixed || b.isMixed || getMessageWithError(a.line) !== getMessageWithError(b.line);
  // One host's recovery does not end the problem of another.
  const rank = ({ hasRecovered }: ExitStats) => [true, undefined, false].indexOf(hasRecovered);
  const isSecond = (rank(b) - rank(a) || (b.line.at ?? 0) - (a.line.at ?? 0)) >= 0;
  return { ...(isSecond ? b : a), isMixed, count: a.count + b.count };
}

function mergeLarge(a: LineStats['large'], b: LineStats['large']): LineStats['large'] {
  if (a === undefined || b === undefined) return a ?? b;
  const { bytes, line } = b.bytes > a.bytes ? b : a;
  return { count: a.count + b.count, bytes, line };
}

const minDefined = (a: number | undefined, b: number | undefined) =>
  a === undefined || b === undefined ? (a ?? b) : Math.min(a, b);
const maxDefined = (a: number | undefined, b: number | undefined) =>
  a === undefined || b === undefined ? (a ?? b) : Math.max(a, b);
