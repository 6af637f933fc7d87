import { buildLogRows, type LogSummaryRow } from '../../logs/assess.ts';
import { type LogEvidence, readLogEvidence } from '../../logs/evidence.ts';
import { summarizeLogGaps } from '../../logs/read-summary.ts';
import { describeLargeResponses, toLineCounts } from '../../logs/slow-requests.ts';
import type { LoggedProblem, LogSummary } from '../../model/sample/log-sample.ts';
import { lookBackSeconds } from '../../model/sample/past-sample.ts';
import { runToEnd } from '../../system/progress.ts';
import { formatSeconds, formatTimes } from '../../util/format.ts';
import { shorten } from '../../util/shorten.ts';
import type { LocalServer } from './local-servers.ts';
import { isOwnLog } from './read-log-tail.ts';

/** The next size is read only if the last one did not reach back far enough. The first covers a quiet member. */
const tailBytes = [2 ** 17, 2 ** 21, 2 ** 24];
const journalLines = 20_000;
const maxProblems = 8;

/** Reads the last 15 minutes as `diagnose logs` does. Returns undefined if they have no problem. */
export async function readLogSummary(server: LocalServer, signal: AbortSignal): Promise<LogSummary | undefined> {
  let evidence: LogEvidence | undefined;
  for (const bytes of tailBytes) {
    const log = {
      since: { seconds: lookBackSeconds },
      tail: { bytes, lines: journalLines, hasClients: true },
    } as const;
    evidence = await runToEnd(readLogEvidence({ location: server.location, log, signal }));
    if (evidence === undefined || evidence.read.hasJournal || evidence.read.failures.length === 0) break;
  }
  signal.throwIfAborted();
  if (evidence === undefined || !isOwnLog(server, evidence.read)) return undefined;
  const rows = buildLogRows(evidence, Date.now(), []).filter(
    ({ severity, isRecent }) => severity !== 'info' && isRecent,
  );
  if (rows.length === 0) return undefined;
  const isPartial = summarizeLogGaps(evidence.read) !== undefined || undefined;
  return { memberId: server.memberId, problems: rows.slice(0, maxProblems).map(toProblem), isPartial };
}

function toProblem(row: LogSummaryRow): LoggedProblem {
  const { pattern, severity, count, last, longestSeconds } = row;
  // The description of large responses names a key, which a sample must not keep.
  const large = describeLargeResponses(row)?.brief;
  const text = large
    ? `${large}: slow ${formatTimes(count)}, longest ${formatSeconds(longestSeconds ?? 0)}`
    : row.description;
  return {
    ...toLineCounts(pattern, row),
    kind: pattern.id,
    severity,
    text: shorten(text),
    name: shorten(large ?? row.name),
    lastAt: last && Math.round(last),
    longestSeconds,
    largestBytes: large ? row.large?.bytes : undefined,
    followsRestarts: pattern.isTransient && pattern.isMeasured,
  };
}
