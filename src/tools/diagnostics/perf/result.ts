import type { LoadSize } from '../../../model/core/diagnostic.ts';
import { type MetricId, metricRegistry } from '../../../model/metrics/registry.ts';
import { getMetricLevels } from '../../../model/metrics/thresholds.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { formatCount, formatSeconds, formatValue, orDash, plural } from '../../../util/format.ts';
import { pickQuantile, sum } from '../../../util/math.ts';
import type { Conclusion } from '../diagnostic.ts';
import { type LoadOutcome, perfLoads } from './load.ts';

export type PerfEvidence = {
  readonly size: LoadSize;
  readonly outcome: LoadOutcome;
  readonly before: ClusterView;
  readonly during: ClusterView;
  /** The cores that etcdoc itself used. */
  readonly clientCores: number;
  readonly stopReason: string | undefined;
  /** A message about keys that could not be deleted. */
  readonly cleanupError: string | undefined;
};

export type PerfData = {
  readonly load: LoadSize;
  readonly passes: boolean;
  readonly seconds: number;
  readonly writesPerSecond: number;
  readonly p50Seconds: number | null;
  readonly p99Seconds: number | null;
  readonly slowestSeconds: number | null;
  /** The number of failed puts by error message. */
  readonly errors: Readonly<Record<string, number>>;
  readonly limit: NonNullable<ReturnType<typeof findBottleneck>> | null;
  readonly stopped: string | null;
  /** A message about keys that could not be deleted. */
  readonly left: string | null;
};

/** The pass criteria of `etcdctl check perf`. */
const minThroughputRatio = 0.9;
const maxLatencySeconds = 0.5;
const maxStdDevSeconds = 0.1;

const comparedMetrics = [
  'walFsyncP99',
  'backendCommitP99',
  'peerRttP99',
  'cpuCores',
] as const satisfies readonly MetricId[];

export function concludePerf(evidence: PerfEvidence): Conclusion<PerfData> {
  const { size, outcome, before, during, clientCores, stopReason, cleanupError } = evidence;
  const { latencies, errors, seconds } = outcome;
  const target = perfLoads[size].perSecond;
  const perSecond = latencies.length / seconds;
  const [p50, p99, slowest] = [0.5, 0.99, 1].map((fraction) => pickQuantile(latencies, fraction));
  const failures = listFailures(evidence, perSecond, slowest);
  const passes = failures.length === 0;
  const bottleneck = passes ? undefined : findBottleneck(during, clientCores);
  const measured = `${formatCount(Math.round(perSecond))} of ${formatCount(target)} writes/s, p50 ${orDash(p50, formatSeconds)}, p99 ${orDash(p99, formatSeconds)}`;
  return {
    level: decideVerdict(passes, cleanupError === undefined),
    headline: `${passes ? 'PASS' : 'FAIL'} for load ${size}: ${[measured, ...failures].join('; ')}`,
    table: {
      columns: ['MEMBER', 'FSYNC P99', 'COMMIT P99', 'PEER RTT', 'CPU CORES'],
      rows: during.members.map(({ id, label, readings }) => {
        const earlier = before.members.find((member) => member.id === id)?.readings;
        const toCell = (metric: MetricId) => formatChange(metric, earlier?.[metric].value, readings[metric].value);
        return [label, ...comparedMetrics.map(toCell)];
      }),
    },
    steps: [
      cleanupError ?? 'All test keys were deleted.',
      passes
        ? 'No bottleneck was reached: the cluster handled the whole load.'
        : `The bottleneck was ${bottleneck?.text ?? "not visible in etcd's metrics; check the hosts and the network"}.`,
      ...[...errors].map(([text, count]) => `${formatCount(count)} times: ${text}`),
      'The table shows the members under load, with the earlier values in brackets.',
    ],
    data: {
      load: size,
      passes,
      seconds,
      writesPerSecond: perSecond,
      p50Seconds: p50 ?? null,
      p99Seconds: p99 ?? null,
      slowestSeconds: slowest ?? null,
      errors: Object.fromEntries(errors),
      limit: bottleneck ?? null,
      stopped: stopReason ?? null,
      left: cleanupError ?? null,
    },
  };
}

function listFailures({ size, outcome, stopReason }: PerfEvidence, perSecond: number, slowest = 0): string[] {
  const failed = sum([...outcome.errors.values()]);
  return [
    stopReason === undefined ? undefined : `stopped early, ${stopReason}`,
    failed === 0 ? undefined : `${formatCount(failed)} ${plural(failed, 'put')} failed`,
    perSecond > perfLoads[size].perSecond * minThroughputRatio ? undefined : 'throughput is too low',
    slowest <= maxLatencySeconds ? undefined : `the slowest took ${formatSeconds(slowest)}`,
    computeStdDev(outcome.latencies) <= maxStdDevSeconds ? undefined : 'the standard deviation exceeds 100 ms',
  ].filter((text) => text !== undefined);
}

function computeStdDev(values: Float64Array): number {
  const mean = values.reduce((total, value) => total + value, 0) / (values.length || 1);
  return Math.sqrt(values.reduce((total, value) => total + (value - mean) ** 2, 0) / (values.length || 1));
}

function formatChange(metric: MetricId, before: number | undefined, during: number | undefined): string {
  const format = (value: number | undefined) =>
    value === undefined ? '-' : formatValue(value, metricRegistry[metric].unit);
  return before === undefined ? format(during) : `${format(during)} (${format(before)})`;
}

const bottleneckLabels = {
  walFsyncP99: 'the disk',
  backendCommitP99: 'the backend commits',
  peerRttP99: 'the peer network',
} as const;

type BottleneckId = keyof typeof bottleneckLabels | 'client' | 'cpu';

export type Bottleneck = { readonly id: BottleneckId; readonly member?: string | undefined; readonly text: string };

/** etcdoc runs on one core, so from this usage on it limits the load itself. */
const busyClientCores = 0.85;
const busyMemberCores = 0.9;

/** Picks the metric that exceeded its threshold most. Returns undefined if no metric shows a bottleneck. */
export function findBottleneck(during: ClusterView, clientCores: number): Bottleneck | undefined {
  if (clientCores >= busyClientCores)
    return { id: 'client', text: 'the host that runs etcdoc, which could not send faster' };
  const slow = during.members.flatMap(({ label, readings }) =>
    (Object.keys(bottleneckLabels) as (keyof typeof bottleneckLabels)[]).flatMap((id) => {
      const { value } = readings[id];
      const threshold = getMetricLevels(during, id)?.warning;
      if (value === undefined || threshold === undefined || value < threshold) return [];
      return [{ id, label, value, ratio: value / threshold }];
    }),
  );
  const [worst] = slow.toSorted((a, b) => b.ratio - a.ratio);
  if (worst !== undefined) {
    const { id, label, value } = worst;
    const p99 = formatValue(value, metricRegistry[id].unit);
    return { id, member: label, text: `${bottleneckLabels[id]} of ${label} (p99 ${p99})` };
  }
  const [busiest] = during.members.toSorted((a, b) => getCores(b) - getCores(a));
  if (busiest === undefined || getCores(busiest) < busyMemberCores) return undefined;
  const { label } = busiest;
  const cores = getCores(busiest).toFixed(1);
  return { id: 'cpu', member: label, text: `possibly the CPU of ${label} (${cores} cores in use)` };
}

const getCores = ({ readings }: ClusterView['members'][number]) => readings.cpuCores.value ?? 0;

function decideVerdict(passes: boolean, isCleanedUp: boolean): 'critical' | 'ok' | 'warning' {
  if (!passes) return 'critical';
  return isCleanedUp ? 'ok' : 'warning';
}
