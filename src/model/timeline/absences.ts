import { formatClock } from '../../util/time.ts';
import { qualifyDuration } from '../history/streak.ts';
import type { Finding } from '../view/finding.ts';
import { isUnavailable } from '../view/member-state.ts';
import { formatWholeSeconds, listOrCount } from './labels.ts';
import type { EntrySpan, TimelineTick } from './open-entry.ts';

/** One uninterrupted period in which a member was down. */
export type MemberAbsence = {
  readonly id: string;
  readonly name: string;
  readonly at: number;
  readonly preexisting: boolean;
  endedAt: number | undefined;
};

/** Starts an absence for each new member-down finding, and ends those of the members that are back. */
export function trackAbsences(absences: MemberAbsence[], down: readonly Finding[], tick: TimelineTick): void {
  const { at, members } = tick.view;
  const isDown = (id: string): boolean =>
    down.some(({ subject }) => subject === id) || members.some((member) => member.id === id && isUnavailable(member));
  for (const absence of listOngoing(absences)) if (!isDown(absence.id)) absence.endedAt = at;
  for (const finding of down)
    if (!listOngoing(absences).some(({ id }) => id === finding.subject)) absences.push(startAbsence(finding, tick));
  if (absences.length > maxAbsences)
    absences.splice(
      absences.findIndex(({ endedAt }) => endedAt !== undefined),
      1,
    );
}

/** The time for which all of these members have been down. */
export function findCommonSpan(absences: readonly MemberAbsence[], names: readonly string[]): EntrySpan | undefined {
  const latest = listOngoing(absences)
    .filter(({ name }) => names.includes(name))
    .toSorted((a, b) => a.at - b.at)
    .at(-1);
  return latest && { at: latest.at, endedAt: undefined, preexisting: latest.preexisting };
}

/** "m1 down since 14:01:20", for the member that has been down longest, if that began well before `at`. */
export function describeEarlierAbsence(absences: readonly MemberAbsence[], at: number): string | undefined {
  const [first] = listOngoing(absences).toSorted((a, b) => a.at - b.at);
  if (first === undefined || isSimultaneous([first.at, at])) return undefined;
  return `${first.name} down since ${first.preexisting ? 'before ' : ''}${formatClock(first.at)}`;
}

/** "m1 down 1m36s", "m2 and m3 down 45s": each member's longest finished absence, longest first. */
export function describeAbsences(absences: readonly MemberAbsence[]): readonly string[] {
  const finished = absences
    .filter(({ endedAt }) => endedAt !== undefined)
    .toSorted((a, b) => getSeconds(b) - getSeconds(a));
  const longest = finished.filter((absence) => finished.find(({ id }) => id === absence.id) === absence);
  const formatLength = (absence: MemberAbsence): string => {
    const duration = qualifyDuration(formatWholeSeconds(getSeconds(absence)), absence.preexisting);
    const times = finished.filter(({ id }) => id === absence.id).length;
    return times > 1 ? `${times} times, up to ${duration}` : duration;
  };
  return Array.from(Map.groupBy(longest, formatLength), ([length, group]) => {
    const names = group.map(({ name }) => name);
    return `${listOrCount(names, 'members')} down ${length}`;
  });
}

export const haveStartedTogether = (absences: readonly MemberAbsence[]): boolean =>
  isSimultaneous(absences.map(({ at }) => at));

export const haveEndedTogether = (absences: readonly MemberAbsence[]): boolean =>
  isSimultaneous(absences.flatMap(({ endedAt }) => endedAt ?? []));

/** Bounds the memory of a member that flaps while another stays down. */
const maxAbsences = 200;

/** Members that fail together can be noticed a few samples apart. */
const simultaneousMs = 5000;

const isSimultaneous = (times: readonly number[]): boolean => Math.max(...times) - Math.min(...times) <= simultaneousMs;

const listOngoing = (absences: readonly MemberAbsence[]): readonly MemberAbsence[] =>
  absences.filter(({ endedAt }) => endedAt === undefined);

const getSeconds = ({ at, endedAt = at }: MemberAbsence): number => (endedAt - at) / 1000;

/** The finding can be older than its entry, for example if it belonged to a planned reboot at first. */
function startAbsence({ subject: id, subjectName: name }: Finding, { view, moment }: TimelineTick): MemberAbsence {
  const access = moment.memberChanges(id, 'access').at(-1);
  const alert = view.alerts.find(
    ({ check, subject, clearedAt, flaps }) =>
      check === 'member-down' && subject === id && clearedAt === undefined && flaps === 0,
  );
  const at = Math.min(alert?.raisedAt ?? view.at, access?.value === 'down' ? access.at : view.at);
  const preexisting = alert?.preexisting === true || at === moment.earlier(0)?.at;
  return { id, name, at, preexisting, endedAt: undefined };
}
