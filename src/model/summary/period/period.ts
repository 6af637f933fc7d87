import { getOrCreate } from '../../../util/collections.ts';
import { compareSeverity } from '../../core/severity.ts';
import { createHistory, isContinuous } from '../../history/history.ts';
import type { Moment } from '../../history/moment.ts';
import type { NodeMaintenance } from '../../history/node-maintenance.ts';
import { getWritesState } from '../../history/write-availability.ts';
import { findReportedLeader } from '../../sample/raft-status.ts';
import type { ClusterSample } from '../../sample/sample.ts';
import { listLeaderChanges } from '../../view/leadership.ts';
import type { TimelineEntry } from '../../view/timeline-entry.ts';
import type { ClusterView } from '../../view/view.ts';
import { createRevisionTracker, type DataVerdict } from './data-loss.ts';
import { createMemberPeriod, getPeriodState, type MemberAggregator, type MemberPeriod } from './member-period.ts';
import { createSpanTracker, noSpans, type SpanSummary, withSpan } from './spans.ts';

/** The statistics of a time range, for reports. Times are wall-clock ms. */
export type Period = ArchivedTimeline & {
  readonly from: number;
  readonly to: number;
  readonly samples: number;
  /** The elapsed time, and the part of it without samples. Clock adjustments affect neither. */
  readonly seconds: number;
  readonly missingSeconds: number;
  /** The longest configured poll interval. */
  readonly intervalSeconds: number;
  /** Spans without samples. A gap that ends before it begins means that the clock was set back. */
  readonly gaps: SpanSummary;
  readonly clusterId: string | undefined;
  readonly members: readonly MemberPeriod[];
  readonly nodeSteps: readonly NodeMaintenance[];
  readonly leader: Availability;
  readonly leaderChanges: number;
  readonly writes: Availability;
  readonly data: DataVerdict;
  /** The series of the members, and `writesKey`. */
  readonly columns: readonly PeriodColumn[];
};

/** The spans in which the leader or writes were unavailable, and those in which that is unknown. */
export type Availability = {
  readonly unavailable: SpanSummary;
  readonly unknown: SpanSummary;
  readonly wasKnown: boolean;
};

export type ArchivedEntry = Omit<TimelineEntry, 'events'>;

/** The timeline of a period, oldest first, and the number of entries dropped to bound its size. */
type ArchivedTimeline = { readonly timeline: readonly ArchivedEntry[]; readonly omittedCount: number };

/** One chart column: the times of its first and last sample (wall-clock ms), and the maximum of each series. */
export type PeriodColumn = {
  readonly at: number;
  readonly lastAt: number;
  readonly followsGap: boolean;
  readonly values: ReadonlyMap<string, number>;
};

/** The series that is 1 while writes fail, and 0 while they work. */
export const writesKey = 'writes';

export type PeriodAggregator = {
  /** Takes every sample in order, including those before the period, which rates need. */
  add(sample: ClusterSample): void;
  /** Records the view's timeline. Views evict old entries, so a long period needs every view. */
  addView(view: ClusterView): void;
  /** Undefined while the period has no sample. */
  result(): Period | undefined;
};

/** Covers the longest window used here, for seven members at the shortest interval. */
const maxMemberSamples = 2000;

/** Aggregates the samples from `since` (wall-clock ms) on, in constant memory. */
export function createPeriod(since = Number.NEGATIVE_INFINITY): PeriodAggregator {
  const history = createHistory(maxMemberSamples);
  const members = new Map<string, MemberAggregator>();
  const [leader, writes] = [createAvailability(), createAvailability()];
  const [revisions, columns, archive] = [createRevisionTracker(), createDownsampler(), createTimelineArchive(since)];
  const counts = { samples: 0, seconds: 0, missingSeconds: 0, intervalSeconds: 0, leaderChanges: 0, gaps: noSpans };
  let nodeSteps: readonly NodeMaintenance[] = [];
  let last: ClusterSample | undefined;

  function countSample(moment: Moment): void {
    counts.samples += 1;
    counts.intervalSeconds = Math.max(counts.intervalSeconds, moment.sample.intervalSeconds);
    if (last) {
      const isClockStep = !moment.previous && isContinuous(last, moment.sample);
      const seconds = isClockStep ? moment.secondsSince(last) : Math.max(0, moment.at - last.at) / 1000;
      counts.seconds += seconds;
      if (!moment.previous && !isClockStep) counts.missingSeconds += seconds;
    }
    if (last && !moment.previous)
      counts.gaps = withSpan(counts.gaps, { at: last.at, endedAt: moment.at, isPartial: false });
    if (listLeaderChanges(moment.changes('leader')).at(-1)?.to.sampleNumber === moment.sampleNumber)
      counts.leaderChanges += 1;
    last = moment.sample;
  }

  return {
    add(sample) {
      const moment = history.push(sample);
      if (sample.at < since) return;
      countSample(moment);
      revisions.add(sample);
      const fails = { ok: false, fail: true, unknown: undefined }[getWritesState(moment)];
      writes.add(moment, fails);
      leader.add(moment, isLeaderless(moment));
      for (const { id } of sample.members) getOrCreate(members, id, () => createMemberPeriod(id));
      const values = new Map([...members.values()].flatMap((member) => member.add(moment)));
      columns.add(moment, fails === undefined ? values : values.set(writesKey, Number(fails)));
    },
    addView(view) {
      archive.add(view.timeline ?? []);
      nodeSteps = view.nodeSteps ?? [];
    },
    result() {
      const chart = columns.result();
      const [from, to] = [chart[0]?.at, chart.at(-1)?.lastAt];
      if (from === undefined || to === undefined) return undefined;
      return {
        ...counts,
        ...archive.result(),
        from,
        to,
        clusterId: last?.clusterId,
        members: [...members.values()].map((member) => member.result()).sort((a, b) => a.label.localeCompare(b.label)),
        nodeSteps: nodeSteps.filter(({ uncordonedAt = to, backAt = 0 }) => Math.max(uncordonedAt, backAt) >= from),
        leader: leader.result(),
        writes: writes.result(),
        data: revisions.result(),
        columns: chart,
      };
    },
  };
}

/** Followers report an exited leader until the next election, so an unreachable leader means unknown. */
function isLeaderless(moment: Moment): boolean | undefined {
  const leader = findReportedLeader(moment.sample);
  if (leader.state !== 'leader') return leader.state === 'none' ? true : undefined;
  const member = moment.member(leader.id);
  return member && getPeriodState(moment, member) === 'down' ? undefined : false;
}

function createAvailability() {
  const [unavailable, unknown] = [createSpanTracker(), createSpanTracker()];
  let wasKnown = false;
  return {
    add(moment: Moment, isUnavailable: boolean | undefined): void {
      unavailable.add(moment, isUnavailable);
      unknown.add(moment, isUnavailable === undefined);
      wasKnown ||= isUnavailable !== undefined;
    },
    result: (): Availability => ({ unavailable: unavailable.result(), unknown: unknown.result(), wasKnown }),
  };
}

const maxArchivedEntries = 500;

/** Retains timeline entries after the view evicts them. Skips entries that ended before `since` (wall-clock ms). */
function createTimelineArchive(since: number) {
  let latest: readonly TimelineEntry[] = [];
  let archived: ArchivedEntry[] = [];
  let omittedCount = 0;
  const isInPeriod = ({ endedAt = since }: ArchivedEntry): boolean => endedAt >= since;
  return {
    add(entries: readonly TimelineEntry[]) {
      if (entries === latest) return;
      const ids = new Set(entries.map(({ id }) => id));
      const evicted = latest.filter((entry) => !ids.has(entry.id) && isInPeriod(entry) && !wasMerged(entry, entries));
      latest = entries;
      if (evicted.length === 0) return;
      const merged = [...archived, ...evicted.map(({ events, ...entry }) => entry)];
      archived = merged
        .sort((a, b) => compareSeverity(a.severity, b.severity) || b.at - a.at)
        .slice(0, maxArchivedEntries);
      omittedCount += merged.length - archived.length;
    },
    result(): ArchivedTimeline {
      const byId = new Map([...archived, ...latest.filter(isInPeriod).toReversed()].map((entry) => [entry.id, entry]));
      return { timeline: [...byId.values()].sort((a, b) => a.at - b.at), omittedCount };
    },
  };
}

/** An entry also leaves the view when it is merged into another. */
const wasMerged = ({ endedAt, events }: TimelineEntry, entries: readonly TimelineEntry[]): boolean =>
  endedAt === undefined || entries.some((other) => other.events.some((event) => events.includes(event)));

export const maxPeriodColumns = 700;

/** Downsamples to a bounded number of columns by doubling their width whenever there are too many. */
function createDownsampler() {
  let columns: PeriodColumn[] = [];
  let widthMs = 250;
  let followsGap = false;
  const append = (column: PeriodColumn): void => {
    const last = columns.at(-1);
    if (last && Math.floor(last.at / widthMs) === Math.floor(column.at / widthMs))
      columns.splice(-1, 1, mergeColumns(last, column));
    else columns.push(column);
  };
  return {
    add({ at, previous }: Moment, values: PeriodColumn['values']) {
      followsGap ||= previous === undefined;
      // After the clock is set back, skip the time range that is already covered.
      if (at < (columns.at(-1)?.lastAt ?? at)) return;
      append({ at, lastAt: at, followsGap, values });
      followsGap = false;
      while (columns.length > maxPeriodColumns) {
        const narrow = columns;
        columns = [];
        widthMs *= 2;
        narrow.forEach(append);
      }
    },
    result: () => [...columns],
  };
}

function mergeColumns(first: PeriodColumn, second: PeriodColumn): PeriodColumn {
  const values = new Map(first.values);
  for (const [key, value] of second.values) values.set(key, Math.max(value, values.get(key) ?? value));
  return { at: first.at, lastAt: second.lastAt, followsGap: first.followsGap || second.followsGap, values };
}
