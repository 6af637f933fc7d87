import { timings } from '../../core/timings.ts';
import { type AllowanceLookup, establishedSeconds } from './allowance.ts';
import { findOnset, findRecovery, isClearlyFaster } from './change-points.ts';
import { capByWatched } from './estimate.ts';
import { addTally, clearTally, findBound, getShareAbove, subtractTally, type Tally } from './tally.ts';

/** A period in which a latency is a problem. Times are monotonic ms. */
export type SlowPeriod = {
  readonly fromMono: number;
  readonly toMono?: number | undefined;
};

/** The baseline stops learning after this time, so that a gradual decline cannot enter it. */
const learningSeconds = 3600;
/** An idle member needs more time to show its tail. */
export const minLearnedOperations = 5000;
/** A shorter period would make the notice about a modest disk come and go with its bursts. */
const longTermSeconds = 1800;

/** What is usual changes slowly, so it is updated only this often. */
export const refreshSeconds = 10;

/** One latency of one member: what is usual, and whether it is slow now. Slow periods never enter the baseline. */
export class LatencySeries {
  /** The histogram since etcd's start, and the normal operations that were watched since. It outlives the process. */
  past: Tally;
  /** The past without the slow operations that the watched ones rule out, such as those of a nightly backup. */
  usual: Tally;
  /** The sum of the recent intervals, which are not part of `usual` yet. */
  recent: Tally;
  /** The last complete long period without its slow parts. */
  longTerm: Tally | undefined;
  lastSlowPeriod: SlowPeriod | undefined;
  /** The newest operations are slow, but they can still be a burst. */
  isSuspected = false;
  #watched: Tally;
  /** Normal operations that are no longer recent, and enter the baseline in one step. */
  #unlearned: Tally;
  #intervals: Tally[] = [];
  #nextLongTerm: Tally;
  #cache: Readonly<Record<'usual' | 'recent' | 'sum', Tally>> | undefined;
  #earlierPause = 0;
  /** Whether the member was ever seen without the current problem. */
  #wasNormal = false;

  constructor(sinceStart: Tally) {
    this.past = sinceStart;
    this.usual = sinceStart;
    this.recent = clearTally(sinceStart);
    this.#watched = this.recent;
    this.#unlearned = this.recent;
    this.#nextLongTerm = this.recent;
  }

  get isSlow(): boolean {
    return this.lastSlowPeriod !== undefined && this.lastSlowPeriod.toMono === undefined;
  }

  /** All operations that are known to be normal. */
  get normal(): Tally {
    return this.isSlow || this.isSuspected ? this.usual : this.#observed;
  }

  /** Cached, because each member is compared with all of its peers. */
  get #observed(): Tally {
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

  /** Whether the member is normal, and the newest interval has nothing that could be above `threshold`. */
  isQuiet(threshold: number): boolean {
    const slowCount = this.#intervals.at(-1)?.countsAbove[Math.max(0, findBound(this.usual, threshold))];
    return !slowCount && !this.isSlow && !this.isSuspected;
  }

  /** Decides whether the member is slow. `mono` is the end of the newest interval. */
  judge(mono: number, getAllowance: AllowanceLookup): void {
    const last = this.lastSlowPeriod;
    if (this.isSlow) {
      const end = findRecovery(this.#intervals, this.usual, getAllowance, this.#earlierPause);
      if (end !== undefined) this.endSlowPeriod(mono, end);
      return;
    }
    const onset = findOnset(this.#intervals, this.#observed, getAllowance, this.#wasNormal);
    this.isSuspected = onset?.isConfirmed === false;
    if (!onset?.isConfirmed) return;
    this.#retire(onset.start);
    this.#learn();
    const fromMono = mono - this.recent.seconds * 1000;
    const pause = (fromMono - (last?.toMono ?? Number.NEGATIVE_INFINITY)) / 1000;
    this.#earlierPause = pause < timings.gateWindowSeconds ? pause : 0;
    this.lastSlowPeriod = { fromMono };
  }

  /** `end` is the index of the first interval that is normal again. */
  endSlowPeriod(mono: number, end = this.#intervals.length): void {
    const { fromMono = mono } = this.lastSlowPeriod ?? {};
    this.#retire(end);
    this.lastSlowPeriod = { fromMono, toMono: mono - this.recent.seconds * 1000 };
    // The fault began before the first sample, so a short baseline has too much of it.
    if (!this.#wasNormal && this.usual.seconds < establishedSeconds) this.#forgetPast();
  }

  /** Starts a new baseline if operations above the bound at `index` were common and have ceased, as on a new disk. */
  adoptImprovement(index: number): void {
    if (this.isSlow || getShareAbove(this.recent, index) > 0 || !isClearlyFaster(this.recent, this.usual, index))
      return;
    this.#forgetPast();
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

  #forgetPast(): void {
    this.past = clearTally(this.past);
    this.usual = this.past;
    this.#watched = this.past;
    this.#unlearned = this.past;
  }

  #learn(): void {
    const period = this.#unlearned;
    this.#unlearned = clearTally(period);
    if (this.#watched.seconds < learningSeconds || this.#watched.total < minLearnedOperations) {
      this.#watched = addTally(this.#watched, period);
      this.past = addTally(this.past, period);
      this.usual = capByWatched(this.past, this.#watched);
    }
    this.#nextLongTerm = addTally(this.#nextLongTerm, period);
    if (this.#nextLongTerm.seconds < longTermSeconds) return;
    this.longTerm = this.#nextLongTerm;
    this.#nextLongTerm = this.#unlearned;
  }

  /** Removes the oldest intervals, and learns from them unless they were slow. */
  #retire(count: number): void {
    for (const interval of this.#intervals.splice(0, count)) {
      this.recent = subtractTally(this.recent, interval);
      if (this.isSlow) continue;
      this.#wasNormal = true;
      this.#unlearned = addTally(this.#unlearned, interval);
    }
    if (this.#unlearned.seconds >= refreshSeconds) this.#learn();
  }
}
