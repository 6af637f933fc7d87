import { formatSeconds } from '../../util/format.ts';
import { toLeaderEvent } from '../alerts/event-log.ts';
import { listForms } from '../core/message.ts';
import type { Severity } from '../core/severity.ts';
import { timings } from '../core/timings.ts';
import type { Moment } from '../history/moment.ts';
import type { PastSource } from '../history/past/evidence.ts';
import { getPast, type PastNote } from '../history/past/past.ts';
import { formatSpanSeconds } from '../history/streak.ts';
import { lookBackSeconds } from '../sample/past-sample.ts';
import type { EventEntry } from '../view/finding.ts';
import { classifyLeaderChange } from '../view/leadership.ts';
import { describePastSources } from '../view/past.ts';
import type { TimelineEntry } from '../view/timeline-entry.ts';
import { sourcesEntryId } from '../view/timeline-entry.ts';
import { type DowntimeFacts, type DowntimeGroup, groupDowntime, isOverlapping } from './downtime.ts';
import { describeDowntime } from './downtime-labels.ts';
import { buildLabel, listOrCount } from './labels.ts';
import type { Observations } from './observations.ts';
import type { EntryLabel } from './open-entry.ts';

type Names = Observations['members'];

/** The entries for absences, outages and elections, and the notes about the time before the first sample. */
export function listDowntimeEntries(facts: DowntimeFacts, moment: Moment, names: Names): readonly TimelineEntry[] {
  const voters = moment.changes('voterCount').at(-1)?.value ?? 0;
  return [
    ...groupDowntime(facts, voters).map((group) => toEntry(group, moment, names)),
    ...listPastNotes(moment, names),
  ];
}

function toEntry(group: DowntimeGroup, moment: Moment, names: Names): TimelineEntry {
  const { subject, absences, outages, elections } = group;
  const read = getPast(moment)?.elections.filter(({ at }) => elections.some(({ to }) => to.at === at)) ?? [];
  const elected = elections.map(({ to }) => ({ at: to.at, endedAt: to.at, isPartial: false }));
  const spans = { member: absences, outage: outages, election: [...outages, ...elected] }[subject];
  const at = Math.min(...spans.map((span) => span.at));
  const { endedAt } = spans.at(-1) ?? {};
  const sources = { member: absences, outage: outages, election: read }[subject].map(({ source }) => source);
  const label = describeDowntime(group, moment);
  const isFailure =
    subject === 'election'
      ? outages.length > 0 || elections.some((one) => classifyLeaderChange(moment, one) === 'failover')
      : true;
  const isPlanned = subject === 'member' && sources[0] !== undefined && absences.every(({ wasPlanned }) => wasPlanned);
  const severity: Severity = subject === 'outage' ? 'critical' : 'warning';
  const entry: TimelineEntry = {
    id: subject === 'member' ? `${absences[0]?.id}` : `${subject} ${Math.round(at - moment.clockShiftMs)}`,
    ...(isFailure && !isPlanned
      ? { kind: 'incident', severity }
      : { kind: isPlanned ? 'maintenance' : 'note', severity: 'info' }),
    at,
    endedAt,
    preexisting: spans.some(({ isPartial }) => isPartial),
    subject,
    absences: subject === 'member' ? absences : undefined,
    events: listEvents(group, moment, names, { at, endedAt }),
    ...addSource(label, sources, moment, names),
  };
  // etcdoc had seen no member yet, and its first requests can be slow on a busy or booting host.
  const isFirstResponse = outages.length === 1 && outages[0]?.reason === 'no-answer' && at === moment.earlier(0)?.at;
  if (!isFirstResponse || absences.length > 0 || (endedAt ?? Infinity) - at > timings.startSeconds * 1000) return entry;
  const text = `first response after ${formatSpanSeconds(((endedAt ?? at) - at) / 1000)}`;
  return { ...entry, ...buildLabel(text, []), severity: 'info', recap: undefined };
}

const sourceNames: Readonly<Record<PastSource, string>> = { log: 'log', wal: 'WAL', 'start-time': 'uptime' };

/** Adds the most exact source to each form of the label. Only the shortest form has none. */
function addSource(label: EntryLabel, sources: readonly (PastSource | undefined)[], moment: Moment, names: Names) {
  const best = (['log', 'wal', 'start-time'] as const).find((one) => sources.includes(one));
  if (best === undefined) return label;
  const name = sourceNames[best];
  const source = best === 'start-time' ? name : `${name} of ${findLocal(moment, names).subjectName}`;
  const shorter = [...listForms(label), label.short].map((form) => `${form} (${name})`);
  return { ...label, text: `${label.text} (${source})`, shorter, source };
}

function findLocal(moment: Moment, names: Names) {
  const subject = getPast(moment)?.facts.memberId;
  return { subject, subjectName: names.get(subject ?? '')?.name ?? subject };
}

/** A logged delay this close to an entry can be its reason. */
const reasonMarginMs = 10_000;

function listEvents(
  { subject, absences, elections }: DowntimeGroup,
  moment: Moment,
  names: Names,
  span: Pick<TimelineEntry, 'at' | 'endedAt'>,
): readonly EventEntry[] {
  const restarts = (subject === 'member' ? absences : []).flatMap(({ memberId, name, restarts }) =>
    restarts.map(({ at, versions }): EventEntry => {
      const text = `restarted${versions ? ` (${versions.join(' -> ')})` : ''}`;
      return { at, kind: 'INFO', subject: memberId, subjectName: name, text, shorter: [text], category: 'restart' };
    }),
  );
  const local = findLocal(moment, names);
  const isOfPeer = subject === 'member' && absences[0]?.memberId !== local.subject;
  const reasons = (getPast(moment)?.facts.log?.events ?? []).flatMap(({ kind, at, seconds }): EventEntry | [] => {
    if (isOfPeer || !isOverlapping({ at, endedAt: at }, span, reasonMarginMs)) return [];
    if (kind === 'stop') return { ...local, at, kind: 'INFO', text: 'was stopped by a signal' };
    if (seconds === undefined) return [];
    const length = formatSeconds(seconds);
    return {
      ...local,
      at,
      kind: 'WARN',
      text: kind === 'slow-fsync' ? `an fsync took ${length}` : `a heartbeat was ${length} late`,
    };
  });
  return [...elections.map((one) => toLeaderEvent(one, moment.changes('leader'))), ...restarts, ...reasons];
}

const noteTexts: Readonly<Record<PastNote['kind'], string>> = {
  started: 'started',
  'went-away': 'became unavailable',
  'lost-leader': 'lost its leader',
};

/** Hosts that start together take different times to boot. */
const noteGroupingMs = 30_000;

function listPastNotes(moment: Moment, names: Names): readonly TimelineEntry[] {
  const past = getPast(moment);
  if (past === undefined) return [];
  const { facts, notes, until } = past;
  const toNote = (id: string, at: number, label: EntryLabel, severity: Severity = 'info'): TimelineEntry => ({
    id: `past ${id}`,
    kind: 'note',
    at,
    endedAt: at,
    severity,
    events: [],
    ...label,
  });
  const findFirst = ({ kind, at }: PastNote) =>
    notes.findIndex(
      (other) => other.kind === kind && Math.abs(other.at - at) <= (kind === 'started' ? noteGroupingMs : 0),
    );
  const entries = [...Map.groupBy(notes, findFirst)].map(([index, same]) => {
    const { kind = 'started' } = same[0] ?? {};
    const subject = listOrCount(
      same.map(({ memberId }) => names.get(memberId)?.name ?? memberId),
      'members',
    );
    const label = addSource(
      buildLabel(`${subject} ${noteTexts[kind]}`, []),
      same.map(({ source }) => source),
      moment,
      names,
    );
    return toNote(`${index}`, Math.min(...same.map(({ at }) => at)), label, kind === 'started' ? 'info' : 'warning');
  });
  if (facts.fullAfter !== undefined && !past.outages.some(({ reason }) => reason === 'nospace')) {
    const recap = { text: 'The database was full less than', isBound: true };
    const label = { ...buildLabel('the database was full after this time', ['alarm NOSPACE']), recap };
    entries.push(toNote('alarm', facts.fullAfter, addSource(label, ['wal'], moment, names), 'critical'));
  }
  const { text, shorter } = describePastSources(past, findLocal(moment, names).subjectName);
  // The note has the time at which the files begin, so a small pane shows their events first.
  const starts = [facts.log?.from, facts.wal?.ticks[0]?.[0]].filter((at) => at !== undefined);
  const from = starts.length > 0 ? Math.min(...starts) : until - lookBackSeconds * 1000;
  return [...entries, { ...toNote('', from, { text, shorter, short: shorter.at(-1) ?? text }), id: sourcesEntryId }];
}
