import { formatBytes, formatInteger } from '../basics/format.ts';
import type { Check } from './check.ts';

// etcd works beyond these limits, and some clusters pass them on purpose: so they are information.

/** etcd writes a warning at its start when the quota is larger. */
const largestQuotaBytes = 8 * 2 ** 30;

export const largeQuotaCheck: Check = {
  id: 'large-quota',
  title: 'quota above 8 GiB',
  reads: 'quotaBytes',
  metric: 'quotaBytes',
  ofMember: ({ readings: { quotaBytes } }) => {
    const { value = 0 } = quotaBytes;
    if (value <= largestQuotaBytes) return undefined;
    return {
      severity: 'info',
      value,
      threshold: largestQuotaBytes,
      unit: 'bytes',
      text: `quota is ${formatBytes(value)}; etcd recommends at most ${formatBytes(largestQuotaBytes)}`,
      remedy:
        'Keep the database below 8 GiB if you can. A larger one needs more memory, and takes longer to start, defragment and send to a new member.',
      source: 'etcd documentation, system limits',
    };
  },
};

const mostWatchers = 50_000;
/** As for the quota. */
const nearRatio = 0.8;

export const manyWatchersCheck: Check = {
  id: 'many-watchers',
  title: 'near 50,000 watchers',
  diagnostic: 'clients',
  reads: 'watchers',
  metric: 'watchers',
  clearSeconds: 60,
  ofMember: ({ readings: { watchers } }) => {
    const { value = 0 } = watchers;
    if (value < nearRatio * mostWatchers) return undefined;
    return {
      severity: 'info',
      value,
      threshold: nearRatio * mostWatchers,
      unit: 'count',
      text: `${formatInteger(value)} watchers; about ${formatInteger(mostWatchers)} are known to work well`,
      remedy:
        'Look for a client that opens watches and never closes them. One prefix watch replaces many key watches, and etcd grpc-proxy merges identical ones.',
      source: 'a rule of thumb for two CPUs, from the talk "Debugging etcd" (KubeCon 2018)',
    };
  },
};
