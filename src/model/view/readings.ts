import { memoizeRecent } from '../../util/collections.ts';
import type { Reading } from '../core/reading.ts';
import { levelRank } from '../core/severity.ts';
import { getMetric, listCustomMetricIds, type Readings } from '../metrics/custom-metrics.ts';
import { evaluateRoundTrip } from '../metrics/evaluate-round-trip.ts';
import type { MetricContext } from '../metrics/evaluation.ts';
import { readLatency } from '../metrics/latency/read-latency.ts';
import { judgeRoundTrip, measureDistances } from '../metrics/latency/round-trips.ts';
import type { ClusterLatency } from '../metrics/latency/tracker.ts';
import { readMetric, withLevel } from '../metrics/read-metric.ts';
import { type MetricId, metricIds, metricRegistry } from '../metrics/registry.ts';
import { hasCustomWarning, type LevelsLookup, type Thresholds } from '../metrics/thresholds.ts';

export type ReadingOptions = {
  readonly getLevels: LevelsLookup;
  readonly thresholds?: Thresholds | undefined;
  /** Without it, latencies are compared only with their thresholds. */
  readonly latency?: ClusterLatency | undefined;
};

/** `readings` and `rtt` reflect the config file. Member states and gates use `read` and `links`, which do not. */
export type MemberReadings = {
  readonly readings: Readings;
  /** The RTT to each peer, as the member itself measures it. */
  readonly rtt: Readonly<Record<string, Reading>>;
  readonly read: (metric: MetricId) => Reading;
  readonly links: readonly Reading[];
};

export function readMemberMetrics(context: MetricContext, options: ReadingOptions): MemberReadings {
  const { getLevels, thresholds, latency } = options;
  const judgments = latency?.get(context.member.id)?.judgments;
  const readDefault = (metric: MetricId): Reading => {
    const entry = metricRegistry[metric];
    const judgment = judgments?.[metric];
    return judgment ? readLatency(entry, context, judgment) : readMetric(entry.query, context, entry.levels);
  };
  const readings: Record<string, Reading> = { ...blankReadings };
  for (const { metric, query, levels, isJudged } of listMetricQueries(getLevels)) {
    readings[metric] = isJudged
      ? applyConfig(metric, readDefault(metric), () => readMetric(query, context, levels), options)
      : readMetric(query, context, levels);
  }
  for (const metric of listCustomMetricIds(thresholds)) {
    const reading = readMetric(getMetric(thresholds, metric).query, context, getLevels(metric));
    // A recording or a peer daemon could have dropped the family, so do not blame the etcd version.
    readings[metric] =
      reading.unknown?.reason === 'not-exposed' ? { ...reading, unknown: { reason: 'not-read' } } : reading;
  }
  const { rtt, links } = readLinks(context, options);
  const [worst] = Object.values(rtt)
    .filter(({ value }) => value !== undefined)
    .sort(compareWorstFirst);
  if (worst && readings.peerRttP99?.level !== 'ok') readings.peerRttP99 = worst;
  const read = (metric: MetricId): Reading =>
    (getLevels(metric) === metricRegistry[metric].levels && readings[metric]) || readDefault(metric);
  return { readings: readings as Readings, rtt, read, links };
}

const listMetricQueries = memoizeRecent((getLevels: LevelsLookup) =>
  metricIds.map((metric) => {
    const { query, latency } = metricRegistry[metric];
    return { metric, query, levels: getLevels(metric), isJudged: latency !== undefined };
  }),
);

/** Copying an object is faster than adding its properties one by one. */
const blankReadings = Object.fromEntries(metricIds.map((metric) => [metric, { level: 'unknown' } as const]));

/** A threshold that the user set applies to every window, whatever is usual. */
function applyConfig(metric: MetricId, judged: Reading, readPlain: () => Reading, options: ReadingOptions): Reading {
  if (options.getLevels(metric) === metricRegistry[metric].levels) return judged;
  const plain = readPlain();
  if (plain.level === 'critical' || hasCustomWarning(options.thresholds, metric)) return plain;
  return judged.level === 'critical' ? { ...judged, level: 'warning' } : judged;
}

function readLinks(context: MetricContext, options: ReadingOptions): Pick<MemberReadings, 'rtt' | 'links'> {
  const { member, moment } = context;
  const { latency, getLevels } = options;
  const rtt: Record<string, Reading> = {};
  const links: Reading[] = [];
  for (const { id } of moment.sample.members) {
    if (id === member.id) continue;
    const evaluation = evaluateRoundTrip(id, context);
    const plain = withLevel(evaluation, metricRegistry.peerRttP99.levels);
    const judged = plain.level === 'ok' || latency === undefined ? plain : judgeLink(plain, id, context, latency);
    links.push(judged);
    rtt[id] = applyConfig('peerRttP99', judged, () => withLevel(evaluation, getLevels('peerRttP99')), options);
  }
  return { rtt, links };
}

function judgeLink(reading: Reading, peerId: string, { member }: MetricContext, latency: ClusterLatency): Reading {
  const link = latency.get(member.id)?.links.get(peerId);
  if (link === undefined || reading.value === undefined) return reading;
  const { fastest, distantLeaderId } = measureDistances(latency, member.status?.leaderId);
  return judgeRoundTrip(reading, link, fastest, distantLeaderId === member.id || distantLeaderId === peerId);
}

const compareWorstFirst = (a: Reading, b: Reading): number =>
  levelRank[b.level] - levelRank[a.level] || (b.value ?? 0) - (a.value ?? 0);
