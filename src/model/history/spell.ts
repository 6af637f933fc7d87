import type { Where } from '../sample/metric-set.ts';
import { hasLabels } from '../sample/metric-set.ts';
import { increaseOf } from './increase.ts';
import type { Moment } from './moment.ts';
import type { PageSpan } from './page-span.ts';

/** A time in which something happened again and again. */
export type Spell = {
  /** The sample before it first happened, and the one by which it last did. */
  readonly from: Moment;
  readonly to: Moment;
  /** Between how many pairs of samples it happened. */
  readonly steps: number;
  readonly longestPauseSeconds: number;
  /** Whether it may have begun earlier: it happened as far back as was looked. */
  readonly isOpen: boolean;
};

type Bounds = { readonly seconds: number; readonly pauseSeconds: number };

/** The last spell within `seconds`, without a pause of more than `pauseSeconds` in it or after it. */
export function lastSpell(
  moment: Moment,
  { seconds, pauseSeconds }: Bounds,
  happened: (from: Moment, to: Moment) => boolean,
): Spell | undefined {
  let spell: Spell | undefined;
  for (let to = moment, from = to.before; from !== undefined; to = from, from = to.before) {
    const pause = (spell?.from ?? moment).secondsSince(to);
    if (pause > pauseSeconds) return spell && { ...spell, isOpen: false };
    if (moment.secondsSince(to) > seconds) break;
    if (!happened(from, to)) continue;
    const longestPauseSeconds = spell === undefined ? 0 : Math.max(spell.longestPauseSeconds, pause);
    spell = { from, to: spell?.to ?? to, steps: (spell?.steps ?? 0) + 1, longestPauseSeconds, isOpen: true };
  }
  return spell && { ...spell, isOpen: spell.from.before === undefined || moment.secondsSince(spell.from) > seconds };
}

/** By how much counters grew over a span of pages; 0 where that is not known. */
export const grownIn = (span: PageSpan | undefined, family: string, where?: Where): number =>
  span?.pairs.reduce((sum, pair) => sum + (increaseOf(pair, family, where) ?? 0), 0) ?? 0;

/** How much a counter grew for each value of a label, largest first. Values that did not grow are left out. */
export function rankIncreases(
  span: PageSpan | undefined,
  family: string,
  label: string,
  where?: Where,
): readonly { readonly name: string; readonly count: number }[] {
  const series = span?.pairs.at(-1)?.to.shape.families.get(family) ?? [];
  const names = new Set(series.flatMap(({ labels }) => (hasLabels(labels, where) ? (labels[label] ?? []) : [])));
  return [...names]
    .map((name) => ({ name, count: grownIn(span, family, { ...where, [label]: name }) }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count);
}
