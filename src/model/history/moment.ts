import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import type { ClusterChanges, ClusterValues, MemberValues } from './cluster-changes.ts';
import { type ColumnStore, HistoryColumn } from './store/column.ts';
import type { SampleStore, StoredSample } from './store/sample-store.ts';
import type { ValueChange } from './store/value-changes.ts';

/** The state that all moments of a history share. `moments` is oldest first, and `changes` outlives evicted moments. */
export type HistoryState = {
  readonly moments: readonly Moment[];
  readonly changes: ClusterChanges;
  readonly samples: SampleStore;
  readonly columns: ColumnStore<ColumnDefinition>;
};

/** Computes one number per moment, for the cluster or a member. It must be a constant, because it is the cache key. */
export type ColumnDefinition = (moment: Moment, id: string) => number | undefined;

type Position = {
  readonly sampleNumber: number;
  /** The number of the first sample after the last gap. */
  readonly firstAfterGap: number;
  /** The sum of the clock steps by which the history has moved its wall times. */
  readonly clockShiftMs: number;
};

/** A sample with its history. It gives no access to later samples. */
export class Moment {
  readonly sampleNumber: number;
  readonly firstAfterGap: number;
  readonly clockShiftMs: number;
  /** Wall ms. */
  readonly at: number;
  /** Elapsed ms. */
  readonly mono: number;
  readonly #stored: StoredSample;
  readonly #history: HistoryState;

  constructor(history: HistoryState, sample: ClusterSample, { sampleNumber, firstAfterGap, clockShiftMs }: Position) {
    this.sampleNumber = sampleNumber;
    this.firstAfterGap = firstAfterGap;
    this.clockShiftMs = clockShiftMs;
    this.at = sample.at;
    this.mono = sample.mono;
    this.#stored = history.samples.add(sample);
    this.#history = history;
  }

  /** Reading an old sample unpacks it. Code that looks far back on each poll should use `column`. */
  get sample(): ClusterSample {
    return this.#history.samples.read(this.#stored);
  }

  /** The values of `definition` by sample number. Each is computed once and kept in a typed array. */
  column(definition: ColumnDefinition, id = ''): HistoryColumn {
    const column = this.#history.columns.forMember(id).get(definition) ?? this.#addColumn(definition, id);
    // The current sample is cheap to read now, and may be packed later.
    column.at(this.sampleNumber);
    return column;
  }

  #addColumn(definition: ColumnDefinition, id: string): HistoryColumn {
    const column = createColumn(this.#history.moments, definition, id);
    this.#history.columns.forMember(id).set(definition, column);
    return column;
  }

  member(id: string): MemberSample | undefined {
    // This runs thousands of times per refresh, so it allocates no closure.
    const { members } = this.sample;
    for (let index = 0; index < members.length; index += 1) {
      const member = members[index];
      if (member?.id === id) return member;
    }
    return undefined;
  }

  /** Undefined after a gap. */
  get previous(): Moment | undefined {
    return this.sampleNumber > this.firstAfterGap ? this.earlier(this.sampleNumber - 1) : undefined;
  }

  /** Looks up this or an earlier moment, even across a gap. Returns undefined if it was evicted. */
  earlier(sampleNumber: number): Moment | undefined {
    const { moments } = this.#history;
    return sampleNumber > this.sampleNumber ? undefined : moments[sampleNumber - (moments[0]?.sampleNumber ?? 0)];
  }

  /** The oldest retained moment, even across a gap. */
  get oldest(): Moment {
    return this.#history.moments[0] ?? this;
  }

  /** Returns the first moment of the last `seconds`, which can be this one. */
  since(seconds: number): Moment {
    const { moments } = this.#history;
    const first = this.oldest.sampleNumber;
    const from = this.mono - seconds * 1000;
    let low = Math.max(this.firstAfterGap, first);
    let high = this.sampleNumber;
    // Samples are almost evenly spaced, so the first two probes usually find the answer.
    const guess =
      high - Math.round(((high - low) * seconds * 1000) / (this.mono - (moments[low - first]?.mono ?? from)));
    for (let probe = guess; low < high;) {
      const middle = probe >= low && probe < high ? probe : (low + high) >> 1;
      if ((moments[middle - first]?.mono ?? from) >= from) high = middle;
      else low = middle + 1;
      const neighbor = high === middle ? middle - 1 : low;
      probe = Math.abs(middle - guess) > 1 ? -1 : neighbor;
    }
    return this.earlier(low) ?? this;
  }

  /** Searches the moments of the last `seconds`, oldest first. */
  findFirst(predicate: (moment: Moment) => boolean, seconds: number): Moment | undefined {
    for (let number = this.since(seconds).sampleNumber; number <= this.sampleNumber; number += 1) {
      const moment = this.earlier(number);
      if (moment && predicate(moment)) return moment;
    }
    return undefined;
  }

  /** Returns the moments of the last `seconds`, oldest first, including this one. */
  past(seconds: number): readonly Moment[] {
    const first = this.oldest.sampleNumber;
    return this.#history.moments.slice(this.since(seconds).sampleNumber - first, this.sampleNumber - first + 1);
  }

  /** Searches the moments of the last `seconds`, newest first. */
  findLast(predicate: (moment: Moment) => boolean, seconds = Number.POSITIVE_INFINITY): Moment | undefined {
    for (
      let moment: Moment | undefined = this;
      moment && this.secondsSince(moment) <= seconds;
      moment = moment.previous
    )
      if (predicate(moment)) return moment;
    return undefined;
  }

  secondsSince(earlier: { readonly mono: number }): number {
    return (this.mono - earlier.mono) / 1000;
  }

  /** The length of the history since the last gap, capped at `seconds`. */
  historySeconds(seconds = Number.POSITIVE_INFINITY): number {
    return this.secondsSince(this.since(seconds));
  }

  /** How long `predicate` has been true, up to about `maxSeconds`. An undefined result does not break the streak. */
  secondsWhile(predicate: (moment: Moment) => boolean | undefined, maxSeconds = Number.POSITIVE_INFINITY): number {
    let since: Moment = this;
    let moment: Moment | undefined = this;
    for (; moment && this.secondsSince(since) <= maxSeconds; moment = moment.previous) {
      const matches = predicate(moment);
      if (matches === false) break;
      if (matches) since = moment;
    }
    return this.secondsSince(since);
  }

  /** Returns the changes of a cluster value up to this moment, oldest first. */
  changes<Key extends keyof ClusterValues>(key: Key): readonly ValueChange<ClusterValues[Key]>[] {
    return this.#history.changes.cluster[key].upTo(this.sampleNumber);
  }

  memberChanges<Key extends keyof MemberValues>(id: string, key: Key): readonly ValueChange<MemberValues[Key]>[] {
    return this.#history.changes.member(id)?.[key].upTo(this.sampleNumber) ?? [];
  }
}

const createColumn = (moments: readonly Moment[], definition: ColumnDefinition, id: string): HistoryColumn =>
  new HistoryColumn((sampleNumber) => {
    const moment = moments[sampleNumber - (moments[0]?.sampleNumber ?? 0)];
    return moment && definition(moment, id);
  });
