import { gauge, rate, ratio, since } from '../recipe.ts';
import type { MetricEntry } from './entry.ts';

/** The etcd process itself. */
export const processMetrics = {
  cpuCores: {
    title: 'CPU',
    unit: 'cores',
    recipe: rate('process_cpu_seconds_total'),
    column: { header: 'cpu', width: 5, weight: 62 },
    help: 'CPU seconds used per second.',
  },
  residentBytes: {
    title: 'resident memory',
    leak: {
      minGrowth: 256 * 2 ** 20,
      minSeconds: 60,
      suspect: 'large writes accumulate in the raft log',
      remedy:
        'If the writes are large, lower --snapshot-count: etcd keeps those entries in memory. Otherwise look for large reads',
      diagnostic: 'writers',
    },
    unit: 'bytes',
    recipe: gauge('process_resident_memory_bytes'),
    column: { header: 'memory', width: 6, weight: 61 },
    help: 'Resident memory. The memory-mapped database makes it a multiple of the data in use.',
  },
  openFdsRatio: {
    title: 'file descriptors used',
    unit: 'ratio',
    recipe: ratio(gauge('process_open_fds'), gauge('process_max_fds')),
    column: { header: 'files', width: 5, weight: 18 },
    levels: { warning: 0.8, critical: 0.95 },
    check: {
      id: 'fd-usage',
      diagnostic: 'clients',
      remedy: 'Raise the limit (LimitNOFILE), and look for clients that leak connections.',
      source: 'etcd metrics guide: at the limit etcd cannot create WAL files and panics',
      forSeconds: 10,
    },
    help: 'Open file descriptors as a share of the limit.',
  },
  uptimeSeconds: {
    title: 'uptime',
    isIncomparable: true,
    unit: 'seconds',
    recipe: since('process_start_time_seconds'),
    column: { header: 'up', width: 6, weight: 48, show: 'duration' },
    help: 'Time since the process started.',
  },
} as const satisfies Record<string, MetricEntry>;
