import { hasResponded } from '../sample/access.ts';
import type { ProcessMark } from '../sample/lock-sample.ts';
import type { ClusterSample, MemberSample, MetricsSample } from '../sample/sample.ts';
import { getScrapeTime, getStartTime, hasRestartedBetween, startErrorMs } from './process-start.ts';
import { hasRestartedSince, markProcess } from './restart-evidence.ts';

/** A member's return after an interruption, or a restart between two samples. Later evidence can settle the outcome. */
export type Comeback = {
  /** The first sample after the interruption. */
  readonly sampleNumber: number;
  /** The process could only have restarted after this time, in wall ms. */
  readonly after: number;
  readonly outcome: 'restarted' | 'same-process' | 'unconfirmed';
};

type Interruption = {
  readonly mark: ProcessMark;
  readonly bootId: string | undefined;
  /** The first sample in which the member served again. */
  end?: { readonly sampleNumber: number; readonly mono: number; readonly appliedIndex: bigint | undefined };
};

type Sighting = { readonly member: MemberSample; readonly sample: ClusterSample };
type RestartDetector = (sampleNumber: number, sample: ClusterSample, member: MemberSample) => Comeback | undefined;

/**
 * Returns a function that takes one member's samples in order, and reports each comeback and each change of its
 * outcome. Several kinds of evidence for one restart can arrive at different times, and only the first one counts.
 */
export function createRestartDetector(): RestartDetector {
  const comparePage = createPageComparer();
  let hadStatus = false;
  /** The last sample in which the current process served. */
  let last: Sighting | undefined;
  let interruption: Interruption | undefined;
  /** The metrics have shown a new process, which does not serve clients yet. */
  let isStarting = false;

  function trackInterruption(sampleNumber: number, now: Sighting): void {
    const { status, metrics } = now.member;
    hadStatus ||= status !== undefined;
    const isServing = (hadStatus ? status : metrics) !== undefined;
    const isContinuous = isServing && (last === undefined || hasSameConnection(last.member, now.member));
    if (!isContinuous && !isStarting && (interruption === undefined || interruption.end !== undefined))
      interruption = beginInterruption(last, now);
    if (!isServing) return;
    if (interruption) interruption.end ??= { sampleNumber, mono: now.sample.mono, appliedIndex: status?.appliedIndex };
    [last, isStarting] = [now, false];
  }

  function countRestart(sampleNumber: number, member: MemberSample, after: number): Comeback {
    const first = interruption?.end?.sampleNumber ?? sampleNumber;
    isStarting = last?.member !== member;
    if (isStarting) last = undefined;
    interruption = undefined;
    return { sampleNumber: first, after, outcome: 'restarted' };
  }

  return (sampleNumber, sample, member) => {
    trackInterruption(sampleNumber, { member, sample });
    if (!hasResponded(member)) return undefined;
    if (interruption !== undefined && hasRestarted(interruption, member)) {
      comparePage.restart(sample, member);
      return countRestart(sampleNumber, member, interruption.mark.since);
    }
    const restartedAfter = comparePage.next(sample, member);
    if (restartedAfter !== undefined) return countRestart(sampleNumber, member, restartedAfter);
    if (interruption?.end === undefined) return undefined;
    const { mark, end } = interruption;
    const comeback = { sampleNumber: end.sampleNumber, after: mark.since };
    if (!isSameProcess(interruption, sample, member))
      return end.sampleNumber === sampleNumber ? { ...comeback, outcome: 'unconfirmed' } : undefined;
    interruption = undefined;
    return { ...comeback, outcome: 'same-process' };
  };
}

/** A proxy keeps the connection across a restart, so the version is compared too. */
const hasSameConnection = ({ status: before }: MemberSample, { status: now }: MemberSample): boolean =>
  before === undefined || (before.connectedMono === now?.connectedMono && before.version === now?.version);

function beginInterruption(last: Sighting | undefined, now: Sighting): Interruption {
  const { member, sample } = last ?? now;
  const at = last === undefined ? sample.at - startErrorMs : sample.at;
  return { mark: markProcess(member, { at, members: sample.members }), bootId: member.node?.bootId };
}

/** The kubelet reports a new boot id up to a minute after etcd is back. */
function hasRestarted({ mark, bootId }: Interruption, member: MemberSample): boolean {
  const hasRebooted = bootId !== undefined && (member.node?.bootId ?? bootId) !== bootId;
  return hasRebooted || hasRestartedSince(mark, member);
}

/** Whether a source that would have shown a restart has been read since the member came back. */
function isSameProcess({ mark, end }: Interruption, { writes }: ClusterSample, { metrics }: MemberSample): boolean {
  if (end === undefined) return false;
  const isPageCurrent = metrics !== undefined && (metrics.relay === undefined || metrics.mono >= end.mono);
  if (isPageCurrent && getStartTime(metrics.set) !== undefined) return true;
  if (mark.raftIndex === undefined || !end.appliedIndex || writes?.index === undefined) return false;
  return (writes.searchedFrom ?? Number.POSITIVE_INFINITY) <= mark.raftIndex + 1 && writes.index >= end.appliedIndex;
}

/** Compares each metrics page with the previous one. Unlike a mark, that works even if the clock was set. */
function createPageComparer() {
  let previous: { readonly page: MetricsSample; readonly at: number } | undefined;
  /** A relayed page from before this time can belong to the previous process. */
  let validFromMono = Number.NEGATIVE_INFINITY;

  /** Returns the time of the previous page if the process has restarted since. */
  const next = (sample: ClusterSample, { metrics: page }: MemberSample): number | undefined => {
    if (page === undefined || (page.relay !== undefined && page.mono < validFromMono)) return undefined;
    const before = previous;
    previous = { page, at: getScrapeTime(sample, page) };
    return before && hasRestartedBetween(before.page.set, page.set, before.at) ? before.at : undefined;
  };

  /** Starts over, because other evidence has shown the restart. */
  const restart = (sample: ClusterSample, member: MemberSample): void => {
    [previous, validFromMono] = [undefined, sample.mono];
    next(sample, member);
  };
  return { next, restart };
}

/** Takes a member's samples in order. After a counter reset, it returns the previous page's sample number. */
type ResetDetector = (number: number, sample: ClusterSample, member: MemberSample) => number | undefined;

export function createResetDetector(): ResetDetector {
  let previous: { readonly number: number; readonly page: MetricsSample; readonly at: number } | undefined;
  return (number, sample, { metrics: page }) => {
    const before = previous;
    // A relayed page appears in several samples.
    if (page === undefined || (page.relay && page.mono === before?.page.mono)) return undefined;
    previous = { number, page, at: getScrapeTime(sample, page) };
    return before && hasRestartedBetween(before.page.set, page.set, before.at) ? before.number : undefined;
  };
}
