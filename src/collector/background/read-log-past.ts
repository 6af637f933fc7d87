import { getMessageWithError, getPeerId } from '../../logs/format-line.ts';
import type { LogLine } from '../../logs/parse/log-entry.ts';
import { createEntryReader } from '../../logs/parse/read-entries.ts';
import { extractLoggedSeconds, matchLogPattern } from '../../logs/patterns/match-pattern.ts';
import { startPattern } from '../../logs/patterns/server.ts';
import { getLogLocations } from '../../logs/sources/find-logs.ts';
import { type SearchLimits, searchLog } from '../../logs/sources/search-log.ts';
import { createTemporaryEtcdFilter } from '../../logs/temporary-etcd.ts';
import { genericProfile } from '../../model/commands/distributions.ts';
import { type LogEvent, type LogPast, lookBackSeconds } from '../../model/sample/past-sample.ts';
import type { EtcdLocation } from '../discovery/etcd-location.ts';

/** Every line that can become an event has one of these. Each costs one pass over the log. */
const phrases = [
  'raft.node: ',
  ' became ',
  'Vote f',
  'etcd server',
  'etcd Version',
  'restarting ',
  'shutting down',
  'slow fdatasync',
  'sync duration of',
  'heartbeat on time',
  'alarm ',
  'prober detected',
  'health check for peer',
];

const maxEvents = 2000;

export type LogOwner = { readonly location: EtcdLocation; readonly memberId: string };

/** Throws if the log cannot be read, or if it could be another server's. */
export async function readLogPast(owner: LogOwner, until: number, limits: SearchLimits): Promise<LogPast> {
  const matches = await searchLog(owner.location, { phrases, since: until - lookBackSeconds * 1000, ...limits });
  if (matches === undefined) throw new Error('no log was found');
  const { events, authors } = parseLogEvents(matches.lines);
  const isOwn =
    authors.size > 0 ? authors.has(owner.memberId) : getLogLocations(owner.location) !== genericProfile.logs;
  if (!isOwn) throw new Error("it could be another server's");
  // A restore gives the member a new ID, and the lines before it are about another cluster.
  const foreignAt = Math.max(0, ...[...authors].flatMap(([id, at]) => (id === owner.memberId ? [] : at + 1)));
  const from = Math.max(matches.from, foreignAt, (events.at(-maxEvents - 1)?.at ?? 0) + 1);
  return { from, events: events.filter(({ at }) => at >= from && at <= until) };
}

/** `authors` has the time of the last election line of each member ID. */
export function parseLogEvents(lines: readonly string[]) {
  const events: LogEvent[] = [];
  const authors = new Map<string, number>();
  const filter = createTemporaryEtcdFilter();
  const addLine = (line: LogLine, at: number) => {
    const author = /raft\.node: (\w{1,16}) /.exec(line.message)?.[1];
    if (author !== undefined) authors.set(author, at);
    for (const event of toEvents(line)) {
      // A member without quorum repeats its pre-vote every few seconds, between its probes.
      const last = events.findLastIndex(({ kind }) => kind !== 'probe-failed');
      if (event.kind === 'pre-vote' && events[last]?.kind === 'pre-vote') events.splice(last, 1);
      events.push({ ...event, at });
    }
  };
  const reader = createEntryReader({ isLocal: true }, (entry) => {
    const line = entry.kind === 'etcd' ? entry.line : undefined;
    const at = line?.at;
    if (line !== undefined && at !== undefined) filter.add(line, () => addLine(line, Math.round(at)));
  });
  for (const line of lines) reader.write(`${line}\n`);
  reader.end();
  filter.flush();
  return { events, authors };
}

type UndatedEvent = Omit<LogEvent, 'at'>;

const simpleEvents: readonly (readonly [RegExp, LogEvent['kind']])[] = [
  [startPattern.regex, 'start'],
  [/^(?:etcdserver: )?restarting (?:local )?member/, 'restart'],
  [/received (?:\w+ )?signal[;,] shutting down/, 'stop'],
  [/ became pre-candidate at term |\] cast MsgPreVote for /, 'pre-vote'],
];

const leaderLine =
  /raft\.node: \w+ (?:lost leader (?<lost>\w{1,16})|(?:elected leader|changed leader from (?<old>\w{1,16}) to) (?<next>\w{1,16})) at term /;
const voteLine = / became (?:candidate|leader) at term |\] (?:cast MsgVote for|rejected MsgVote from) /;

function toEvents(line: LogLine): readonly UndatedEvent[] {
  const { message } = line;
  const [, kind] = simpleEvents.find(([regex]) => regex.test(message)) ?? [];
  if (kind !== undefined) return [{ kind }];
  const term = Number(/ at term (\d{1,15})\b/.exec(message)?.[1]);
  if (Number.isNaN(term)) return toOtherEvent(line);
  if (voteLine.test(message)) return [{ kind: 'vote', term }];
  const { lost, old, next } = leaderLine.exec(message)?.groups ?? {};
  if (lost !== undefined) return [{ kind: 'leader-lost', memberId: lost, term }];
  if (next === undefined) return [];
  const elected = { kind: 'leader', memberId: next, term } as const;
  return old === undefined ? [elected] : [{ kind: 'leader-lost', memberId: old, term }, elected];
}

/** A shorter delay does not interrupt the cluster. */
const minDelaySeconds = 1;

function toOtherEvent(line: LogLine): readonly UndatedEvent[] {
  const text = getMessageWithError(line);
  const state = /peer (?:\w+ )?became (active|inactive)/.exec(text)?.[1];
  if (state === 'active') return [{ kind: 'peer-back', memberId: getPeerId(line) }];
  if (state !== undefined)
    return [{ kind: /timeout|timed out/.test(text) ? 'peer-timeout' : 'peer-closed', memberId: getPeerId(line) }];
  if (/(?:prober detected unhealthy|health check for peer).*(?:dial tcp|i\/o timeout)/.test(text))
    return [{ kind: 'probe-failed', memberId: getPeerId(line) }];
  const alarm = /alarm (?:NOSPACE )?(raised|disarmed)/.exec(text)?.[1];
  if (alarm !== undefined && `${text} ${line.fields.alarm}`.includes('NOSPACE'))
    return [{ kind: alarm === 'raised' ? 'nospace-raised' : 'nospace-disarmed' }];
  const pattern = matchLogPattern(line);
  const kind = pattern?.id;
  if (pattern === undefined || (kind !== 'slow-fsync' && kind !== 'late-heartbeat')) return [];
  const seconds = extractLoggedSeconds(pattern, line) ?? 0;
  return seconds >= minDelaySeconds ? [{ kind, seconds }] : [];
}
