import type { Reading } from '../../../../model/core/reading.ts';
import { createHistory } from '../../../../model/history/history.ts';
import type { Moment } from '../../../../model/history/moment.ts';
import { evaluateQuery } from '../../../../model/metrics/evaluate-query.ts';
import type { MetricContext } from '../../../../model/metrics/evaluation.ts';
import { roundTripFamily } from '../../../../model/metrics/first-round-trip.ts';
import { listSubqueries, type MetricQuery, rate, ratio } from '../../../../model/metrics/query.ts';
import { withLevel } from '../../../../model/metrics/read-metric.ts';
import { type MetricId, metricIds, metricRegistry } from '../../../../model/metrics/registry.ts';
import type { LevelsLookup } from '../../../../model/metrics/thresholds.ts';
import type { RaisedAlarm } from '../../../../model/sample/alarms.ts';
import { listSeries } from '../../../../model/sample/metric-set.ts';
import type { MemberSample } from '../../../../model/sample/sample.ts';
import { deriveAlarms } from '../../../../model/view/alarms.ts';
import { deriveFacts, type Facts } from '../../../../model/view/facts.ts';
import type { MemberView } from '../../../../model/view/view.ts';
import type { SavedComparison } from './comparison.ts';
import type { HistogramExcerpt } from './histograms.ts';

/** What saved metrics pages and etcdctl output say about a cluster. */
export type SavedCluster = {
  readonly members: readonly SavedMember[];
  /** Only JSON output has a cluster id. */
  readonly clusterIds: readonly string[];
  readonly hasMemberList: boolean;
  readonly comparison: SavedComparison;
  readonly clientFailures: readonly ClientFailure[];
  readonly alarms: readonly RaisedAlarm[];
  /** Whether any output would show all active alarms. */
  readonly hasAlarmList: boolean;
  readonly clientErrors: readonly string[];
  /** Output that is missing or unreadable, and could hide a problem. */
  readonly gaps: readonly string[];
};

/** A request that failed because of etcdctl's connection or credentials. */
export type ClientFailure = {
  readonly cause: 'tls' | 'certificate' | 'expired' | 'credentials';
  readonly endpoint: string | undefined;
  readonly error: string;
  /** Whether other endpoints in the same file responded, and this one never did. */
  readonly isOnlyThis: boolean;
};

export type SavedMember = {
  readonly sample: MemberSample;
  /** False if the output has no member id, so that the sample has a placeholder. */
  readonly isIdentified: boolean;
  /** Whether its newest output says that it leads. */
  readonly isOwnLeader: boolean;
  readonly hasPage: boolean;
  readonly excerpts: readonly HistogramExcerpt[];
  readonly files: readonly string[];
  readonly statusOrigin: StatusOrigin | undefined;
  /** An `etcdctl endpoint` command that failed for this member. */
  readonly failure: { readonly command: 'status' | 'health'; readonly error: string } | undefined;
};

/** `run` identifies the command within its file, and `position` orders the rows. Only exact rows have a revision. */
type StatusOrigin = {
  readonly file: string;
  readonly run: number;
  readonly position: number;
  readonly isExact: boolean;
};

/** Removes the suffix that keeps servers with the same id apart. A placeholder stays as it is. */
export const getReportedId = (id: string): string => id.replace(/(?<=.)#\d+$/, '');

/** Whether a query needs counters but no duration, so that one page answers it for the time since the start. */
function isSinceStart(query: MetricQuery): boolean {
  if (query.kind === 'ratio') return listSubqueries(query).every(({ kind }) => kind === 'rate');
  return ['quantile', 'increase', 'roundTrip'].includes(query.kind) || listSubqueries(query).some(isSinceStart);
}

export const sinceStartMetrics = metricIds.filter((id) => isSinceStart(metricRegistry[id].query));

/** Derives the facts of a single sample whose time is unknown. Rates and ages stay unknown. */
export function deriveSavedFacts(saved: SavedCluster, getLevels: LevelsLookup): { facts: Facts; moment: Moment } {
  const hasRevisions = saved.members.every(({ statusOrigin }) => statusOrigin?.isExact !== false);
  const samples = saved.members.map(({ sample }) =>
    hasRevisions || !sample.status ? sample : { ...sample, status: { ...sample.status, revision: 0n } },
  );
  // In a sample, a cluster id means that the members are exactly those of the member list.
  const isListed =
    saved.hasMemberList && !saved.comparison.hasMixedMembers && saved.members.every((one) => one.isIdentified);
  const clusterId = isListed ? (saved.clusterIds[0] ?? 'unknown') : undefined;
  const sample = { at: 0, mono: 0, intervalSeconds: 1, clusterId, members: samples, endpoints: [] };
  const moment = createHistory().push(sample);
  const facts = deriveFacts(moment, 0, { getLevels });
  const members = facts.members.map((member) => ({
    ...member,
    readings: {
      ...member.readings,
      ...readSavedMetrics(member, moment, getLevels),
      ...(!isLagReliable(member.id, saved) && { raftIndexLag: noReading, revisionLag: noReading }),
    },
  }));
  const quorum = isListed ? facts.quorum : { ...facts.quorum, voters: 0 };
  return { moment, facts: { ...facts, members, quorum, alarms: deriveAlarms(sample, saved.alarms) } };
}

const noReading: Reading = { level: 'unknown', unknown: { reason: 'not-read' } };

function readSavedMetrics({ sample }: MemberView, moment: Moment, getLevels: LevelsLookup) {
  const set = sample.metrics?.set;
  // After a restart, the whole value of a counter is its increase.
  const span = set && { pairs: [{ from: set, to: set, restarted: true }], seconds: 1 };
  const context: MetricContext = { moment, member: sample, pageSpan: () => span };
  const readings: Partial<Record<MetricId, Reading>> = {};
  for (const id of metricIds) {
    const { query } = metricRegistry[id];
    if (query.kind === 'since') readings[id] = noReading;
    else if (query.kind === 'linearizable')
      readings[id] = withLevel({ value: sample.linearizable?.seconds }, getLevels(id));
    else if (query.kind === 'roundTrip') readings[id] = withLevel({ value: findWorstRtt(context) }, getLevels(id));
    else if (isSinceStart(query)) readings[id] = withLevel(evaluateQuery(query, context), getLevels(id));
  }
  return readings;
}

/** The highest mean among the connected peers. A removed peer keeps its series. */
function findWorstRtt(context: MetricContext): number | undefined {
  const { metrics } = context.member;
  const links = metrics ? listSeries(metrics.set, 'etcd_network_active_peers') : [];
  const means = links.flatMap(({ labels: { Remote: To = '' }, value }) => {
    const mean = ratio(rate(`${roundTripFamily}_sum`, { To }), rate(`${roundTripFamily}_count`, { To }));
    const average = value > 0 ? evaluateQuery(mean, context).value : undefined;
    return average ? [average] : [];
  });
  return means.toSorted((a, b) => b - a)[0];
}

/**
 * A status that was read earlier only seems to lag. The members that are ahead must have been read before this one, or
 * by the same command without a timeout in between.
 */
function isLagReliable(id: string, saved: SavedCluster): boolean {
  const { sample, statusOrigin: own } = saved.members.find((member) => member.sample.id === id) ?? {};
  const others = saved.members.filter((member) => member.sample !== sample && member.statusOrigin);
  if (own === undefined || others.length === 0 || saved.comparison.isSplit) return false;
  const hasTimeout = saved.members.some(({ failure }) => failure?.command === 'status');
  return others.every(
    ({ sample: { status }, statusOrigin: other }) =>
      (status?.raftIndex ?? 0n) <= (sample?.status?.raftIndex ?? 0n) ||
      (other?.file === own.file && (other.position < own.position || (other.run === own.run && !hasTimeout))),
  );
}
