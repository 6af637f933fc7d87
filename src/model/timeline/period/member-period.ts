import { findLastRestart, findOngoingEpisode, isDowntime } from '../../history/episodes/episodes.ts';
import { getScrapeTime, hasRestartedBetween } from '../../history/episodes/process-start.ts';
import type { BucketIncrease } from '../../history/increase.ts';
import type { Moment } from '../../history/moment.ts';
import { getPageSpanBetween } from '../../history/page-span.ts';
import { shiftTimes } from '../../history/store/elapsed-time.ts';
import { evaluateQuery } from '../../metrics/evaluate-query.ts';
import { listSubqueries } from '../../metrics/query.ts';
import { type MetricId, metricRegistry } from '../../metrics/registry.ts';
import { getUniqueLabel, hasResponded, isUnobservable, isUnstarted } from '../../sample/access.ts';
import type { MetricSet } from '../../sample/metric-set.ts';
import type { MemberSample } from '../../sample/sample.ts';
import type { ClusterView } from '../../view/view.ts';
import { createSpanTracker, type SpanSummary } from './spans.ts';

/** A report lists the worst value of these metrics. */
export const latencyMetrics: readonly MetricId[] = [
  'walFsyncP99',
  'backendCommitP99',
  'peerRttP99',
  'linearizableReadSeconds',
  'grpcP99',
];

export const chartMetrics: readonly MetricId[] = ['writesPerSecond', 'walFsyncP99', 'backendCommitP99', 'dbSizeBytes'];

/** The charts of these metrics are heatmaps. */
export const heatmapMetrics: readonly MetricId[] = ['walFsyncP99', 'backendCommitP99'];

/** The failures that a report counts, with the noun for each. */
export const failureMetrics: ReadonlyMap<MetricId, string> = new Map([
  ['proposalsFailedPerSecond', 'proposal'],
  ['grpcFailedRatio', 'request'],
]);

/** The values of the series `state`. A column with several samples shows the highest. */
export const periodStateValues = { up: 0, leader: 1, down: 2 } as const;

export const toMemberSeriesKey = (memberId: string, series: MetricId | 'state'): string => `${series} ${memberId}`;

/** One member's statistics over a period. Metrics that it never reported have no entry. */
export type MemberPeriod = {
  readonly id: string;
  readonly label: string;
  /** Undefined if the member could never be queried. */
  readonly downtime: SpanSummary | undefined;
  readonly restarts: number;
  readonly worst: ReadonlyMap<MetricId, { readonly value: number; readonly at: number }>;
  readonly failures: ReadonlyMap<MetricId, number>;
};

/** A member's series at one moment, by key. A histogram has the operations since the previous sample. */
type MemberSeries = {
  readonly values: readonly [string, number][];
  readonly histograms: readonly [string, BucketIncrease][];
};

export type MemberAggregator = {
  add(moment: Moment, view: ClusterView): MemberSeries;
  shiftClock(ms: number): void;
  result(): MemberPeriod;
};

const trackedMetrics: ReadonlySet<MetricId> = new Set([...latencyMetrics, ...chartMetrics]);

export function createMemberPeriod(id: string): MemberAggregator {
  const downtime = createSpanTracker();
  const worst = new Map<MetricId, { value: number; at: number }>();
  const failures = new Map<MetricId, number>();
  let label = '';
  let wasQueried = false;
  let restarts = 0;
  let lastScrape: { readonly set: MetricSet; readonly at: number } | undefined;

  /** Compares consecutive metrics pages however far apart, so that failures during a gap are counted too. */
  function countFailures(moment: Moment, member: MemberSample): void {
    if (!member.metrics) return;
    const [before, to] = [lastScrape, member.metrics.set];
    lastScrape = { set: to, at: getScrapeTime(moment.sample, member.metrics) };
    if (!before) return;
    const span = {
      pairs: [{ from: before.set, to, restarted: hasRestartedBetween(before.set, to, before.at) }],
      seconds: 1,
    };
    for (const metric of failureMetrics.keys()) {
      const { query } = metricRegistry[metric];
      const { events } = evaluateQuery(listSubqueries(query)[0] ?? query, { moment, member, pageSpan: () => span });
      if (events !== undefined) failures.set(metric, (failures.get(metric) ?? 0) + events);
    }
  }

  function readValues({ at, members }: ClusterView): [string, number][] {
    const readings = members.find((member) => member.id === id)?.readings;
    return [...trackedMetrics].flatMap((metric): [string, number][] => {
      const value = readings?.[metric].value;
      if (value === undefined || !Number.isFinite(value)) return [];
      if (value > (worst.get(metric)?.value ?? -1)) worst.set(metric, { value, at });
      return [[toMemberSeriesKey(id, metric), value]];
    });
  }

  return {
    shiftClock(ms) {
      lastScrape &&= shiftTimes(lastScrape, ms);
      for (const [metric, peak] of worst) worst.set(metric, shiftTimes(peak, ms));
    },
    add(moment, view) {
      const member = moment.member(id);
      const state = member && getPeriodState(moment, member);
      downtime.add(moment, state && state === 'down');
      if (member) label = getUniqueLabel(moment.sample.members, member);
      if (!member || !state) return { values: [], histograms: [] };
      wasQueried = true;
      if (findLastRestart(moment, id)?.sampleNumber === moment.sampleNumber) restarts += 1;
      countFailures(moment, member);
      const values: MemberSeries['values'] = [
        [toMemberSeriesKey(id, 'state'), periodStateValues[state]],
        ...readValues(view),
      ];
      return { values, histograms: readHistograms(moment, member) };
    },
    result: () => ({ id, label, downtime: wasQueried ? downtime.result() : undefined, restarts, worst, failures }),
  };
}

function readHistograms(moment: Moment, member: MemberSample): MemberSeries['histograms'] {
  const previous = moment.previous?.findLast((past) => past.member(member.id)?.metrics !== undefined);
  const span = previous && getPageSpanBetween(previous, moment, member.id);
  return heatmapMetrics.flatMap((metric): [string, BucketIncrease][] => {
    const { buckets } = evaluateQuery(metricRegistry[metric].query, { moment, member, pageSpan: () => span });
    return buckets ? [[toMemberSeriesKey(member.id, metric), buckets]] : [];
  });
}

/** Returns undefined if the member could not be queried. */
export function getPeriodState(moment: Moment, member: MemberSample): keyof typeof periodStateValues | undefined {
  if (isUnstarted(member) || isUnobservable(member)) return undefined;
  const episode = findOngoingEpisode(moment, member.id);
  if (!hasResponded(member) || (episode && isDowntime(episode))) return 'down';
  const leader = moment.changes('leader').at(-1)?.value;
  return leader?.state === 'leader' && leader.id === member.id ? 'leader' : 'up';
}
