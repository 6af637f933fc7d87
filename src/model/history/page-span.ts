import type { PagePair } from './increase.ts';
import type { Moment } from './moment.ts';
import { startedAt } from './process-start.ts';

/** The metrics pages of a member over some time, as pairs to compare: the first and the last, and those around each restart between them. Never empty. */
export type PageSpan = {
  readonly pairs: readonly PagePair[];
  /** Monotonic seconds from the first page to the last. */
  readonly seconds: number;
};

/**
 * A member's pages of the last `seconds`; undefined when there are no two to compare, which never lie on both sides of a gap. When that time is
 * shorter than the interval, the page before it is taken.
 */
export function pageSpanOf(moment: Moment, id: string, seconds: number): PageSpan | undefined {
  if (!moment.member(id)?.metrics) return undefined;
  const hasPage = (then: Moment) => then.member(id)?.metrics !== undefined;
  const first = moment.first(hasPage, seconds + moment.sample.intervalSeconds / 2);
  const start = first === moment ? moment.before?.last(hasPage) : first;
  return start && pageSpanBetween(olderPage(start, moment, id), moment, id);
}

/** The member's pages from one moment to another; undefined unless both have one and the second is newer. */
export function pageSpanBetween(start: Moment, end: Moment, id: string): PageSpan | undefined {
  const first = start.member(id)?.metrics;
  const last = end.member(id)?.metrics;
  if (!first || !last || last.mono <= first.mono) return undefined;
  return { pairs: pairsBetween(start, end, id), seconds: (last.mono - first.mono) / 1000 };
}

/** The last moment up to `start` whose page is older than that of `end`: a page that another daemon passed on stands in several samples. */
export function olderPage(start: Moment, end: Moment, id: string): Moment {
  const last = end.member(id)?.metrics;
  return (last?.relay && start.last((then) => (then.member(id)?.metrics?.mono ?? last.mono) < last.mono)) || start;
}

/** The first and the last page are enough, except around each restart. */
function pairsBetween(start: Moment, end: Moment, id: string): PagePair[] {
  const pairs: PagePair[] = [];
  let from = start;
  const extendTo = (to: Moment | undefined, restarted: boolean) => {
    const before = from.member(id)?.metrics;
    const after = to?.member(id)?.metrics;
    if (!before || !to || !after || to.sampleNumber <= from.sampleNumber) return;
    if (after.relay && after.mono === before.mono) return;
    pairs.push({ from: before.set, to: after.set, restarted });
    from = to;
  };
  const resets = end.memberChanges(id, 'reset');
  const first = start.member(id)?.metrics;
  if (first && startedAt(first.set) === undefined) {
    // Without a start time, only a falling counter reveals a restart, so each page is compared with the next.
    for (let number = start.sampleNumber + 1; number <= end.sampleNumber; number += 1)
      extendTo(
        end.earlier(number),
        resets.some(({ sampleNumber }) => sampleNumber === number),
      );
    return pairs;
  }
  const next = resets.findLastIndex(({ sampleNumber }) => sampleNumber <= start.sampleNumber) + 1;
  for (const { sampleNumber, value: lastBefore } of resets.slice(next)) {
    extendTo(end.earlier(lastBefore), false);
    extendTo(end.earlier(sampleNumber), true);
  }
  extendTo(end, false);
  return pairs;
}
