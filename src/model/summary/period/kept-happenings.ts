import { compareSeverity } from '../../basics/severity.ts';
import type { Happening } from '../../view/happening.ts';

export type KeptHappening = Omit<Happening, 'events'>;

/** What happened in a period, oldest first, and for how much there was no room. */
export type KeptHappenings = { readonly happenings: readonly KeptHappening[]; readonly leftOut: number };

type HappeningKeeper = { add(told: readonly Happening[]): void; result(): KeptHappenings };

const mostForgotten = 500;

/** Takes the happenings of each view, and keeps those that later views have forgotten. What ended before wall ms `since` is left out. */
export function createKeptHappenings(since: number): HappeningKeeper {
  let latest: readonly Happening[] = [];
  let forgotten: KeptHappening[] = [];
  let leftOut = 0;
  const isInside = ({ endedAt = since }: KeptHappening): boolean => endedAt >= since;
  return {
    add(told) {
      if (told === latest) return;
      const ids = new Set(told.map(({ id }) => id));
      const gone = latest.filter((one) => !ids.has(one.id) && isInside(one) && !isToldOtherwise(one, told));
      latest = told;
      if (gone.length === 0) return;
      const all = [...forgotten, ...gone.map(({ events, ...kept }) => kept)];
      forgotten = all.sort((a, b) => compareSeverity(a.severity, b.severity) || b.at - a.at).slice(0, mostForgotten);
      leftOut += all.length - forgotten.length;
    },
    result() {
      const byId = new Map([...forgotten, ...latest.filter(isInside).toReversed()].map((one) => [one.id, one]));
      return { happenings: [...byId.values()].sort((a, b) => a.at - b.at), leftOut };
    },
  };
}

/** A line also goes when it becomes a part of another one. */
const isToldOtherwise = ({ endedAt, events }: Happening, told: readonly Happening[]): boolean =>
  endedAt === undefined || told.some((other) => other.events.some((event) => events.includes(event)));
