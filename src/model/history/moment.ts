import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import type { ClusterChanges, ClusterValues, MemberValues } from './cluster-changes.ts';
import { Column, type Columns } from './column.ts';
import type { SampleStore, StoredSample } from './sample-store.ts';
import type { Change } from './value-changes.ts';

/** What all moments of one history share: those that are held, oldest first, and the changes between all that there were. */
export type Timeline = {
  readonly held: readonly Moment[];
  readonly changes: ClusterChanges;
  readonly samples: SampleStore;
  readonly columns: Columns<ColumnDefinition>;
};

/** Computes a number from one moment, for the cluster or for a member. Its identity names the column, so it must be a constant. */
export type ColumnDefinition = (moment: Moment, id: string) => number | undefined;

/** Where a moment stands among the others, by the numbers of their samples. */
type Place = {
  readonly sampleNumber: number;
  /** The first that can be compared with this one: there is no gap between them. */
  readonly comparableFrom: number;
  /** The first from which on the wall clock has not gone back. */
  readonly forwardFrom: number;
};

/** A sample and all that may be read with it: what came before it. Nothing leads from here to what came later. */
export class Moment {
  readonly sampleNumber: number;
  readonly comparableFrom: number;
  readonly forwardFrom: number;
  /** Wall ms. */
  readonly at: number;
  /** Monotonic ms. */
  readonly mono: number;
  readonly #stored: StoredSample;
  readonly #timeline: Timeline;

  constructor(timeline: Timeline, sample: ClusterSample, { sampleNumber, comparableFrom, forwardFrom }: Place) {
    this.sampleNumber = sampleNumber;
    this.comparableFrom = comparableFrom;
    this.forwardFrom = forwardFrom;
    this.at = sample.at;
    this.mono = sample.mono;
    this.#stored = timeline.samples.add(sample);
    this.#timeline = timeline;
  }

  /** Reading an old sample unpacks it. Code that looks far back on each poll should use `column`. */
  get sample(): ClusterSample {
    return this.#timeline.samples.read(this.#stored);
  }

  /** The values of `definition` by sample number. Each is computed once and kept in a typed array. */
  column(definition: ColumnDefinition, id = ''): Column {
    const column = this.#timeline.columns.of(id).get(definition) ?? this.#addColumn(definition, id);
    // The current sample is cheap to read now, and may be packed later.
    column.at(this.sampleNumber);
    return column;
  }

  #addColumn(definition: ColumnDefinition, id: string): Column {
    const column = createColumn(this.#timeline.held, definition, id);
    this.#timeline.columns.of(id).set(definition, column);
    return column;
  }

  member(id: string): MemberSample | undefined {
    // This runs thousands of times per refresh, so it allocates no closure.
    const { members } = this.sample;
    for (let at = 0; at < members.length; at += 1) {
      const member = members[at];
      if (member?.id === id) return member;
    }
    return undefined;
  }

  /** The moment before this one; none when there is a gap between them. */
  get before(): Moment | undefined {
    return this.sampleNumber > this.comparableFrom ? this.earlier(this.sampleNumber - 1) : undefined;
  }

  /** This moment or one before it by the number of its sample, also from before a gap; undefined when it is no longer held. */
  earlier(sampleNumber: number): Moment | undefined {
    const { held } = this.#timeline;
    return sampleNumber > this.sampleNumber ? undefined : held[sampleNumber - (held[0]?.sampleNumber ?? 0)];
  }

  /** The oldest moment that is held, also from before a gap. */
  get oldest(): Moment {
    return this.#timeline.held[0] ?? this;
  }

  /** The first moment of the last `seconds`; this one when there is none before it. */
  since(seconds: number): Moment {
    const { held } = this.#timeline;
    const first = this.oldest.sampleNumber;
    const from = this.mono - seconds * 1000;
    let low = Math.max(this.comparableFrom, first);
    let high = this.sampleNumber;
    // Samples are almost evenly spaced, so the first two probes usually find the answer.
    const guess = high - Math.round(((high - low) * seconds * 1000) / (this.mono - (held[low - first]?.mono ?? from)));
    for (let probe = guess; low < high; ) {
      const middle = probe >= low && probe < high ? probe : (low + high) >> 1;
      if ((held[middle - first]?.mono ?? from) >= from) high = middle;
      else low = middle + 1;
      probe = Math.abs(middle - guess) > 1 ? -1 : high === middle ? middle - 1 : low;
    }
    return this.earlier(low) ?? this;
  }

  /** Returns the earliest moment in the last `seconds` that matches `isTrue`. */
  first(isTrue: (then: Moment) => boolean, seconds: number): Moment | undefined {
    for (let number = this.since(seconds).sampleNumber; number <= this.sampleNumber; number += 1) {
      const then = this.earlier(number);
      if (then && isTrue(then)) return then;
    }
    return undefined;
  }

  /** The moments of the last `seconds`, oldest first, with this one. */
  past(seconds: number): readonly Moment[] {
    const first = this.oldest.sampleNumber;
    return this.#timeline.held.slice(this.since(seconds).sampleNumber - first, this.sampleNumber - first + 1);
  }

  /** The last moment up to this one of which something is true, at most `seconds` ago. */
  last(isTrue: (then: Moment) => boolean, seconds = Number.POSITIVE_INFINITY): Moment | undefined {
    for (let then: Moment | undefined = this; then && this.secondsSince(then) <= seconds; then = then.before)
      if (isTrue(then)) return then;
    return undefined;
  }

  secondsSince(earlier: { readonly mono: number }): number {
    return (this.mono - earlier.mono) / 1000;
  }

  /** How much history there is, at most `seconds`. */
  historySeconds(seconds = Number.POSITIVE_INFINITY): number {
    return this.secondsSince(this.since(seconds));
  }

  /** For how many seconds up to now something has been true without a break; it looks little further back than `most`. Undefined is no break. */
  secondsWhile(isTrue: (then: Moment) => boolean | undefined, most = Number.POSITIVE_INFINITY): number {
    let since: Moment = this;
    for (let then: Moment | undefined = this; then && this.secondsSince(since) <= most; then = then.before) {
      const holds = isTrue(then);
      if (holds === false) break;
      if (holds) since = then;
    }
    return this.secondsSince(since);
  }

  /** How something of the cluster has changed up to now, oldest first. */
  changes<What extends keyof ClusterValues>(what: What): readonly Change<ClusterValues[What]>[] {
    return this.#timeline.changes.cluster[what].upTo(this.sampleNumber);
  }

  /** The same of a member. */
  memberChanges<What extends keyof MemberValues>(id: string, what: What): readonly Change<MemberValues[What]>[] {
    return this.#timeline.changes.member(id)?.[what].upTo(this.sampleNumber) ?? [];
  }
}

const createColumn = (held: readonly Moment[], definition: ColumnDefinition, id: string): Column =>
  new Column((sampleNumber) => {
    const moment = held[sampleNumber - (held[0]?.sampleNumber ?? 0)];
    return moment && definition(moment, id);
  });
