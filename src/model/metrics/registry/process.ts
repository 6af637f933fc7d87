import { inEtcdArg } from '../../core/step.ts';
import { gauge, rate, ratio, timeSince } from '../query.ts';
import type { MetricEntry } from './entry.ts';

export const processMetrics = {
  cpuCores: {
    title: 'CPU',
    unit: 'cores',
    query: rate('process_cpu_seconds_total'),
    column: { header: 'cpu', width: 5, weight: 62 },
    help: 'CPU use of the etcd process in cores. The screen shows one core as 100%.',
  },
  residentBytes: {
    title: 'resident memory',
    leak: {
      minGrowth: 256 * 2 ** 20,
      minSeconds: 60,
      likelyCause: 'large writes accumulate in the raft log',
      remedy: `If the writes are large, lower --snapshot-count ${inEtcdArg}: etcd keeps those entries in memory. Otherwise look for large reads`,
      diagnostic: 'writers',
    },
    unit: 'bytes',
    query: gauge('process_resident_memory_bytes'),
    column: { header: 'memory', width: 6, weight: 61 },
    help: 'Resident memory. The memory-mapped database makes it a multiple of the data in use.',
  },
  openFdsRatio: {
    title: 'file descriptors used',
    unit: 'ratio',
    query: ratio(gauge('process_open_fds'), gauge('process_max_fds')),
    column: { header: 'files', width: 5, weight: 18 },
    levels: { warning: 0.8, critical: 0.95 },
    check: {
      id: 'fd-usage',
      alertText: 'the member is running out of file descriptors',
      runbook: 'host-resources',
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
    query: timeSince('process_start_time_seconds'),
    column: { header: 'up', width: 6, weight: 48, format: 'duration' },
    help: 'Time since the process started.',
  },
} as const satisfies Record<string, MetricEntry>;

/** Resources that clients hold in etcd. The most specific come first, because their leaks also raise the later ones. */
export const resourceMetrics = {
  pendingEvents: {
    title: 'pending watch events',
    unit: 'count',
    query: gauge('etcd_debugging_mvcc_pending_events_total'),
    leak: {
      minGrowth: 5000,
      likelyCause: 'a client has stopped reading its watches',
      remedy: 'Change that client to read or cancel its watches',
      diagnostic: 'clients',
    },
    help: 'Events that wait to be sent to watchers.',
  },
  watchStreams: {
    title: 'watch streams',
    unit: 'count',
    query: gauge('etcd_debugging_mvcc_watch_stream_total'),
    leak: {
      minGrowth: 200,
      likelyCause: 'a client opens watch streams and never closes them',
      remedy: 'Change that client to close or share its watch streams',
      diagnostic: 'clients',
    },
    help: 'Open watch streams. One stream can carry many watchers.',
  },
  openFds: {
    title: 'open file descriptors',
    unit: 'count',
    query: gauge('process_open_fds'),
    leak: {
      minGrowth: 200,
      likelyCause: 'a client opens connections and never closes them',
      remedy: 'Change that client to reuse one connection',
      diagnostic: 'clients',
    },
    help: 'Open files and connections of the etcd process.',
  },
  openReads: {
    title: 'open read transactions',
    unit: 'count',
    query: gauge('etcd_mvcc_db_open_read_transactions'),
    leak: {
      minGrowth: 6,
      likelyCause: 'snapshot downloads or large reads do not finish',
      remedy: 'Stop the stuck backup or read: it keeps etcd from reusing free database pages',
      diagnostic: 'clients',
    },
    help: 'Open read transactions of the database.',
  },
  goroutines: {
    title: 'goroutines',
    unit: 'count',
    query: gauge('go_goroutines'),
    leak: {
      minGrowth: 2000,
      likelyCause: 'requests or streams start but never finish',
      remedy: 'Find the client that opens them, and give its requests a timeout',
      diagnostic: 'clients',
    },
    help: 'Goroutines of the etcd process.',
  },
} as const satisfies Record<string, MetricEntry>;
