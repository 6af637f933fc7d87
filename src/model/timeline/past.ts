import { formatDuration, formatSeconds, joinLabels } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { toLeaderEvent } from '../alerts/event-log.ts';
import { listForms } from '../core/message.ts';
import { isPresent } from '../core/step.ts';
import type { PastElection } from '../history/past/elections.ts';
import type { PastSource } from '../history/past/evidence.ts';
import type { PastOutage } from '../history/past/outages.ts';
import type { Past, PastNote } from '../history/past/past.ts';
import type { WallSpan } from '../history/past/wal-clock.ts';
import { pastAbsences } from '../sample/absence.ts';
import { findLabelById } from '../sample/access.ts';
import { lookBackSeconds } from '../sample/past-sample.ts';
import type { EventEntry } from '../view/finding.ts';
import { listLeaderChanges } from '../view/leadership.ts';
import { describePastSources } from '../view/past.ts';
import { isVoter } from '../view/quorum.ts';
import { describeAbsences, type NamedEpisode } from './absences.ts';
import { describeEndedDowntime, downtimeTopic } from './downtime.ts';
import { buildLabel, describeLeaderChanges, describeWritePause, formatWholeSeconds, listOrCount } from './labels.ts';
import { addEvents, type EntryLabel, type EntryStore, type OpenEntry, type TimelineTick } from './open-entry.ts';
import { labelEndedOutage } from './outages.ts';

/** Events that are close in time and become one entry. */
type PastGroup = {
  from: number;
  to: number;
  readonly episodes: (NamedEpisode & { readonly memberId: string })[];
  readonly outages: PastOutage[];
  readonly elections: PastElection[];
};

/** An election or a recovery can follow the other events of its incident by this long. */
const groupingMs = 10_000;
/** Hosts that failed together take different times to boot. */
const restartGroupingMs = 30_000;

/** Adds the entries for the time before the first sample. They get the same labels as the ones that were watched. */
export function addPastEntries(past: Past, entries: EntryStore, tick: TimelineTick): void {
  for (const group of groupPast(past, tick)) addGroup(group, past, entries, tick);
  for (const notes of Map.groupBy(past.notes, ({ kind, at }) => `${kind} ${findFirstNear(past.notes, at)}`).values())
    addNote(notes, past, entries, tick);
  const { text, shorter } = describePastSources(past, tick.view.members);
  // The note has the time at which the files begin, so a small pane shows their events first.
  const starts = [past.facts.log?.from, past.facts.wal?.ticks[0]?.[0]].filter((at) => at !== undefined);
  const from = starts.length > 0 ? Math.min(...starts) : past.until - lookBackSeconds * 1000;
  entries.open('past', 'note', from).label = { text, shorter, short: shorter.at(-1) ?? text };
}

function addGroup(group: PastGroup, past: Past, entries: EntryStore, tick: TimelineTick): void {
  const { episodes, outages, elections } = group;
  const isPlanned = episodes.length === 1 && episodes.every(({ wasPlanned }) => wasPlanned) && !findOutage(group);
  const isIncident = episodes.length + outages.length > 0 || elections.some(({ isFailover }) => isFailover);
  const unplannedKind = isIncident ? 'incident' : 'note';
  const kind = isPlanned ? 'maintenance' : unplannedKind;
  const entry = entries.open(`past ${downtimeTopic}`, kind, group.from);
  entry.endedAt = group.to;
  if (findOutage(group)) entry.severity = 'critical';
  else entry.severity = kind === 'incident' ? 'warning' : 'info';
  addEvents(entry, listEvents(group, past, tick));
  const label = isPlanned ? describePlanned(group) : describeGroup(group, entry, past, tick);
  setLabel(entry, label, [...outages, ...episodes, ...elections], past, tick);
  // The short form of an outage has no room for its members.
  const missing = findOutage(group)?.reason === 'quorum-lost' ? describeMissingVoters(group, past, tick) : [];
  if (missing.length === 0) return;
  const note = entries.open('past', 'note', entry.label.span?.endedAt ?? group.to);
  setLabel(note, buildLabel(missing.join(', '), []), episodes.length > 0 ? episodes : outages, past, tick);
}

function groupPast(past: Past, { view }: TimelineTick): readonly PastGroup[] {
  const episodes = [...past.episodes].flatMap(([memberId, own]) =>
    own.map((episode) => ({ ...episode, memberId, name: findLabelById(view.members, memberId) })),
  );
  const items: (WallSpan & Partial<PastGroup>)[] = [
    ...episodes.map((one) => ({ from: one.start.at, to: (one.end ?? one.start).at, episodes: [one] })),
    ...past.outages.map((one) => ({ from: one.from, to: one.to, outages: [one] })),
    ...past.elections.map((one) => ({ from: one.at, to: one.at, elections: [one] })),
  ];
  const groups: PastGroup[] = [];
  for (const { from, to, episodes = [], outages = [], elections = [] } of items.sort((a, b) => a.from - b.from)) {
    const slackMs = episodes.length > 0 && from === to ? restartGroupingMs : groupingMs;
    const last = groups.at(-1);
    const group = last && from <= last.to + slackMs ? last : { from, to, episodes: [], outages: [], elections: [] };
    if (group !== last) groups.push(group);
    group.to = Math.max(group.to, to);
    group.episodes.push(...episodes);
    group.outages.push(...outages);
    group.elections.push(...elections);
  }
  return groups;
}

/** The pause for an election is a detail of the failure that caused it. */
const findOutage = ({ outages }: PastGroup): PastOutage | undefined =>
  outages.find(({ reason }) => reason !== 'election');

const sumSeconds = (spans: readonly WallSpan[]): number => sumBy(spans, ({ from, to }) => to - from) / 1000;

function describeGroup(group: PastGroup, entry: OpenEntry, past: Past, tick: TimelineTick): EntryLabel {
  const { episodes, outages, elections } = group;
  const outage = findOutage(group);
  const same = outages.filter(({ reason }) => reason === outage?.reason);
  if (outage?.reason === 'quorum-lost') {
    const preexisting = outage.isPartial === true;
    const ended = {
      cause: outage.reason,
      at: outage.from,
      preexisting,
      count: same.length,
      lastAt: outage.from,
    };
    const label = labelEndedOutage({ ...ended, seconds: sumSeconds(same) }, describeMissingVoters(group, past, tick));
    return { ...label, span: { at: outage.from, endedAt: same.at(-1)?.to, preexisting } };
  }
  if (outage) {
    const length = formatWholeSeconds(sumSeconds(same));
    const recap = { text: `The database was full for ${length}, until`, isOutage: true };
    return { ...buildLabel('database was full', [`no writes for ${length} (alarm NOSPACE)`]), recap };
  }
  const pauseSeconds = outages.length === 0 ? undefined : sumSeconds(outages);
  const leader = findName(elections.at(-1)?.toId, tick);
  const downtime = describeEndedDowntime(episodes, pauseSeconds, tick);
  const hasMoved =
    leader !== undefined && elections[0]?.fromId !== elections.at(-1)?.toId && tick.view.members.length > 1;
  if (downtime) return hasMoved ? addClause(downtime, `leader moved to ${leader}`) : downtime;
  const former = findName(elections[0]?.fromId, tick);
  if (entry.kind === 'note' || elections.length !== 1) {
    const event = entry.events.findLast(({ category }) => category === 'leader');
    return describeLeaderChanges(elections.length, event ?? { text: '' }, leader);
  }
  const isNamed = former !== undefined && former !== leader;
  const label = buildLabel(isNamed ? `${former} lost leadership` : 'leader lost', [
    describeWritePause(pauseSeconds),
    leader && `${leader} was elected`,
  ]);
  return {
    ...label,
    recap: { text: isNamed ? `${former} became unresponsive and lost leadership` : 'The leader became unresponsive' },
  };
}

/** etcd logs nothing about a frozen peer. With three voters, a lost quorum means that neither peer responded. */
function describeMissingVoters(
  { episodes, outages }: PastGroup,
  { facts }: Past,
  { view }: TimelineTick,
): readonly string[] {
  const others = view.members.filter((member) => isVoter(member) && member.id !== facts.memberId);
  if (episodes.length > 0 || others.length !== 2 || outages.some(({ source }) => source !== 'log'))
    return describeAbsences(episodes);
  return [`no response from ${joinLabels(others)}`];
}

const findName = (id: string | undefined, { view }: TimelineTick): string | undefined =>
  id === undefined ? undefined : findLabelById(view.members, id);

const addClause = (label: EntryLabel, clause: string): EntryLabel => ({
  ...label,
  text: `${label.text}; ${clause}`,
  shorter: listForms(label),
});

function describePlanned({ episodes, from, to }: PastGroup): EntryLabel {
  const title = episodes.map(
    ({ name, outcome }) => `${name} ${outcome === 'restarted' ? 'restarted' : 'was unavailable'}`,
  );
  return buildLabel(`${title.join()} while cordoned`, [to > from && `down ${formatWholeSeconds((to - from) / 1000)}`]);
}

type Sourced = { readonly source?: PastSource | undefined };

const sourceNames: Readonly<Record<PastSource, string>> = { log: 'log', wal: 'WAL', 'start-time': 'uptime' };

/** Adds the most exact source to each form of the label. Only the shortest form has none. */
function setLabel(
  entry: OpenEntry,
  label: EntryLabel,
  items: readonly Sourced[],
  past: Past,
  tick: TimelineTick,
): void {
  const best = (['log', 'wal'] as const).find((one) => items.some(({ source }) => source === one)) ?? 'start-time';
  const name = sourceNames[best];
  const source = best === 'start-time' ? name : `${name} of ${findName(past.facts.memberId, tick)}`;
  const shorter = [...listForms(label), label.short].map((form) => `${form} (${name})`);
  entry.label = { ...label, text: `${label.text} (${source})`, shorter };
  entry.source = source;
}

function listEvents({ episodes, elections, from, to }: PastGroup, past: Past, tick: TimelineTick): EventEntry[] {
  const leaders = listLeaderChanges(past.leaders)
    .filter((change) => elections.some(({ at }) => at === change.to.at))
    .map((change) => toLeaderEvent(change, past.leaders));
  const members = episodes.flatMap(({ memberId: subject, name: subjectName, kind, start, end = start, restarts }) => {
    const length = formatDuration((end.at - start.at) / 1000);
    const away =
      start !== end && ({ at: start.at, kind: 'WARN', text: `${pastAbsences[kind]} for ${length}` } as const);
    const starts = restarts.map(({ at }) => ({ at, kind: 'INFO', category: 'restart', text: 'restarted' }) as const);
    return [away, ...starts].filter(isPresent).map((event) => ({ ...event, subject, subjectName }));
  });
  const local = { subject: past.facts.memberId, subjectName: findName(past.facts.memberId, tick) };
  const reasons = (past.facts.log?.events ?? []).flatMap(({ kind, at, seconds = 0 }): EventEntry | [] => {
    if (at < from - groupingMs || at > to + groupingMs) return [];
    if (kind === 'stop') return { ...local, at, kind: 'INFO', text: 'was stopped by a signal' };
    if (kind === 'slow-fsync') return { ...local, at, kind: 'WARN', text: `an fsync took ${formatSeconds(seconds)}` };
    return kind === 'late-heartbeat'
      ? { ...local, at, kind: 'WARN', text: `a heartbeat was ${formatSeconds(seconds)} late` }
      : [];
  });
  return [...leaders, ...members, ...reasons];
}

const findFirstNear = (notes: readonly PastNote[], at: number): number | undefined =>
  notes.find((note) => Math.abs(note.at - at) <= restartGroupingMs)?.at;

const noteTexts: Readonly<Record<PastNote['kind'], string>> = {
  started: 'started',
  'went-away': 'became unavailable',
  'lost-leader': 'lost its leader',
};

function addNote(notes: readonly PastNote[], past: Past, entries: EntryStore, tick: TimelineTick): void {
  const names = notes.map(({ memberId }) => findLabelById(tick.view.members, memberId));
  const entry = entries.open('past', 'note', Math.min(...notes.map(({ at }) => at)));
  const label = buildLabel(`${listOrCount(names, 'members')} ${noteTexts[notes[0]?.kind ?? 'started']}`, []);
  if (notes[0]?.kind !== 'started') entry.severity = 'warning';
  setLabel(entry, label, notes, past, tick);
}
