import { trimPeriod } from '../../core/message.ts';
import { compareSeverity } from '../../core/severity.ts';
import { isPresent } from '../../core/step.ts';
import { formatRestartCount } from '../../history/episodes/episodes.ts';
import type { Moment } from '../../history/moment.ts';
import { shiftTimes } from '../../history/store/elapsed-time.ts';
import type { Diagnosis } from '../../summary/diagnosis.ts';
import { getDiagnosis } from '../../summary/diagnosis.ts';
import type { Badge } from '../../summary/state-definition.ts';
import { badgeLabels } from '../../summary/state-definition.ts';
import { getBadge } from '../../summary/states.ts';
import type { Finding } from '../../view/finding.ts';
import type { MemberAbsence, TimelineEntry } from '../../view/timeline-entry.ts';
import type { ClusterView } from '../../view/view.ts';
import { findQuorumAlert } from '../observations.ts';
import type { SpanTracker } from './spans.ts';
import { createSpanTracker } from './spans.ts';

/** One row of a report's timeline: an event of the screen, a member's episode, or a state of the whole cluster. */
export type PeriodRow = Pick<TimelineEntry, 'at' | 'endedAt' | 'severity' | 'text' | 'shorter' | 'short' | 'cause'> & {
  /** An `alert` is a problem that was never the headline. An `earlier` row was over before the first sample. */
  readonly kind: TimelineEntry['kind'] | 'episode' | 'state' | 'alert' | 'earlier';
  /** The duration is a lower bound. */
  readonly isPartial?: boolean | undefined;
  /** The worst state, and the headline that was shown longest, while the screen's first line was about this row. */
  readonly badge?: Badge | undefined;
  readonly headline?: string | undefined;
  /** The reasons for an outage, in order. */
  readonly reasons?: readonly string[] | undefined;
  readonly memberId?: string | undefined;
  readonly episode?: MemberAbsence | undefined;
};

/** The rows of a period, oldest first, and the number of rows dropped to bound its size. */
export type PeriodTimeline = { readonly timeline: readonly PeriodRow[]; readonly omittedCount: number };

const maxRows = 1000;

/**
 * The screen groups a series of episodes into one event, whereas a report lists each of them. Every sample with a
 * problem belongs to a row. Events that ended before `since` (wall-clock ms) are skipped.
 */
export function createPeriodTimeline(since: number) {
  const rows = new Map<string, PeriodRow>();
  const trackers = new Map<string, SpanTracker>();
  const pickers = new Map<string, HeadlinePicker>();
  let entries: readonly TimelineEntry[] = [];
  let away: readonly MemberAbsence[] = [];
  let omittedCount = 0;

  function update(id: string, changes: Partial<PeriodRow>): void {
    rows.set(id, { ...(rows.get(id) ?? blankRow), ...changes });
  }

  /** Keeps one row for each span in which a condition holds. Returns the id of the ongoing row. */
  function track(key: string, moment: Moment, isActive: boolean | undefined): string | undefined {
    const { ended, open } = trackers.getOrInsertComputed(key, createSpanTracker).add(moment, isActive);
    if (ended) update(toRowId(key, ended.at, moment), ended);
    if (!open) return undefined;
    const id = toRowId(key, open.at, moment);
    update(id, { ...open, endedAt: undefined });
    return id;
  }

  function addEntries(current: readonly TimelineEntry[], moment: Moment): void {
    if (current === entries) return;
    const ids = new Set(current.map(({ id }) => id));
    for (const entry of entries) if (!ids.has(entry.id) && wasMerged(entry, current)) rows.delete(entry.id);
    // An absence leaves the timeline if it turns out to be brief, or part of an outage.
    const listed = new Set(listAllAbsences(current).map(({ id }) => id));
    for (const { id } of away) if (!listed.has(id)) rows.delete(toEpisodeRowId(id));
    away = listAllAbsences(current).filter(({ endedAt }) => endedAt === undefined);
    const unchanged = new Set(entries);
    const changed = current.filter((entry) => !unchanged.has(entry)).reverse();
    for (const [id, row] of changed.flatMap((entry) => toRows(entry, moment))) {
      if ((row.endedAt ?? since) >= since) update(id, row);
      else rows.delete(id);
    }
    entries = current;
  }

  /** Gives each new episode the current state. Returns the ids of the ongoing ones, by member. */
  function markEpisodes(badge: Badge): ReadonlyMap<string, string> {
    const ids = new Map(away.map(({ memberId, id }) => [memberId, toEpisodeRowId(id)]));
    for (const id of ids.values()) if (rows.has(id)) update(id, { badge: rows.get(id)?.badge ?? badge });
    return ids;
  }

  function addDiagnosis(id: string, current: Diagnosis): void {
    const { kind, badge: worst, reasons: earlierReasons = [] } = rows.get(id) ?? blankRow;
    if (compareBadges(current.badge, worst) < 0) update(id, { badge: current.badge });
    const { badge, source, headline } = pickers.getOrInsertComputed(id, createHeadlinePicker)(current);
    if (kind === 'state') {
      const reasons = [...new Set([...earlierReasons, current.badge.reason])].filter(isPresent);
      const name = badge.reason ?? trimPeriod(headline);
      update(id, { reasons, short: name, text: reasons.join(', then ') || name, headline });
      return;
    }
    // A headline that is only a measurement would repeat the row, with the value of another moment.
    const isExplanation = source !== undefined && ('cause' in source || source.isDirectEvidence) && kind !== 'load';
    if (isExplanation) update(id, { headline });
  }

  function dropExcessRows(): void {
    if (rows.size <= maxRows) return;
    const ended = [...rows].filter(([, { endedAt }]) => endedAt !== undefined);
    ended.sort(([, a], [, b]) => compareSeverity(b.severity, a.severity) || a.at - b.at);
    for (const [id] of ended.slice(0, rows.size - maxRows)) {
      rows.delete(id);
      pickers.delete(id);
      omittedCount += 1;
    }
  }

  return {
    add(moment: Moment, view: ClusterView): void {
      const badge = getBadge(view);
      const outageId = track('outage', moment, isWriteOutage(view));
      addEntries(view.timeline ?? [], moment);
      const episodeIds = markEpisodes(badge);
      const diagnosis = isProblemState(badge) ? getDiagnosis(view) : undefined;
      const owners = diagnosis ? [findEntry(entries, diagnosis)?.id, episodeIds.get(diagnosis.subject)] : [];
      const ownerIds = outageId ? [outageId] : owners.filter(isPresent);
      const stateId = track('state', moment, diagnosis !== undefined && ownerIds.length === 0);
      // An outage keeps its reason if the last member stops responding too.
      if (diagnosis && (outageId === undefined || badge.label === 'NO WRITES'))
        for (const id of stateId ? [stateId] : ownerIds) addDiagnosis(id, diagnosis);
      dropExcessRows();
    },
    shiftClock(ms: number): void {
      for (const [id, row] of rows) rows.set(id, shiftTimes(row, ms));
    },
    result(): PeriodTimeline {
      const timeline = mergeReboots([...rows.values()]).map(markAsAlert);
      return { timeline: timeline.sort((a, b) => a.at - b.at), omittedCount };
    },
  };
}

/** As on the screen, a quorum loss lasts as long as its alert. Returns undefined if the cluster cannot be seen. */
export function isWriteOutage(view: ClusterView): boolean | undefined {
  const { label } = getBadge(view);
  if (label === 'NO ANSWER') return findQuorumAlert(view) ? true : undefined;
  return label === 'UNKNOWN' ? undefined : label === 'NO WRITES';
}

export const isProblemState = ({ color }: Badge): boolean => color !== 'green' && color !== 'blue';

/** For sorting, worst first. A red state is worse than any other. */
export function compareBadges(a: Badge | undefined, b: Badge | undefined): number {
  const getIndex = (badge: Badge | undefined) => (badge ? badgeLabels.indexOf(badge.label) : badgeLabels.length);
  return Number(b?.color === 'red') - Number(a?.color === 'red') || getIndex(a) - getIndex(b);
}

/** A clock step does not change the id. */
const toRowId = (key: string, at: number, { clockShiftMs }: Moment): string =>
  `${key} ${Math.round(at - clockShiftMs)}`;

const blankRow: PeriodRow = { kind: 'state', at: 0, severity: 'critical', text: '', short: '' };

const listAllAbsences = (entries: readonly TimelineEntry[]) => entries.flatMap(({ absences = [] }) => absences);

const toEpisodeRowId = (absenceId: string): string => `episode ${absenceId}`;

/** Returns rows with their ids. Each absence and election has its own row, and an outage has that of its state. */
function toRows(source: TimelineEntry, moment: Moment): [string, PeriodRow][] {
  const { id, events, preexisting: isPartial, absences = [], subject, ...entry } = source;
  const kind = entry.kind === 'note' && events[0]?.alertKey !== undefined ? 'alert' : entry.kind;
  const row = { ...entry, shorter: entry.shorter, isPartial };
  if (entry.source !== undefined) return [[id, { ...row, kind: 'earlier' }]];
  const episodes = absences.map((absence): [string, PeriodRow] => [toEpisodeRowId(absence.id), toEpisodeRow(absence)]);
  if (subject === undefined) return [[id, { ...row, kind }], ...episodes];
  const elections = events
    .filter(({ category }) => category === 'leader')
    .map(({ at, text, shorter: [short = text] = [] }): [string, PeriodRow] => [
      toRowId('leader', at, moment),
      { kind: 'note', at, endedAt: at, severity: 'info', text: short, short },
    ]);
  return [...episodes, ...elections];
}

function toEpisodeRow(episode: MemberAbsence): PeriodRow {
  const { name, memberId, state, restarts, hasRebooted, at, endedAt, isPartial } = episode;
  const verb = hasRebooted ? 'rebooted' : 'restarted';
  const isInstant = at === endedAt && restarts.length > 0;
  const short = `${name} ${isInstant ? verb : state}`;
  const version = restarts.at(-1)?.versions?.[1];
  const times = restarts.length > 1 ? ` ${formatRestartCount(restarts.length)} times` : '';
  const restart = restarts.length > 0 && !isInstant && `then ${times ? 'restarted' : verb}${times}`;
  const text = [short, restart, version && `now ${version}`].filter(isPresent).join(', ');
  return { kind: 'episode', severity: 'critical', at, endedAt, isPartial, memberId, episode, text, short };
}

type HeadlinePicker = (diagnosis: Diagnosis) => Diagnosis;

/**
 * The first and last headlines of a problem are based on partial evidence. The picker therefore returns the most
 * frequent problem, with its longest-lasting headline.
 */
function createHeadlinePicker(): HeadlinePicker {
  const problems = new Map<string, { samples: number; longestStreak: number; diagnosis: Diagnosis }>();
  let lastHeadline = '';
  let streak = 0;
  return (diagnosis) => {
    const { source, subject, headline } = diagnosis;
    streak = headline === lastHeadline ? streak + 1 : 1;
    lastHeadline = headline;
    const key = `${source && ('cause' in source ? source.cause : source.check)} ${subject}`;
    const problem = problems.getOrInsertComputed(key, () => ({ samples: 0, longestStreak: 0, diagnosis }));
    problem.samples += 1;
    if (streak >= problem.longestStreak) {
      problem.longestStreak = streak;
      problem.diagnosis = diagnosis;
    }
    return [...problems.values()].reduce((most, other) => (other.samples >= most.samples ? other : most)).diagnosis;
  };
}

/** Returns the ongoing event of the headline's problem. */
function findEntry(entries: readonly TimelineEntry[], { source, short }: Diagnosis): TimelineEntry | undefined {
  // A headline without a short form describes the state, and not one problem.
  if (source === undefined || short === undefined) return undefined;
  const ongoing = entries.filter(({ endedAt, subject }) => endedAt === undefined && subject === undefined);
  const hasAlert = ({ alertKeys }: TimelineEntry, { check, subject }: Finding) =>
    alertKeys?.includes(`${check} ${subject}`);
  if ('check' in source) return ongoing.find((entry) => entry.cause === undefined && hasAlert(entry, source));
  const supporting = source.explains.filter(({ check }) => source.because.includes(check));
  return (
    ongoing.find(({ cause }) => cause === source.cause) ??
    ongoing.find((entry) => supporting.some((finding) => hasAlert(entry, finding)))
  );
}

/** An entry also leaves the view when it is merged into another. */
const wasMerged = ({ endedAt, events }: TimelineEntry, entries: readonly TimelineEntry[]): boolean =>
  endedAt === undefined || entries.some((other) => other.events.some((event) => events.includes(event)));

/** A planned reboot is both a maintenance and an episode, but gets one row. A partial episode can end earlier. */
function mergeReboots(rows: readonly PeriodRow[]): readonly PeriodRow[] {
  const merged = new Set(rows);
  for (const reboot of rows.filter(({ kind }) => kind === 'maintenance')) {
    const downtime = [...merged].find(
      ({ kind, memberId, at, endedAt, isPartial }) =>
        kind === 'episode' &&
        memberId === reboot.memberId &&
        at === reboot.at &&
        (isPartial || endedAt === reboot.endedAt),
    );
    if (downtime === undefined) continue;
    merged.delete(reboot);
    merged.delete(downtime);
    merged.add({ ...downtime, ...reboot });
  }
  return [...merged];
}

const markAsAlert = (row: PeriodRow): PeriodRow =>
  row.kind === 'incident' && row.badge === undefined ? { ...row, kind: 'alert' } : row;
