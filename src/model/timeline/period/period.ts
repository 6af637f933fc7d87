import type { BucketIncrease } from '../../history/increase.ts';
import type { Moment } from '../../history/moment.ts';
import type { NodeMaintenance } from '../../history/node-maintenance.ts';
import { shiftTimes } from '../../history/store/elapsed-time.ts';
import { getWritesState } from '../../history/write-availability.ts';
import { addBuckets } from '../../metrics/quantile.ts';
import { findReportedLeader } from '../../sample/raft-status.ts';
import type { StateColor } from '../../summary/state-definition.ts';
import { getBadge } from '../../summary/states.ts';
import { listLeaderChanges } from '../../view/leadership.ts';
import type { ClusterView } from '../../view/view.ts';
import { createDataLossTracker, type DataVerdict } from './data-loss.ts';
import { createMemberPeriod, getPeriodState, type MemberAggregator, type MemberPeriod } from './member-period.ts';
import type { PeriodTimeline } from './period-timeline.ts';
import { createPeriodTimeline, isWriteOutage } from './period-timeline.ts';
import { createSpanTracker, noSpans, type SpanSummary, shiftSpans, withSpan } from './spans.ts';

/** The statistics of a time range, for reports. Times are wall-clock ms. */
export type Period = PeriodTimeline & {
  readonly from: number;
  readonly to: number;
  readonly samples: number;
  /** The elapsed time, and the part of it without samples. Clock adjustments affect neither. */
  readonly seconds: number;
  readonly missingSeconds: number;
  /** The longest configured poll interval. */
  readonly intervalSeconds: number;
  /** Spans without samples. */
  readonly gaps: SpanSummary;
  /** The view of the last sample. */
  readonly lastView: ClusterView;
  readonly members: readonly MemberPeriod[];
  readonly nodeSteps: readonly NodeMaintenance[];
  readonly leader: Availability;
  readonly leaderChanges: number;
  readonly writes: Availability;
  /** The spans in which the screen's state was red. */
  readonly clientImpact: SpanSummary;
  readonly data: DataVerdict;
  /** The series of the members, and `colorKey`. */
  readonly columns: readonly PeriodColumn[];
};

/** The spans in which the leader or writes were unavailable, and those in which that is unknown. */
export type Availability = {
  readonly unavailable: SpanSummary;
  readonly unknown: SpanSummary;
  readonly wasKnown: boolean;
};

/** One chart column: the times of its first and last sample (wall-clock ms), and the maximum of each series. */
export type PeriodColumn = {
  readonly at: number;
  readonly lastAt: number;
  readonly followsGap: boolean;
  readonly values: ReadonlyMap<string, number>;
  /** The operations in the column, for the series that are heatmaps. */
  readonly histograms: ReadonlyMap<string, BucketIncrease>;
};

/** The series of the state's color, as an index of `colorOrder`. */
export const colorKey = 'color';
export const colorOrder: readonly StateColor[] = ['green', 'blue', 'gray', 'orange', 'red'];

export type PeriodAggregator = {
  /** Takes the monitor's samples in order. `number` defaults to the newest. */
  add(monitor: ViewSource, number?: number): void;
  /** Undefined while the period has no sample. */
  result(): Period | undefined;
};

/** The part of a monitor that a period reads. */
type ViewSource = {
  readonly newest: number;
  momentAt(number: number): Moment | undefined;
  viewAt(number: number): ClusterView | undefined;
};

/** Aggregates the samples from `since` (wall-clock ms) on, in constant memory. */
export function createPeriod(since = Number.NEGATIVE_INFINITY): PeriodAggregator {
  const members = new Map<string, MemberAggregator>();
  const leader = createAvailability();
  const writes = createAvailability();
  const clientImpact = createSpanTracker();
  const dataLoss = createDataLossTracker();
  const columns = createDownsampler();
  const timeline = createPeriodTimeline(since);
  const counts = { samples: 0, seconds: 0, missingSeconds: 0, intervalSeconds: 0, leaderChanges: 0, gaps: noSpans };
  let lastView: ClusterView | undefined;
  let last: Moment | undefined;

  function shiftClock(ms: number): void {
    counts.gaps = shiftSpans(counts.gaps, ms);
    for (const part of [dataLoss, columns, timeline, ...members.values()]) part.shiftClock(ms);
  }

  function countSample(moment: Moment): void {
    counts.samples += 1;
    counts.intervalSeconds = Math.max(counts.intervalSeconds, moment.sample.intervalSeconds);
    const seconds = moment.secondsSince(last ?? moment);
    counts.seconds += seconds;
    if (last && !moment.previous) {
      counts.missingSeconds += seconds;
      const at = last.at + moment.clockShiftMs - last.clockShiftMs;
      counts.gaps = withSpan(counts.gaps, { at, endedAt: moment.at, isPartial: false });
    }
    if (listLeaderChanges(moment.changes('leader')).at(-1)?.to.sampleNumber === moment.sampleNumber)
      counts.leaderChanges += 1;
    last = moment;
  }

  return {
    add(monitor, number = monitor.newest) {
      const moment = monitor.momentAt(number);
      const view = moment && moment.at >= since ? monitor.viewAt(number) : undefined;
      if (moment === undefined || view === undefined) return;
      const { sample } = moment;
      if (last && moment.clockShiftMs !== last.clockShiftMs) shiftClock(moment.clockShiftMs - last.clockShiftMs);
      countSample(moment);
      dataLoss.add(moment);
      const isOutage = isWriteOutage(view);
      writes.add(moment, isOutage, isOutage || getWritesState(moment) === 'ok');
      leader.add(moment, isLeaderless(moment, view));
      const { color } = getBadge(view);
      clientImpact.add(moment, color === 'red');
      for (const { id } of sample.members) members.getOrInsertComputed(id, () => createMemberPeriod(id));
      const series = [...members.values()].map((member) => member.add(moment, view));
      columns.add(moment, {
        values: new Map(series.flatMap(({ values }) => values)).set(colorKey, colorOrder.indexOf(color)),
        histograms: new Map(series.flatMap(({ histograms }) => histograms)),
      });
      timeline.add(moment, view);
      lastView = view;
    },
    result() {
      const chart = columns.result();
      const [from, to] = [chart[0]?.at, chart.at(-1)?.lastAt];
      if (from === undefined || to === undefined || lastView === undefined) return undefined;
      const { nodeSteps = [] } = lastView;
      return {
        ...counts,
        ...timeline.result(),
        from,
        to,
        lastView,
        members: [...members.values()].map((member) => member.result()).sort((a, b) => a.label.localeCompare(b.label)),
        nodeSteps: nodeSteps.filter(({ uncordonedAt = to, backAt = 0 }) => Math.max(uncordonedAt, backAt) >= from),
        leader: leader.result(),
        writes: writes.result(),
        clientImpact: clientImpact.result(),
        data: dataLoss.result(),
        columns: chart,
      };
    },
  };
}

/** A reported leader is unconfirmed without a response or quorum, because members report it until an election. */
function isLeaderless(moment: Moment, { quorum }: ClusterView): boolean | undefined {
  const leader = findReportedLeader(moment.sample);
  if (leader.state !== 'leader') return leader.state === 'none' ? true : undefined;
  if (quorum.state === 'lost') return undefined;
  const member = moment.member(leader.id);
  return member && getPeriodState(moment, member) === 'down' ? undefined : false;
}

function createAvailability() {
  const [unavailable, unknown] = [createSpanTracker(), createSpanTracker()];
  let wasKnown = false;
  return {
    add(moment: Moment, isUnavailable: boolean | undefined, isKnown = isUnavailable !== undefined): void {
      unavailable.add(moment, isUnavailable);
      unknown.add(moment, !isKnown);
      wasKnown ||= isKnown;
    },
    result: (): Availability => ({ unavailable: unavailable.result(), unknown: unknown.result(), wasKnown }),
  };
}

export const maxPeriodColumns = 700;

/** Downsamples to a bounded number of columns by doubling their width whenever there are too many. */
function createDownsampler() {
  let columns: PeriodColumn[] = [];
  let widthMs = 250;
  const append = (column: PeriodColumn): void => {
    const last = columns.at(-1);
    if (last && Math.floor(last.at / widthMs) === Math.floor(column.at / widthMs))
      columns.splice(-1, 1, mergePeriodColumns(last, column));
    else columns.push(column);
  };
  return {
    add({ at, previous }: Moment, series: Pick<PeriodColumn, 'values' | 'histograms'>) {
      append({ at, lastAt: at, followsGap: previous === undefined, ...series });
      while (columns.length > maxPeriodColumns) {
        const narrow = columns;
        columns = [];
        widthMs *= 2;
        narrow.forEach(append);
      }
    },
    shiftClock(ms: number) {
      columns = columns.map((column) => shiftTimes(column, ms));
    },
    result: () => [...columns],
  };
}

export function mergePeriodColumns(first: PeriodColumn, second: PeriodColumn): PeriodColumn {
  const values = new Map(first.values);
  for (const [key, value] of second.values) values.set(key, Math.max(value, values.get(key) ?? value));
  const histograms = new Map(first.histograms);
  for (const [key, added] of second.histograms) {
    const earlier = histograms.get(key);
    histograms.set(key, (earlier && addBuckets(earlier, added)) ?? added);
  }
  return { at: first.at, lastAt: second.lastAt, followsGap: first.followsGap || second.followsGap, values, histograms };
}
