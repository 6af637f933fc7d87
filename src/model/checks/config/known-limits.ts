import { formatBytes, formatInteger } from '../../../util/format.ts';
import type { Check } from '../check.ts';

// These findings are only info, because etcd works beyond the limits and some clusters exceed them on purpose.

/** etcd logs a warning at startup if the quota is larger. */
const maxQuotaBytes = 8 * 2 ** 30;

export const largeQuotaCheck: Check = {
  id: 'large-quota',
  title: 'quota above 8 GiB',
  alertText: 'the quota is above the recommended 8 GiB',
  alertRemedy: 'Check that the host has enough memory for a database of that size.',
  runbook: 'database-full',
  inputs: 'quotaBytes',
  metric: 'quotaBytes',
  evaluateMember: ({ readings: { quotaBytes } }) => {
    const { value = 0 } = quotaBytes;
    if (value <= maxQuotaBytes) return undefined;
    return {
      severity: 'info',
      value,
      threshold: maxQuotaBytes,
      unit: 'bytes',
      text: `quota is ${formatBytes(value)}; etcd recommends at most ${formatBytes(maxQuotaBytes)}`,
      remedy:
        'Keep the database below 8 GiB if you can. A larger one needs more memory, and takes longer to start, defragment and send to a new member.',
      source: 'etcd documentation, system limits',
    };
  },
};

const maxWatchers = 50_000;
/** The same ratio as for quota usage. */
const nearRatio = 0.8;

export const manyWatchersCheck: Check = {
  id: 'many-watchers',
  title: 'near 50,000 watchers',
  alertText: 'the member has close to 50,000 watchers or more',
  alertRemedy: 'Run etcdoc diagnose clients on its host to list the clients.',
  runbook: 'leaks',
  diagnostic: 'clients',
  inputs: 'watchers',
  metric: 'watchers',
  clearSeconds: 60,
  evaluateMember: ({ readings: { watchers } }) => {
    const { value = 0 } = watchers;
    if (value < nearRatio * maxWatchers) return undefined;
    return {
      severity: 'info',
      value,
      threshold: nearRatio * maxWatchers,
      unit: 'count',
      text: `${formatInteger(value)} watchers; about ${formatInteger(maxWatchers)} are known to work well`,
      remedy:
        'Look for a client that opens watches and never closes them. One prefix watch replaces many key watches, and etcd grpc-proxy merges identical ones.',
      source: 'a rule of thumb for two CPUs, from the talk "Debugging etcd" (KubeCon 2018)',
    };
  },
};
