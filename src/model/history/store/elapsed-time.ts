import { shiftPast } from '../../sample/past-sample.ts';
import type { ClusterSample, MemberSample } from '../../sample/sample.ts';

export type TimedSample = {
  /** Its `mono` is the elapsed time, which also counts a suspend and the time between two runs of etcdoc. */
  readonly sample: ClusterSample;
  /** How far the wall clock was set forward or back since the previous sample. */
  readonly stepMs: number;
  /** Samples are missing before this one, so no rate can be computed. */
  readonly followsGap: boolean;
};

const maxRequestMs = 10_000;

/** Returns a function that takes samples in order, and separates the time that passed from changes of the clock. */
export function createElapsedClock(): (raw: ClusterSample) => TimedSample {
  let last: ClusterSample | undefined;
  let monoShiftMs = 0;
  /** The corrected time of each result from before a step, for as long as the collector repeats it. */
  let repeated = new Map<number, number>();
  /** A request that began in this range of the old clock can finish after the step. */
  let lastStep = { from: 0, to: 0, ms: 0, untilMono: Number.NEGATIVE_INFINITY };

  function correctRepeated(sample: ClusterSample): ClusterSample {
    const known = repeated;
    repeated = new Map();
    return mapResultTimes(sample, (at) => {
      const isLate = sample.mono < lastStep.untilMono && at >= lastStep.from && at < lastStep.to;
      const corrected = known.get(at) ?? (isLate ? at + lastStep.ms : undefined);
      if (corrected !== undefined) repeated.set(at, corrected);
      return corrected ?? at;
    });
  }

  function noteStep(before: ClusterSample, after: ClusterSample, stepMs: number): void {
    lastStep = {
      from: before.at - maxRequestMs,
      to: after.at - stepMs,
      ms: stepMs,
      untilMono: after.mono + maxRequestMs,
    };
    const known = repeated;
    repeated = new Map();
    mapResultTimes(before, (at) => {
      repeated.set(at, (known.get(at) ?? at) + stepMs);
      return at;
    });
  }

  return (raw) => {
    const before = last;
    last = raw;
    if (before === undefined) return { sample: raw, stepMs: 0, followsGap: true };
    const { stepMs, uncountedMs } = explainDrift(before, raw);
    monoShiftMs += uncountedMs;
    if (stepMs !== 0) noteStep(before, raw, stepMs);
    const sample = shiftMono(
      repeated.size > 0 || raw.mono < lastStep.untilMono ? correctRepeated(raw) : raw,
      monoShiftMs,
    );
    return { sample, stepMs, followsGap: uncountedMs !== 0 || !isContinuous(before, raw) };
  };
}

/** Whether samples are missing between these two, or their clocks disagree. */
export const isGapBetween = (before: ClusterSample, after: ClusterSample): boolean =>
  !isContinuous(before, after) || measureDrift(before, after) !== 0;

/** Returns the sample as it would have been taken with the wall clock `ms` ahead. Other hosts' timestamps stay. */
export function shiftSampleClock(sample: ClusterSample, ms: number): ClusterSample {
  if (ms === 0) return sample;
  const shifted = mapResultTimes(sample, (at) => at + ms);
  const members = shifted.members.map((member) => {
    const { metrics } = member;
    if (metrics?.clock === undefined) return member;
    const clock = { ...metrics.clock, offsetSeconds: metrics.clock.offsetSeconds - ms / 1000 };
    return { ...member, metrics: { ...metrics, clock } };
  });
  const { diagnostics } = sample;
  const past = diagnostics?.past && { diagnostics: { ...diagnostics, past: shiftPast(diagnostics.past, ms) } };
  return { ...shifted, at: sample.at + ms, members, ...past };
}

const timeFields = [
  'at',
  'endedAt',
  'lastAt',
  'seenAt',
  'raisedAt',
  'clearedAt',
  'absentSince',
  'lastMeasuredAt',
] as const;

/** Moves the wall times of something that is remembered outside the history, such as an alert or an event. */
export function shiftTimes<T extends Partial<Record<(typeof timeFields)[number], number | undefined>>>(
  value: T,
  ms: number,
): T {
  const shifted = timeFields.flatMap((field) => (value[field] === undefined ? [] : [[field, value[field] + ms]]));
  return { ...value, ...Object.fromEntries(shifted) };
}

const getIntervalMs = (before: ClusterSample, after: ClusterSample): number =>
  1000 * Math.max(before.intervalSeconds, after.intervalSeconds);

function isContinuous(before: ClusterSample, after: ClusterSample): boolean {
  const elapsed = after.mono - before.mono;
  return elapsed > 0 && elapsed <= Math.max(10_000, 3 * getIntervalMs(before, after));
}

/** How much further the wall clock moved than the monotonic one. A small difference counts as 0. */
function measureDrift(before: ClusterSample, after: ClusterSample): number {
  const drift = Math.round(after.at - before.at - (after.mono - before.mono));
  return after.at < before.at || Math.abs(drift) > Math.max(2000, getIntervalMs(before, after)) ? drift : 0;
}

/** The monotonic clock starts again in each run and stops during a suspend. `uncountedMs` corrects that. */
function explainDrift(before: ClusterSample, after: ClusterSample): { stepMs: number; uncountedMs: number } {
  const [wallMs, monoMs] = [after.at - before.at, after.mono - before.mono];
  if (monoMs <= 0) {
    const elapsedMs = wallMs < 0 ? getIntervalMs(before, after) : wallMs;
    return { stepMs: wallMs - elapsedMs, uncountedMs: elapsedMs - monoMs };
  }
  const drift = measureDrift(before, after);
  return drift <= 0 || wasSetForward(before, after, drift)
    ? { stepMs: drift, uncountedMs: 0 }
    : { stepMs: 0, uncountedMs: drift };
}

/** A suspend looks like a step, except that a member's clock and a host's uptime keep running. */
function wasSetForward(before: ClusterSample, after: ClusterSample, driftMs: number): boolean {
  return after.members.some(({ id, metrics, host }) => {
    const old = before.members.find((member) => member.id === id);
    const offsetMs =
      1000 * ((metrics?.clock?.offsetSeconds ?? Number.NaN) - (old?.metrics?.clock?.offsetSeconds ?? Number.NaN));
    const upMs = 1000 * ((host?.upSeconds ?? Number.NaN) - (old?.host?.upSeconds ?? Number.NaN));
    const isNearZero = (ms: number) => Math.abs(ms) < Math.min(driftMs / 2, 15_000);
    return isNearZero(offsetMs + driftMs) || (upMs > 0 && isNearZero(upMs - (after.mono - before.mono)));
  });
}

function shiftMono(sample: ClusterSample, ms: number): ClusterSample {
  if (ms === 0) return sample;
  const members = sample.members.map((member): MemberSample => {
    const { status, metrics } = member;
    return {
      ...member,
      ...(metrics && { metrics: { ...metrics, mono: metrics.mono + ms } }),
      ...(status?.connectedMono !== undefined && { status: { ...status, connectedMono: status.connectedMono + ms } }),
    };
  });
  return { ...sample, mono: sample.mono + ms, members };
}

/** Maps the times that etcdoc took from its own wall clock, other than that of the sample itself. */
function mapResultTimes(sample: ClusterSample, map: (at: number) => number): ClusterSample {
  const move = <T extends { readonly at: number }>(result: T): T => ({ ...result, at: map(result.at) });
  const members = sample.members.map((member): MemberSample => {
    const { linearizable, peerPort, peerTls, leaseClock, node } = member;
    return {
      ...member,
      ...(linearizable && { linearizable: move(linearizable) }),
      ...(peerPort && { peerPort: move(peerPort) }),
      ...(peerTls && { peerTls: move(peerTls) }),
      ...(leaseClock && { leaseClock: move(leaseClock) }),
      ...(node?.evictedAt !== undefined && { node: { ...node, evictedAt: map(node.evictedAt) } }),
    };
  });
  const { controlPlane, marks } = sample;
  const leases = controlPlane?.leases.map((lease) => ({ ...lease, renewedAt: map(lease.renewedAt) })) ?? [];
  return {
    ...sample,
    members,
    ...(marks && { marks: marks.map(move) }),
    ...(controlPlane && { controlPlane: { ...controlPlane, readAt: map(controlPlane.readAt), leases } }),
  };
}
