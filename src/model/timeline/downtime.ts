import { timings } from '../core/timings.ts';
import { crashLoopExits } from '../history/episodes/crash-loop.ts';
import { walClockErrorMs } from '../history/past/wal-clock.ts';
import type { LeaderChange } from '../view/leadership.ts';
import type { MemberAbsence, Outage } from '../view/timeline-entry.ts';

/** What happened to the members and the cluster, whether it was watched or read. Each list is oldest first. */
export type DowntimeFacts = {
  readonly absences: readonly MemberAbsence[];
  readonly outages: readonly Outage[];
  readonly elections: readonly LeaderChange[];
  /** The absences that the entry of a maintenance shows already. */
  readonly planned?: readonly MemberAbsence[] | undefined;
};

/** The facts of one timeline entry. Members never share an entry, so that each keeps its own times. */
export type DowntimeGroup = DowntimeFacts & {
  /** The `absences` of an outage are those that overlap it. Each also has an entry of its own. */
  readonly subject: 'member' | 'outage' | 'election';
};

type Span = Pick<Outage, 'at' | 'endedAt'>;

/** A recurrence within this time continues an outage, or a series of elections. */
const recurrenceMs = 30_000;
/** A member's episodes are a series if each follows the last within this time. */
const seriesPauseMs = 180_000;
/** Members that fail together can be noticed a few samples apart. */
const simultaneousMs = 5000;
export const electionMarginMs = timings.failoverSeconds * 1000;

export const isOverlapping = (a: Span, b: Span, marginMs = 0): boolean =>
  a.at <= (b.endedAt ?? Infinity) + marginMs && b.at <= (a.endedAt ?? Infinity) + marginMs;

/** `voters` is the number of voters. With one, its absence and the outage are the same thing. */
export function groupDowntime(facts: DowntimeFacts, voters: number): readonly DowntimeGroup[] {
  const outages = facts.outages.filter(
    ({ reason }) => reason !== 'election' && (reason !== 'no-answer' || voters !== 1),
  );
  const absences = facts.absences.filter((absence) => !outages.some((outage) => isEffectOf(absence, outage)));
  const listDuring = (series: readonly Outage[]) =>
    absences.filter((absence) => series.some((outage) => isPartOf(absence, outage)));
  const groups = [
    ...splitIntoSeries(outages, recurrenceMs).map(
      (series) => ({ subject: 'outage', outages: series, absences: listDuring(series) }) as const,
    ),
    ...[
      ...Map.groupBy(
        absences.filter((one) => !facts.planned?.includes(one)),
        ({ memberId }) => memberId,
      ).values(),
    ]
      .flatMap((own) => splitIntoSeries(own, seriesPauseMs))
      .flatMap((series) => (series.length < crashLoopExits ? series.map((one) => [one]) : [series]))
      .map((series) => ({ subject: 'member', outages: [], absences: series }) as const),
  ];
  const explains = ({ subject, ...group }: (typeof groups)[number], { from, to }: LeaderChange): boolean => {
    const election = { at: to.at, endedAt: to.at };
    if (subject === 'outage')
      return group.outages.some((one) => one.reason !== 'nospace' && isOverlapping(one, election, simultaneousMs));
    // The WAL does not name the former leader.
    const couldHaveLed = ({ memberId }: MemberAbsence) => memberId === from.value.id || from.value.id === '';
    const isAlone = (absence: MemberAbsence) =>
      !outages.some((outage) => isPartOf(absence, outage)) || absence.at <= to.at;
    return group.absences.some(
      (one) => couldHaveLed(one) && isAlone(one) && isOverlapping(one, election, electionMarginMs),
    );
  };
  const byGroup = Map.groupBy(facts.elections, (election) => groups.find((group) => explains(group, election)));
  const lone = (byGroup.get(undefined) ?? []).map((election) => {
    const { at, sampleNumber } = election.to;
    return { at, endedAt: at, election, source: sampleNumber < 0 || undefined };
  });
  return [
    ...groups.map((group) => ({ ...group, elections: byGroup.get(group) ?? [] })),
    ...splitIntoSeries(lone, recurrenceMs).map((series): DowntimeGroup => {
      const isPause = (outage: Outage) =>
        outage.reason === 'election' && series.some((one) => isOverlapping(outage, one));
      const elections = series.map(({ election }) => election);
      return { subject: 'election', absences: [], outages: facts.outages.filter(isPause), elections };
    }),
  ];
}

/** What is ongoing stays apart, and so does what was read from what was watched. */
function splitIntoSeries<Item extends Span & { readonly source?: unknown }>(
  items: readonly Item[],
  maxPauseMs: number,
): readonly (readonly Item[])[] {
  const all: Item[][] = [];
  for (const item of items) {
    const last = all.at(-1)?.at(-1);
    const isNear = last !== undefined && item.endedAt !== undefined && isOverlapping(last, item, maxPauseMs);
    if (isNear && (last.source === undefined) === (item.source === undefined)) all.at(-1)?.push(item);
    else all.push([item]);
  }
  return all;
}

/** Without quorum, no member has a leader. Members that were only out of sight are not known to have been down. */
function isEffectOf(absence: MemberAbsence, outage: Outage): boolean {
  const { state, at, endedAt = Infinity, restarts } = absence;
  if (outage.reason === 'nospace' || !isOverlapping(absence, outage)) return false;
  const isWithin = at >= outage.at - simultaneousMs && endedAt <= (outage.endedAt ?? Infinity) + simultaneousMs;
  if (state === 'without a leader' || state === 'cut off') return isWithin;
  return outage.reason === 'no-answer' && isWithin && restarts.length === 0;
}

/** A restart that only the WAL shows is announced after the outage has ended. */
function isPartOf(absence: MemberAbsence, outage: Outage): boolean {
  if (outage.reason === 'nospace') return false;
  if (absence.at !== absence.endedAt) return isOverlapping(absence, outage, -1);
  return (
    absence.at >= outage.at - (outage.isPartial ? simultaneousMs : 0) &&
    absence.at <= (outage.endedAt ?? Infinity) + walClockErrorMs
  );
}
