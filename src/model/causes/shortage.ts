import type { Step } from '../basics/step.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';

/** What a member lacks to do its work in time. */
export type Shortage = {
  /** The reason in a few words. Members that have the same one are told of together. */
  readonly what: string;
  /** What it is that lacks, and how that is known: the kernel has counted it, it is likely, or something else would look the same. */
  readonly lacks: 'memory' | 'cpu' | 'cpu, probably' | 'cpu, or a network';
  readonly evidence: readonly string[];
  readonly steps: readonly Step[];
  /** Whether it accounts for the times that etcd measures of its disk. */
  readonly looksLikeSlowDisk?: boolean;
  /** Whether it is so little that anything else that was measured says more. */
  readonly isSlight?: boolean;
  /** Whether late answers are enough to tell of it. A busy host, or a bad way from here, is no trouble before a check finds one. */
  readonly needsNoFinding?: boolean;
  /** How long ago it has ended; undefined while it lasts. */
  readonly endedSeconds?: number | undefined;
};

/** A shortage has pauses: so long it counts as lasting. */
const pauseSeconds = 8;
/** So long etcd's own numbers still show it: round trips are smoothed, and late heartbeats are counted over a minute. */
const shownSeconds = 90;

/** Returns a function that finds the latest recent result of `judge`, and how long ago it ended. */
export function lastFound<T>(judge: (then: Moment, id: string) => T | undefined) {
  const foundColumn: ColumnDefinition = (then, id) => Number(judge(then, id) !== undefined);
  return (moment: Moment, id: string): { readonly found: T; readonly endedSeconds: number | undefined } | undefined => {
    const isFound = moment.column(foundColumn, id);
    const last = moment.last(({ sampleNumber }) => isFound.at(sampleNumber) === 1, shownSeconds);
    const found = last && judge(last, id);
    if (last === undefined || found === undefined) return undefined;
    const seconds = moment.secondsSince(last);
    return { found, endedSeconds: seconds > pauseSeconds ? seconds : undefined };
  };
}
