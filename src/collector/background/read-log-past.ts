import type { EtcdLocation } from '../../etcd/discovery/etcd-location.ts';
import { eventPhrases, findAuthorId, isStoredEvent, toServerEvents } from '../../logs/events.ts';
import type { LogLine } from '../../logs/parse/log-entry.ts';
import { createEntryReader } from '../../logs/parse/read-entries.ts';
import { matchLogPattern } from '../../logs/patterns/match-pattern.ts';
import { getLogLocations } from '../../logs/sources/find-logs.ts';
import { type SearchLimits, searchLog } from '../../logs/sources/search-log.ts';
import { createTemporaryEtcdFilter } from '../../logs/temporary-etcd.ts';
import { genericProfile } from '../../model/commands/distributions.ts';
import { type LogEvent, type LogPast, lookBackSeconds } from '../../model/sample/past-sample.ts';

const maxEvents = 2000;

export type LogOwner = { readonly location: EtcdLocation; readonly memberId: string };

/** Throws if the log cannot be read, or if it could be another server's. */
export async function readLogPast(owner: LogOwner, until: number, limits: SearchLimits): Promise<LogPast> {
  const matches = await searchLog(owner.location, {
    phrases: eventPhrases,
    since: until - lookBackSeconds * 1000,
    ...limits,
  });
  if (matches === undefined) throw new Error('no log was found');
  const { events, authors } = parseLogEvents(matches.lines);
  const isOwn =
    authors.size > 0 ? authors.has(owner.memberId) : getLogLocations(owner.location) !== genericProfile.logs;
  if (!isOwn) throw new Error("it could be another server's");
  // A restore gives the member a new ID, and the lines before it are about another cluster.
  const foreignAt = Math.max(0, ...[...authors].flatMap(([id, at]) => (id === owner.memberId ? [] : at + 1)));
  const from = Math.max(matches.from, foreignAt, (events.at(-maxEvents - 1)?.at ?? 0) + 1);
  return { from, infoAt: matches.infoAt, events: events.filter(({ at }) => at >= from && at <= until) };
}

/** `authors` has the time of the last election line of each member ID. */
export function parseLogEvents(lines: readonly string[]) {
  const events: LogEvent[] = [];
  const authors = new Map<string, number>();
  const filter = createTemporaryEtcdFilter();
  const addLine = (line: LogLine, at: number) => {
    const author = findAuthorId(line);
    if (author !== undefined) authors.set(author, at);
    for (const event of toServerEvents(line, matchLogPattern(line)).filter(isStoredEvent)) {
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
