import { standstillSeconds } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { clockOffsetMs } from '../history/process-start.ts';
import { revisionGrowth } from '../history/rate-over-time.ts';
import { furthestStatus } from '../sample/furthest-status.ts';
import type { MetricsSample, StatusSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';
import { evaluateHostGauge, evaluateHostRate } from './evaluate-host.ts';
import { evaluateRoundTrip } from './evaluate-round-trip.ts';
import {
  collecting,
  type Evaluation,
  evaluateCounter,
  evaluateQuantile,
  known,
  type MetricContext,
  unknown,
  withoutPage,
  withoutStatus,
} from './evaluation.ts';
import { forecastOf, growthOf } from './growth.ts';
import type { Recipe, RecipeOf, StatusNumber } from './recipe.ts';

/** The number of a recipe for one member, or why there is none. */
export function evaluate(recipe: Recipe, context: MetricContext): Evaluation {
  switch (recipe.kind) {
    case 'gauge': {
      const read = ofPage(context, (page) => total(page.set, recipe.family, recipe.where));
      return recipe.appears && read.unknown?.reason === 'not-exposed' ? unknown('no-observations') : read;
    }
    case 'since':
      return evaluateSince(recipe.family, context);
    case 'rate':
    case 'increase':
      return evaluateCounter(recipe, context);
    case 'quantile':
      return evaluateQuantile(recipe, context);
    case 'roundTrip':
      return evaluateRoundTrip(recipe.to, context);
    case 'status':
      return evaluateStatus(recipe.field, context);
    case 'hostGauge':
      return evaluateHostGauge(recipe.field, context);
    case 'hostRate':
      return evaluateHostRate(recipe.field, context);
    case 'behind':
      return evaluateBehind(recipe.field, context);
    case 'standstill':
      return evaluateStandstill(context);
    case 'revisionRate':
      return evaluateRevisionRate(context);
    case 'linearizable':
      return evaluateLinearizable(context);
    case 'growth':
      return evaluateGrowth(recipe, context);
    case 'untilFull':
      return evaluateUntilFull(recipe, context);
    case 'ratio':
      return combine(recipe.over, recipe.under, context, (over, under) => (under > 0 ? over / under : undefined));
    case 'difference':
      return combine(recipe.left, recipe.right, context, (left, right) => Math.max(0, left - right));
    case 'quota': {
      const read = evaluate(recipe.of, context);
      return read.value !== undefined && read.value < 0 ? unknown('no-quota') : read;
    }
    case 'first':
      return evaluateFirst(recipe.of, context);
  }
}

function ofPage(context: MetricContext, read: (page: MetricsSample) => number | undefined): Evaluation {
  const page = context.member.metrics;
  if (!page) return withoutPage(context.member);
  const value = read(page);
  return value === undefined ? unknown('not-exposed') : known(value);
}

function evaluateSince(family: string, context: MetricContext): Evaluation {
  const time = ofPage(context, (page) => total(page.set, family));
  if (time.value === undefined) return time;
  const { metrics } = context.member;
  if (time.value <= 0 || metrics === undefined) return unknown('no-observations');
  // The timestamp comes from the member's clock.
  return known(Math.max(0, (context.moment.at + clockOffsetMs(metrics)) / 1000 - time.value));
}

/** 0 in these fields means that this version of etcd does not fill them. */
const neverZero: readonly StatusNumber[] = ['dbSizeBytes', 'dbInUseBytes', 'quotaBytes'];

function evaluateStatus(field: StatusNumber, { member }: MetricContext): Evaluation {
  if (!member.status) return withoutStatus(member);
  // As the metric has it.
  if (field === 'quotaBytes' && member.status.hasNoQuota) return known(-1);
  const value = member.status[field];
  if (value === undefined || (Number(value) === 0 && neverZero.includes(field))) return unknown('not-exposed');
  return known(Number(value));
}

/** Half of the default warning threshold. The collector repeats a slower read. */
export const slowReadSeconds = 0.25;

/** One slow read can be a handshake or chance, so its level counts only if the previous read was as slow. */
function evaluateLinearizable({ member, moment }: MetricContext): Evaluation {
  const read = member.linearizable;
  if (!read) return unknown('not-asked');
  if (read.seconds === undefined) return unknown('down');
  if (read.seconds <= slowReadSeconds) return known(read.seconds);
  const earlier = moment.last((then) => then.member(member.id)?.linearizable?.at !== read.at);
  const previous = earlier?.member(member.id)?.linearizable;
  const confirmedValue = previous ? Math.min(read.seconds, previous.seconds ?? read.seconds) : 0;
  return { ...collecting(moment.sample.intervalSeconds), value: read.seconds, confirmedValue };
}

function evaluateStandstill({ moment, member }: MetricContext): Evaluation {
  const seconds = standstillSeconds(moment, member.id);
  return seconds === undefined ? withoutStatus(member) : known(seconds);
}

function evaluateRevisionRate({ moment, member }: MetricContext): Evaluation {
  if (!member.status) return withoutStatus(member);
  const growth = revisionGrowth(moment, (then) => then.member(member.id)?.status?.revision);
  if (growth === undefined) return collecting(moment.sample.intervalSeconds);
  const { perSecond, seconds } = growth;
  return perSecond < 0 ? unknown('no-observations') : { ...known(perSecond), windowSeconds: seconds };
}

function evaluateGrowth({ of }: RecipeOf<'growth'>, context: MetricContext): Evaluation {
  const now = evaluate(of, context);
  if (now.value === undefined) return now;
  const { perSecond, secondsLeft, historySeconds } = growthOf(context.moment, context.member.id);
  return perSecond === undefined ? collecting(secondsLeft) : { ...known(perSecond), windowSeconds: historySeconds };
}

function evaluateUntilFull(recipe: RecipeOf<'untilFull'>, context: MetricContext): Evaluation {
  const [inUse, quota] = [evaluate(recipe.inUse, context), evaluate(recipe.quota, context)];
  if (inUse.value === undefined) return inUse;
  if (quota.value === undefined) return quota;
  const growth = growthOf(context.moment, context.member.id);
  if (growth.secondsLeft > 0) return collecting(growth.secondsLeft);
  const forecast = forecastOf(growth, inUse.value, quota.value);
  if (forecast === undefined) return unknown('no-observations');
  return { ...known(forecast.seconds), windowSeconds: growth.historySeconds };
}

function combine(
  a: Recipe,
  b: Recipe,
  context: MetricContext,
  of: (left: number, right: number) => number | undefined,
): Evaluation {
  const left = evaluate(a, context);
  if (left.value === undefined) return left;
  const right = evaluate(b, context);
  if (right.value === undefined) return right;
  const value = of(left.value, right.value);
  if (value === undefined) return unknown('no-observations');
  return { ...known(value), events: left.events, windowSeconds: left.windowSeconds ?? right.windowSeconds };
}

function evaluateFirst(recipes: readonly Recipe[], context: MetricContext): Evaluation {
  let reason: Evaluation | undefined;
  for (const recipe of recipes) {
    const read = evaluate(recipe, context);
    if (read.value !== undefined) return read;
    // The reason of a recipe whose metric is exposed says more than "not exposed".
    if (reason === undefined || reason.unknown?.reason === 'not-exposed') reason = read;
  }
  return reason ?? unknown('not-exposed');
}

type Field = RecipeOf<'behind'>['field'];

/** How many entries this member is behind the furthest one. What the cluster may have written between their two answers is no lag. */
function evaluateBehind(field: Field, context: MetricContext): Evaluation {
  const { status } = context.member;
  if (!status) return withoutStatus(context.member);
  const furthest = furthestStatus(context.moment.sample, field) ?? status;
  const lag = Number(furthest[field] - status[field]);
  const secondsBetween = status.rttSeconds + furthest.rttSeconds;
  return known(lag <= Math.ceil(perSecond(field, furthest, context.moment) * secondsBetween) ? 0 : lag);
}

/** How fast the field has grown since the sample before. */
function perSecond(field: Field, furthest: StatusSample, moment: Moment): number {
  const { before } = moment;
  const old = before && furthestStatus(before.sample, field);
  return before && old ? Math.max(0, Number(furthest[field] - old[field])) / moment.secondsSince(before) : 0;
}
