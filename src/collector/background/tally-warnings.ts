import { formatExitLine, getMessageWithError } from '../../logs/format-line.ts';
import { createKindResolver } from '../../logs/line-stats.ts';
import type { LogLine } from '../../logs/parse/log-entry.ts';
import { createEntryReader } from '../../logs/parse/read-entries.ts';
import { isOnlyContext } from '../../logs/patterns/fallbacks.ts';
import type { LogKind } from '../../logs/patterns/log-pattern.ts';
import { matchLogPattern, pickAdvice } from '../../logs/patterns/match-pattern.ts';
import { parseSlowRequest } from '../../logs/slow-requests.ts';
import { compareSeverity } from '../../model/core/severity.ts';
import type { LoggedWarning } from '../../model/sample/log-sample.ts';
import { quoteLogText } from '../../text/redact-log.ts';
import { shorten } from '../../util/shorten.ts';

/** Groups the warnings of one member as `diagnose logs` does. */
export type WarningTally = {
  readonly add: (lines: readonly string[], followsGap: boolean) => void;
  /** The warnings that were still being repeated at `now`, the most important first. */
  readonly list: (now: number, windowMs: number) => readonly LoggedWarning[];
};

/** Lines with the same `part` have no skipped lines between them. */
type Occurrence = { readonly at: number; readonly part: number };
type Group = { line: LogLine; occurrences: Occurrence[] };

const minCount = 5;
const maxWarnings = 3;
/** A warning has ended once the log has been without it for this long, and for twice its longest pause. */
const minPauseMs = 6000;
const periodMs = 5000;

/** Lists nothing while the lines name another member as their writer. */
export function createWarningTally(memberId: string | undefined): WarningTally {
  const groups = new Map<LogKind, Group>();
  const resolveKind = createKindResolver();
  let isOwnLog = true;
  let part = 0;

  function addLine(line: LogLine): void {
    const id = line.fields['local-member-id'];
    if (id !== undefined && memberId !== undefined) isOwnLog = id === memberId;
    const pattern = line.program === undefined ? matchLogPattern(line) : undefined;
    // Lines about requests contain keys.
    if (pattern === undefined || pattern.severity === 'info' || line.at === undefined || parseSlowRequest(line)) return;
    const group = groups.getOrInsertComputed(resolveKind(pattern, line), () => ({ line, occurrences: [] }));
    group.line = line;
    group.occurrences.push({ at: line.at, part });
  }

  return {
    add(lines, followsGap) {
      if (followsGap) part += 1;
      if (lines.length === 0) return;
      const reader = createEntryReader({ isLocal: true }, (entry) => entry.kind === 'etcd' && addLine(entry.line));
      reader.write(`${lines.join('\n')}\n`);
      reader.end();
    },
    list(now, windowMs) {
      for (const [kind, group] of groups) {
        group.occurrences = group.occurrences.filter(({ at }) => at > now - windowMs && at < now + windowMs);
        if (group.occurrences.length === 0) groups.delete(kind);
      }
      return [...(isOwnLog ? groups : [])]
        .filter(
          ([{ severity }, { occurrences }]) =>
            occurrences.length >= (severity === 'critical' ? 2 : minCount) && isOngoing(occurrences, now),
        )
        .toSorted(compareGroups)
        .slice(0, maxWarnings)
        .map(([kind, group]) => ({ memberId, ...toWarning(kind, group) }));
    },
  };
}

function isOngoing(occurrences: readonly Occurrence[], now: number): boolean {
  const longestPauseMs = occurrences.reduce((longest, { at, part }, index) => {
    const previous = occurrences[index - 1];
    return previous?.part === part ? Math.max(longest, at - previous.at) : longest;
  }, 0);
  return now - (occurrences.at(-1)?.at ?? 0) <= Math.max(minPauseMs, 2 * longestPauseMs);
}

type Entry = readonly [LogKind, Group];

/** A reason comes before its effects, which are mostly measured or unknown messages. */
const compareGroups = ([a, groupA]: Entry, [b, groupB]: Entry): number =>
  Number(blocksJoin(b, groupB.line)) - Number(blocksJoin(a, groupA.line)) ||
  Number(a.isMeasured ?? 0) - Number(b.isMeasured ?? 0) ||
  Number(a.isFallback ?? 0) - Number(b.isFallback ?? 0) ||
  compareSeverity(a.severity, b.severity) ||
  groupB.occurrences.length - groupA.occurrences.length;

const isAboutClient = ({ message }: LogLine): boolean => message.endsWith('on client endpoint');

/** Whether the line is a known reason, and not only a symptom, of a member that lacks its peers. */
const blocksJoin = ({ explains, isMeasured }: LogKind, line: LogLine): boolean =>
  !isMeasured && !isAboutClient(line) && explains?.includes('not-published') === true;

function toWarning(kind: LogKind, { line, occurrences }: Group): LoggedWarning {
  const text = formatExitLine(line);
  const times = occurrences.map(({ at }) => at);
  const client = isAboutClient(line) ? readAddress(line) : undefined;
  const finding = {
    kind: kind.id,
    severity: kind.severity,
    summary: shorten(summarize(kind, line, client)),
    isTransient: kind.isTransient,
    client,
    firstAt: Math.round(times[0] ?? 0),
    lastAt: Math.round(times.at(-1) ?? 0),
    periods: new Set(times.map((at) => Math.floor(at / periodMs))).size,
  };
  return {
    count: times.length,
    text,
    title: blocksJoin(kind, line) ? (kind.describe?.(getMessageWithError(line), line) ?? kind.title) : undefined,
    adviceId: pickAdvice(kind, line),
    finding: kind.isMeasured || isOnlyContext(kind, line) ? undefined : finding,
    ...(kind.id === 'cluster-mismatch' && { foreignPeer: readForeignPeer(line) }),
  };
}

/** Only the member that sent a request knows which member it meant to reach. */
function readForeignPeer({ message, fields }: LogLine): LoggedWarning['foreignPeer'] {
  const [, id = fields['remote-peer-id'], clusterId = fields['remote-peer-cluster-id']] =
    /\b(?:peer|remote)\[([\da-f]+)\]=([\da-f]+)/.exec(message) ?? [];
  return id && clusterId ? { id: shorten(id), clusterId: shorten(clusterId) } : undefined;
}

function summarize(kind: LogKind, line: LogLine, client: string | undefined): string {
  const statement = kind.describe?.(getMessageWithError(line), line);
  if (statement !== undefined) return statement;
  // A Go error ends with its cause.
  const error = quoteLogText(line.fields.error?.split(': ').at(-1) ?? '', 80);
  if (client !== undefined && error !== '') return `etcd rejects a client at ${client}: ${error}`;
  return kind.isFallback ? formatExitLine(line) : kind.title;
}

const readAddress = ({ fields }: LogLine): string | undefined =>
  /^\[?([\d.a-f:]{2,45}?)\]?:\d+$/i.exec(fields['remote-addr'] ?? '')?.[1];
