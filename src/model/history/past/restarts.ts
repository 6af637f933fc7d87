import type { PastSample } from '../../sample/past-sample.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import { getLocalStartTime, getProcessAge } from '../episodes/process-start.ts';
import type { PastEvidence, PastSource } from './evidence.ts';
import { walClockErrorMs } from './wal-clock.ts';

/** A start of a member's process. Only a member that has run before is said to restart. */
export type PastStart = { readonly at: number; readonly isRestart: boolean; readonly source: PastSource };

/** Returns the starts in the window, oldest first. The log is the most exact source, and then the start time. */
export function listPastStarts(member: MemberSample, evidence: PastEvidence): readonly PastStart[] {
  const { facts, span, sample } = evidence;
  const announced = listAnnouncedStarts(member.id, evidence);
  const logged = member.id === facts.memberId ? listLoggedStarts(facts) : [];
  const startedAt = getLocalStartTime(member.metrics);
  const exact = logged.length > 0 ? logged : toCurrentStart(member, startedAt, announced, sample.at);
  const from = exact[0]?.at ?? Infinity;
  const starts = [...announced.filter(({ at }, index) => !isAnnouncementOf(from, at, announced[index + 1])), ...exact];
  return starts.filter(({ at }) => at >= span.from && at <= span.to);
}

/** etcd repeats its announcement after a request timeout, which is 15 seconds with the settings of RKE2. */
const maxRetryMs = 17_000;

/** An announcement can be stored and still time out, as that of a learner does. A retry is not another start. */
function listAnnouncedStarts(id: string, { facts, clock, logged }: PastEvidence): readonly PastStart[] {
  const all = (facts.wal?.events ?? []).flatMap((event): PastStart | [] => {
    const at = event.memberId === id ? clock?.dateEvent(event) : undefined;
    return at === undefined ? [] : { at, isRestart: event.kind === 'restart', source: 'wal' };
  });
  const wasLost = (from: number, to: number) =>
    logged.some(({ kind, memberId, at }) => kind === 'peer-closed' && memberId === id && at > from && at < to);
  return all.filter(({ at, isRestart }, index) => {
    // The first attempt can be just before the first entry that was read.
    const previousAt = all[index - 1]?.at ?? facts.wal?.ticks[0]?.[0] ?? at;
    return !isRestart || at - previousAt > maxRetryMs || wasLost(previousAt, at);
  });
}

/** Whether an announcement belongs to the start at `from`, or to a later one. */
function isAnnouncementOf(from: number, at: number, next: PastStart | undefined): boolean {
  return at >= from || (at >= from - walClockErrorMs && next === undefined);
}

/** A member that has lost its data logs a first start again, so an earlier start in the log also proves a restart. */
function listLoggedStarts({ log }: PastSample): readonly PastStart[] {
  const events = (log?.events ?? []).filter(({ kind }) => kind === 'start' || kind === 'restart');
  return events.flatMap(({ kind, at }, index) =>
    kind === 'start'
      ? { at, isRestart: index > 0 || events[index + 1]?.kind === 'restart', source: 'log' as const }
      : [],
  );
}

function toCurrentStart(
  member: MemberSample,
  at: number | undefined,
  announced: readonly PastStart[],
  now: number,
): readonly PastStart[] {
  if (at === undefined) return [];
  const own = announced.find((start, index) => isAnnouncementOf(at, start.at, announced[index + 1]));
  return [{ at, isRestart: own?.isRestart ?? hasStartedWithData(member, now), source: 'start-time' }];
}

/** Whether the member has more revisions than this process has written, and got none of them from a snapshot. */
function hasStartedWithData({ metrics }: MemberSample, now: number): boolean {
  const read = (family: string) => metrics && sumSeries(metrics.set, family);
  const [revision, puts] = [read('etcd_debugging_mvcc_current_revision'), read('etcd_mvcc_put_total')];
  // This series appears with the first snapshot.
  if (
    revision === undefined ||
    puts === undefined ||
    read('etcd_network_snapshot_receive_inflights_total') !== undefined
  )
    return false;
  const writes = puts + (read('etcd_mvcc_delete_total') ?? 0);
  // The values of one page are not read at the same instant, so the writes of one second are tolerated.
  return revision - 1 - writes > writes / Math.max(1, getProcessAge(metrics, now));
}
