import { hasResponded, isReconnecting, isWitnessed } from '../../sample/access.ts';
import type { ProcessMark } from '../../sample/lock-sample.ts';
import type { ClusterSample, MemberSample, MetricsSample } from '../../sample/sample.ts';
import { getScrapeTime, getStartTime, hasRestartedBetween, startErrorMs } from './process-start.ts';
import { hasRestartedSince, markProcess } from './restart-evidence.ts';

export type RestartOutcome = 'restarted' | 'same-process' | 'unconfirmed';

/** Whether a member restarted while it was away, or between two samples. Later evidence can settle the outcome. */
export type RestartVerdict = {
  /** The first sample in which the member served again. */
  readonly sampleNumber: number;
  /** The process could only have restarted after this time, in wall ms. */
  readonly after: number;
  readonly outcome: RestartOutcome;
};

/** What identified the process before contact was lost. It is kept until the outcome is certain. */
type Baseline = {
  readonly mark: ProcessMark;
  readonly bootId: string | undefined;
  /** The first sample in which the member served again. */
  end?: { readonly sampleNumber: number; readonly mono: number; readonly appliedIndex: bigint | undefined };
};

type Sighting = { readonly member: MemberSample; readonly sample: ClusterSample };
type RestartDetector = (
  sampleNumber: number,
  sample: ClusterSample,
  member: MemberSample,
) => RestartVerdict | undefined;

/**
 * Returns a function that takes one member's samples in order, and gives a verdict on each return and on later
 * evidence. Several kinds of evidence for one restart can arrive at different times, and only the first one counts.
 */
export function createRestartDetector(): RestartDetector {
  let detectReset = createResetDetector();
  let hadStatus = false;
  /** The last sample in which the current process served. */
  let last: Sighting | undefined;
  let baseline: Baseline | undefined;
  /** The metrics have shown a new process, which does not serve clients yet. */
  let isStarting = false;

  function trackContact(sampleNumber: number, now: Sighting): void {
    const { status, metrics } = now.member;
    hadStatus ||= status !== undefined;
    const isServing = (hadStatus ? status : metrics) !== undefined || isWitnessed(now.member);
    const isContinuous = isServing && (last === undefined || hasSameConnection(last.member, now.member));
    if (!isContinuous && !isStarting && (baseline === undefined || baseline.end !== undefined))
      baseline = takeBaseline(last, now);
    if (!isServing) return;
    if (baseline) baseline.end ??= { sampleNumber, mono: now.sample.mono, appliedIndex: status?.appliedIndex };
    [last, isStarting] = [now, false];
  }

  function countRestart(sampleNumber: number, member: MemberSample, after: number): RestartVerdict {
    const first = baseline?.end?.sampleNumber ?? sampleNumber;
    isStarting = last?.member !== member;
    if (isStarting) last = undefined;
    baseline = undefined;
    return { sampleNumber: first, after, outcome: 'restarted' };
  }

  return (sampleNumber, sample, member) => {
    trackContact(sampleNumber, { member, sample });
    if (!hasResponded(member) && !isReconnecting(member)) return undefined;
    if (baseline !== undefined && hasRestarted(baseline, member)) {
      // The pages of the previous process must not show the same restart again.
      detectReset = createResetDetector(sample.mono);
      detectReset(sampleNumber, sample, member);
      return countRestart(sampleNumber, member, baseline.mark.since);
    }
    const restartedAfter = detectReset(sampleNumber, sample, member)?.at;
    if (restartedAfter !== undefined) return countRestart(sampleNumber, member, restartedAfter);
    if (baseline?.end === undefined) return undefined;
    const { mark, end } = baseline;
    const verdict = { sampleNumber: end.sampleNumber, after: mark.since };
    if (!isSameProcess(baseline, sample, member))
      return end.sampleNumber === sampleNumber ? { ...verdict, outcome: 'unconfirmed' } : undefined;
    baseline = undefined;
    return { ...verdict, outcome: 'same-process' };
  };
}

/** A proxy keeps the connection across a restart, so the version is compared too. */
function hasSameConnection(earlier: MemberSample, later: MemberSample): boolean {
  if (isWitnessed(later)) return (earlier.announcedIndex ?? later.announcedIndex) === later.announcedIndex;
  const [before, now] = [earlier.status, later.status];
  return before === undefined || (before.connectedMono === now?.connectedMono && before.version === now?.version);
}

function takeBaseline(last: Sighting | undefined, now: Sighting): Baseline {
  const { member, sample } = last ?? now;
  const at = last === undefined ? sample.at - startErrorMs : sample.at;
  return { mark: markProcess(member, { at, members: sample.members }), bootId: member.node?.bootId };
}

/** The kubelet reports a new boot id up to a minute after etcd is back. */
function hasRestarted({ mark, bootId }: Baseline, member: MemberSample): boolean {
  const hasRebooted = bootId !== undefined && (member.node?.bootId ?? bootId) !== bootId;
  return hasRebooted || hasRestartedSince(mark, member);
}

/** Whether a source that would have shown a restart has been read since the member came back. */
function isSameProcess({ mark, end }: Baseline, { writes }: ClusterSample, { metrics }: MemberSample): boolean {
  if (end === undefined) return false;
  const isPageCurrent = metrics !== undefined && (metrics.relay === undefined || metrics.mono >= end.mono);
  if (isPageCurrent && getStartTime(metrics.set) !== undefined) return true;
  if (mark.raftIndex === undefined || !end.appliedIndex || writes?.index === undefined) return false;
  return (writes.searchedFrom ?? Number.POSITIVE_INFINITY) <= mark.raftIndex + 1 && writes.index >= end.appliedIndex;
}

type EarlierPage = { readonly sampleNumber: number; readonly page: MetricsSample; readonly at: number };

/**
 * Returns a function that takes a member's samples in order, and returns the previous metrics page if the counters have
 * been reset since. Unlike a mark, that works even if the clock was set. Relayed pages before `fromMono` are skipped.
 */
export function createResetDetector(fromMono = Number.NEGATIVE_INFINITY) {
  let previous: EarlierPage | undefined;
  return (sampleNumber: number, sample: ClusterSample, { metrics: page }: MemberSample): EarlierPage | undefined => {
    const before = previous;
    // A relayed page appears in several samples.
    if (page === undefined || (page.relay && (page.mono < fromMono || page.mono === before?.page.mono)))
      return undefined;
    previous = { sampleNumber, page, at: getScrapeTime(sample, page) };
    return before && hasRestartedBetween(before.page.set, page.set, before.at) ? before : undefined;
  };
}
