import { timings } from '../core/timings.ts';
import { listEpisodes } from '../history/episodes/episodes.ts';
import type { Moment } from '../history/moment.ts';
import { getPast } from '../history/past/past.ts';
import type { EventEntry } from '../view/finding.ts';
import { listLeaderChanges } from '../view/leadership.ts';
import type { MemberAbsence, Outage, TimelineEntry } from '../view/timeline-entry.ts';
import { listAbsences } from './absences.ts';
import { isOverlapping } from './downtime.ts';
import { listDowntimeEntries } from './downtime-entries.ts';
import type { Observations } from './observations.ts';

/** An entry of the alerts, maintenances and load. `topic` is that of its `OpenEntry`. */
export type TrackedEntry = TimelineEntry & { readonly topic: string };

/** The topic of the alerts about members that are down, hung or restarting, and about the resulting quorum loss. */
export const downtimeTopic = 'absent';

/** A member that is back needs a moment to follow the leader again. */
const alertMarginMs = timings.reconnectSeconds * 1000;

/** Everything that `addDowntime` reads from the history. A value keeps its identity until it changes. */
export function listDowntimeInputs(moment: Moment, { outages, gaps, members }: Observations): readonly unknown[] {
  const own = [...members.keys()].flatMap((id) => [listEpisodes(moment, id), moment.member(id)?.node?.rebootedAt]);
  const changes = (['leader', 'writes', 'voterCount'] as const).map((name) => moment.changes(name).at(-1));
  return [outages, gaps, members, getPast(moment), ...changes, ...own];
}

/** Returns the whole timeline, unsorted. The alerts about a downtime move to the entries of its members and outages. */
export function addDowntime(
  tracked: readonly TrackedEntry[],
  moment: Moment,
  observations: Observations,
): readonly TimelineEntry[] {
  const read = (getPast(moment)?.outages ?? []).map(
    ({ from, to, ...one }): Outage => ({ ...one, at: from, endedAt: to }),
  );
  const maintenances = tracked.filter(({ kind }) => kind === 'maintenance');
  const absences = listAbsences(moment, observations);
  const elections = listLeaderChanges(moment.changes('leader')).filter(
    ({ to }) =>
      !maintenances.some(({ events }) => events.some(({ category, at }) => category === 'leader' && at === to.at)),
  );
  const byMaintenance = Map.groupBy(absences, (absence) => maintenances.find((entry) => isStepOf(absence, entry)));
  const planned = maintenances.flatMap((entry) => byMaintenance.get(entry) ?? []);
  const facts = { absences, planned, outages: [...read, ...observations.outages], elections };
  const derived = listDowntimeEntries(facts, moment, observations.members);
  const added = new Map(derived.map((entry) => [entry, { events: [] as EventEntry[], alertKeys: [] as string[] }]));
  const watched = derived.filter(({ subject, source }) => subject && subject !== 'election' && source === undefined);
  const kept = tracked.flatMap((entry) => {
    const near =
      entry.topic === downtimeTopic ? watched.filter((other) => isOverlapping(entry, other, alertMarginMs)) : [];
    if (near.length === 0) return entry;
    for (const event of entry.events) added.get(pickOwner(near, event))?.events.push(event);
    const ongoing = near.filter(({ endedAt }) => endedAt === undefined);
    // An alert can outlast the downtime.
    if (ongoing.length === 0) return entry.endedAt === undefined ? { ...entry, events: [] } : [];
    for (const key of entry.alertKeys ?? [])
      added.get(pickOwner(ongoing, { at: moment.at, subject: key.slice(key.indexOf(' ') + 1) }))?.alertKeys.push(key);
    return [];
  });
  return [
    ...kept.map((entry) => (byMaintenance.has(entry) ? { ...entry, absences: byMaintenance.get(entry) } : entry)),
    ...[...added].flatMap(([entry, { events, alertKeys }]) => {
      const severity =
        entry.severity === 'warning' && events.some(({ kind }) => kind === 'CRIT') ? 'critical' : entry.severity;
      const all = [...entry.events, ...events].sort((a, b) => a.at - b.at);
      return all.length === 0 && isBrief(entry) ? [] : { ...entry, severity, alertKeys, events: all };
    }),
  ];
}

const isStepOf = (absence: MemberAbsence, { memberId, events, at, endedAt }: TimelineEntry): boolean =>
  absence.source === undefined &&
  absence.memberId === memberId &&
  // The label of a maintenance can have the times of its reboot, whereas its events reach from cordon to uncordon.
  isOverlapping(absence, {
    at: Math.min(at, events[0]?.at ?? at),
    endedAt: endedAt && Math.max(endedAt, events.at(-1)?.at ?? 0),
  });

/** Prefers the member that the event is about, then an outage, and among those the one that is nearest in time. */
function pickOwner(entries: readonly TimelineEntry[], event: Pick<EventEntry, 'at' | 'subject'>): TimelineEntry {
  const rank = ({ subject, absences }: TimelineEntry) =>
    absences?.[0]?.memberId === event.subject && subject === 'member' ? 0 : 1 + Number(subject !== 'outage');
  const measure = ({ at, endedAt = Infinity }: TimelineEntry) => Math.max(0, at - event.at, event.at - endedAt);
  return entries.reduce((best, other) =>
    (rank(other) - rank(best) || measure(other) - measure(best)) < 0 ? other : best,
  );
}

/** A failed poll, or the moment that a member needs to find a new leader, is listed only if it raised an alert. */
function isBrief({ absences = [], source }: TimelineEntry): boolean {
  const isShort = ({ at, endedAt, state }: MemberAbsence) =>
    endedAt === undefined ? state !== 'down' : endedAt - at <= timings.pauseSeconds * 1000;
  return source === undefined && absences.length > 0 && absences.every(isShort);
}
