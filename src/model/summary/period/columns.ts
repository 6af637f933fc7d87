import type { Moment } from '../../history/moment.ts';

/** The samples of one column of a chart: the wall ms of the first and the last, and the highest value of each series that has one. */
export type Column = {
  readonly at: number;
  readonly lastAt: number;
  readonly followsGap: boolean;
  readonly values: ReadonlyMap<string, number>;
};

export const mostColumns = 700;

type Columns = { add(moment: Moment, values: Column['values']): void; result(): readonly Column[] };

/** Keeps the values of any number of samples in a limited number of columns: when there are too many, they become twice as wide. */
export function createColumns(): Columns {
  let columns: Column[] = [];
  let widthMs = 250;
  let followsGap = false;
  const append = (column: Column): void => {
    const last = columns.at(-1);
    if (last && Math.floor(last.at / widthMs) === Math.floor(column.at / widthMs))
      columns.splice(-1, 1, joined(last, column));
    else columns.push(column);
  };
  return {
    add({ at, before }, values) {
      followsGap ||= before === undefined;
      // After the clock was set back, the time that comes again is drawn already.
      if (at < (columns.at(-1)?.lastAt ?? at)) return;
      append({ at, lastAt: at, followsGap, values });
      followsGap = false;
      while (columns.length > mostColumns) {
        const narrow = columns;
        columns = [];
        widthMs *= 2;
        narrow.forEach(append);
      }
    },
    result: () => [...columns],
  };
}

function joined(first: Column, second: Column): Column {
  const values = new Map(first.values);
  for (const [key, value] of second.values) values.set(key, Math.max(value, values.get(key) ?? value));
  return { at: first.at, lastAt: second.lastAt, followsGap: first.followsGap || second.followsGap, values };
}
