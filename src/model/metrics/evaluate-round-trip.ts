import { getOrCreate, rememberRecent } from '../basics/get-or-create.ts';
import { timings } from '../basics/timings.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { startedAt } from '../history/process-start.ts';
import { answered, seesLeader, unstarted } from '../sample/access.ts';
import type { MetricSet, Where } from '../sample/metric-set.ts';
import type { MemberSample } from '../sample/sample.ts';
import { sumFamily, total } from '../sample/series-index.ts';
import { collecting, type Evaluation, type MetricContext, unknown, withoutPage } from './evaluation.ts';
import { silentPairs } from './silent-links.ts';

/** The round trips to a peer, smoothed by etcd: each new answer counts an eighth (etcd's rafthttp/probing_status.go, xiang90/probing). */
export const roundTripFamily = 'etcd_network_peer_round_trip_time_seconds';
/** How often etcd records them. Its two probers for a peer do so shortly after each other. */
const everySeconds = 30;
const togetherMs = 15_000;
/** Each half of so many seconds has a record for certain, so that a sample in the middle is enough to judge them. */
export const judgedWithinSeconds = 2 * everySeconds + 5;
/** How many probers etcd has for each peer. A prober that gets no answer records its last value, or 0, every 5 seconds. */
const probers = 2;
const countFamily = `${roundTripFamily}_count`;
const windowSeconds = 300;
/** How much of one record is still in the next: each of the seven answers between them leaves seven eighths. */
const carriedOver = (7 / 8) ** 7;

/** What the probers recorded at one time: the mean of their round trips, and whether one of them got no answer. */
type ProbeRecord = { readonly seconds: number; readonly observations: number; readonly unanswered: boolean };

/** The round trip from a member to one peer, or the longest to any. Its level is that of the part that two records in a row confirm. */
export function evaluateRoundTrip(to: string | undefined, context: MetricContext): Evaluation {
  const { member, moment } = context;
  if (!member.metrics) return withoutPage(member);
  const { clusterId, members } = moment.sample;
  if (clusterId !== undefined && members.length === 1) return unknown('no-peers');
  if (total(member.metrics.set, countFamily) === undefined) return beforeFirstRecord(member.metrics.set, moment);
  if (to !== undefined) return toPeer(to, context);
  const all = moment.sample.members.filter(({ id }) => id !== member.id).map(({ id }) => toPeer(id, context));
  const known = all.filter(({ value }) => value !== undefined);
  return (
    known.toSorted(longestFirst)[0] ??
    all.find(({ unknown: why }) => why?.reason === 'collecting') ??
    unknown('no-observations')
  );
}

/** Every release has the family, but only from its first record on. */
function beforeFirstRecord(page: MetricSet, { at }: Moment): Evaluation {
  const left = everySeconds - (at - (startedAt(page) ?? Number.NEGATIVE_INFINITY)) / 1000;
  return left > 0 ? collecting(Math.min(left, everySeconds)) : unknown('no-observations');
}

const longestFirst = (a: Evaluation, b: Evaluation): number =>
  (b.confirmedValue ?? 0) - (a.confirmedValue ?? 0) || (b.value ?? 0) - (a.value ?? 0);

/** The table of members and the RTT pane ask for the same round trips. */
const roundTrips = rememberRecent<Moment, Map<string, Evaluation>>(() => new Map());

const toPeer = (id: string, context: MetricContext): Evaluation =>
  getOrCreate(roundTrips(context.moment), linkOf(context.member, id), () => readPeer(id, context));

const linkOf = ({ id }: MemberSample, to: string): string => `${id} ${to}`;

function readPeer(id: string, context: MetricContext): Evaluation {
  if (isRoundTripOutdated(context.moment, context.member.id, id)) return unknown('no-observations');
  const [last, before] = lastRecords(id, context);
  if (!last || last.unanswered || before?.unanswered) return collecting(everySeconds);
  const { seconds: value, observations } = last;
  if (!before) return { value, confirmedValue: 0, observations, ...collecting(everySeconds) };
  // After one slow answer the records fall by more than half each time: they say nothing about the network now.
  if (value <= before.seconds / 2) return collecting(everySeconds);
  const sinceThen = (value - carriedOver * before.seconds) / (1 - carriedOver);
  const confirmedValue = Math.min(value, before.seconds, sinceThen);
  return { value, confirmedValue, observations: observations + before.observations, ...collecting(everySeconds) };
}

/** The last records of a peer since the member started, newest first; two at most. */
function lastRecords(id: string, { moment, member }: MetricContext): readonly ProbeRecord[] {
  const first = moment.since(windowSeconds).sampleNumber;
  const where = { To: id };
  const link = linkOf(member, id);
  const { before } = moment;
  const known = before && found(before).get(link);
  // Etcd records every 30 seconds: most samples add nothing to what was found in the one before.
  const isSame =
    known !== undefined && known.from >= first && countOf(member, where) === countOf(before?.member(member.id), where);
  const now = isSame ? known : findRecords(moment, member.id, where, first);
  found(moment).set(link, now);
  return now.records;
}

/** Records, and the number of the earliest sample that was read for them. */
type Found = { readonly records: readonly ProbeRecord[]; readonly from: number };

const found = rememberRecent<Moment, Map<string, Found>>(() => new Map());

function countOf(member: MemberSample | undefined, where: Where): number | undefined {
  return member?.metrics && total(member.metrics.set, countFamily, where);
}

function findRecords(moment: Moment, id: string, where: Where, first: number): Found {
  const records: { seconds: number; observations: number; unanswered: boolean; mono: number }[] = [];
  const read = (then: Moment) => {
    const page = then.member(id)?.metrics;
    const count = page && total(page.set, countFamily, where);
    return page && { mono: page.mono, count: count ?? 0, sum: total(page.set, sumFamily(roundTripFamily), where) ?? 0 };
  };
  let later = read(moment);
  let then = moment.before;
  for (; then && then.sampleNumber >= first && later; then = then.before) {
    const page = read(then);
    if (!page) continue;
    if (page.count === later.count) {
      later = page;
      continue;
    }
    const restarted = page.count > later.count;
    const observations = later.count - (restarted ? 0 : page.count);
    const seconds = Math.max(0, later.sum - (restarted ? 0 : page.sum)) / observations;
    const most = probers * (1 + Math.floor((later.mono - page.mono) / (everySeconds * 1000)));
    const record = records.at(-1);
    if (observations > 0 && record && record.mono - later.mono < togetherMs) {
      record.seconds =
        (record.seconds * record.observations + seconds * observations) / (record.observations + observations);
      record.observations += observations;
      record.unanswered ||= record.observations > most;
    } else if (observations > 0) {
      if (records.length === 2) break;
      records.push({ seconds, observations, unanswered: observations > most, mono: later.mono });
    }
    if (restarted) break;
    later = page;
  }
  return { records, from: Math.max(then?.sampleNumber ?? first, first) };
}

/** A member is down when it has not answered for this long; a single failed poll is no proof. */
const downSeconds = 10;
/** For so long after an outage the round trips may still be from before it. */
const outdatedSeconds = 90;

/** Members and links with an outage in the last 90 seconds. */
type Outages = {
  /** Members that did not answer: what the others measured to them is outdated. */
  readonly down: ReadonlySet<string>;
  /** Members that saw no leader while others saw one: what they and the others measured of each other is outdated. */
  readonly withoutLeader: ReadonlySet<string>;
  /** Pairs of members of which one received nothing from the other. */
  readonly silent: ReadonlySet<string>;
};

/**
 * Whether the round trip that member `from` shows for member `to` may be from before an outage. While no answer comes, etcd goes on counting
 * the last round trip, and then one that took as long as the outage (etcd's rafthttp/probing_status.go).
 */
export function isRoundTripOutdated(moment: Moment, from: string, to: string): boolean {
  const { down, withoutLeader, silent } = recentOutages(moment);
  return (
    down.has(to) ||
    withoutLeader.has(from) ||
    withoutLeader.has(to) ||
    (silent.size > 0 && silent.has(pairOf(from, to)))
  );
}

const recentOutages = rememberRecent(outagesBefore);

const pairOf = (one: string, other: string): string => (one < other ? `${one} ${other}` : `${other} ${one}`);

/** 1 if a sample shows no sign of an outage. */
const calmColumn: ColumnDefinition = (moment) => {
  const isCalm = (member: MemberSample) => answered(member) && seesLeader(member) !== false;
  return Number(moment.sample.members.every(isCalm) && silentPairs(moment).length === 0);
};

function outagesBefore(moment: Moment): Outages {
  /** For how many seconds each member did not answer. */
  const unanswered = new Map<string, number>();
  /** Since when each member sees no leader, monotonic ms. */
  const leaderLostAt = new Map<string, number>();
  const withoutLeader = new Set<string>();
  const silent = new Set<string>();
  const calm = moment.column(calmColumn);
  for (const then of moment.past(outdatedSeconds)) {
    if (leaderLostAt.size === 0 && calm.at(then.sampleNumber) === 1) continue;
    const { members, intervalSeconds, mono } = then.sample;
    const hasLeader = members.some((member) => seesLeader(member) === true);
    for (const member of members) {
      const { id } = member;
      if (!answered(member) && !unstarted(member)) unanswered.set(id, (unanswered.get(id) ?? 0) + intervalSeconds);
      if (!hasLeader || seesLeader(member) !== false) leaderLostAt.delete(id);
      else {
        // It happened between two polls: on average half an interval before this one.
        const since = leaderLostAt.get(id) ?? mono - (intervalSeconds * 1000) / 2;
        leaderLostAt.set(id, since);
        if (mono - since >= timings.electionSeconds * 1000) withoutLeader.add(id);
      }
    }
    for (const { from, to } of silentPairs(then)) silent.add(pairOf(from, to));
  }
  const down = new Set([...unanswered].flatMap(([id, seconds]) => (seconds >= downSeconds ? [id] : [])));
  return { down, withoutLeader, silent };
}
