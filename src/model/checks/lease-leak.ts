import { formatDuration, formatInteger } from '../basics/format.ts';
import type { Moment } from '../history/moment.ts';
import { lastSpell } from '../history/spell.ts';
import type { Facts } from '../view/derive-view.ts';
import { type LeaseCounts, leaseCounter, leaseCountsOf } from '../view/leases.ts';
import { type Check, type CheckFinding, noMetrics, unmeasuredCluster } from './check.ts';

const source = 'well-behaved clients revoke about as many leases as they request';

/** Reports when far more leases are granted than revoked, for longer than clients take to start. */
export const leaseLeakCheck: Check = {
  id: 'lease-leak',
  title: 'lease leak',
  diagnostic: 'clients',
  reads:
    'growth of granted minus revoked leases (etcd_debugging_lease_granted_total, etcd_debugging_lease_revoked_total, etcd_debugging_lease_ttl_total)',
  levels: { warning: 500 },
  evaluate: (facts, { moment, bounds: { warning = Infinity, critical = Infinity } }) => {
    const backlog = pileOfLeases(facts, moment);
    const value = backlog === undefined ? 0 : backlog.granted - backlog.ended;
    if (backlog === undefined || value < Math.min(warning, critical)) return reportOutstandingLeases(facts, moment);
    return {
      severity: value >= critical ? 'critical' : 'warning',
      value,
      threshold: value >= critical ? critical : warning,
      unit: 'count',
      text: `${pileText(backlog)}, ${spanText(backlog)}`,
      remedy:
        'Find the client (etcdoc diagnose clients). Change it to share one lease among keys, or to revoke each lease after use.',
      source,
    };
  },
  unmeasured: ({ members }, { moment }) => {
    if (leaseCounter(members) !== undefined) return moment.before ? [] : unmeasuredCluster(minHistorySeconds);
    return unmeasuredCluster(members.some(({ sample }) => sample.metrics) ? 'lease metrics are missing' : noMetrics);
  },
  unknown: ({ members }) => leaseCounter(members) === undefined,
  cleared: ({ max = 0 }) =>
    `leases no longer accumulate (max ${formatInteger(max)}); existing ones remain until they expire`,
};

/** This many outstanding long-lived leases are reported even if their growth was not observed. */
const minOutstandingLeases = 5000;

function reportOutstandingLeases({ members }: Facts, moment: Moment): CheckFinding | [] {
  const member = leaseCounter(members);
  const totals = leaseCountsOf(member?.sample);
  if (member === undefined || totals === undefined || !isAccumulating(totals)) return [];
  const [value, ttlSeconds] = [totals.granted - totals.ended, totals.seconds / totals.granted];
  if (value < minOutstandingLeases || ttlSeconds <= shortTtlSeconds) return [];
  // If the count is still growing, wait for the leak detection to decide.
  if (moment.before && measureGrowth(moment.before, moment, member.id)) return [];
  return {
    severity: 'info',
    value,
    unit: 'count',
    text: `${pileText(totals)} since ${member.label} started, with a mean TTL of ${formatDuration(Math.round(ttlSeconds))}`,
    remedy: 'Look for a client that requests one lease per request. Leases that are not renewed expire on their own.',
    source,
  };
}

/** The leases granted and revoked since the count began to grow. */
export type Pile = Pick<LeaseCounts, 'granted' | 'ended'> & {
  /** Seconds of growth. If it predates the history, the name of the member whose lifetime counters are used. */
  readonly since: number | string;
  /** The recent net growth rate, and the mean TTL of the new leases. */
  readonly perSecond: number;
  readonly liveSeconds: number;
};

export const pileText = ({ granted, ended }: Pick<Pile, 'granted' | 'ended'>): string =>
  `${formatInteger(granted - ended)} leases granted and ${ended === 0 ? 'none' : 'not'} revoked`;

export const spanText = ({ since }: Pile): string =>
  typeof since === 'string' ? `since ${since} started` : `in ${formatDuration(Math.round(since))}`;

/** A Kubernetes API server requests only a few leases per minute. */
const minGrowthPerSecond = 2;
const recentSeconds = 10;
const minHistorySeconds = 3;
/** Leases up to this TTL get time to expire before they count as leaked. */
const shortTtlSeconds = 300;
/** The time allowed for many clients to start, each with its own lease. */
const rampUpSeconds = { longLives: 20, shortLives: 60 };
const lookBack = { seconds: shortTtlSeconds + rampUpSeconds.shortLives, pauseSeconds: recentSeconds };

export function pileOfLeases({ members }: Facts, moment: Moment): Pile | undefined {
  const member = leaseCounter(members);
  const totals = leaseCountsOf(member?.sample);
  if (member === undefined || totals === undefined) return undefined;
  const measure = (from: Moment, to: Moment) => measureGrowth(from, to, member.id);
  const recentMoments = moment.past(recentSeconds + moment.sample.intervalSeconds / 2).slice(0, -1);
  const first = recentMoments.find((past) => past.member(member.id)?.metrics) ?? moment.before;
  const recent = first && measure(first, moment);
  if (recent === undefined || moment.secondsSince(first ?? moment) < minHistorySeconds) return undefined;
  const streak = lastSpell(moment, lookBack, (from, to) => measure(from, to) !== undefined);
  const observed = streak && measure(streak.from, moment);
  if (streak === undefined || observed === undefined) return undefined;
  const { perSecond } = recent;
  const ttlSeconds = recent.seconds / recent.granted;
  const hasLongTtl = ttlSeconds > shortTtlSeconds;
  const minSeconds = hasLongTtl ? rampUpSeconds.longLives : ttlSeconds + rampUpSeconds.shortLives;
  const seconds = moment.secondsSince(streak.from);
  // If the growth predates the history, estimate its duration from the count. Many short leases alone prove nothing,
  // because they could belong to as many clients.
  const outstanding = totals.granted - totals.ended;
  if (streak.isOpen && (hasLongTtl || isAccumulating(totals)) && outstanding / observed.perSecond >= minSeconds)
    return { ...totals, since: member.label, perSecond, liveSeconds: ttlSeconds };
  return seconds >= minSeconds ? { ...observed, since: seconds, perSecond, liveSeconds: ttlSeconds } : undefined;
}

const isAccumulating = ({ granted, ended }: LeaseCounts): boolean => ended >= 0 && ended <= granted / 2;

/** The increase of a member's lease counters. Returns undefined unless leases accumulated. */
function measureGrowth(from: Moment, to: Moment, id: string): (LeaseCounts & Pick<Pile, 'perSecond'>) | undefined {
  const [before, after] = [leaseCountsOf(from.member(id)), leaseCountsOf(to.member(id))];
  if (before === undefined || after === undefined) return undefined;
  const [granted, ended] = [after.granted - before.granted, after.ended - before.ended];
  const counts = { granted, ended, seconds: after.seconds - before.seconds };
  const perSecond = (granted - ended) / to.secondsSince(from);
  return perSecond >= minGrowthPerSecond && isAccumulating(counts) ? { ...counts, perSecond } : undefined;
}
