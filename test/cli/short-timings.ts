import type { Plugin } from 'esbuild';
import { timings } from '../../src/model/basics/timings.ts';

/** The product's long waits at a quarter of their length. */
export const shortTimings = Object.fromEntries(
  Object.entries(timings).map(([name, seconds]) => [name, Math.ceil(seconds / 4)]),
) as Readonly<Record<keyof typeof timings, number>>;

export const embedShortTimings: Plugin = {
  name: 'embed-short-timings',
  setup({ onLoad }) {
    onLoad({ filter: /\/src\/model\/basics\/timings\.ts$/ }, () => ({
      contents: `export const timings = ${JSON.stringify(shortTimings)};`,
    }));
  },
};
