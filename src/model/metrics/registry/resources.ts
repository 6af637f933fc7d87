import { gauge } from '../recipe.ts';
import type { MetricEntry } from './entry.ts';

/** Resources that clients hold inside etcd. The most specific ones come first, because a leak of one also raises the later ones. */
export const resourceMetrics = {
  pendingEvents: {
    title: 'pending watch events',
    unit: 'count',
    recipe: gauge('etcd_debugging_mvcc_pending_events_total'),
    leak: {
      minGrowth: 5000,
      suspect: 'a client has stopped reading its watches',
      remedy: 'Restart that client, and change it to read or cancel its watches',
      diagnostic: 'clients',
    },
    help: 'Events that wait to be sent to watchers.',
  },
  watchStreams: {
    title: 'watch streams',
    unit: 'count',
    recipe: gauge('etcd_debugging_mvcc_watch_stream_total'),
    leak: {
      minGrowth: 200,
      suspect: 'a client opens watch streams and never closes them',
      remedy: 'Restart that client, and change it to close or share its watch streams',
      diagnostic: 'clients',
    },
    help: 'Open watch streams. One stream can carry many watchers.',
  },
  openFds: {
    title: 'open file descriptors',
    unit: 'count',
    recipe: gauge('process_open_fds'),
    leak: {
      minGrowth: 200,
      suspect: 'a client opens connections and never closes them',
      remedy: 'Restart that client, and change it to reuse one connection',
      diagnostic: 'clients',
    },
    help: 'Open files and connections of the etcd process.',
  },
  openReads: {
    title: 'open read transactions',
    unit: 'count',
    recipe: gauge('etcd_mvcc_db_open_read_transactions'),
    leak: {
      minGrowth: 6,
      suspect: 'snapshot downloads or large reads do not finish',
      remedy: 'Stop the stuck backup or read: it keeps etcd from reusing free database pages',
      diagnostic: 'clients',
    },
    help: 'Open read transactions of the database.',
  },
  goroutines: {
    title: 'goroutines',
    unit: 'count',
    recipe: gauge('go_goroutines'),
    leak: {
      minGrowth: 2000,
      suspect: 'requests or streams start but never finish',
      remedy: 'Restart the client that opens them, and give its requests a timeout',
      diagnostic: 'clients',
    },
    help: 'Goroutines of the etcd process.',
  },
} as const satisfies Record<string, MetricEntry>;
