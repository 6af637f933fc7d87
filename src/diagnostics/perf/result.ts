import type { LoadSize } from '../../model/basics/diagnostic.ts';
import { formatCount, formatSeconds, formatValue, plural } from '../../model/basics/format.ts';
import { type MetricId, registry } from '../../model/metrics/registry.ts';
import { boundsOf } from '../../model/metrics/thresholds.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { Conclusion } from '../diagnostic.ts';
import { quantile } from '../quantile.ts';
import { type LoadOutcome, loads } from './load.ts';

export type PerfEvidence = {
  readonly size: LoadSize;
  readonly outcome: LoadOutcome;
  readonly before: ClusterView;
  readonly during: ClusterView;
  /** The cores that etcdoc itself used. */
  readonly clientCores: number;
  /** Why the load was ended before its time. */
  readonly stopped: string | undefined;
  /** Which keys could not be removed. */
  readonly left: string | undefined;
};

/** The bounds of `etcdctl check perf`: the part of the load that must be reached, the slowest put, and how much they differ. */
const leastReached = 0.9;
const slowestSeconds = 0.5;
const mostDeviation = 0.1;

const compared = ['walFsyncP99', 'backendCommitP99', 'peerRttP99', 'cpuCores'] as const satisfies readonly MetricId[];

/** The verdict by the rules of `etcdctl check perf`, and what was the limit. */
export function concludePerf(evidence: PerfEvidence): Conclusion {
  const { size, outcome, before, during, clientCores, stopped, left } = evidence;
  const { latencies, errors, seconds } = outcome;
  const wanted = loads[size].perSecond;
  const perSecond = latencies.length / seconds;
  const [p50, p99, slowest] = [0.5, 0.99, 1].map((part) => quantile(latencies, part));
  const failed = [...errors.values()].reduce((sum, count) => sum + count, 0);
  const complaints = [
    stopped === undefined ? undefined : `stopped early, ${stopped}`,
    failed === 0 ? undefined : `${formatCount(failed)} ${plural(failed, 'put')} failed`,
    perSecond > wanted * leastReached ? undefined : 'throughput is too low',
    (slowest ?? 0) <= slowestSeconds ? undefined : `the slowest took ${formatSeconds(slowest ?? 0)}`,
    deviation(latencies) <= mostDeviation ? undefined : 'the standard deviation exceeds 100 ms',
  ].filter((text) => text !== undefined);
  const passes = complaints.length === 0;
  const limit = passes ? undefined : limitOf(during, clientCores);
  const time = (value: number | undefined) => (value === undefined ? '-' : formatSeconds(value));
  const reached = `${formatCount(Math.round(perSecond))} of ${formatCount(wanted)} writes/s, p50 ${time(p50)}, p99 ${time(p99)}`;
  return {
    verdict: passes ? (left === undefined ? 'ok' : 'warning') : 'critical',
    summary: `${passes ? 'PASS' : 'FAIL'} for load ${size}: ${[reached, ...complaints].join('; ')}`,
    table: {
      columns: ['MEMBER', 'FSYNC P99', 'COMMIT P99', 'PEER RTT', 'CPU CORES'],
      rows: during.members.map(({ id, label, readings }) => {
        const earlier = before.members.find((member) => member.id === id)?.readings;
        const cell = (metric: MetricId) => changeText(metric, earlier?.[metric].value, readings[metric].value);
        return [label, ...compared.map(cell)];
      }),
    },
    notes: [
      left ?? 'All test keys were deleted.',
      passes
        ? 'No bottleneck was reached: the cluster handled the whole load.'
        : `The bottleneck was ${limit?.text ?? "not visible in etcd's metrics; check the hosts and the network"}.`,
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
      limit: limit ?? null,
      stopped: stopped ?? null,
      left: left ?? null,
    },
  };
}

function deviation(values: Float64Array): number {
  const mean = values.reduce((sum, value) => sum + value, 0) / (values.length || 1);
  return Math.sqrt(values.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (values.length || 1));
}

function changeText(metric: MetricId, before: number | undefined, during: number | undefined): string {
  const text = (value: number | undefined) => (value === undefined ? '-' : formatValue(value, registry[metric].unit));
  return before === undefined ? text(during) : `${text(during)} (${text(before)})`;
}

/** What may keep members from writing faster, with the name of it. */
const limits = {
  walFsyncP99: 'the disk',
  backendCommitP99: 'the backend commits',
  peerRttP99: 'the peer network',
} as const;

type LimitId = keyof typeof limits | 'client' | 'cpu';

export type Limit = { readonly id: LimitId; readonly member?: string | undefined; readonly text: string };

/** From this part of a core on etcdoc itself, which works on one, keeps the load from being larger. */
const busyClient = 0.85;
const busyMember = 0.9;

/**
 * What kept the cluster from taking a load: what is furthest beyond its bound while the load ran. `clientCores` is what etcdoc itself used.
 * Undefined when nothing that is measured tells.
 */
export function limitOf(during: ClusterView, clientCores: number): Limit | undefined {
  if (clientCores >= busyClient)
    return { id: 'client', text: 'the host that runs etcdoc, which could not send faster' };
  const slow = during.members.flatMap(({ label, readings }) =>
    (Object.keys(limits) as (keyof typeof limits)[]).flatMap((id) => {
      const { value } = readings[id];
      const bound = boundsOf(during, id)?.warning;
      if (value === undefined || bound === undefined || value < bound) return [];
      return [{ id, label, value, times: value / bound }];
    }),
  );
  const [worst] = slow.toSorted((a, b) => b.times - a.times);
  if (worst !== undefined) {
    const { id, label, value } = worst;
    return { id, member: label, text: `${limits[id]} of ${label} (p99 ${formatValue(value, registry[id].unit)})` };
  }
  const [busiest] = during.members.toSorted((a, b) => coresOf(b) - coresOf(a));
  if (busiest === undefined || coresOf(busiest) < busyMember) return undefined;
  const { label } = busiest;
  return {
    id: 'cpu',
    member: label,
    text: `possibly the CPU of ${label} (${coresOf(busiest).toFixed(1)} cores in use)`,
  };
}

const coresOf = ({ readings }: ClusterView['members'][number]) => readings.cpuCores.value ?? 0;
