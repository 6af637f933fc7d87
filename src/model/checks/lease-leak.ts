import { formatDuration, formatInteger } from '../basics/format.ts';
import type { Moment } from '../history/moment.ts';
import { lastSpell } from '../history/spell.ts';
import type { Facts } from '../view/derive-view.ts';
import { type LeaseCounts, leaseCounter, leaseCountsOf } from '../view/leases.ts';
import { type Check, type CheckFinding, noMetrics, unmeasuredCluster } from './check.ts';

const source = 'well-behaved clients revoke about as many leases as they request';

/** Leases that pile up: many more are granted than end, and for longer than clients take to start. */
export const leaseLeakCheck: Check = {
  id: 'lease-leak',
  title: 'lease leak',
  diagnostic: 'clients',
  reads:
    'growth of granted minus revoked leases (etcd_debugging_lease_granted_total, etcd_debugging_lease_revoked_total, etcd_debugging_lease_ttl_total)',
  levels: { warning: 500 },
  evaluate: (facts, { moment, bounds: { warning = Infinity, critical = Infinity } }) => {
    const pile = pileOfLeases(facts, moment);
    const value = pile === undefined ? 0 : pile.granted - pile.ended;
    if (pile === undefined || value < Math.min(warning, critical)) return leftOver(facts, moment);
    return {
      severity: value >= critical ? 'critical' : 'warning',
      value,
      threshold: value >= critical ? critical : warning,
      unit: 'count',
      text: `${pileText(pile)}, ${spanText(pile)}`,
      remedy:
        'Find the client (etcdoc diagnose clients). Change it to share one lease among keys, or to revoke each lease after use.',
      source,
    };
  },
  unmeasured: ({ members }, { moment }) => {
    if (leaseCounter(members) !== undefined) return moment.before ? [] : unmeasuredCluster(leastWatchedSeconds);
    return unmeasuredCluster(members.some(({ sample }) => sample.metrics) ? 'lease metrics are missing' : noMetrics);
  },
  unknown: ({ members }) => leaseCounter(members) === undefined,
  cleared: ({ max = 0 }) =>
    `leases no longer accumulate (max ${formatInteger(max)}); existing ones remain until they expire`,
};

/** So many long leases that have not ended are worth a word, also where nobody has seen them come. */
const manyLeft = 5000;

function leftOver({ members }: Facts, moment: Moment): CheckFinding | [] {
  const counter = leaseCounter(members);
  const all = leaseCountsOf(counter?.sample);
  if (counter === undefined || all === undefined || !pilesUp(all)) return [];
  const [value, liveSeconds] = [all.granted - all.ended, all.seconds / all.granted];
  if (value < manyLeft || liveSeconds <= shortLifeSeconds) return [];
  // While more come, it is soon known whether that is a leak.
  if (moment.before && growthBetween(moment.before, moment, counter.id)) return [];
  return {
    severity: 'info',
    value,
    unit: 'count',
    text: `${pileText(all)} since ${counter.label} started, with a mean TTL of ${formatDuration(Math.round(liveSeconds))}`,
    remedy: 'Look for a client that requests one lease per request. Leases that are not renewed expire on their own.',
    source,
  };
}

/** The leases that were granted and ended since their number began to grow. */
export type Pile = Pick<LeaseCounts, 'granted' | 'ended'> & {
  /** For how long it has grown; or, where it began earlier than is known, the member since whose start they are counted. */
  readonly since: number | string;
  /** Of the last seconds: how many more there are each second, and how long the new ones live on average. */
  readonly perSecond: number;
  readonly liveSeconds: number;
};

/** "23,825 leases granted and none ended" */
export const pileText = ({ granted, ended }: Pick<Pile, 'granted' | 'ended'>): string =>
  `${formatInteger(granted - ended)} leases granted and ${ended === 0 ? 'none' : 'not'} revoked`;

export const spanText = ({ since }: Pile): string =>
  typeof since === 'string' ? `since ${since} started` : `in ${formatDuration(Math.round(since))}`;

/** An API server of Kubernetes takes a few leases a minute. */
const leastPerSecond = 2;
const nowSeconds = 10;
const leastWatchedSeconds = 3;
/** Leases that live no longer are given the time to run out. */
const shortLifeSeconds = 300;
/** So long it may take until many clients have started, each with a lease of its own. */
const startSeconds = { longLives: 20, shortLives: 60 };
const looked = { seconds: shortLifeSeconds + startSeconds.shortLives, pauseSeconds: nowSeconds };

/** Undefined while leases do not pile up. */
export function pileOfLeases({ members }: Facts, moment: Moment): Pile | undefined {
  const counter = leaseCounter(members);
  const all = leaseCountsOf(counter?.sample);
  if (counter === undefined || all === undefined) return undefined;
  const grown = (from: Moment, to: Moment) => growthBetween(from, to, counter.id);
  const lately = moment.past(nowSeconds + moment.sample.intervalSeconds / 2).slice(0, -1);
  const first = lately.find((then) => then.member(counter.id)?.metrics) ?? moment.before;
  const now = first && grown(first, moment);
  if (now === undefined || moment.secondsSince(first ?? moment) < leastWatchedSeconds) return undefined;
  const spell = lastSpell(moment, looked, (from, to) => grown(from, to) !== undefined);
  const seen = spell && grown(spell.from, moment);
  if (spell === undefined || seen === undefined) return undefined;
  const { perSecond } = now;
  const liveSeconds = now.seconds / now.granted;
  const isLong = liveSeconds > shortLifeSeconds;
  const needed = isLong ? startSeconds.longLives : liveSeconds + startSeconds.shortLives;
  const seconds = moment.secondsSince(spell.from);
  // Where it began before etcdoc looked, the number of leases tells for how long it may have gone on. Many short ones may be held by as many clients.
  const held = all.granted - all.ended;
  if (spell.isOpen && (isLong || pilesUp(all)) && held / seen.perSecond >= needed)
    return { ...all, since: counter.label, perSecond, liveSeconds };
  return seconds >= needed ? { ...seen, since: seconds, perSecond, liveSeconds } : undefined;
}

const pilesUp = ({ granted, ended }: LeaseCounts): boolean => ended >= 0 && ended <= granted / 2;

/** What a member has counted from one moment to another; undefined unless leases piled up. */
function growthBetween(from: Moment, to: Moment, id: string): (LeaseCounts & Pick<Pile, 'perSecond'>) | undefined {
  const [before, after] = [leaseCountsOf(from.member(id)), leaseCountsOf(to.member(id))];
  if (before === undefined || after === undefined) return undefined;
  const [granted, ended] = [after.granted - before.granted, after.ended - before.ended];
  const counts = { granted, ended, seconds: after.seconds - before.seconds };
  const perSecond = (granted - ended) / to.secondsSince(from);
  return perSecond >= leastPerSecond && pilesUp(counts) ? { ...counts, perSecond } : undefined;
}
