import { dropOldestEntries } from '../../../util/collections.ts';
import { timings } from '../../core/timings.ts';
import { getProcessAge } from '../../history/episodes/process-start.ts';
import { areBoundsEqual } from '../../history/increase.ts';
import type { Moment } from '../../history/moment.ts';
import { type PageSpan, sumIncrease } from '../../history/page-span.ts';
import { followsSlowScrapes, followsStarvation } from '../../history/stalls.ts';
import { isLearner } from '../../sample/access.ts';
import type { MemberSample, MetricsSample } from '../../sample/sample.ts';
import { evaluateQuery } from '../evaluate-query.ts';
import { type MetricId, metricIds, metricRegistry } from '../registry.ts';
import { allowDurations, allowEvents } from './allowance.ts';
import { type LatencyJudgment, updateJudgment } from './judgment.ts';
import { createLimit, farFactor } from './limits.ts';
import { addUsualLinks, type UsualLinks } from './round-trips.ts';
import { LatencySeries, refreshSeconds } from './series.ts';
import { burstOperations, findBound, getTallyQuantile, type Tally, tallyCounter, tallyHistogram } from './tally.ts';

/** A member without a metrics page keeps its last judgments. */
export type MemberLatency = {
  readonly judgments: Readonly<Partial<Record<MetricId, LatencyJudgment>>>;
  readonly links: UsualLinks;
};

/** By member id. */
export type ClusterLatency = ReadonlyMap<string, MemberLatency>;

const judgedMetrics = metricIds.filter((metric) => metricRegistry[metric].latency !== undefined);
const diskMetrics = judgedMetrics.filter((metric) => metricRegistry[metric].latency === 'disk');
const symptomMetrics = judgedMetrics.filter((metric) => !diskMetrics.includes(metric));

type TrackedMember = {
  readonly series: Map<MetricId, LatencySeries>;
  page?: MetricsSample | undefined;
  ownReads?: MemberSample['ownReads'];
  /** When the member last saw an election or a failed proposal. */
  harmMono?: number | undefined;
  /** Whether the newest page also updates the judgments that stay normal. */
  isDue?: boolean | undefined;
  latency: MemberLatency;
};

/** Returns a function that takes every moment in order. Its result keeps its identity until a judgment changes. */
export function createLatencyTracker(): (moment: Moment) => ClusterLatency {
  const tracked = new Map<string, TrackedMember>();
  const track = (id: string) =>
    tracked.getOrInsertComputed(id, () => ({ series: new Map(), latency: { judgments: {}, links: new Map() } }));
  let result: ClusterLatency = new Map();
  return (moment) => {
    const { members } = moment.sample;
    if (moment.firstAfterGap === moment.sampleNumber) tracked.forEach(forgetRecent);
    const updated = members.filter((member) => addPage(track(member.id), member, moment));
    const voters = members.filter((member) => !isLearner(member)).map(({ id }) => track(id));
    for (const { id } of updated) judgeMember(track(id), diskMetrics, { moment, peers: voters, diskDelays: 0 });
    const diskDelays = Math.max(0, ...voters.map(measureDiskDelays));
    // All members write the same data, but their requests differ, so symptoms are not compared between them.
    for (const { id } of updated) judgeMember(track(id), symptomMetrics, { moment, peers: [], diskDelays });
    if (members.some(({ id }) => result.get(id) !== track(id).latency))
      result = new Map(members.map(({ id }) => [id, track(id).latency]));
    dropOldestEntries(tracked, Math.max(64, 2 * members.length));
    return result;
  };
}

function forgetRecent(member: TrackedMember): void {
  member.page = undefined;
  member.harmMono = undefined;
  for (const series of member.series.values()) series.forgetRecent();
}

const harmFamilies = ['etcd_server_proposals_failed_total', 'etcd_server_leader_changes_seen_total'];

/** Returns whether the member has a new page. A relayed page appears in several samples. */
function addPage(tracked: TrackedMember, member: MemberSample, moment: Moment): boolean {
  const last = tracked.page;
  const page = member.metrics;
  if (page === undefined || (last !== undefined && page.mono <= last.mono)) return false;
  const ownReads = [tracked.ownReads, member.ownReads] as const;
  const toPeriod = (mono: number) => Math.floor(mono / 1000 / refreshSeconds);
  const isNew = moment.historySeconds(2 * timings.gateWindowSeconds) <= timings.gateWindowSeconds;
  tracked.isDue = last === undefined || isNew || toPeriod(page.mono) > toPeriod(last.mono);
  tracked.page = page;
  tracked.ownReads = member.ownReads;
  const wasStarved = followsStarvation(moment, member.id);
  if ((wasStarved || followsSlowScrapes(moment, member.id)) && endCpuWaits(tracked, page)) return true;
  if (wasStarved) return false;
  const age = getProcessAge(page, moment.at);
  const restarted = moment.memberChanges(member.id, 'reset').at(-1)?.sampleNumber === moment.sampleNumber;
  const span = last && {
    pairs: [{ from: last.set, to: page.set, restarted, ownReads }],
    seconds: Math.min((page.mono - last.mono) / 1000, restarted ? Math.max(1, age) : Number.POSITIVE_INFINITY),
  };
  const sinceStart = {
    pairs: [{ from: page.set, to: page.set, restarted: true }],
    seconds: Number.isFinite(age) ? age : 0,
  };
  if (!restarted && harmFamilies.some((family) => sumIncrease(span, family) > 0)) tracked.harmMono = moment.mono;
  for (const metric of judgedMetrics) {
    const read = (pages: PageSpan | undefined) => pages && readTally(metric, pages, member, moment);
    updateSeries(tracked, metric, read(span), () => read(sinceStart));
  }
  const links = addUsualLinks(tracked.latency.links, member, moment);
  if (links !== tracked.latency.links) tracked.latency = { ...tracked.latency, links };
  return true;
}

/**
 * etcd's disk timings include its waits for a CPU. Those delay some fsyncs, whereas a slow disk delays all, so a slow
 * period whose fastest quarter was as usual ends with the starvation. Returns whether one has ended.
 */
function endCpuWaits({ series }: TrackedMember, { mono }: MetricsSample): boolean {
  const fsync = series.get('walFsyncP99');
  const [now, usual] = [fsync?.recent, fsync?.usual].map((tally) => tally && getTallyQuantile(tally, 0.25));
  if (now === undefined || usual === undefined || now > farFactor * usual) return false;
  const slow = diskMetrics.flatMap((metric) => series.get(metric) ?? []).filter(({ isSlow }) => isSlow);
  for (const one of slow) one.endSlowPeriod(mono);
  return slow.length > 0;
}

function updateSeries(
  tracked: TrackedMember,
  metric: MetricId,
  interval: Tally | undefined,
  readSinceStart: () => Tally | undefined,
): void {
  const series = tracked.series.get(metric);
  if (series && (!interval || areBoundsEqual(interval.bounds, series.usual.bounds))) {
    if (interval) series.add(interval);
    return;
  }
  const sinceStart = readSinceStart();
  if (sinceStart) tracked.series.set(metric, new LatencySeries(sinceStart));
}

function readTally(metric: MetricId, span: PageSpan, member: MemberSample, moment: Moment): Tally | undefined {
  const context = { moment, member, pageSpan: () => span };
  const { buckets, sum = 0, events } = evaluateQuery(metricRegistry[metric].query, context);
  if (buckets) return tallyHistogram(buckets, sum, span.seconds);
  return events === undefined ? undefined : tallyCounter(events, span.seconds);
}

/** etcd counts a request as slow after this time, which is also its default heartbeat interval. */
const delaySeconds = 0.1;

/** How many operations per second of a member's disk usually take long enough to make a request slow. */
function measureDiskDelays({ series, latency }: TrackedMember): number {
  let rate = 0;
  for (const metric of diskMetrics) {
    const normal = series.get(metric)?.normal;
    if (!normal?.seconds) continue;
    const delays = normal.countsAbove[findBound(normal, delaySeconds)] ?? 0;
    if (delays > burstOperations || latency.judgments[metric]?.standing) rate += delays / normal.seconds;
  }
  return rate;
}

type JudgeContext = {
  readonly moment: Moment;
  readonly peers: readonly TrackedMember[];
  readonly diskDelays: number;
};

function judgeMember(tracked: TrackedMember, metrics: readonly MetricId[], context: JudgeContext): void {
  let { judgments } = tracked.latency;
  for (const metric of metrics) {
    const judgment = judgeMetric(tracked, metric, context);
    if (judgment !== judgments[metric]) judgments = { ...judgments, [metric]: judgment };
  }
  if (judgments !== tracked.latency.judgments) tracked.latency = { ...tracked.latency, judgments };
}

function judgeMetric(tracked: TrackedMember, metric: MetricId, context: JudgeContext): LatencyJudgment | undefined {
  const series = tracked.series.get(metric);
  const last = tracked.latency.judgments[metric];
  const entry = metricRegistry[metric];
  const warning = entry.levels?.warning ?? 0;
  const canWait = last?.state === 'normal' && !tracked.isDue;
  if (series === undefined || (canWait && series.isQuiet(warning))) return last;
  const { moment, diskDelays } = context;
  const peers = context.peers.filter((peer) => peer !== tracked);
  const listPeers = () => peers.flatMap((peer) => peer.series.get(metric)?.normal ?? []);
  const isRecent = (mono = Number.NEGATIVE_INFINITY) => moment.secondsSince({ mono }) <= timings.gateWindowSeconds;
  const hasHarm = isRecent(tracked.harmMono) || isRecent(series.lastSlowPeriod?.toMono);
  const limit = entry.latency === 'disk' ? createLimit(entry.levels ?? {}, listPeers) : undefined;
  const getAllowance = limit ? allowDurations(warning, limit, hasHarm) : allowEvents(diskDelays);
  series.judge(tracked.page?.mono ?? moment.mono, getAllowance);
  if (canWait && !series.isSlow && !series.isSuspected) return last;
  if (limit) series.adoptImprovement(findBound(series.usual, warning));
  const hasUnfitPeer = peers.some((peer) => peer.latency.judgments[metric]?.isUnfit);
  return updateJudgment(last, { entry, series, moment, diskDelays, limit, hasUnfitPeer });
}
