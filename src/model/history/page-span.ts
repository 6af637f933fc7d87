import { hasLabels, type LabelFilter } from '../sample/metric-set.ts';
import { getStartTime } from './episodes/process-start.ts';
import type { PagePair } from './increase.ts';
import { computeIncrease } from './increase.ts';
import type { Moment } from './moment.ts';

/** A member's metrics pages over a window, as one or more pairs to compare. The window is split at each restart. */
export type PageSpan = {
  readonly pairs: readonly PagePair[];
  /** Monotonic seconds from the first page to the last. */
  readonly seconds: number;
};

/** Covers the last `seconds`, and at least the previous page. Returns undefined without two pages since a gap. */
export function getPageSpan(moment: Moment, id: string, seconds: number): PageSpan | undefined {
  if (!moment.member(id)?.metrics) return undefined;
  const hasPage = (past: Moment) => past.member(id)?.metrics !== undefined;
  const first = moment.findFirst(hasPage, seconds + moment.sample.intervalSeconds / 2);
  const start = first === moment ? moment.previous?.findLast(hasPage) : first;
  return start && getPageSpanBetween(findOlderPage(start, moment, id), moment, id);
}

/** Returns undefined unless both moments have a page and the second page is newer. */
export function getPageSpanBetween(start: Moment, end: Moment, id: string): PageSpan | undefined {
  const first = start.member(id)?.metrics;
  const last = end.member(id)?.metrics;
  if (!first || !last || last.mono <= first.mono) return undefined;
  return { pairs: listPairs(start, end, id), seconds: (last.mono - first.mono) / 1000 };
}

/** Returns the last moment up to `start` with an older page than `end`. A relayed page appears in several samples. */
export function findOlderPage(start: Moment, end: Moment, id: string): Moment {
  const last = end.member(id)?.metrics;
  return (last?.relay && start.findLast((past) => (past.member(id)?.metrics?.mono ?? last.mono) < last.mono)) || start;
}

/** The first and the last page are enough, except around each restart. */
function listPairs(start: Moment, end: Moment, id: string): PagePair[] {
  const pairs: PagePair[] = [];
  let from = start;
  const extendTo = (to: Moment | undefined, { restarted }: Pick<PagePair, 'restarted'>) => {
    const before = from.member(id)?.metrics;
    const after = to?.member(id)?.metrics;
    if (!before || !to || !after || to.sampleNumber <= from.sampleNumber) return;
    if (after.relay && after.mono === before.mono) return;
    const ownReads = [from.member(id)?.ownReads, to.member(id)?.ownReads] as const;
    pairs.push({ from: before.set, to: after.set, restarted, ownReads });
    from = to;
  };
  const resets = end.memberChanges(id, 'reset');
  const first = start.member(id)?.metrics;
  if (first && getStartTime(first.set) === undefined) {
    // Without a start time, only a falling counter reveals a restart, so each page is compared with the next.
    for (let number = start.sampleNumber + 1; number <= end.sampleNumber; number += 1) {
      const restarted = resets.some(({ sampleNumber }) => sampleNumber === number);
      extendTo(end.earlier(number), { restarted });
    }
    return pairs;
  }
  const next = resets.findLastIndex(({ sampleNumber }) => sampleNumber <= start.sampleNumber) + 1;
  for (const { sampleNumber, value: lastBefore } of resets.slice(next)) {
    extendTo(end.earlier(lastBefore), { restarted: false });
    extendTo(end.earlier(sampleNumber), { restarted: true });
  }
  extendTo(end, { restarted: false });
  return pairs;
}

/** Sums the increase of a counter family over a span. An unknown increase counts as 0. */
export const sumIncrease = (span: PageSpan | undefined, family: string, where?: LabelFilter): number =>
  span?.pairs.reduce((sum, pair) => sum + (computeIncrease(pair, family, where) ?? 0), 0) ?? 0;

/** How much a counter grew for each value of a label, largest first. Values that did not grow are left out. */
export function rankIncreases(
  span: PageSpan | undefined,
  family: string,
  label: string,
  where?: LabelFilter,
): readonly { readonly name: string; readonly count: number }[] {
  const series = span?.pairs.at(-1)?.to.shape.families.get(family) ?? [];
  const names = new Set(series.flatMap(({ labels }) => (hasLabels(labels, where) ? (labels[label] ?? []) : [])));
  return [...names]
    .map((name) => ({ name, count: sumIncrease(span, family, { ...where, [label]: name }) }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count);
}
