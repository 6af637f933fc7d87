import { status } from '../recipe.ts';
import type { MetricEntry } from './entry.ts';

/** What etcdoc measures itself. */
export const probeMetrics = {
  statusRttSeconds: {
    title: 'Status latency',
    unit: 'seconds',
    recipe: status('rttSeconds'),
    help: 'Response time of the Status call, as seen from etcdoc.',
  },
  linearizableReadSeconds: {
    title: 'linearizable read',
    isIncomparable: true,
    unit: 'seconds',
    recipe: { kind: 'linearizable' },
    levels: { warning: 0.5, critical: 2 },
    judgedBy: 'linearizable-read',
    help: 'Latency of a linearizable read. It is probed less often than the other metrics.',
  },
} as const satisfies Record<string, MetricEntry>;
