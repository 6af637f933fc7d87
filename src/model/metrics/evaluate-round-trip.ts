import { memoizeRecent } from '../../util/collections.ts';
import { isLasting, listRecentEpisodes } from '../history/episodes/episodes.ts';
import { getStartTime } from '../history/episodes/process-start.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import type { LabelFilter, MetricSet } from '../sample/metric-set.ts';
import type { MemberSample } from '../sample/sample.ts';
import { sumSeries, toSumFamily } from '../sample/series-index.ts';
import { type Evaluation, explainNoPage, type MetricContext, stillCollecting, unknownValue } from './evaluation.ts';
import { estimateRoundTrip, roundTripFamily } from './first-round-trip.ts';
import { findSilentPairs, type SilentPair } from './silent-links.ts';

/** How often etcd records the RTT. Its two probers for a peer record at nearly the same time. */
const periodSeconds = 30;
const sameRecordMs = 15_000;
/** Each half of this time is certain to contain a record, so one sample in the middle is enough to assess the RTT. */
export const rttAssessmentSeconds = 2 * periodSeconds + 5;
/** A prober that gets no response records its last value, or 0, every 5 seconds. */
const probersPerPeer = 2;
const countFamily = `${roundTripFamily}_count`;
const windowSeconds = 300;
/** The weight of one record in the next: each of the seven probes in between keeps 7/8. */
const carryOverWeight = (7 / 8) ** 7;

/** The mean RTT that the probers recorded at one time, and whether one of them got no response. */
type ProbeRecord = { readonly seconds: number; readonly observations: number; readonly hasFailedProbe: boolean };

/** Returns the RTT to one peer, or else the highest RTT. The level uses the part that two records in a row confirm. */
export function evaluateRoundTrip(to: string | undefined, context: MetricContext): Evaluation {
  const { member, moment } = context;
  if (!member.metrics) return explainNoPage(member);
  const { clusterId, members } = moment.sample;
  if (clusterId !== undefined && members.length === 1) return unknownValue('no-peers');
  if (sumSeries(member.metrics.set, countFamily) === undefined) return explainNoRecord(member.metrics.set, moment);
  if (to !== undefined) return getPeerRtt(to, context);
  const results = moment.sample.members.filter(({ id }) => id !== member.id).map(({ id }) => getPeerRtt(id, context));
  const measured = results.filter(({ value }) => value !== undefined);
  return (
    measured.toSorted(compareSlowestFirst)[0] ??
    results.find(({ unknown }) => unknown?.reason === 'collecting') ??
    unknownValue('no-observations')
  );
}

/** Every release has the family, but it appears only with the first record. */
function explainNoRecord(page: MetricSet, { at }: Moment): Evaluation {
  const secondsLeft = periodSeconds - (at - (getStartTime(page) ?? Number.NEGATIVE_INFINITY)) / 1000;
  return secondsLeft > 0 ? stillCollecting(Math.min(secondsLeft, periodSeconds)) : unknownValue('no-observations');
}

const compareSlowestFirst = (a: Evaluation, b: Evaluation): number =>
  (b.confirmedValue ?? 0) - (a.confirmedValue ?? 0) || (b.value ?? 0) - (a.value ?? 0);

/** The member table and the RTT pane request the same values. */
const getRttCache = memoizeRecent<Moment, Map<string, Evaluation>>(() => new Map());

const getPeerRtt = (id: string, context: MetricContext): Evaluation =>
  getRttCache(context.moment).getOrInsertComputed(toLinkKey(context.member, id), () => computePeerRtt(id, context));

const toLinkKey = ({ id }: MemberSample, to: string): string => `${id} ${to}`;

function computePeerRtt(id: string, context: MetricContext): Evaluation {
  if (isRoundTripOutdated(context.moment, context.member.id, id)) return unknownValue('no-observations');
  const [last, before] = getLastRecords(id, context);
  const first = before || last?.hasFailedProbe ? undefined : estimateRoundTrip(context.moment, context.member, id);
  if (first) return { value: first.seconds, confirmedValue: first.seconds, observations: first.observations };
  if (!last || last.hasFailedProbe || before?.hasFailedProbe) return stillCollecting(periodSeconds);
  const { seconds: value, observations } = last;
  if (!before) return { value, confirmedValue: 0, observations, ...stillCollecting(periodSeconds) };
  // After one slow probe, each record is less than half of the previous one and says nothing about the network now.
  if (value <= before.seconds / 2) return stillCollecting(periodSeconds);
  const unsmoothed = (value - carryOverWeight * before.seconds) / (1 - carryOverWeight);
  const confirmedValue = Math.min(value, before.seconds, unsmoothed);
  return { value, confirmedValue, observations: observations + before.observations, ...stillCollecting(periodSeconds) };
}

/** Returns up to two records for a peer since the member started, newest first. */
function getLastRecords(id: string, { moment, member }: MetricContext): readonly ProbeRecord[] {
  const first = moment.since(windowSeconds).sampleNumber;
  const where = { To: id };
  const link = toLinkKey(member, id);
  const { previous } = moment;
  const cached = previous && getSearchCache(previous).get(link);
  // etcd records every 30 seconds, so most samples can reuse the previous result.
  const isSame =
    cached !== undefined &&
    cached.from >= first &&
    readCount(member, where) === readCount(previous?.member(member.id), where);
  const search = isSame ? cached : findRecords(moment, member.id, where, first);
  getSearchCache(moment).set(link, search);
  return search.records;
}

/** `from` is the number of the earliest sample that the search read. */
type RecordSearch = { readonly records: readonly ProbeRecord[]; readonly from: number };

const getSearchCache = memoizeRecent<Moment, Map<string, RecordSearch>>(() => new Map());

function readCount(member: MemberSample | undefined, where: LabelFilter): number | undefined {
  return member?.metrics && sumSeries(member.metrics.set, countFamily, where);
}

function findRecords(moment: Moment, id: string, where: LabelFilter, first: number): RecordSearch {
  const records: { seconds: number; observations: number; hasFailedProbe: boolean; mono: number }[] = [];
  const read = (past: Moment) => {
    const page = past.member(id)?.metrics;
    if (!page) return undefined;
    const count = sumSeries(page.set, countFamily, where) ?? 0;
    return { mono: page.mono, count, sum: sumSeries(page.set, toSumFamily(roundTripFamily), where) ?? 0 };
  };
  let later = read(moment);
  let past = moment.previous;
  for (; past && past.sampleNumber >= first && later; past = past.previous) {
    const page = read(past);
    if (!page) continue;
    if (page.count === later.count) {
      later = page;
      continue;
    }
    const restarted = page.count > later.count;
    const base = restarted ? { count: 0, sum: 0 } : page;
    const observations = later.count - base.count;
    const seconds = Math.max(0, later.sum - base.sum) / observations;
    const maxExpected = probersPerPeer * (1 + Math.floor((later.mono - page.mono) / (periodSeconds * 1000)));
    const record = records.at(-1);
    if (observations > 0 && record && isSameRecord(record, later.mono)) {
      record.seconds =
        (record.seconds * record.observations + seconds * observations) / (record.observations + observations);
      record.observations += observations;
      record.hasFailedProbe ||= record.observations > maxExpected;
    } else if (observations > 0) {
      if (records.length === 2) break;
      records.push({ seconds, observations, hasFailedProbe: observations > maxExpected, mono: later.mono });
    }
    if (restarted) break;
    later = page;
  }
  return { records, from: Math.max(past?.sampleNumber ?? first, first) };
}

/** An outage shifts the two probers apart and delays only one, so a record is comparable only if it has both. */
const isSameRecord = (record: ProbeRecord & { readonly mono: number }, mono: number): boolean =>
  record.observations < probersPerPeer || record.mono - mono < sameRecordMs;

/** An RTT can be stale for this long after an outage. */
const outdatedSeconds = 90;

/**
 * Whether a recent outage distorts the RTT between two members. During an outage, etcd keeps recording the last RTT,
 * and afterward one as long as the outage (rafthttp/probing_status.go).
 */
export function isRoundTripOutdated(moment: Moment, from: string, to: string): boolean {
  // A new process starts with new probers.
  const own = listRecentEpisodes(moment, from, outdatedSeconds).filter(({ outcome }) => outcome !== 'restarted');
  const episodes = [...own, ...listRecentEpisodes(moment, to, outdatedSeconds)];
  if (episodes.some((episode) => isLasting(episode, moment.at))) return true;
  return listRecentSilentPairs(moment).some((pair) => [pair.from, pair.to].every((id) => id === from || id === to));
}

const listRecentSilentPairs = memoizeRecent((moment: Moment): readonly SilentPair[] => {
  const counts = moment.column(silentPairsColumn);
  const pairs: SilentPair[] = [];
  for (let number = moment.since(outdatedSeconds).sampleNumber; number <= moment.sampleNumber; number += 1)
    if (counts.at(number)) pairs.push(...findSilentPairs(moment.earlier(number) ?? moment));
  return pairs;
});

const silentPairsColumn: ColumnDefinition = (moment) => findSilentPairs(moment).length;
