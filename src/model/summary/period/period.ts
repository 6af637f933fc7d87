import { getOrCreate } from '../../basics/get-or-create.ts';
import { createHistory, isContinuous } from '../../history/history.ts';
import type { Moment } from '../../history/moment.ts';
import type { NodeSteps } from '../../history/node-steps.ts';
import { writesState } from '../../history/writes-pause.ts';
import { reportedLeader } from '../../sample/reported-leader.ts';
import type { ClusterSample } from '../../sample/sample.ts';
import { leaderChanges } from '../../view/leadership.ts';
import type { ClusterView } from '../../view/view.ts';
import { type Column, createColumns } from './columns.ts';
import { createKeptHappenings, type KeptHappenings } from './kept-happenings.ts';
import { createMemberPeriod, type MemberCounter, type MemberPeriod, stateOf } from './member-period.ts';
import { createRevisionWatch, type DataVerdict } from './revisions.ts';
import { createSpans, noSpans, type Spans, withSpan } from './spans.ts';

/** What a report says of the time from one sample to another. Times are wall ms. */
export type Period = KeptHappenings & {
  readonly from: number;
  readonly to: number;
  readonly samples: number;
  /** The elapsed time, and the part of it without samples. A clock that was set changes neither. */
  readonly seconds: number;
  readonly missingSeconds: number;
  /** The longest interval that was set. */
  readonly intervalSeconds: number;
  /** Where samples are missing. One that ends before it begins is a clock that was set back. */
  readonly gaps: Spans;
  readonly clusterId: string | undefined;
  readonly members: readonly MemberPeriod[];
  readonly nodeSteps: readonly NodeSteps[];
  readonly leader: Availability;
  readonly leaderChanges: number;
  readonly writes: Availability;
  readonly data: DataVerdict;
  /** The series of the members, and `writesKey`. */
  readonly columns: readonly Column[];
};

/** When the cluster was without something, and when that is not known. */
export type Availability = { readonly without: Spans; readonly unknown: Spans; readonly wasKnown: boolean };

/** The series that is 1 while writes fail, and 0 while they work. */
export const writesKey = 'writes';

export type PeriodCounter = {
  /** Takes each sample in order, also those before the period: rates need them. */
  add(sample: ClusterSample): void;
  /** Takes what a view tells of the past. A view forgets the oldest, so a long period needs each one. */
  note(view: ClusterView): void;
  /** Undefined while the period has no sample. */
  result(): Period | undefined;
};

/** The longest window read here, of seven members at the shortest interval. */
const heldMemberSamples = 2000;

/** Sums up the samples from wall ms `since` on, in memory that does not grow with their number. */
export function createPeriod(since = Number.NEGATIVE_INFINITY): PeriodCounter {
  const history = createHistory(heldMemberSamples);
  const members = new Map<string, MemberCounter>();
  const [leader, writes] = [createAvailability(), createAvailability()];
  const [revisions, columns, happenings] = [createRevisionWatch(), createColumns(), createKeptHappenings(since)];
  const counts = { samples: 0, seconds: 0, missingSeconds: 0, intervalSeconds: 0, leaderChanges: 0, gaps: noSpans };
  let nodeSteps: readonly NodeSteps[] = [];
  let last: ClusterSample | undefined;

  function count(moment: Moment): void {
    counts.samples += 1;
    counts.intervalSeconds = Math.max(counts.intervalSeconds, moment.sample.intervalSeconds);
    if (last) {
      const isClockStep = !moment.before && isContinuous(last, moment.sample);
      const seconds = isClockStep ? moment.secondsSince(last) : Math.max(0, moment.at - last.at) / 1000;
      counts.seconds += seconds;
      if (!moment.before && !isClockStep) counts.missingSeconds += seconds;
    }
    if (last && !moment.before) counts.gaps = withSpan(counts.gaps, { at: last.at, endedAt: moment.at, isCut: false });
    if (leaderChanges(moment.changes('leader')).at(-1)?.to.sampleNumber === moment.sampleNumber)
      counts.leaderChanges += 1;
    last = moment.sample;
  }

  return {
    add(sample) {
      const moment = history.push(sample);
      if (sample.at < since) return;
      count(moment);
      revisions.add(sample);
      const fails = { work: false, fail: true, unknown: undefined }[writesState(moment)];
      writes.add(moment, fails);
      leader.add(moment, lacksLeader(moment));
      for (const { id } of sample.members) getOrCreate(members, id, () => createMemberPeriod(id));
      const values = new Map([...members.values()].flatMap((member) => member.add(moment)));
      columns.add(moment, fails === undefined ? values : values.set(writesKey, Number(fails)));
    },
    note(view) {
      happenings.add(view.happenings ?? []);
      nodeSteps = view.nodeSteps ?? [];
    },
    result() {
      const all = columns.result();
      const [from, to] = [all[0]?.at, all.at(-1)?.lastAt];
      if (from === undefined || to === undefined) return undefined;
      return {
        ...counts,
        ...happenings.result(),
        from,
        to,
        clusterId: last?.clusterId,
        members: [...members.values()].map((one) => one.result()).sort((a, b) => a.label.localeCompare(b.label)),
        nodeSteps: nodeSteps.filter(({ uncordonedAt = to, backAt = 0 }) => Math.max(uncordonedAt, backAt) >= from),
        leader: leader.result(),
        writes: writes.result(),
        data: revisions.result(),
        columns: all,
      };
    },
  };
}

/** Followers name a leader that has ended until they elect another: one that does not answer may lead or not. */
function lacksLeader(moment: Moment): boolean | undefined {
  const leader = reportedLeader(moment.sample);
  if (leader.state !== 'leader') return leader.state === 'none' ? true : undefined;
  const member = moment.member(leader.id);
  return member && stateOf(moment, member) === 'away' ? undefined : false;
}

function createAvailability() {
  const [without, unknown] = [createSpans(), createSpans()];
  let wasKnown = false;
  return {
    add(moment: Moment, isWithout: boolean | undefined): void {
      without.add(moment, isWithout);
      unknown.add(moment, isWithout === undefined);
      wasKnown ||= isWithout !== undefined;
    },
    result: (): Availability => ({ without: without.result(), unknown: unknown.result(), wasKnown }),
  };
}
