import { getOrCreate } from '../../util/collections.ts';
import { addLineStats, type LineStats, toLineStats } from './line-stats.ts';
import { isIgnoredProgram, isPlainLine, simplifyClientMessage } from './parse/client-lines.ts';
import type { OtherEntry } from './parse/log-entry.ts';
import { hasEtcdPackage } from './parse/programs.ts';
import { isProse } from './parse/prose.ts';
import { matchKnownClientPattern } from './patterns/clients.ts';
import { joinRegexes, type LogKind, type LogPattern } from './patterns/log-pattern.ts';
import { logPatterns } from './patterns/server.ts';

/** The messages of one file that are not part of a log line, as in a ticket. */
type QuotingFile = {
  /** These messages are specific to etcd, so they count wherever they appear. */
  readonly decisive: Map<LogKind, LineStats>;
  /** These only match a pattern, and could be about anything. */
  readonly possible: Map<LogKind, LineStats>;
  lines: number;
  hasProse: boolean;
  mentionsEtcd: boolean;
};

/** The patterns also match what people write about a fault, such as "data inconsistency". These do not. */
export const decisiveMessage = new RegExp(
  joinRegexes(
    /mvcc: database space exceeded|etcdserver: (?:no space|corrupt cluster)|alarm (?:NOSPACE|CORRUPT) raised/,
    /request cluster ID mismatch|cluster ID mismatch(?= \(|, got |: peer\[)|the member has been permanently removed from the cluster/,
    /tocommit\(\d+\) is out of range|member [0-9a-f]{8,16} has already been bootstrapped|found data inconsistency with peers/,
    /walpb: crc mismatch|wal: (?:crc mismatch|max entry size limit exceeded)|freepages: failed to get all reachable pages/,
    /failed to find (?:database snapshot file|\[SNAPSHOT-INDEX\])|member\/(?:wal|snap)\S{0,99}: no space left on device/,
  ).source,
);
/** Any Go program reports these. */
const systemError = /x509: certificate has expired|: no space left on device|: too many open files/;

/** Markdown's quotes, lists and code spans, and the prefix of a command's error. */
const quoting = /^(?:[\s>*`'"\u201c-]|Error: )+|[\s`'\u201d]+$/g;
const inlineQuote = /`([^`]{12,999})`|"([^"]{12,999})"|\u201c([^\u201d]{12,999})\u201d/g;
/** A table, a comment or a command, where a message is a cell, an explanation or a search term. */
const nonMessage = /^(?:[|$]|\/\/)|(?:^|\s)#\s|\bgrep\b|\|[=~] /;
const example = /\b(?:if you|in case|for example|such as)\b|\be\.g\./i;
/** JSON, YAML, a metric, or a row of etcdctl that starts with an endpoint. */
const structured = /^(?:[{[+]|[\w./-]{1,99}"? ?[:=] |\w{1,99}(?:\{| [\d.e+-]+$)|\S{1,300}:\d+[ ,:])/;
/** Marks of program output that do not occur in prose. */
const machineText =
  /\b[0-9a-f]{15,16}\b|\b(?:dial|listen) tcp|\b(?:x509|tls|etcdserver): |\d\.\d{3,9}s\b|\d\.\d{1,9}ms\b/;

/** A ticket is short. Later lines are searched only for decisive messages. */
const maxTicketLines = 200;
/** A file this short is an excerpt that somebody selected. */
const maxExcerptLines = 20;
const maxFiles = 1000;

/** Finds known messages outside of log lines. It keeps one example per pattern and file. */
export function createQuoteLog() {
  const files = new Map<string, QuotingFile>();
  let current: { readonly name: string; readonly file: QuotingFile } | undefined;
  const open = (name: string): QuotingFile => {
    if (current?.name === name) return current.file;
    if (current !== undefined && current.file.decisive.size + current.file.possible.size === 0)
      files.delete(current.name);
    current = { name, file: files.size < maxFiles ? getOrCreate(files, name, createFile) : createFile() };
    return current.file;
  };
  return {
    addLine(entry: OtherEntry, name: string): void {
      if (entry.text === '' || isIgnoredProgram(entry.program)) return;
      const file = open(name);
      const text = entry.text.slice(0, 2000);
      file.lines += 1;
      const isEarly = file.lines <= maxTicketLines;
      if (isEarly) file.mentionsEtcd ||= /etcd|:23(?:79|80)\b/i.test(text);
      if (file.lines <= maxExcerptLines) file.hasProse ||= isProse(text);
      const decisive = findQuote(text, decisiveMessage);
      if (decisive !== undefined) addQuote(file.decisive, [decisive], entry.at);
      else if (isEarly && entry.program === undefined && isPlainLine(text))
        addQuote(file.possible, listPossibleMessages(text), entry.at);
    },
    /** `etcdLogs` are the files with log lines, and `isOnlyEvidence` is set if nothing was read from any. */
    finish(etcdLogs: readonly string[], isOnlyEvidence: boolean): readonly Quote[] {
      return [...files].flatMap(([name, { decisive, possible, lines, hasProse, mentionsEtcd }]) => {
        const hasLog = etcdLogs.includes(name);
        const isExcerpt = lines <= maxExcerptLines && !hasProse;
        const isAccepted = ([kind]: readonly [LogKind, LineStats]) =>
          isOnlyEvidence
            ? isExcerpt || (mentionsEtcd && lines <= maxTicketLines)
            : hasLog && kind.severity === 'critical' && !kind.isTransient;
        const quoted = { file: name, isExcerpt };
        return [...decisive, ...[...possible].filter(isAccepted)].map(([kind, stats]) => ({
          kind,
          stats: { ...stats, quoted },
        }));
      });
    },
  };
}

type Quote = { readonly kind: LogKind; readonly stats: LineStats };

const createFile = (): QuotingFile => ({
  decisive: new Map(),
  possible: new Map(),
  lines: 0,
  hasProse: false,
  mentionsEtcd: false,
});

/** Returns the message without the sentence around it, which can contain anything. */
function findQuote(text: string, regex: RegExp): string | undefined {
  const match = regex.exec(text);
  if (match === null) return undefined;
  const before = text.slice(0, match.index);
  const isTitle = /^#+ [\W]*(?:Error: )?(?:etcdserver: )?$/.test(before);
  if (example.test(before) || (nonMessage.test(before.trimStart()) && !isTitle)) return undefined;
  const [rest = ''] = text.slice(match.index + match[0].length).split(/[`"\u201d]|\\n|[.;] /, 1);
  return match[0] + (/^[:,]? ?[([]|^(?: or is not yet|, got |: peer\[)/.test(rest) ? rest : '');
}

function listPossibleMessages(text: string): readonly string[] {
  const bare = text.replace(quoting, '');
  if (nonMessage.test(bare) || example.test(bare)) return [];
  const isStructured = structured.test(bare) && !hasEtcdPackage(bare) && !/^(?:x509|tls|rpc error|panic): /.test(bare);
  if (isStructured) return [];
  if (!isProse(bare)) return [bare];
  const quoted = [...text.matchAll(inlineQuote)].map((match) => match.slice(1).join(''));
  return [...quoted, findQuote(text, systemError) ?? ''];
}

function addQuote(kinds: QuotingFile['decisive'], messages: readonly string[], at: number | undefined): void {
  for (const message of messages) {
    const pattern = matchMessage(message);
    if (pattern === undefined) continue;
    const line = { at, level: 'unknown', message: simplifyClientMessage(message), fields: {} } as const;
    addLineStats(kinds, pattern, toLineStats(line));
    return;
  }
}

function matchMessage(message: string): LogPattern | undefined {
  const isFromProgram = machineText.test(message) || decisiveMessage.test(message) || systemError.test(message);
  // Without such a mark, only the message by itself counts, and etcd's messages start in lower case.
  if (!isFromProgram && !hasEtcdPackage(message) && !/^[a-z]/.test(message)) return undefined;
  const isWhole = ({ regex }: LogPattern) => (regex.exec(message)?.[0].length ?? 0) > Math.max(20, message.length / 2);
  const pattern = logPatterns.find(({ regex }) => regex.test(message));
  if (pattern === undefined) return /etcdserver: |:2379\b/.test(message) ? matchKnownClientPattern(message) : undefined;
  return pattern.severity !== 'info' && (isFromProgram || hasEtcdPackage(message) || isWhole(pattern))
    ? pattern
    : undefined;
}
