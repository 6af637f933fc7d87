import { formatCount, joinLabels, joinNames } from '../../../util/format.ts';
import { sumBy } from '../../../util/math.ts';
import { type RequestErrorId, requestErrors } from '../../core/etcd-errors.ts';
import type { Moment } from '../../history/moment.ts';
import { getPageSpan, getPageSpanBetween, type PageSpan, sumIncrease } from '../../history/page-span.ts';
import { findLastStreak } from '../../history/streak.ts';
import { evaluateConditions } from '../../releases/conditions.ts';
import {
  handledCallsFamily,
  listPossibleErrors,
  type RejectionKind,
  rejectionKinds,
} from '../../sample/client-errors.ts';
import type { LabelFilter } from '../../sample/metric-set.ts';
import { sumSeries } from '../../sample/series-index.ts';
import type { Facts } from '../../view/facts.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, listUnmeasured, noMetricsReason } from '../check.ts';

/** Reports requests that etcd repeatedly rejects because of a client error. */
export const requestsRefusedCheck: Check = {
  id: 'requests-refused',
  title: 'requests rejected',
  runbook: 'clients-failing',
  diagnostic: 'clients',
  inputs:
    'grpc_server_handled_total by method and code; keepalives that renewed no lease; watches that ended without an event',
  neverAlerts: true,
  evaluate: (facts, { moment }) => {
    const rejected = findRejectedCalls(facts, moment);
    if (rejected.length === 0) return [];
    return {
      severity: 'info',
      value: sumBy(rejected, ({ count, seconds }) => count / seconds),
      unit: 'perSecond',
      text: rejected.map((calls) => describeRejectedCalls(calls)).join('; '),
      remedy: 'Find the client (etcdoc diagnose clients). Its log shows the error and the request.',
      source: 'response codes counted by the members',
    };
  },
  unmeasured: (facts, { moment }) => {
    const secondsLeft = minHistorySeconds - moment.historySeconds(2 * minHistorySeconds + facts.intervalSeconds);
    return listUnmeasured(facts, ({ sample }) => {
      if (!sample.metrics) return noMetricsReason;
      return secondsLeft > 0 ? secondsLeft : undefined;
    });
  },
  formatCleared: () => 'requests are no longer rejected',
};

/** "cp-1 rejects 7 writes/s: too large or too many operations" */
export function describeRejectedCalls(
  { calls, isUncertain, count, seconds, members, errors }: RejectedCalls,
  describeError: (error: RequestErrorId) => string = (error) => requestErrors[error].short,
): string {
  const rate = count / seconds;
  const [amount, unit] = rate < 0.75 ? [60 * rate, 'min'] : [rate, 's'];
  const rateText = `${formatCount(Math.round(amount))} ${calls}/${unit}`;
  const reasons = joinNames(errors.map(describeError), 'or');
  if (isUncertain) return `${rateText} end without an event, possibly due to: ${reasons}`;
  return `${members.length === 1 ? joinLabels(members) : 'etcd'} rejects ${rateText}: ${reasons}`;
}

/** An ongoing series of rejected calls of one kind. */
export type RejectedCalls = ReturnType<typeof listPossibleErrors> & {
  readonly calls: string;
  /** Whether the clients could have canceled the calls themselves. */
  readonly isUncertain: boolean;
  readonly count: number;
  readonly seconds: number;
  readonly methods: readonly string[];
  /** The rejecting members. Members with a large share come first. */
  readonly members: readonly MemberView[];
};

/** One span of metrics pages per member, all for the same period. */
type Spans = readonly (PageSpan | undefined)[];

type RejectionCounter = Omit<RejectionKind, 'where'> & {
  readonly family: string;
  readonly where: LabelFilter & { readonly grpc_method: readonly string[] };
  /** Returns how many of the counted calls were harmless or not rejected at all. */
  readonly countHarmless?: (spans: Spans, count: number) => number;
  readonly isUncertain?: true;
};

const sumSpans = (spans: Spans, family: string, where?: LabelFilter): number =>
  sumBy(spans, (span) => sumIncrease(span, family, where));

const logins = { grpc_code: 'OK', grpc_method: 'Authenticate' };

/** Tokens expire, so a rejection followed by a successful login is normal. */
const countLogins = (spans: Spans): number => sumSpans(spans, handledCallsFamily, logins);

/** Members are polled at different instants, so their counters can differ by this ratio by chance. */
const skewTolerance = 0.2;

/** A keepalive for a missing lease gets a normal response, but the leader counts only the real renewals. */
function countRenewals(spans: Spans, responses: number): number {
  if (spans.some((span) => span === undefined || span.pairs.some(({ restarted }) => restarted))) return responses;
  return roundUpToTotal(sumSpans(spans, 'etcd_debugging_lease_renewed_total'), responses);
}

const roundUpToTotal = (harmless: number, callCount: number): number =>
  harmless > (1 - skewTolerance) * callCount ? callCount : harmless;

/** Clients that poll with a watch keep it open for longer than this. */
const shortWatchSeconds = 5;

/**
 * etcd counts a watch that it cancels like one that the client closes. Only many short watches without events are
 * suspicious.
 */
function countNormalWatches(spans: Spans, ended: number): number {
  const countOpen = (side: 'from' | 'to') =>
    sumBy(spans, (span) => {
      const page = span?.pairs.at(side === 'from' ? 0 : -1)?.[side];
      return (page && sumSeries(page, 'etcd_debugging_mvcc_watcher_total')) ?? 0;
    });
  const seconds = Math.max(...spans.map((span) => span?.seconds ?? 0));
  const hasEventMetric = spans.some((span) => span?.pairs[0]?.to.shape.families.has(sentEvents));
  if (!hasEventMetric || ended * shortWatchSeconds < countOpen('to') * seconds) return ended;
  return roundUpToTotal(sumSpans(spans, sentEvents) + Math.max(0, countOpen('from') - countOpen('to')), ended);
}

const sentEvents = 'etcd_debugging_mvcc_events_total';

const rejectionCounters: readonly RejectionCounter[] = [
  ...Object.values(rejectionKinds).map((kind) => ({
    ...kind,
    family: handledCallsFamily,
    ...(kind === rejectionKinds.tokens && { countHarmless: countLogins }),
  })),
  {
    calls: 'keepalives',
    family: 'grpc_server_msg_sent_total',
    where: { grpc_method: ['LeaseKeepAlive'] },
    countHarmless: countRenewals,
    errors: ['leaseNotFound'],
    expected: 'in bursts',
  },
  {
    calls: 'watches',
    family: handledCallsFamily,
    where: { grpc_method: ['Watch'] },
    countHarmless: countNormalWatches,
    isUncertain: true,
    errors: ['compacted'],
    rareErrors: ['noUser', 'invalidToken', 'denied'],
    expected: 'in bursts',
  },
];

/** The minimum count, rate and duration to report, by how often a healthy cluster has such rejections. */
const thresholds = {
  never: { count: 3, perSecond: 0, seconds: 0 },
  sometimes: { count: 5, perSecond: 0.5, seconds: 0 },
  'in bursts': { count: 8, perSecond: 0.5, seconds: 12 },
} as const satisfies Record<RejectionKind['expected'], object>;

const lookBack = { seconds: 60, pauseSeconds: 30 };
/** A series ends after twice its longest pause, but no sooner than this. */
const minQuietSeconds = 5;
/** Rejections that span the whole history are reported after this time. */
const minHistorySeconds = 3;

/** Returns the ongoing rejections, the most frequent first. */
export function findRejectedCalls(facts: Facts, moment: Moment): readonly RejectedCalls[] {
  const members = facts.members.filter(({ role }) => role !== 'unstarted');
  const recentSpans = members.map(({ id }) => getPageSpan(moment, id, lookBack.seconds));
  // Watches also end when a member loses its leader, or goes down and its clients move to other members.
  const areVotersHealthy = facts.quorum.healthy === facts.quorum.voters;
  return rejectionCounters
    .filter(({ isUncertain }) => areVotersHealthy || !isUncertain)
    .filter((kind) => sumSpans(recentSpans, kind.family, kind.where) >= thresholds[kind.expected].count)
    .flatMap((kind) => measureRejections(kind, members, facts, moment) ?? [])
    .toSorted((a, b) => Number(a.isUncertain) - Number(b.isUncertain) || b.count / b.seconds - a.count / a.seconds);
}

function measureRejections(
  kind: RejectionCounter,
  members: readonly MemberView[],
  facts: Facts,
  moment: Moment,
): RejectedCalls | undefined {
  const getSpans = (from: Moment, to: Moment): Spans => members.map(({ id }) => getPageSpanBetween(from, to, id));
  const min = thresholds[kind.expected];
  // Fast path: most clusters have keepalives and watches, but reject none.
  const recentFrom = kind.countHarmless && (moment.previous?.since(2 * minQuietSeconds) ?? moment);
  if (recentFrom && countRejections(kind, getSpans(recentFrom, moment)) === 0) return undefined;
  const window = kind.expected === 'never' ? lookBack : { ...lookBack, pauseSeconds: minQuietSeconds };
  const streak = findLastStreak(moment, window, (from, to) => countRejections(kind, getSpans(from, to)) > 0);
  if (streak === undefined) return undefined;
  if (moment.secondsSince(streak.to) > Math.max(minQuietSeconds, 2 * streak.longestPauseSeconds)) return undefined;
  const spans = getSpans(streak.from, streak.to);
  const [count, seconds] = [countRejections(kind, spans), streak.to.secondsSince(streak.from)];
  if (facts.lockProblem === 'denied' && isOwnProbing(kind, spans, count)) return undefined;
  const hasLasted = streak.intervals > 1 && seconds >= min.seconds;
  const spansHistory = streak.isPartial && seconds >= minHistorySeconds && streak.to === moment;
  if (count < Math.max(min.count, min.perSecond * seconds) || !(hasLasted || spansHistory)) return undefined;
  const { family, where, calls, isUncertain = false } = kind;
  const methods = where.grpc_method.filter((method) => sumSpans(spans, family, { ...where, grpc_method: method }) > 0);
  const counts = new Map(members.map((member, index) => [member, sumIncrease(spans[index], family, where)]));
  const hasLargeShare = (member: MemberView) => 2 * (counts.get(member) ?? 0) >= Math.max(...counts.values());
  const rejecting = members
    .filter((member) => counts.get(member))
    .toSorted((a, b) => Number(hasLargeShare(b)) - Number(hasLargeShare(a)));
  const errors = listPossibleErrors(kind, methods, evaluateConditions(facts).users);
  return { calls, isUncertain, count, seconds, methods, members: rejecting, ...errors };
}

/** At startup, etcdoc tries each prefix of the Kubernetes nodes. It also reads the lock through each member. */
const maxOwnReads = 10;

/** Whether these few rejected reads can all be etcdoc's own, made as a user without permissions. */
const isOwnProbing = ({ family, where }: RejectionCounter, spans: Spans, count: number): boolean =>
  count <= maxOwnReads + spans.length && sumSpans(spans, family, { ...where, grpc_method: 'Range' }) >= count;

function countRejections({ family, where, countHarmless }: RejectionCounter, spans: Spans): number {
  const callCount = sumSpans(spans, family, where);
  return callCount === 0 ? 0 : Math.max(0, callCount - (countHarmless?.(spans, callCount) ?? 0));
}
