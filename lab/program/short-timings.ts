import type { Plugin } from 'esbuild';
import { timings } from '../../src/model/core/timings.ts';

/** The waits that tests would have to sit through. The other timings describe etcd, which does not get faster. */
const scaled = [
  'minVoterUptimeSeconds',
  'drainBlockerGraceSeconds',
  'idleClusterSeconds',
  'lockLeaseSeconds',
  'leaseOverdueSeconds',
  'growthWatchSeconds',
  'bundleSeconds',
] as const;

/** The timings of the test build, in which long waits take a quarter of the time. */
export const shortTimings: Readonly<Record<keyof typeof timings, number>> = {
  ...timings,
  ...Object.fromEntries(scaled.map((name) => [name, Math.ceil(timings[name] / 4)])),
};

export const embedShortTimings: Plugin = {
  name: 'embed-short-timings',
  setup({ onLoad, onEnd }) {
    let isEmbedded = false;
    onLoad({ filter: /\/src\/model\/core\/timings\.ts$/ }, () => {
      isEmbedded = true;
      return { contents: `export const timings = ${JSON.stringify(shortTimings)};` };
    });
    // With the real timings the tests would still pass, only much later.
    onEnd(() => ({ errors: isEmbedded ? [] : [{ text: 'timings.ts was not found: update the path in this plugin' }] }));
  },
};
