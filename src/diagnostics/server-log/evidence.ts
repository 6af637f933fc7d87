import { getOrCreate } from '../../model/basics/get-or-create.ts';
import type { Progress } from '../diagnostic.ts';
import { type ApiServerRead, createApiServerLog, nameOf } from './api-server.ts';
import { type Counted, oneLine, together } from './counted.ts';
import { readHostEndings } from './host-endings.ts';
import { addStart, addWitness, count, type Gathered, type Life, later, lifeOf, lineOf, newGathered } from './life.ts';
import type { LogLine } from './line.ts';
import type { LogKind } from './log-pattern.ts';
import type { LogMember, Writer } from './members.ts';
import { otherError, patternOf, secondsIn } from './pattern-of.ts';
import { started } from './patterns.ts';
import { type Listener, type LogRead, type Reading, readServerLog } from './read.ts';
import { witnessOf } from './witness.ts';

export type MemberEvidence = Pick<LogMember, 'label' | 'id'> & Life;

/** What etcd's log tells, and beside it systemd, the container runtime, the kernel and the API server. */
export type LogEvidence = {
  /** Of all members together. */
  readonly kinds: ReadonlyMap<LogKind, Counted>;
  readonly members: readonly MemberEvidence[];
  /** The errors that have no name, by what they say; the most frequent first. */
  readonly errors: readonly Counted[];
  readonly apiServer: ApiServerRead;
  readonly read: LogRead;
};

export const slowInApiServer: LogKind = {
  id: 'api-server-slow',
  title: 'slow API server request',
  severity: 'warning',
  means:
    'A Kubernetes API request took more than 500 ms. If etcd logged nothing slow at that time, the cause is a large response, a webhook or the API server itself.',
};

export const restarted: LogKind = {
  id: 'restarted',
  title: 'restarted by systemd',
  severity: 'info',
  means: 'The restart counter shows how often etcd has exited since it was last started by hand or at boot.',
};

export const suppressed: LogKind = {
  id: 'suppressed',
  title: 'log lines dropped',
  severity: 'info',
  means: 'journald rate-limits the lines of a service.',
};

/** What comes from outside is bounded. */
const mostErrors = 200;

/** Reads the files that a person names, or else all that this host has. Undefined when it is cancelled. */
export async function* readEvidence(reading: Reading): AsyncGenerator<Progress, LogEvidence | undefined> {
  const gathered = new Map<Writer, Gathered>();
  const errors = new Map<string, Counted>();
  const apiServerLog = createApiServerLog(reading);
  let order = 0;
  const listener: Listener = {
    line(line, writer, log) {
      const into = getOrCreate(gathered, writer, newGathered);
      const { at } = line;
      order += 1;
      into.lastAt = Math.max(into.lastAt ?? 0, at ?? 0);
      const pattern = patternOf(line);
      const witness = witnessOf(line, pattern);
      if (witness !== undefined) return addWitness(into, { ...witness, log, order });
      if (pattern === undefined) return;
      count(into, pattern, oneLine(line, secondsIn(pattern, line)));
      if (pattern === started) into.lastStart = later(into.lastStart, { at, order });
      if (pattern === started && at !== undefined) addStart(into, at);
      if (pattern !== otherError) return;
      const gist = gistOf(line);
      if (errors.has(gist) || errors.size < mostErrors) errors.set(gist, together(errors.get(gist), oneLine(line)));
    },
    news(news, at, writer, log) {
      const into = getOrCreate(gathered, writer, newGathered);
      order += 1;
      if (news.is === 'end') addWitness(into, { ...news.witness, log, order });
      else if (news.is === 'start') into.lastStart = later(into.lastStart, { at, order });
      else if (news.is === 'dropped') count(into, suppressed, oneLine(lineOf(`Suppressed ${news.count} messages`, at)));
      else {
        count(into, restarted, oneLine(lineOf(`restart counter is at ${news.count}`, at)));
        into.restartCounter = Math.max(into.restartCounter ?? 0, news.count);
      }
    },
    trace: apiServerLog.take,
  };
  const own = yield* readServerLog(reading, listener);
  if (own === undefined) return undefined;
  // The log of a host has one member.
  const ofHost = newGathered();
  const isOfHost = reading.log.files === undefined;
  const problems = isOfHost ? yield* readHostEndings(reading, (witness) => addWitness(ofHost, witness)) : [];
  const apiServer = yield* apiServerLog.finish();
  if (reading.signal.aborted) return undefined;
  const members = own.members.map(({ label, id, writers }) => ({
    label,
    id,
    ...lifeOf([...writers.flatMap((one) => gathered.get(one) ?? []), ofHost]),
  }));
  const all = newGathered();
  for (const { kinds } of members) for (const [kind, more] of kinds) count(all, kind, more);
  for (const { longestSeconds: seconds, ...slow } of apiServer.slow)
    count(all, slowInApiServer, { ...slow, seconds, example: lineOf(nameOf(slow), slow.last) });
  const read = { ...own, notes: [...own.notes, ...problems] };
  return {
    kinds: all.kinds,
    members,
    errors: [...errors.values()].toSorted((a, b) => b.count - a.count),
    apiServer,
    read,
  };
}

/** What a line says without its numbers, addresses and ids. */
const gistOf = ({ message, fields }: LogLine): string =>
  `${message} ${fields.error ?? ''}`.replace(/[0-9a-f]{8,}|\d+/g, '0');
