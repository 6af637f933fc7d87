import { timings } from '../../core/timings.ts';
import { type AllowanceLookup, establishedSeconds } from './allowance.ts';
import { findOnset, findRecovery, isClearlyFaster } from './change-points.ts';
import { addTally, clearTally, getShareAbove, subtractTally, type Tally } from './tally.ts';

/** A period in which a latency is a problem. Times are monotonic ms. */
export type SlowPeriod = {
  readonly fromMono: number;
  readonly toMono?: number | undefined;
};

/** The baseline stops growing at this length, so that a gradual decline cannot enter it. */
const learningSeconds = 3600;
/** An idle member needs more time to show its tail. */
export const minLearnedOperations = 5000;
/** A shorter period would make the notice about a modest disk come and go with its bursts. */
const longTermSeconds = 1800;

/** One latency of one member: what is usual, and whether it is slow now. Slow periods never enter the baseline. */
export class LatencySeries {
  /** Starts as the histogram since etcd's start, and outlives the process. */
  usual: Tally;
  /** The sum of the recent intervals, which are not part of `usual` yet. */
  recent: Tally;
  /** The last complete long period without its slow parts. */
  longTerm: Tally | undefined;
  lastSlowPeriod: SlowPeriod | undefined;
  /** The newest operations are slow, but they can still be a burst. */
  isSuspected = false;
  #intervals: Tally[] = [];
  #nextLongTerm: Tally;
  #cache: Readonly<Record<'usual' | 'recent' | 'sum', Tally>> | undefined;
  #earlierPause = 0;
  /** Whether the member was ever seen without the current problem. */
  #wasNormal = false;

  constructor(sinceStart: Tally) {
    this.usual = sinceStart;
    this.recent = clearTally(sinceStart);
    this.#nextLongTerm = this.recent;
  }

  get isSlow(): boolean {
    return this.lastSlowPeriod !== undefined && this.lastSlowPeriod.toMono === undefined;
  }

  /** All operations that are known to be normal. */
  get normal(): Tally {
    return this.isSlow || this.isSuspected ? this.usual : this.#known;
  }

  /** Cached, because each member is compared with all of its peers. */
  get #known(): Tally {
    const { usual, recent } = this;
    if (this.#cache?.usual !== usual || this.#cache.recent !== recent)
      this.#cache = { usual, recent, sum: addTally(usual, recent) };
    return this.#cache.sum;
  }

  add(interval: Tally): void {
    this.#intervals.push(interval);
    this.recent = addTally(this.recent, interval);
    const maxSeconds = timings.gateWindowSeconds + interval.seconds / 2;
    while (this.#intervals.length > 1 && this.recent.seconds > maxSeconds) this.#retire(1);
  }

  /** Decides whether the member is slow. `mono` is the end of the newest interval. */
  judge(mono: number, allow: AllowanceLookup): void {
    const last = this.lastSlowPeriod;
    if (last && this.isSlow) {
      const end = findRecovery(this.#intervals, this.usual, allow, this.#earlierPause);
      if (end === undefined) return;
      this.#retire(end);
      this.lastSlowPeriod = { ...last, toMono: mono - this.recent.seconds * 1000 };
      // The fault began before the first sample, so a short baseline has too much of it.
      if (!this.#wasNormal && this.usual.seconds < establishedSeconds) this.usual = clearTally(this.usual);
      return;
    }
    const onset = findOnset(this.#intervals, this.#known, allow, this.#wasNormal);
    this.isSuspected = onset?.isConfirmed === false;
    if (!onset?.isConfirmed) return;
    this.#retire(onset.start);
    const fromMono = mono - this.recent.seconds * 1000;
    const pause = (fromMono - (last?.toMono ?? Number.NEGATIVE_INFINITY)) / 1000;
    this.#earlierPause = pause < timings.gateWindowSeconds ? pause : 0;
    this.lastSlowPeriod = { fromMono };
  }

  /** Starts a new baseline if operations above the bound at `index` were common and have ceased, as on a new disk. */
  adoptImprovement(index: number): void {
    if (this.isSlow || getShareAbove(this.recent, index) > 0 || !isClearlyFaster(this.recent, this.usual, index))
      return;
    this.usual = clearTally(this.usual);
    this.#nextLongTerm = this.usual;
    this.longTerm = undefined;
  }

  /** After a gap in the samples, only the baseline is still valid. */
  forgetRecent(): void {
    this.#intervals = [];
    this.recent = clearTally(this.recent);
    this.lastSlowPeriod = undefined;
    this.#wasNormal = false;
    this.isSuspected = false;
  }

  /** Removes the oldest intervals, and learns from them unless they were slow. */
  #retire(count: number): void {
    for (const interval of this.#intervals.splice(0, count)) {
      this.recent = subtractTally(this.recent, interval);
      if (this.isSlow) continue;
      this.#wasNormal = true;
      if (this.usual.seconds < learningSeconds || this.usual.total < minLearnedOperations)
        this.usual = addTally(this.usual, interval);
      this.#nextLongTerm = addTally(this.#nextLongTerm, interval);
      if (this.#nextLongTerm.seconds < longTermSeconds) continue;
      this.longTerm = this.#nextLongTerm;
      this.#nextLongTerm = clearTally(interval);
    }
  }
}
