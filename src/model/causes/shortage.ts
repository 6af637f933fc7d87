import { getOrCreate } from '../basics/get-or-create.ts';
import type { Step } from '../basics/step.ts';
import type { Moment } from '../history/moment.ts';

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

/** Makes of a judgement of one moment the last one that found something, and since when it finds nothing. Each moment is judged once. */
export function lastFound<T>(judge: (then: Moment, id: string) => T | undefined) {
  const judged = new WeakMap<Moment, Map<string, T | undefined>>();
  const at = (then: Moment, id: string): T | undefined => {
    const members = getOrCreate(judged, then, () => new Map<string, T | undefined>());
    if (!members.has(id)) members.set(id, judge(then, id));
    return members.get(id);
  };
  return (moment: Moment, id: string): { readonly found: T; readonly endedSeconds: number | undefined } | undefined => {
    const last = moment.last((then) => at(then, id) !== undefined, shownSeconds);
    const found = last && at(last, id);
    if (last === undefined || found === undefined) return undefined;
    const seconds = moment.secondsSince(last);
    return { found, endedSeconds: seconds > pauseSeconds ? seconds : undefined };
  };
}
