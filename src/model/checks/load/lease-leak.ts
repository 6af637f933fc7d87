import { formatDuration, formatInteger } from '../../../util/format.ts';
import type { Moment } from '../../history/moment.ts';
import { findLastStreak } from '../../history/streak.ts';
import type { Facts } from '../../view/facts.ts';
import { type LeaseCounts, pickLeaseReporter, readLeaseCounts } from '../../view/leases.ts';
import { type Check, type CheckFinding, markUnmeasured, noMetricsReason } from '../check.ts';

const source = 'well-behaved clients revoke about as many leases as they request';

/** Reports when far more leases are granted than revoked, for longer than clients take to start. */
export const leaseLeakCheck: Check = {
  id: 'lease-leak',
  title: 'lease leak',
  isTextTenseNeutral: true,
  alertText: 'leases are granted faster than they end',
  alertRemedy: 'Find the client that takes a lease per request, and make it reuse or revoke them.',
  unit: 'count',
  runbook: 'leaks',
  standingUpTo: 'warning',
  diagnostic: 'clients',
  inputs:
    'growth of granted minus revoked leases (etcd_debugging_lease_granted_total, etcd_debugging_lease_revoked_total, etcd_debugging_lease_ttl_total)',
  levels: { warning: 500 },
  evaluate: (facts, { moment, thresholds: { warning = Infinity, critical = Infinity } }) => {
    const backlog = findLeaseBacklog(facts, moment);
    const value = backlog === undefined ? 0 : backlog.granted - backlog.revoked;
    if (backlog === undefined || value < Math.min(warning, critical)) return reportOutstandingLeases(facts, moment);
    return {
      severity: value >= critical ? 'critical' : 'warning',
      value,
      threshold: value >= critical ? critical : warning,
      unit: 'count',
      text: `${describeLeaseBacklog(backlog)}, ${formatBacklogPeriod(backlog)}`,
      remedy:
        'Find the client (etcdoc diagnose clients). Change it to share one lease among keys, or to revoke each lease after use.',
      source,
    };
  },
  unmeasured: ({ members }, { moment }) => {
    if (pickLeaseReporter(members) !== undefined) return moment.previous ? [] : markUnmeasured(minHistorySeconds);
    return markUnmeasured(members.some(({ sample }) => sample.metrics) ? 'lease metrics are missing' : noMetricsReason);
  },
  isInconclusive: ({ members }) => pickLeaseReporter(members) === undefined,
  formatCleared: ({ max = 0 }) =>
    `leases no longer accumulate (max ${formatInteger(max)}); existing ones remain until they expire`,
};

/** This many outstanding long-lived leases are reported even if their growth was not observed. */
const minOutstandingLeases = 5000;

function reportOutstandingLeases({ members }: Facts, moment: Moment): CheckFinding | [] {
  const member = pickLeaseReporter(members);
  const totals = readLeaseCounts(member?.sample);
  if (member === undefined || totals === undefined || !isAccumulating(totals)) return [];
  const [value, ttlSeconds] = [totals.granted - totals.revoked, totals.seconds / totals.granted];
  if (value < minOutstandingLeases || ttlSeconds <= shortTtlSeconds) return [];
  // If the count is still growing, wait for the leak detection to decide.
  if (moment.previous && measureGrowth(moment.previous, moment, member.id)) return [];
  return {
    severity: 'info',
    value,
    unit: 'count',
    text: `${describeLeaseBacklog(totals)} since ${member.label} started, with a mean TTL of ${formatDuration(Math.round(ttlSeconds))}`,
    remedy: 'Look for a client that requests one lease per request. Leases that are not renewed expire on their own.',
    source,
  };
}

/** The leases granted and revoked since the count began to grow. */
export type LeaseBacklog = Pick<LeaseCounts, 'granted' | 'revoked'> & {
  /** Seconds of growth. If it predates the history, the name of the member whose lifetime counters are used. */
  readonly since: number | string;
  /** The recent net growth rate, and the mean TTL of the new leases. */
  readonly perSecond: number;
  readonly ttlSeconds: number;
};

export const describeLeaseBacklog = ({ granted, revoked }: Pick<LeaseBacklog, 'granted' | 'revoked'>): string =>
  `${formatInteger(granted - revoked)} leases granted and ${revoked === 0 ? 'none' : 'not'} revoked`;

export const formatBacklogPeriod = ({ since }: LeaseBacklog): string =>
  typeof since === 'string' ? `since ${since} started` : `in ${formatDuration(Math.round(since))}`;

/** A Kubernetes API server requests only a few leases per minute. */
const minGrowthPerSecond = 2;
const recentSeconds = 10;
const minHistorySeconds = 3;
/** Leases up to this TTL get time to expire before they count as leaked. */
const shortTtlSeconds = 300;
/** The time allowed for many clients to start, each with its own lease. */
const rampUpSeconds = { longTtl: 20, shortTtl: 60 };
const lookBack = { seconds: shortTtlSeconds + rampUpSeconds.shortTtl, pauseSeconds: recentSeconds };

export function findLeaseBacklog({ members }: Facts, moment: Moment): LeaseBacklog | undefined {
  const member = pickLeaseReporter(members);
  const totals = readLeaseCounts(member?.sample);
  if (member === undefined || totals === undefined) return undefined;
  const measure = (from: Moment, to: Moment) => measureGrowth(from, to, member.id);
  const recentMoments = moment.past(recentSeconds + moment.sample.intervalSeconds / 2).slice(0, -1);
  const first = recentMoments.find((past) => past.member(member.id)?.metrics) ?? moment.previous;
  const recent = first && measure(first, moment);
  if (recent === undefined || moment.secondsSince(first ?? moment) < minHistorySeconds) return undefined;
  const streak = findLastStreak(moment, lookBack, (from, to) => measure(from, to) !== undefined);
  const observed = streak && measure(streak.from, moment);
  if (streak === undefined || observed === undefined) return undefined;
  const { perSecond } = recent;
  const ttlSeconds = recent.seconds / recent.granted;
  const hasLongTtl = ttlSeconds > shortTtlSeconds;
  const minSeconds = hasLongTtl ? rampUpSeconds.longTtl : ttlSeconds + rampUpSeconds.shortTtl;
  const seconds = moment.secondsSince(streak.from);
  // If the growth predates the history, estimate its duration from the count. Many short leases alone prove nothing,
  // because they could belong to as many clients.
  const outstanding = totals.granted - totals.revoked;
  if (streak.isPartial && (hasLongTtl || isAccumulating(totals)) && outstanding / observed.perSecond >= minSeconds)
    return { ...totals, since: member.label, perSecond, ttlSeconds };
  return seconds >= minSeconds ? { ...observed, since: seconds, perSecond, ttlSeconds } : undefined;
}

const isAccumulating = ({ granted, revoked }: LeaseCounts): boolean => revoked >= 0 && revoked <= granted / 2;

/** The increase of a member's lease counters. Returns undefined unless leases accumulated. */
function measureGrowth(from: Moment, to: Moment, id: string): (LeaseCounts & { perSecond: number }) | undefined {
  const [before, after] = [readLeaseCounts(from.member(id)), readLeaseCounts(to.member(id))];
  if (before === undefined || after === undefined) return undefined;
  const [granted, revoked] = [after.granted - before.granted, after.revoked - before.revoked];
  const counts = { granted, revoked, seconds: after.seconds - before.seconds };
  const perSecond = (granted - revoked) / to.secondsSince(from);
  return perSecond >= minGrowthPerSecond && isAccumulating(counts) ? { ...counts, perSecond } : undefined;
}
