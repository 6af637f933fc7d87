import type { ColumnDefinition, Moment } from '../../history/moment.ts';
import { getPageSpan, sumIncrease } from '../../history/page-span.ts';
import { findStalledScrapeUrl, isOnThisHost } from '../../sample/access.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { isLossy } from '../../sample/tcp-sample.ts';

export const delayWindowSeconds = 30;
/** Linux retransmits after 200 ms, and then after multiples of that. */
export const retransmitSeconds = 0.2;
/** A shorter delay is normal. */
const minDelaySeconds = 0.08;

/** The polls of the last `seconds` in which a member responded later than usual, and than another member. */
export function listLatePolls(moment: Moment, id: string, seconds: number): readonly Moment[] {
  const delays = moment.column(delayColumn, id);
  return moment.past(seconds).filter(({ sampleNumber }) => delays.at(sampleNumber));
}

/** The recent polls that were late by TCP's retransmission timeout. Empty if a slow disk or CPU fits as well. */
export function listRetransmittedPolls(moment: Moment, id: string): readonly Moment[] {
  const delays = moment.column(delayColumn, id);
  const polls = moment.past(delayWindowSeconds);
  const late = polls.filter(({ sampleNumber }) => delays.at(sampleNumber) === 1);
  if (late.length < 2) return [];
  const otherwiseLate = polls.filter(({ sampleNumber }) => delays.at(sampleNumber) === -1);
  // A CPU limit also delays by multiples of its period, but it leaves no time to build a metrics page.
  const withoutPage = late.flatMap((past) => past.member(id) ?? []).filter(findStalledScrapeUrl);
  if (late.length <= 2 * otherwiseLate.length || late.length < 2 * withoutPage.length) return [];
  const isAlwaysSlow = polls.every((past) => (past.member(id)?.metrics?.seconds ?? 0) > 2 * retransmitSeconds);
  return isAlwaysSlow || hasSlowCommits(moment, id) ? [] : late;
}

/** Status waits for a backend commit. */
function hasSlowCommits(moment: Moment, id: string): boolean {
  const span = getPageSpan(moment, id, delayWindowSeconds);
  const family = 'etcd_disk_backend_commit_duration_seconds';
  return sumIncrease(span, `${family}_sum`) > (minDelaySeconds / 2) * sumIncrease(span, `${family}_count`);
}

const responseTimes: readonly ((member: MemberSample) => number | undefined)[] = [
  ({ status }) => status?.rttSeconds,
  ({ metrics }) => (metrics?.relay ? undefined : metrics?.seconds),
];

/** 1 if a response was late by a retransmission, -1 if it was late for another reason, and otherwise 0. */
const delayColumn: ColumnDefinition = (moment, id) => {
  const member = moment.member(id);
  if (member === undefined || isOnThisHost(member)) return 0;
  const delays = responseTimes.flatMap((getSeconds) => {
    const seconds = getSeconds(member) ?? 0;
    if (seconds < minDelaySeconds) return [];
    // A distant member is always late, and a busy etcdoc sees all members late.
    const own = moment.past(delayWindowSeconds).flatMap((past) => getSeconds(past.member(id) ?? member) ?? []);
    const all = moment.sample.members.flatMap((other) => getSeconds(other) ?? []);
    const delay = seconds - Math.max(Math.min(...own), Math.min(...all));
    return delay < minDelaySeconds ? [] : delay;
  });
  if (delays.length === 0) return 0;
  return (member.tcp ? isLossy(member.tcp) : delays.some(isRetransmission)) ? 1 : -1;
};

/** Guesses from the delay if the kernel's count is missing. The timer adds the RTT, and is rounded up to a tick. */
function isRetransmission(seconds: number): boolean {
  const count = Math.floor((seconds + 0.005) / retransmitSeconds);
  return count > 0 && seconds - count * retransmitSeconds <= 0.025 + count * 0.01;
}
