import { dayMs, hourMs } from '../../util/time.ts';
import { findTimestamp, getLocalOffset, inferYear, type LogTimestamp } from './timestamp.ts';

export type LogOrigin = {
  /** The modification time, in epoch ms. */
  readonly changedAt?: number | undefined;
  /** Whether this host wrote the log, so that the local time zone can be assumed. */
  readonly isLocal: boolean;
  /** Set if any program could have written the log. Other Go programs log the same JSON, and panic in the same way. */
  readonly needsProof?: boolean | undefined;
};

/** `inner` was written by the program, and `outer` comes from the envelope. */
export type LineTimestamps = { readonly inner: LogTimestamp | undefined; readonly outer: LogTimestamp | undefined };

/** Infers the missing years and time zones of one log. */
export type TimeResolver = {
  /** Learns from a line that is still buffered. */
  readonly lookAhead: (timestamps: LineTimestamps) => void;
  readonly readJournalHeader: (text: string) => void;
  /** Returns epoch ms, and must be called in line order. Assumptions are noted only for relevant lines. */
  readonly resolve: (timestamps: LineTimestamps, options: { readonly isRelevant: boolean }) => number | undefined;
  /** Whether the lines so far show the time zone of their envelopes. */
  readonly hasZone: () => boolean;
  readonly notes: () => readonly string[];
};

export function createTimeResolver({ changedAt, isLocal }: LogOrigin): TimeResolver {
  const notes = new Map<'year' | 'zone', string>();
  /** A time near the current line, and the last known UTC offsets of the two clocks. */
  const learned: { near?: number | undefined; inner?: number | undefined; outer?: number | undefined } = {};
  let end = { at: changedAt ?? Date.now(), basis: changedAt === undefined ? "today's date" : 'the date of the file' };
  /** The span of the lines without a year so far, assuming that the first is near `end`. */
  let span: { first: number; last: number; latest: number } | undefined;
  let isYearFromLog = false;

  function learnYear({ inner, outer }: LineTimestamps, { isLookahead }: { readonly isLookahead: boolean }): void {
    const datedOuter = outer?.hasYear ? outer : undefined;
    const dated = inner?.hasYear ? inner : datedOuter;
    if (dated !== undefined && !(isLookahead && isYearFromLog)) [learned.near, isYearFromLog] = [dated.clockMs, true];
  }

  function learnZones({ inner, outer }: LineTimestamps, { isLookahead }: { readonly isLookahead: boolean }): void {
    const shift = inner && outer && getZoneShift(inner, outer);
    let [innerOffset, outerOffset] = [inner?.offsetMs, outer?.offsetMs];
    if (shift !== undefined && innerOffset !== undefined) outerOffset ??= innerOffset - shift;
    if (shift !== undefined && outerOffset !== undefined) innerOffset ??= outerOffset + shift;
    learned.inner = isLookahead ? (learned.inner ?? innerOffset) : (innerOffset ?? learned.inner);
    learned.outer = isLookahead ? (learned.outer ?? outerOffset) : (outerOffset ?? learned.outer);
  }

  function applyYear(timestamp: LogTimestamp, isRelevant: boolean): number {
    if (timestamp.hasYear) return timestamp.clockMs;
    learned.near = inferYear(timestamp, learned.near ?? estimateStart());
    if (isRelevant && !notes.has('year')) {
      const year = new Date(learned.near).getUTCFullYear();
      const basis = isYearFromLog ? 'other lines of the log' : end.basis;
      notes.set('year', `Some timestamps have no year. The first is assumed to be in ${year}, based on ${basis}.`);
    }
    return learned.near;
  }

  /** Picks the latest year in which no line is newer than the end of the log. */
  function estimateStart(): number {
    const { first = end.at, latest = end.at } = span ?? {};
    const yearMs = 365.25 * dayMs;
    return first - Math.ceil((latest - end.at - dayMs) / yearMs) * yearMs;
  }

  function applyZone(clockMs: number, logOffset: number | undefined, isRelevant: boolean): number {
    const offset = logOffset ?? (isLocal ? getLocalOffset(clockMs) : 0);
    if (isRelevant && !notes.has('zone')) {
      const hostBasis = isLocal ? ', the time zone of this host' : '';
      const basis = logOffset === undefined ? hostBasis : ', like other lines of the log';
      notes.set('zone', `Some timestamps have no time zone and are assumed to be ${formatZone(offset)}${basis}.`);
    }
    return clockMs - offset;
  }

  function applyInnerZone(clockMs: number, shift: number | undefined, isRelevant: boolean): number {
    if (shift !== undefined && learned.outer !== undefined)
      return applyZone(clockMs, learned.outer + shift, isRelevant);
    // Two clocks on one host differ if the program runs in a container, which uses UTC.
    if (shift && !isLocal) learned.outer = -shift;
    if (shift && isLocal) return applyZone(clockMs - shift, undefined, isRelevant);
    return applyZone(clockMs, learned.inner, isRelevant);
  }

  return {
    lookAhead(timestamps) {
      learnYear(timestamps, { isLookahead: true });
      learnZones(timestamps, { isLookahead: true });
      const timestamp = timestamps.inner ?? timestamps.outer;
      if (learned.near !== undefined || timestamp === undefined) return;
      const last = inferYear(timestamp, span?.last ?? end.at);
      span = { first: span?.first ?? last, last, latest: Math.max(last, span?.latest ?? last) };
    },
    readJournalHeader(text) {
      const [first, last] = text.split(/, ends? at /, 2).map(findTimestamp);
      if (first === undefined) return;
      const at = last?.clockMs ?? first.clockMs + 364 * dayMs;
      if (last !== undefined || at < end.at) end = { at, basis: 'the journal header' };
      learned.outer ??= (last ?? first).offsetMs;
    },
    resolve(timestamps, { isRelevant }) {
      learnYear(timestamps, { isLookahead: false });
      learnZones(timestamps, { isLookahead: false });
      const { inner, outer } = timestamps;
      if (inner?.offsetMs !== undefined) return inner.clockMs - inner.offsetMs;
      const shift = inner && outer && getZoneShift(inner, outer);
      if (outer?.offsetMs !== undefined)
        return (
          (inner && shift !== undefined ? inferYear(inner, outer.clockMs) - shift : outer.clockMs) - outer.offsetMs
        );
      if (inner === undefined) return outer && applyZone(applyYear(outer, isRelevant), learned.outer, isRelevant);
      return applyInnerZone(applyYear(inner, isRelevant), shift, isRelevant);
    },
    hasZone: () => learned.outer !== undefined,
    notes: () => [...notes.values()],
  };
}

/** How far the inner time zone is ahead of the outer. Undefined if the timestamps are not the same instant. */
function getZoneShift(inner: LogTimestamp, outer: LogTimestamp): number | undefined {
  const delta = inner.hasYear
    ? inner.clockMs - inferYear(outer, inner.clockMs)
    : inferYear(inner, outer.clockMs) - outer.clockMs;
  const rounded = Math.round(delta / (hourMs / 4)) * (hourMs / 4);
  return Math.abs(rounded) <= 14 * hourMs && Math.abs(delta - rounded) <= 60_000 ? rounded : undefined;
}

const formatZone = (offset: number): string =>
  offset === 0 ? 'UTC' : `UTC${offset < 0 ? '-' : '+'}${new Date(Math.abs(offset)).toISOString().slice(11, 16)}`;
