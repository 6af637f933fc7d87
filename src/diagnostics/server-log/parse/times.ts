import { dayMs, hostOffset, hourMs, type Stamp, shownNear, stampIn } from './stamp.ts';

/** What is known of a log beside its text. */
export type LogOrigin = {
  /** When it was last written, wall ms. */
  readonly changedAt?: number | undefined;
  /** Whether this host wrote it, so that a time without a zone may be in the zone of this host. */
  readonly isOfHost: boolean;
};

/** The times of a line: the one that its program wrote, and the one that stands around it. */
export type Stamps = { readonly own: Stamp | undefined; readonly around: Stamp | undefined };

/** Fills in years and zones. */
export type Times = {
  /** Learns from a line that is still held back. */
  readonly foresee: (stamps: Stamps) => void;
  /** Learns from the line with which journalctl begins. */
  readonly readHeading: (text: string) => void;
  /** Wall ms, for each line in its turn. What is filled in is noted if the line `matters`. */
  readonly timeOf: (stamps: Stamps, matters: boolean) => number | undefined;
  readonly notes: () => readonly string[];
};

/** For one log. */
export function createTimes({ changedAt, isOfHost }: LogOrigin): Times {
  const notes = new Map<'year' | 'zone', string>();
  /** A time near the present line, and the zones of the two clocks, as the last line that told them had them. */
  const known: { near?: number | undefined; own?: number | undefined; around?: number | undefined } = {};
  let end = { at: changedAt ?? Date.now(), by: changedAt === undefined ? "today's date" : 'the date of the file' };
  /** Of the lines without a year so far, as if the first were near `end`. */
  let run: { first: number; last: number; latest: number } | undefined;
  let isYearOfLog = false;

  function learn({ own, around }: Stamps, isAhead: boolean): void {
    const dated = own?.hasYear ? own : around?.hasYear ? around : undefined;
    if (dated !== undefined && !(isAhead && isYearOfLog)) [known.near, isYearOfLog] = [dated.shown, true];
    const ahead = own && around && aheadOf(own, around);
    let [ofOwn, ofAround] = [own?.offset, around?.offset];
    if (ahead !== undefined && ofOwn !== undefined) ofAround ??= ofOwn - ahead;
    if (ahead !== undefined && ofAround !== undefined) ofOwn ??= ofAround + ahead;
    known.own = isAhead ? (known.own ?? ofOwn) : (ofOwn ?? known.own);
    known.around = isAhead ? (known.around ?? ofAround) : (ofAround ?? known.around);
  }

  function withYear(stamp: Stamp, matters: boolean): number {
    if (stamp.hasYear) return stamp.shown;
    known.near = shownNear(stamp, known.near ?? firstNear());
    if (matters && !notes.has('year')) {
      const [year, by] = [new Date(known.near).getUTCFullYear(), isYearOfLog ? 'other lines of the log' : end.by];
      notes.set('year', `Some timestamps have no year. The first is assumed to be in ${year}, based on ${by}.`);
    }
    return known.near;
  }

  /** No line is from after the end of the log. */
  function firstNear(): number {
    const { first = end.at, latest = end.at } = run ?? {};
    const yearMs = 365.25 * dayMs;
    return first - Math.ceil((latest - end.at - dayMs) / yearMs) * yearMs;
  }

  function withZone(shown: number, ofLog: number | undefined, matters: boolean): number {
    const offset = ofLog ?? (isOfHost ? hostOffset(shown) : 0);
    if (matters && !notes.has('zone')) {
      const why =
        ofLog !== undefined ? ', like other lines of the log' : isOfHost ? ', the time zone of this host' : '';
      notes.set('zone', `Some timestamps have no time zone and are assumed to be ${zoneText(offset)}${why}.`);
    }
    return shown - offset;
  }

  return {
    foresee(stamps) {
      learn(stamps, true);
      const stamp = stamps.own ?? stamps.around;
      if (known.near !== undefined || stamp === undefined) return;
      const last = shownNear(stamp, run?.last ?? end.at);
      run = { first: run?.first ?? last, last, latest: Math.max(last, run?.latest ?? last) };
    },
    readHeading(text) {
      const [first, last] = text.split(/, ends? at /, 2).map(stampIn);
      if (first === undefined) return;
      const at = last?.shown ?? first.shown + 364 * dayMs;
      if (last !== undefined || at < end.at) end = { at, by: 'the journal header' };
      known.around ??= (last ?? first).offset;
    },
    timeOf(stamps, matters) {
      learn(stamps, false);
      const { own, around } = stamps;
      if (own?.offset !== undefined) return own.shown - own.offset;
      const ahead = own && around && aheadOf(own, around);
      if (around?.offset !== undefined)
        return (own && ahead !== undefined ? shownNear(own, around.shown) - ahead : around.shown) - around.offset;
      if (own === undefined) return around && withZone(withYear(around, matters), known.around, matters);
      const shown = withYear(own, matters);
      if (ahead !== undefined && known.around !== undefined) return withZone(shown, known.around + ahead, matters);
      // Two clocks of one host differ where the program runs in a container, and that has UTC.
      if (ahead && !isOfHost) known.around = -ahead;
      if (ahead && isOfHost) return withZone(shown - ahead, undefined, matters);
      return withZone(shown, known.own, matters);
    },
    notes: () => [...notes.values()],
  };
}

/** By how much the zone of one time is ahead of that of the other; undefined when they are not of one moment. */
function aheadOf(own: Stamp, around: Stamp): number | undefined {
  const apart = own.hasYear ? own.shown - shownNear(around, own.shown) : shownNear(own, around.shown) - around.shown;
  const zones = Math.round(apart / (hourMs / 4)) * (hourMs / 4);
  return Math.abs(zones) <= 14 * hourMs && Math.abs(apart - zones) <= 60_000 ? zones : undefined;
}

const zoneText = (offset: number): string =>
  offset === 0 ? 'UTC' : `UTC${offset < 0 ? '-' : '+'}${new Date(Math.abs(offset)).toISOString().slice(11, 16)}`;
