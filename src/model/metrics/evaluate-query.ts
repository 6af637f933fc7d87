import { measureApplyLag } from '../history/apply-lag.ts';
import { getClockOffsetMs } from '../history/episodes/process-start.ts';
import { measureStall } from '../history/member-history.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { measureRevisionRate } from '../history/rate-over-time.ts';
import { confirmReadDelay, measureReadDelay, slowReadSeconds } from '../history/read-delay.ts';
import type { HostCounter, HostGauge, HostSample } from '../sample/host-sample.ts';
import { findHighestStatus } from '../sample/raft-status.ts';
import type { MemberSample, MetricsSample, StatusSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import { evaluateRoundTrip } from './evaluate-round-trip.ts';
import {
  type Evaluation,
  evaluateCounter,
  evaluateQuantile,
  explainNoPage,
  explainNoStatus,
  knownValue,
  type MetricContext,
  stillCollecting,
  unknownValue,
} from './evaluation.ts';
import { forecastQuota, getDataGrowth } from './growth.ts';
import type { MetricQuery, QueryOfKind, StatusField } from './query.ts';

/** Returns the value of a query for one member, or the reason why it is unknown. */
export function evaluateQuery(query: MetricQuery, context: MetricContext): Evaluation {
  switch (query.kind) {
    case 'gauge': {
      const result = readPage(context, (page) => sumSeries(page.set, query.family, query.where));
      return query.isLazy && result.unknown?.reason === 'not-exposed' ? unknownValue('no-observations') : result;
    }
    case 'since':
      return evaluateSince(query.family, context);
    case 'rate':
    case 'increase':
      return evaluateCounter(query, context);
    case 'quantile':
      return evaluateQuantile(query, context);
    case 'roundTrip':
      return evaluateRoundTrip(query.to, context);
    case 'status':
      return evaluateStatus(query.field, context);
    case 'hostGauge':
      return evaluateHostGauge(query.field, context);
    case 'hostRate':
      return evaluateHostRate(query.field, context);
    case 'lag':
      return evaluateLag(query.field, context);
    case 'stall':
      return evaluateStall(query, context);
    case 'revisionRate':
      return evaluateRevisionRate(context);
    case 'linearizable':
      return evaluateLinearizable(context);
    case 'growth':
      return evaluateGrowth(query, context);
    case 'untilFull':
      return evaluateUntilFull(query, context);
    case 'ratio':
      return combine(query.numerator, query.denominator, context, (a, b) => (b > 0 ? a / b : undefined));
    case 'difference':
      return combine(query.left, query.right, context, (left, right) => Math.max(0, left - right));
    case 'quota': {
      const result = evaluateQuery(query.of, context);
      return result.value !== undefined && result.value < 0 ? unknownValue('no-quota') : result;
    }
    case 'first':
      return evaluateFirst(query.of, context);
  }
}

function readPage(context: MetricContext, read: (page: MetricsSample) => number | undefined): Evaluation {
  const page = context.member.metrics;
  if (!page) return explainNoPage(context.member);
  const value = read(page);
  return value === undefined ? unknownValue('not-exposed') : knownValue(value);
}

function evaluateSince(family: string, context: MetricContext): Evaluation {
  const time = readPage(context, (page) => sumSeries(page.set, family));
  if (time.value === undefined) return time;
  const { metrics } = context.member;
  if (time.value <= 0 || metrics === undefined) return unknownValue('no-observations');
  // The timestamp comes from the member's clock.
  return knownValue(Math.max(0, (context.moment.at + getClockOffsetMs(metrics)) / 1000 - time.value));
}

/** A 0 in these fields means that this etcd version does not report them. */
const neverZero: readonly StatusField[] = ['dbSizeBytes', 'dbInUseBytes', 'quotaBytes'];

function evaluateStatus(field: StatusField, { member }: MetricContext): Evaluation {
  if (!member.status) return explainNoStatus(member);
  // The metric also reports -1 in this case.
  if (field === 'quotaBytes' && member.status.hasNoQuota) return knownValue(-1);
  const value = member.status[field];
  if (value === undefined || (Number(value) === 0 && neverZero.includes(field))) return unknownValue('not-exposed');
  return knownValue(Number(value));
}

function evaluateLinearizable({ member, moment }: MetricContext): Evaluation {
  const seconds = measureReadDelay(moment, member.id);
  if (seconds === undefined) return member.linearizable ? unknownValue('not-allowed') : explainNoRead(member);
  if (seconds <= slowReadSeconds) return knownValue(seconds);
  const confirmedValue = confirmReadDelay(moment, member.id);
  const collecting = stillCollecting(moment.sample.intervalSeconds);
  if (Number.isFinite(seconds)) return { ...collecting, value: seconds, confirmedValue };
  return confirmedValue > slowReadSeconds ? unknownValue('down') : collecting;
}

const explainNoRead = (member: MemberSample): Evaluation =>
  member.status === undefined && member.metrics ? explainNoStatus(member) : unknownValue('not-asked');

function evaluateStall({ of }: QueryOfKind<'stall'>, { moment, member }: MetricContext): Evaluation {
  const seconds = (of === 'stored' ? measureStall : measureApplyLag)(moment, member.id);
  return seconds === undefined ? explainNoStatus(member) : knownValue(seconds);
}

function evaluateRevisionRate({ moment, member }: MetricContext): Evaluation {
  if (!member.status) return explainNoStatus(member);
  const growth = measureRevisionRate(moment, (past) => past.member(member.id)?.status?.revision);
  if (growth === undefined) return stillCollecting(moment.sample.intervalSeconds);
  const { perSecond, seconds } = growth;
  return perSecond < 0 ? unknownValue('no-observations') : { ...knownValue(perSecond), windowSeconds: seconds };
}

function evaluateGrowth({ of }: QueryOfKind<'growth'>, context: MetricContext): Evaluation {
  const size = evaluateQuery(of, context);
  if (size.value === undefined) return size;
  const { perSecond, secondsLeft, historySeconds } = getDataGrowth(context.moment, context.member.id);
  if (perSecond === undefined) return stillCollecting(secondsLeft);
  return { value: perSecond, windowSeconds: historySeconds };
}

function evaluateUntilFull(query: QueryOfKind<'untilFull'>, context: MetricContext): Evaluation {
  const [inUse, quota] = [evaluateQuery(query.inUse, context), evaluateQuery(query.quota, context)];
  if (inUse.value === undefined) return inUse;
  if (quota.value === undefined) return quota;
  const growth = getDataGrowth(context.moment, context.member.id);
  const forecast = forecastQuota(growth, inUse.value, quota.value);
  if (forecast === undefined)
    return growth.secondsLeft > 0 ? stillCollecting(growth.secondsLeft) : unknownValue('no-observations');
  return { ...knownValue(forecast.seconds), windowSeconds: forecast.rise?.seconds ?? growth.historySeconds };
}

function combine(
  a: MetricQuery,
  b: MetricQuery,
  context: MetricContext,
  compute: (left: number, right: number) => number | undefined,
): Evaluation {
  const left = evaluateQuery(a, context);
  if (left.value === undefined) return left;
  const right = evaluateQuery(b, context);
  if (right.value === undefined) return right;
  const value = compute(left.value, right.value);
  if (value === undefined) return unknownValue('no-observations');
  return { ...knownValue(value), events: left.events, windowSeconds: left.windowSeconds ?? right.windowSeconds };
}

function evaluateFirst(queries: readonly MetricQuery[], context: MetricContext): Evaluation {
  let reason: Evaluation | undefined;
  for (const query of queries) {
    const result = evaluateQuery(query, context);
    if (result.value !== undefined) return result;
    // Any other reason is more informative than "not exposed".
    if (reason === undefined || reason.unknown?.reason === 'not-exposed') reason = result;
  }
  return reason ?? unknownValue('not-exposed');
}

type LagField = QueryOfKind<'lag'>['field'];

/** Returns the lag behind the most advanced member, or 0 if writes between the two responses can explain it. */
function evaluateLag(field: LagField, context: MetricContext): Evaluation {
  const { status } = context.member;
  if (!status) return explainNoStatus(context.member);
  const highest = findHighestStatus(context.moment.sample, field) ?? status;
  const lag = Number(highest[field] - status[field]);
  const secondsBetween = status.rttSeconds + highest.rttSeconds;
  return knownValue(lag <= Math.ceil(measureRate(field, highest, context.moment) * secondsBetween) ? 0 : lag);
}

/** Returns the growth of the field per second since the previous sample. */
function measureRate(field: LagField, highest: StatusSample, moment: Moment): number {
  const { previous } = moment;
  const old = previous && findHighestStatus(previous.sample, field);
  return previous && old ? Math.max(0, Number(highest[field] - old[field])) / moment.secondsSince(previous) : 0;
}

/** Host metrics are unavailable for most members, which is not an error. */
const noHost = unknownValue('no-host');

function evaluateHostGauge(field: HostGauge, { member }: MetricContext): Evaluation {
  const value = member.host?.[field];
  return value === undefined ? noHost : knownValue(value);
}

export function evaluateHostRate(field: HostCounter, context: MetricContext): Evaluation {
  const latest = context.member.host;
  const to = latest?.[field];
  if (latest === undefined || to === undefined) return noHost;
  const first = firstHostSamples.getOrInsertComputed(context, () => findFirstHostSample(latest, context));
  const from = first?.[field];
  if (first === undefined || from === undefined) return stillCollecting(context.moment.sample.intervalSeconds);
  const windowSeconds = latest.upSeconds - first.upSeconds;
  // A summed counter falls when a thread exits or an interface disappears.
  return { ...knownValue(Math.max(0, to - from) / windowSeconds), windowSeconds };
}

const firstHostSamples = new WeakMap<MetricContext, HostSample | undefined>();

/** How far to search for an earlier sample if a daemon with a long interval has only one in the window. */
const maxHostLookbackSeconds = 300;

/** Returns the earliest host sample in the window since which neither the host nor etcd has restarted. */
function findFirstHostSample(now: HostSample, context: MetricContext): HostSample | undefined {
  const { moment, member, windowSeconds = 0 } = context;
  const starts = moment.column(etcdStartColumn, member.id);
  const isSameRun = ({ sampleNumber }: Moment) => starts.at(sampleNumber) === (now.etcdStartSeconds ?? notRunning);
  const isEarlier = (past: Moment) =>
    isSameRun(past) && (past.member(member.id)?.host?.upSeconds ?? Infinity) < now.upSeconds;
  const inWindow = moment.findFirst(isEarlier, windowSeconds + moment.sample.intervalSeconds / 2);
  return (inWindow ?? moment.findLast(isEarlier, maxHostLookbackSeconds))?.member(member.id)?.host;
}

const notRunning = -1;

const etcdStartColumn: ColumnDefinition = (moment, id) => {
  const host = moment.member(id)?.host;
  return host && (host.etcdStartSeconds ?? notRunning);
};
