import type { Progress } from '../diagnostic.ts';
import { type ApiServerRead, createApiServerLog, nameOf } from './api-server.ts';
import { type Counted, oneLine, together } from './counted.ts';
import { type Ending, endingsOf, endingText, type Witness, witnessIn, witnessOf } from './ending.ts';
import { readHostEndings } from './host-endings.ts';
import type { LogLine } from './line.ts';
import type { LogKind } from './log-pattern.ts';
import { otherError, patternOf, secondsIn } from './pattern-of.ts';
import { type LogRead, type Reading, readServerLog, sinceOf } from './read.ts';

/** What etcd's log tells, and beside it systemd, the container runtime, the kernel and the API server. */
export type LogEvidence = {
  readonly kinds: ReadonlyMap<LogKind, Counted>;
  /** The errors that have no name, by what they say; the most frequent first. */
  readonly errors: readonly Counted[];
  readonly endings: readonly Ending[];
  readonly apiServer: ApiServerRead;
  readonly read: LogRead;
  /** The member that wrote it last, and its cluster, where lines name them. */
  readonly owner: Owner;
};

type Owner = { readonly memberId?: string | undefined; readonly clusterId?: string | undefined };

export const slowInApiServer: LogKind = {
  id: 'api-server-slow',
  title: 'slow in the API server',
  severity: 'warning',
  means:
    'A request to the API server of Kubernetes took more than half a second. Where etcd tells of nothing slow at that time, the time went elsewhere: into a large answer, a webhook or the API server itself.',
};

/** What comes from outside is bounded. */
const mostErrors = 200;
const mostWitnesses = 100_000;

/** Reads the file that a person names, or else all that this host has. Undefined when it is cancelled. */
export async function* readEvidence(reading: Reading): AsyncGenerator<Progress, LogEvidence | undefined> {
  const since = sinceOf(reading.log);
  const kinds = new Map<LogKind, Counted>();
  const count = (kind: LogKind, more: Counted) => kinds.set(kind, together(kinds.get(kind), more));
  const errors = new Map<string, Counted>();
  const witnesses: Witness[] = [];
  const hear = (one: Witness | undefined) => {
    if (one !== undefined && (one.at ?? since) >= since && witnesses.length < mostWitnesses) witnesses.push(one);
  };
  const apiServerLog = createApiServerLog(reading);
  let owner: Owner = {};
  let before: LogLine | undefined;
  const take = (line: LogLine) => {
    owner = ownerAfter(owner, line);
    // Go prints once more what etcd has logged as its panic.
    const isRepeated = before?.level === 'fatal' && line.message === `panic: ${before.message}`;
    before = line;
    const pattern = patternOf(line);
    if (pattern === undefined || isRepeated) return;
    const witness = witnessOf(line, pattern);
    if (witness === undefined) count(pattern, oneLine(line, secondsIn(pattern, line)));
    else hear(witness);
    if (pattern !== otherError) return;
    const gist = gistOf(line);
    if (errors.has(gist) || errors.size < mostErrors) errors.set(gist, together(errors.get(gist), oneLine(line)));
  };
  const own = yield* readServerLog(reading, take, (text) => {
    hear(witnessIn(text));
    apiServerLog.take(text);
  });
  if (own === undefined) return undefined;
  const isOfHost = reading.log.file === undefined;
  const problems = isOfHost ? yield* readHostEndings(reading, hear) : [];
  const apiServer = yield* apiServerLog.finish();
  if (reading.signal.aborted) return undefined;
  const endings = endingsOf(witnesses);
  for (const ending of endings) count(ending.kind, oneLine(lineOf(endingText(ending), ending.at)));
  for (const { longestSeconds: seconds, ...slow } of apiServer.slow)
    count(slowInApiServer, { ...slow, seconds, example: lineOf(nameOf(slow), slow.last) });
  const read = { ...own, notes: [...own.notes, ...problems] };
  return { kinds, errors: [...errors.values()].toSorted((a, b) => b.count - a.count), endings, apiServer, read, owner };
}

function ownerAfter(owner: Owner, { fields, message }: LogLine): Owner {
  const [, member, cluster] = namesOwner.exec(message) ?? [];
  const memberId = fields['local-member-id'] ?? member ?? bootstrapped.exec(fields.error ?? message)?.[1];
  const clusterId = fields['cluster-id'] ?? cluster;
  if (memberId === undefined && clusterId === undefined) return owner;
  return { memberId: memberId ?? owner.memberId, clusterId: clusterId ?? owner.clusterId };
}

const namesOwner = /^etcdserver: (?:re)?starting member ([0-9a-f]+) in cluster ([0-9a-f]+)/;
const bootstrapped = /member ([0-9a-f]{1,16}) has already been bootstrapped/;

/** What a line says without its numbers, addresses and ids. */
const gistOf = ({ message, fields }: LogLine): string =>
  `${message} ${fields.error ?? ''}`.replace(/[0-9a-f]{8,}|\d+/g, '0');

const lineOf = (message: string, at: number | undefined): LogLine => ({ at, level: 'unknown', message, fields: {} });
