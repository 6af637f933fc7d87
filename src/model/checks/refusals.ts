import type { Moment } from '../history/moment.ts';
import { type PageSpan, pageSpanBetween, pageSpanOf } from '../history/page-span.ts';
import { grownIn, lastSpell } from '../history/spell.ts';
import { errorsOf, handledCalls, type RefusalKind, refusalKinds } from '../sample/client-errors.ts';
import type { Where } from '../sample/metric-set.ts';
import { total } from '../sample/series-index.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import { conditionsOf } from './conditions.ts';

/** Calls of one kind that are refused again and again, up to now. */
export type Refused = ReturnType<typeof errorsOf> & {
  readonly calls: string;
  /** Whether the clients may have ended them themselves. */
  readonly isUnsure: boolean;
  readonly count: number;
  readonly seconds: number;
  readonly methods: readonly string[];
  /** Those that refuse them, first those that refuse many. */
  readonly members: readonly MemberView[];
};

/** The pages of each member over the same time. */
type Spans = readonly (PageSpan | undefined)[];

type Counted = Omit<RefusalKind, 'where'> & {
  readonly family: string;
  readonly where: Where & { readonly grpc_method: readonly string[] };
  /** How many of those that were counted are no refusals, or do no harm. */
  readonly harmless?: (spans: Spans, counted: number) => number;
  readonly isUnsure?: true;
};

const sumOf = (spans: Spans, family: string, where?: Where): number =>
  spans.reduce((sum, span) => sum + grownIn(span, family, where), 0);

const logins = { grpc_code: 'OK', grpc_method: 'Authenticate' };

/** A token ends, and a client that is well then gets a new one. */
const newTokens = (spans: Spans): number => sumOf(spans, handledCalls, logins);

/** The members are not read at the same moment, so that two of their counters differ by this share without a reason. */
const unevenShare = 0.2;

/** A keepalive for a lease that is gone gets an answer like any other. But the leader counts those that renewed a lease. */
function renewals(spans: Spans, answered: number): number {
  if (spans.some((span) => span === undefined || span.pairs.some(({ restarted }) => restarted))) return answered;
  return orAll(sumOf(spans, 'etcd_debugging_lease_renewed_total'), answered);
}

const orAll = (harmless: number, all: number): number => (harmless > (1 - unevenShare) * all ? all : harmless);

/** Clients that poll by a watch keep it open for longer than this. */
const shortWatchSeconds = 5;

/** A watch that etcd cancels counts like one that its client ends. What stands out are many that end at once, and without an event. */
function usualWatches(spans: Spans, ended: number): number {
  const open = (side: 'from' | 'to') =>
    spans.reduce((sum, span) => {
      const page = span?.pairs.at(side === 'from' ? 0 : -1)?.[side];
      return sum + ((page && total(page, 'etcd_debugging_mvcc_watcher_total')) ?? 0);
    }, 0);
  const seconds = Math.max(...spans.map((span) => span?.seconds ?? 0));
  const isKnown = spans.some((span) => span?.pairs[0]?.to.shape.families.has(sentEvents));
  if (!isKnown || ended * shortWatchSeconds < open('to') * seconds) return ended;
  return orAll(sumOf(spans, sentEvents) + Math.max(0, open('from') - open('to')), ended);
}

const sentEvents = 'etcd_debugging_mvcc_events_total';

const counted: readonly Counted[] = [
  ...Object.values(refusalKinds).map((kind) => ({
    ...kind,
    family: handledCalls,
    ...(kind === refusalKinds.tokens && { harmless: newTokens }),
  })),
  {
    calls: 'keepalives',
    family: 'grpc_server_msg_sent_total',
    where: { grpc_method: ['LeaseKeepAlive'] },
    harmless: renewals,
    errors: ['leaseNotFound'],
    usual: 'in bursts',
  },
  {
    calls: 'watches',
    family: handledCalls,
    where: { grpc_method: ['Watch'] },
    harmless: usualWatches,
    isUnsure: true,
    errors: ['compacted'],
    seldom: ['noUser', 'invalidToken', 'denied'],
    usual: 'in bursts',
  },
];

/** From where on refusals are told: how many, how often, and for how long. */
const least = {
  never: { count: 3, perSecond: 0, seconds: 0 },
  sometimes: { count: 5, perSecond: 0.5, seconds: 0 },
  'in bursts': { count: 8, perSecond: 0.5, seconds: 12 },
} as const satisfies Record<RefusalKind['usual'], object>;

const looked = { seconds: 60, pauseSeconds: 30 };
/** Refusals are over after twice the longest pause between them, and not before this. */
const quietSeconds = 5;
/** What has gone on for as long as etcdoc has looked is told after this time. */
export const leastWatchedSeconds = 3;

/** What the members refuse now, the most frequent first. */
export function refusedNow(facts: Facts, moment: Moment): readonly Refused[] {
  const members = facts.members.filter(({ role }) => role !== 'unstarted');
  const lately = members.map(({ id }) => pageSpanOf(moment, id, looked.seconds));
  // A member without a leader ends watches too, and those of one that is down go to the others.
  const isWhole = facts.quorum.healthy === facts.quorum.voters;
  return counted
    .filter(({ isUnsure }) => isWhole || !isUnsure)
    .filter((kind) => sumOf(lately, kind.family, kind.where) >= least[kind.usual].count)
    .flatMap((kind) => refusedOf(kind, members, facts, moment) ?? [])
    .toSorted((a, b) => Number(a.isUnsure) - Number(b.isUnsure) || b.count / b.seconds - a.count / a.seconds);
}

function refusedOf(kind: Counted, members: readonly MemberView[], facts: Facts, moment: Moment): Refused | undefined {
  const between = (from: Moment, to: Moment): Spans => members.map(({ id }) => pageSpanBetween(from, to, id));
  const bounds = least[kind.usual];
  // Most clusters have keepalives and watches, and none refused: one look tells that.
  if (kind.harmless && countOf(kind, between(moment.before?.since(2 * quietSeconds) ?? moment, moment)) === 0)
    return undefined;
  const within = kind.usual === 'never' ? looked : { ...looked, pauseSeconds: quietSeconds };
  const spell = lastSpell(moment, within, (from, to) => countOf(kind, between(from, to)) > 0);
  if (spell === undefined || moment.secondsSince(spell.to) > Math.max(quietSeconds, 2 * spell.longestPauseSeconds))
    return undefined;
  const spans = between(spell.from, spell.to);
  const [count, seconds] = [countOf(kind, spans), spell.to.secondsSince(spell.from)];
  if (facts.lockProblem === 'denied' && isOwnProbing(kind, spans, count)) return undefined;
  const hasLasted = spell.steps > 1 && seconds >= bounds.seconds;
  const wasAlways = spell.isOpen && seconds >= leastWatchedSeconds && spell.to === moment;
  if (count < Math.max(bounds.count, bounds.perSecond * seconds) || !(hasLasted || wasAlways)) return undefined;
  const { family, where, calls, isUnsure = false } = kind;
  const methods = where.grpc_method.filter((method) => sumOf(spans, family, { ...where, grpc_method: method }) > 0);
  const counts = new Map(members.map((member, at) => [member, grownIn(spans[at], family, where)]));
  const isMuch = (member: MemberView) => 2 * (counts.get(member) ?? 0) >= Math.max(...counts.values());
  const refusing = members.filter((one) => counts.get(one)).toSorted((a, b) => Number(isMuch(b)) - Number(isMuch(a)));
  const errors = errorsOf(kind, methods, conditionsOf(facts).users);
  return { calls, isUnsure, count, seconds, methods, members: refusing, ...errors };
}

/** At startup, etcdoc reads the lock and tries each prefix of the Kubernetes nodes. */
const maxOwnReads = 10;

/** Whether these few rejected reads can all be etcdoc's own, made as a user without permissions. */
const isOwnProbing = ({ family, where }: Counted, spans: Spans, count: number): boolean =>
  count <= maxOwnReads && sumOf(spans, family, { ...where, grpc_method: 'Range' }) >= count;

function countOf({ family, where, harmless }: Counted, spans: Spans): number {
  const all = sumOf(spans, family, where);
  return all === 0 ? 0 : Math.max(0, all - (harmless?.(spans, all) ?? 0));
}
