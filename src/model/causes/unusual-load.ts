import { capitalised } from '../basics/capitalised.ts';
import { clockTime } from '../basics/clock.ts';
import { formatBytes, formatPerSecond, formatSeconds } from '../basics/format.ts';
import { runawayRate } from '../checks/unusual-writes.ts';
import { rateOverTime, rateText, secondsWhile } from '../history/rate-over-time.ts';
import type { MemberSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';
import type { Cause } from '../view/cause.ts';
import { mainWriter } from '../view/main-writer.ts';
import { revisionOf } from '../view/revision.ts';
import { whatIsWritten } from '../view/writes-view.ts';
import { activityAt } from './activity.ts';
import { burstOf } from './burst.ts';
import type { CauseContext, CauseRow, PossibleCause } from './cause-row.ts';
import { highestReading } from './evidence.ts';

/**
 * Kubernetes renews leases every few seconds, so its clients are taken for gone only when there are this few writes
 * per second for this long, and a tenth of the usual rate.
 */
const silentSeconds = 20;
const silentFactor = 10;
const silentWrites = 0.2;

/** More writes than usual, for example while nodes are drained. */
export const writeBurst: CauseRow = {
  id: 'write-burst',
  title: 'write burst',
  diagnostic: 'writers',
  isNote: true,
  reads: 'revisions per second now and before, walFsyncP99',
  find: (context) => (runawayRate(context.moment, context.alerts) ? [] : burst(context, formatPerSecond, 'writes')),
};

/** More data read than usual, for example by a client that lists everything again and again. */
export const readBurst: CauseRow = {
  id: 'read-burst',
  title: 'read burst',
  diagnostic: 'clients',
  isNote: true,
  reads: 'bytes sent to clients by all members, now and before, walFsyncP99',
  find: (context) => burst(context, (bytes) => `${formatBytes(bytes)}B/s`, 'reads'),
};

/** The headline of `clientsGone` when the watchers are gone too. */
/** Whether all watchers left together with the writers. Only then is `clients-gone` certain. */
export const isUnusedCluster = ({ cause, confidence }: Cause): boolean =>
  cause === 'clients-gone' && confidence === 'high';

/** Writes have almost stopped: etcd is healthy, but its clients may be down. */
export const clientsGone: CauseRow = {
  id: 'clients-gone',
  title: 'clients gone',
  isNote: true,
  reads: 'revisions per second now and before, watchers',
  find: (context) => {
    const rate = rateOverTime(context.moment, revisionOf);
    if (rate === undefined || rate.now >= silentWrites || hasWarnings(context)) return [];
    // Without watchers it holds also when the silence has become the usual thing.
    const isUnused = lostAllWatchers(context);
    const seconds = secondsWhile(rate, (one) => one < silentWrites && (isUnused || one < rate.usual / silentFactor));
    if (seconds < silentSeconds || (rate.usual < 1 && !isUnused)) return [];
    return {
      severity: 'info',
      support: [],
      confidence: isUnused ? 'high' : 'medium',
      headline: isUnused
        ? 'etcd is healthy but has no clients. Is the API server down?'
        : `Writes almost stopped at ${clockTime(context.view.at - seconds * 1000)}: the clients are possibly down.`,
      since: context.view.at - seconds * 1000,
      evidence: [rateText(rate, formatPerSecond, ' revisions'), isUnused && 'all watchers are gone'],
      steps: [context.commands.kubectl('get --raw /readyz', 'checks the API server')],
    };
  },
};

function burst(context: CauseContext, format: (value: number) => string, what: 'writes' | 'reads'): PossibleCause | [] {
  const found = burstOf(context.moment, what);
  if (found === undefined) return [];
  const { rate, since } = found;
  const times = found.times === undefined ? '' : ` (${found.times}x the usual rate)`;
  const disk = highestReading(context.view.members, 'walFsyncP99');
  const activity = what === 'writes' ? activityAt(context.moment)?.text : undefined;
  const writer = what === 'writes' && activity === undefined ? mainWriter(context.moment) : undefined;
  const mostly = writer && `mostly ${whatIsWritten(writer)}${writer.writer ? ` by ${writer.writer}` : ''}`;
  return {
    severity: 'info',
    support: [],
    confidence: 'high',
    headline: burstHeadline({
      activity,
      mostly,
      what,
      rate: format(rate.now),
      times,
      since,
      fsync: disk?.value,
      takes: !hasWarnings(context),
    }),
    since,
    evidence: [rateText(rate, format), disk && `WAL fsync p99 ${formatSeconds(disk.value)} at most`],
    steps: ['No action is needed during a drain, rollout or backup. Otherwise find the client'],
  };
}

type Headline = {
  readonly activity: string | undefined;
  readonly mostly: string | undefined;
  readonly what: string;
  readonly rate: string;
  readonly times: string;
  readonly since: number;
  readonly fsync: number | undefined;
  readonly takes: boolean;
};

/** The verdict comes first, because a narrow screen drops sentences from the end: "Drain of w-01: no impact. Writes at 131/s ..." */
function burstHeadline({ activity, mostly, what, rate, times, since, fsync, takes }: Headline): string {
  const name = capitalised(activity ?? (what === 'writes' ? 'write burst' : 'read burst'));
  const who = mostly === undefined ? '' : `, ${mostly}`;
  const disk = fsync === undefined ? '' : ` WAL fsync p99 is ${formatSeconds(fsync)}.`;
  const figures = `${capitalised(what)} at ${rate}${times} since ${clockTime(since).slice(0, 5)}${who}`;
  return `${name}${takes ? ': no impact' : ''}. ${figures}.${disk}`;
}

const hasWarnings = ({ findings }: CauseContext): boolean => findings.some(({ severity }) => severity !== 'info');

/** An API server has a watcher for each resource: dozens. */
const leastWatchers = 10;
/** How many seconds back watchers are looked for. */
const lookedBack = [30, 60, 120, 300, 600, 1200, 2400, Number.POSITIVE_INFINITY];

/** Whether there is no watcher on any member, and there were many. */
function lostAllWatchers({ view, moment }: CauseContext): boolean {
  const hasMany = ({ metrics }: MemberSample) =>
    metrics !== undefined && (total(metrics.set, 'etcd_debugging_mvcc_watcher_total') ?? 0) >= leastWatchers;
  return view.totals.watchers === 0 && lookedBack.some((seconds) => moment.since(seconds).sample.members.some(hasMany));
}
