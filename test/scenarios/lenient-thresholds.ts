import type { MetricId } from '../../src/model/metrics/registry.ts';
import type { Thresholds } from '../../src/model/metrics/thresholds.ts';

const unreachable = { warning: 1e9, critical: 1e9 };

/** These metrics stay high for minutes after a fault, or rise on a busy machine. Other tests cover their alerts. */
const noisyMetrics = [
  'slowApplyPerSecond',
  'slowReadIndexPerSecond',
  'heartbeatFailuresPerSecond',
  'proposalsFailedPerSecond',
  'proposalsPending',
  'grpcFailedRatio',
  'grpcP99',
  'linearizableReadSeconds',
] as const satisfies readonly MetricId[];

/** Thresholds that a slow disk or busy CPU on the test machine stays below, but injected faults exceed. */
export const lenientThresholds: Thresholds = {
  metrics: {
    ...Object.fromEntries(noisyMetrics.map((metric) => [metric, unreachable])),
    walFsyncP99: { warning: 0.128, critical: 5 },
    backendCommitP99: { warning: 0.128, critical: 5 },
    peerRttP99: { warning: 1, critical: 5 },
  },
  // A busy machine causes unplanned elections, whose findings last for minutes.
  checks: { 'leader-changes': unreachable, 'leader-lost': false },
};
