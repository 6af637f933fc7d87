import type { LeaseClock, ProcessMark } from '../../sample/lock-sample.ts';
import { findHighestStatus } from '../../sample/raft-status.ts';
import type { ClusterSample, MemberSample } from '../../sample/sample.ts';
import { getClockOffsetMs, getLocalStartTime, getStartTime } from './process-start.ts';

/** Records what identifies the member's current process. */
export function markProcess(member: MemberSample, sample: Pick<ClusterSample, 'at' | 'members'>): ProcessMark {
  const { status, metrics, leaseClock } = member;
  const start = metrics && getStartTime(metrics.set);
  // Start times and clock offsets are each accurate to about a second.
  const restartAfter =
    metrics && start && Math.round(Math.max(start + 1000, sample.at + getClockOffsetMs(metrics) - 3000));
  // A member serves clients only after it has applied its own announcement.
  const index = status?.appliedIndex || findHighestStatus(sample, 'raftIndex')?.raftIndex || member.announcedIndex;
  const raftIndex = index ? Number(index) : undefined;
  return { since: sample.at, restartAfter, raftIndex, version: status?.version, leaseClock };
}

/**
 * Whether the member has provably started a new process since the mark. Silence, a closed port and a new connection
 * are not evidence, because a pause or a firewall causes them too.
 */
export function hasRestartedSince(mark: ProcessMark, member: MemberSample): boolean {
  const { status, metrics, announcedIndex, leaseClock } = member;
  if (announcedIndex !== undefined && mark.raftIndex !== undefined && announcedIndex > mark.raftIndex) return true;
  if (status !== undefined && mark.version !== undefined && status.version !== mark.version) return true;
  const start = metrics && getStartTime(metrics.set);
  if (start !== undefined && mark.restartAfter !== undefined) return start > mark.restartAfter;
  if (leaseClock !== undefined && mark.leaseClock !== undefined) return hasJumped(mark.leaseClock, leaseClock);
  const earliestStart = getLocalStartTime(metrics) ?? (leaseClock && findEarliestStart(leaseClock));
  return earliestStart !== undefined && earliestStart > mark.since;
}

const idTimeBits = 40;
const idPrefixMask = 0x7fffn;

/**
 * etcd makes a lease id from the low bits of the member id, 40 bits of the process's start time in ms, and an 8-bit
 * request counter that carries into the time. The lease clock therefore starts at the process's start time, and gains
 * 1 ms per 256 requests. Returns undefined if another member chose the id.
 */
export function readLeaseClock(lease: bigint, memberId: string, at: number): LeaseClock | undefined {
  if (lease >> 48n !== (BigInt(`0x${memberId}`) & idPrefixMask)) return undefined;
  const period = 2 ** idTimeBits;
  const low = Number(BigInt.asUintN(idTimeBits, lease >> 8n));
  return { ms: low + period * Math.round((at - low) / period), at };
}

/** The fastest that a lease clock can run, in ms per ms. It takes 51,200 requests per second through one member. */
const maxClockRate = 0.2;
const clockToleranceMs = 2000;

/** A restart moves the clock forward by at least the uptime of the previous process. */
const hasJumped = (before: LeaseClock, after: LeaseClock): boolean =>
  after.ms - before.ms > clockToleranceMs + maxClockRate * Math.max(0, after.at - before.at);

/** Returns undefined if the member's clock is visibly ahead of ours. */
const findEarliestStart = ({ ms, at }: LeaseClock): number | undefined =>
  ms > at + clockToleranceMs ? undefined : at - (at - ms) / (1 - maxClockRate);
