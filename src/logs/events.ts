import { joinRegexes } from '../model/core/etcd-errors.ts';
import { logEventKinds } from '../model/sample/field-values.ts';
import type { LogEvent } from '../model/sample/past-sample.ts';
import { getMessageWithError, getPeerId } from './format-line.ts';
import type { LogLine } from './parse/log-entry.ts';
import type { LogPattern } from './patterns/log-pattern.ts';
import { extractLoggedSeconds } from './patterns/match-pattern.ts';
import { startPattern } from './patterns/server.ts';

/**
 * What a line says about its member, its peers or an election. `at` is 0 in a log without timestamps. A sample holds
 * only the kinds of `LogEvent`.
 */
export type ServerEvent = Omit<LogEvent, 'kind'> & {
  readonly kind:
    | LogEvent['kind']
    | 'serving'
    | 'peer-added'
    | 'peer-removed'
    | 'victory'
    | 'vote-request'
    | 'vote-answer';
  /** For a request for real votes, the term of the member's last entry. */
  readonly logTerm?: number | undefined;
};

const storedKinds: ReadonlySet<string> = new Set(logEventKinds);

export const isStoredEvent = (event: ServerEvent): event is LogEvent => storedKinds.has(event.kind);

/** Every line that becomes a `LogEvent` has one of these, so that a search can skip the other lines. */
export const eventPhrases: readonly string[] = [
  'raft.node: ',
  ' became ',
  'Vote f',
  'transfer leadership',
  'MsgTimeoutNow from',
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

export const stopSignal = /^received signal; shutting down|^(?:pkg\/)?osutil: received \w+ signal, shutting down/;

type UndatedEvent = Omit<ServerEvent, 'at'>;
type Groups = Readonly<Record<string, string | undefined>>;
type Rule = readonly [
  RegExp,
  (match: Groups, term: number | undefined, line: LogLine) => UndatedEvent | UndatedEvent[],
];

const timeout = /timeout|timed out/;

const rules: readonly Rule[] = [
  [/^(?:etcdserver: )?restarting (?:local )?member/, () => ({ kind: 'restart' })],
  [stopSignal, () => ({ kind: 'stop' })],
  [
    /ready to serve client|serving (?:insecure )?client (?:traffic|requests)|published (?:local member|\{Name)/,
    () => ({ kind: 'serving' }),
  ],
  [/added (?:remote )?peer/, (_, __, line) => ({ kind: 'peer-added', memberId: getPeerId(line) })],
  [/removed (?:remote )?peer/, (_, __, line) => ({ kind: 'peer-removed', memberId: getPeerId(line) })],
  [/peer (?:\w+ )?became active/, (_, __, line) => ({ kind: 'peer-back', memberId: getPeerId(line) })],
  [
    /peer (?:\w+ )?became inactive/,
    (_, __, line) => ({
      kind: timeout.test(getMessageWithError(line)) ? 'peer-timeout' : 'peer-closed',
      memberId: getPeerId(line),
    }),
  ],
  [
    /prober detected unhealthy|health check for peer/,
    (_, __, line) =>
      /dial tcp|i\/o timeout/.test(getMessageWithError(line))
        ? { kind: 'probe-failed', memberId: getPeerId(line) }
        : [],
  ],
  [/lost leader (?<lost>\w{1,16}) at term/, ({ lost }, term) => ({ kind: 'leader-lost', memberId: lost, term })],
  [/elected leader (?<elected>\w{1,16}) at term/, ({ elected }, term) => ({ kind: 'leader', memberId: elected, term })],
  [
    /changed leader from (?<old>\w{1,16}) to (?<next>\w{1,16}) at term/,
    ({ old, next }, term) => [
      { kind: 'leader-lost', memberId: old, term },
      { kind: 'leader', memberId: next, term },
    ],
  ],
  [/starts to transfer leadership|received MsgTimeoutNow from/, (_, term) => ({ kind: 'transfer', term })],
  [/became pre-candidate at term|cast MsgPreVote for/, (_, term) => ({ kind: 'pre-vote', term })],
  // Without pre-vote, this is the only sign that the election timeout has passed in the term before.
  [
    /became candidate at term/,
    (_, term = 1) => [
      { kind: 'pre-vote', term: term - 1 },
      { kind: 'vote', term },
    ],
  ],
  [/cast MsgVote for|rejected MsgVote from/, (_, term) => ({ kind: 'vote', term })],
  [
    /became leader at term/,
    (_, term) => [
      { kind: 'vote', term },
      { kind: 'victory', term },
    ],
  ],
  [
    /\[logterm: (?<logTerm>\d{1,15}), index: \d+\] sent (?:Msg(?<pre>Pre)?V|v)ote request to (?<asked>\w{1,16}) at/,
    ({ logTerm, pre, asked }, term) => ({
      kind: 'vote-request',
      memberId: asked,
      term,
      logTerm: pre === undefined ? Number(logTerm) : undefined,
    }),
  ],
  [
    /received (?:Msg(?:Pre)?VoteResp|vote) (?:rejection )?from (?<answered>\w{1,16}) at/,
    ({ answered }) => ({ kind: 'vote-answer', memberId: answered }),
  ],
  [
    /alarm (?:NOSPACE )?(?<alarm>raised|disarmed)/,
    ({ alarm }, _, { message, fields }) =>
      `${message} ${fields.alarm}`.includes('NOSPACE')
        ? { kind: alarm === 'raised' ? 'nospace-raised' : 'nospace-disarmed' }
        : [],
  ],
];

const anyRule = new RegExp(joinRegexes(...rules.map(([regex]) => regex)).source);

/** A shorter delay does not interrupt the cluster. */
const minDelaySeconds = 1;

/** Returns the events of a line that has matched `pattern`. Most lines have none. */
export function toServerEvents(line: LogLine, pattern: LogPattern | undefined): readonly ServerEvent[] {
  const { message } = line;
  const at = line.at ?? 0;
  if (pattern === startPattern) return [{ kind: 'start', at }];
  if (pattern?.id === 'slow-fsync' || pattern?.id === 'late-heartbeat') {
    const seconds = extractLoggedSeconds(pattern, line) ?? 0;
    return seconds >= minDelaySeconds ? [{ kind: pattern.id, at, seconds }] : [];
  }
  // A slow request has a key, which can be any text.
  if (pattern?.id === 'slow-apply' || pattern?.id === 'slow-request' || !anyRule.test(message)) return [];
  const term = (/ at term (\d{1,15})\b/.exec(message) ?? /\[term (\d{1,15})\]/.exec(message))?.[1];
  for (const [regex, toEvents] of rules) {
    const match = regex.exec(message);
    if (match === null) continue;
    const events = toEvents(match.groups ?? {}, term === undefined ? undefined : Number(term), line);
    return [events].flat().map((event) => ({ ...event, at }));
  }
  return [];
}

/** The ID of the member that wrote a line about its leader. */
export const findAuthorId = ({ message }: LogLine): string | undefined => /raft\.node: (\w{1,16}) /.exec(message)?.[1];
