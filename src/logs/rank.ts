import { compareSeverity, type Severity } from '../model/core/severity.ts';
import { sumBy } from '../util/math.ts';
import { exitKinds } from './exits.ts';
import { formatLineTitle, type LineStats } from './line-stats.ts';
import { restartedKind } from './member-tally.ts';
import { findClientProgram, unknownClient } from './parse/client-programs.ts';
import { failedConnections, type LogKind } from './patterns/log-pattern.ts';

export type RankedRow = LineStats & {
  readonly pattern: LogKind;
  readonly severity: Severity;
  readonly isRecent: boolean;
  /** Whether a member's log ends with an exit of this kind, or the kubelet killed its last container. */
  readonly isFinalExit: boolean;
  /** The row that probably caused this one. */
  readonly explainedBy?: LogKind | undefined;
};

type Rank = Pick<RankedRow, 'severity' | 'isFinalExit'> & { readonly weight: number; readonly isExit: boolean };

/** One exit matters more than any number of slow requests. */
const exitPatterns = new Set<LogKind>([exitKinds.killed, exitKinds.stopped]);

/** Sorts rows by importance. A cause inherits the rank of its effects and adds its own, so it always comes first. */
export function rankRows<Row extends RankedRow>(unranked: readonly Row[]): Row[] {
  const rows = unranked.map((row): Row => {
    // Routine work is a problem only if requests suffered from it.
    const isHarmful = row.pattern.severity === 'info' && unranked.some((effect) => coincides(row, effect));
    return isHarmful ? { ...row, severity: 'warning' } : row;
  });
  const problems = rows.filter(({ severity }) => severity !== 'info');
  const ranks = new Map<Row, Rank>();
  const getRank = (row: Row): Rank =>
    ranks.getOrInsertComputed(row, () => {
      const effects = problems.filter((effect) => row.severity !== 'info' && canCause(row, effect)).map(getRank);
      return {
        isFinalExit: [row, ...effects].some(({ isFinalExit }) => isFinalExit),
        isExit: (row.severity !== 'info' && exitPatterns.has(row.pattern)) || effects.some(({ isExit }) => isExit),
        severity: effects.some(({ severity }) => severity === 'critical') ? 'critical' : row.severity,
        weight: row.count + sumBy(effects, ({ weight }) => weight),
      };
    });
  // Restarts and the start limit are only consequences of the exit reason.
  const isConsequence = ({ pattern }: Row) => pattern === restartedKind || pattern === exitKinds.startLimit;
  const hasError = ({ example }: Row) => example.fields.error !== undefined;
  const sorted = rows.toSorted(
    (a, b) =>
      Number(b.isRecent) - Number(a.isRecent) ||
      Number(getRank(b).isFinalExit) - Number(getRank(a).isFinalExit) ||
      compareSeverity(getRank(a).severity, getRank(b).severity) ||
      Number(isConsequence(a)) - Number(isConsequence(b)) ||
      Number(getRank(b).isExit) - Number(getRank(a).isExit) ||
      getRank(b).weight - getRank(a).weight ||
      Number(hasError(b)) - Number(hasError(a)),
  );
  const causes = sorted.filter(({ severity }) => severity !== 'info');
  const explained = sorted.map((row) => ({
    ...row,
    explainedBy: causes.find((cause) => canCause(cause, row) && coincides(cause, row))?.pattern,
  }));
  return putEarlierErrorFirst(explained);
}

/** Clients notice within this time that etcd is gone, or has not started. */
const noticeDelayMs = 300_000;

/** Failed connections only show that etcd is down. The error that preceded them stays current as long as they do. */
function putEarlierErrorFirst<Row extends RankedRow>(rows: Row[]): Row[] {
  const [symptom, ...others] = rows;
  if (symptom?.since === undefined || !failedConnections.includes(symptom.pattern.id)) return rows;
  const { since, isRecent } = symptom;
  const [cause] = others
    .filter((row) => canExplainOutage(row) && (row.first ?? 0) <= since && (row.last ?? 0) >= since - noticeDelayMs)
    .toSorted((a, b) => (a.first ?? 0) - (b.first ?? 0));
  if (cause === undefined) return rows;
  // The note on the symptom adds its own quotes.
  const explainedBy = cause.pattern.isFallback
    ? { ...cause.pattern, title: formatLineTitle(cause.example) }
    : cause.pattern;
  return [{ ...cause, isRecent }, { ...symptom, explainedBy }, ...others.filter((row) => row !== cause)];
}

/** The error of a mere client is another symptom. */
function canExplainOutage({ pattern, severity, example: { level, program } }: RankedRow): boolean {
  if (pattern.isFromHost) return true;
  if (!pattern.isFallback || severity === 'info' || level !== 'error') return false;
  return program === undefined || program === unknownClient.name || findClientProgram(program)?.managesEtcd === true;
}

/** A request is logged when it ends or times out, which can be this long after its cause. */
const effectDelayMs = 30_000;

const outages = ['no-leader', 'not-published'];

/** A known cause also ranks above the unknown messages of the same period, which are mostly its effects. */
function canCause(cause: RankedRow, effect: RankedRow): boolean {
  const { explains } = cause.pattern;
  if (explains === undefined || !(effect.pattern.isFallback || explains.includes(effect.pattern.id))) return false;
  if (isAgainstJoinOrder(cause, effect)) return false;
  const isOutage = outages.includes(effect.pattern.id);
  if (isOutage && cause.example.message.endsWith('on client endpoint')) return false;
  const { first, last, longestSeconds = 0 } = cause;
  if (first === undefined || last === undefined) return true;
  // An outage that was already going on has another cause.
  if (isOutage && first - longestSeconds * 1000 > (effect.since ?? first) + effectDelayMs) return false;
  return (
    (effect.last ?? first) >= first - longestSeconds * 1000 - effectDelayMs &&
    (effect.first ?? last) <= last + effectDelayMs
  );
}

/**
 * A server that cannot reach the others fails to join. If it was rejected, or cannot reach only its own etcd, which
 * starts after the join, the failed join is the cause instead.
 */
function isAgainstJoinOrder(cause: RankedRow, effect: RankedRow): boolean {
  const join = [cause, effect].find(({ pattern }) => pattern.id === 'join-failed');
  const network = [cause, effect].find(({ pattern }) => pattern.id === 'client-unreachable');
  if (join === undefined || network === undefined) return false;
  const isLocal = /(?:127\.0\.0\.1|\[::1\]|localhost):\d+: (?:connect|read)/.test(network.example.message);
  const isRejected = /duplicate node name|already exists|too many learner/.test(join.example.message);
  return cause !== (isLocal || isRejected ? join : network);
}

/** Whether the worst or latest line of `effect` coincides with the first, worst or last line of the cause. */
function coincides({ pattern, first, last, longestSeconds, example }: RankedRow, effect: RankedRow): boolean {
  const { at } = effect.example;
  if (at === undefined || !pattern.explains?.includes(effect.pattern.id)) return false;
  if (pattern.duration !== undefined && (longestSeconds ?? 0) < 1) return false;
  return [first, example.at, last].some(
    (end) => end !== undefined && at >= end - (longestSeconds ?? 0) * 1000 - effectDelayMs && at <= end + effectDelayMs,
  );
}
