import { getOrCreate, memoizeRecent } from '../../util/collections.ts';
import { clamp, sum } from '../../util/math.ts';
import { timings } from '../core/timings.ts';
import { hasResponded, isHostUnreachable } from '../sample/access.ts';
import { hasConnectedPeer } from '../sample/peer-link-state.ts';
import type { MemberSample, SampleError } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import {
  crashLoopExits,
  estimateNextExitSeconds,
  findOngoingLoop,
  type LoggedLoop,
  maxBackoffSeconds,
  weighRun,
} from './logged-loop.ts';
import type { ColumnDefinition, Moment } from './moment.ts';
import { getLocalStartTime, getStartTime } from './process-start.ts';
import type { Comeback } from './restart-detector.ts';

/** A series of closely spaced exits of a member's process. */
export type ExitSeries = {
  /** Empty for a healthy member. */
  readonly observed: readonly MemberExit[];
  /** The exits that followed a restart. */
  readonly repeated: readonly MemberExit[];
  /** Whether there are so many exits that the member is unlikely to recover by itself. */
  readonly isLoop: boolean;
  /** Whether another exit is expected: the member has been neither up nor down for much longer than before. */
  readonly isOngoing: boolean;
};

export type MemberExit = {
  /** Monotonic ms. */
  readonly mono: number;
  /** The evidence that the process ran: its responses, its peers' connections, or a port that was briefly open. */
  readonly evidence: 'responses' | 'peers' | 'port';
  readonly ranSeconds: number;
};

const minWaitSeconds = 30;
/** The kubelet doubles its backoff each time. This adds a margin. */
const backoffFactor = 2.5;
/** A longer run starts a new series: without the log, slower restarts cannot be told from maintenance. */
const recoverySeconds = 100;

const noExits: ExitSeries = { observed: [], repeated: [], isLoop: false, isOngoing: false };
const getCache = memoizeRecent<Moment, Map<string, ExitSeries>>(() => new Map());

/** Returns a member's recent exits, including those of runs that fell between two samples. */
export function findRecentExits(moment: Moment, id: string): ExitSeries {
  // This fills the column while the sample is unpacked.
  moment.column(startColumn, id);
  const access = moment.memberChanges(id, 'access').at(-1);
  const changes = [access, moment.memberChanges(id, 'run').at(-1)];
  const isSettled = changes.every((change) => !change?.sampleNumber || moment.secondsSince(change) > recoverySeconds);
  if (access?.value !== 'down' && isSettled && !hasStartedWithin(moment, id, recoverySeconds)) return noExits;
  return getOrCreate(getCache(moment), id, () => assessExits(moment, id));
}

export function isInCrashLoop(moment: Moment, id: string): boolean {
  const { isLoop, isOngoing } = findRecentExits(moment, id);
  return (isLoop && isOngoing) || findLoopInLog(moment, id) !== undefined;
}

/** The local log also shows the exits from before the first sample. */
export const findLoopInLog = ({ sample, at }: Moment, id: string): LoggedLoop | undefined =>
  findOngoingLoop(sample.diagnostics?.exits?.find(({ memberId }) => memberId === id)?.history, at);

/** Returns the peer with the most disconnects from this member, if it has far fewer from every other member. */
export function findFrequentDisconnects({ at, sample: { members } }: Moment, id: string) {
  const counts = members.map((peer) => {
    const others = members.flatMap((other) => (other.id === id ? [] : (countDisconnects(peer, other.id) ?? 0)));
    const times = peer.id === id ? 0 : (countDisconnects(peer, id) ?? 0);
    return { peer, times, excess: times - Math.max(...others) };
  });
  const [most] = counts.toSorted((a, b) => b.excess - a.excess);
  if (most === undefined || estimateExits(counts.map(({ excess }) => excess)) < crashLoopExits) return undefined;
  const { peer, times } = most;
  return { peer, times, everySeconds: (getUptime(at, peer) ?? Number.POSITIVE_INFINITY) / times };
}

/** While a member starts, the leader can lose it twice more. Measured on etcd 3.4 and 3.5. */
const maxDisconnectsPerExit = 3;

/** Converts each peer's disconnects to a lower bound for the exits. They count in full if a second peer agrees. */
function estimateExits(disconnects: readonly number[]): number {
  const [most = 0, second = 0] = disconnects.toSorted((a, b) => b - a);
  return Math.max(0, second, Math.ceil(most / maxDisconnectsPerExit));
}

function assessExits(moment: Moment, id: string): ExitSeries {
  const { observed, run, initial } = scanHistory(moment, id);
  const last = observed.at(-1);
  const wasInitiallyDown = initial?.isDown === true;
  const repeated = wasInitiallyDown ? observed : observed.slice(1);
  const weights = repeated.map(({ evidence, ranSeconds }) => (evidence === 'port' ? 0.5 : weighRun(ranSeconds)));
  // The peers' counters also cover the time before the first sample.
  const disconnects = initial && findFrequentDisconnects(moment, id);
  const hasEarlierExits = wasInitiallyDown && last?.evidence === 'peers' && disconnects !== undefined;
  const wasInitiallyLooping =
    initial !== undefined &&
    (findFrequentDisconnects(initial.moment, id)?.everySeconds ?? Number.POSITIVE_INFINITY) < recoverySeconds &&
    (wasInitiallyDown
      ? last !== undefined || run?.evidence === 'responses'
      : hasStartedWithin(initial.moment, id, timings.startSeconds));
  const isLoop = wasInitiallyLooping || (hasEarlierExits ? 2 : 1) + sum(weights) >= crashLoopExits;
  if (run !== undefined) {
    const longestSeconds = Math.max(0, ...repeated.map(({ ranSeconds }) => ranSeconds));
    const isOngoing =
      moment.secondsSince(run.from) < Math.min(estimateNextExitSeconds(longestSeconds), recoverySeconds);
    return { observed, repeated, isLoop, isOngoing };
  }
  if (last === undefined) return noExits;
  const before = observed.findLast(({ mono }) => mono < last.mono);
  const backoff = before === undefined ? maxBackoffSeconds : (last.mono - before.mono) / 1000;
  const waitSeconds = clamp(backoff * backoffFactor, minWaitSeconds, maxBackoffSeconds);
  const isOngoing = moment.secondsSince(last) < waitSeconds + moment.sample.intervalSeconds;
  return { observed, repeated, isLoop, isOngoing };
}

type Run = {
  readonly evidence: MemberExit['evidence'];
  readonly from: Moment;
  to: Moment;
  /** Whether there is evidence of a new start. A late reply or an outdated page also looks like a run. */
  readonly isNew: boolean;
};

type Scan = {
  observed: MemberExit[];
  /** The run that is still in progress. */
  run?: Run | undefined;
  /** The state at the start of the scan. A long run clears it. */
  initial?: { readonly moment: Moment; readonly isDown: boolean } | undefined;
  previous?: Observation | undefined;
  /** What identified the process that last responded. */
  process?: ProcessIdentity | undefined;
  /** The peers that have lost the member since its last exit, with their disconnect counts at that time. */
  readonly lostBy: Map<string, number>;
};

/** Finds the exits since the member's last long run. */
function scanHistory(moment: Moment, id: string): Scan {
  const outcomes = new Map(
    moment.memberChanges(id, 'comeback').map(({ value }) => [value.sampleNumber, value.outcome]),
  );
  const starts = moment.column(startColumn, id);
  const scan: Scan = { observed: [], lostBy: new Map() };
  for (const past of moment.past(crashLoopExits * maxBackoffSeconds)) {
    const { sampleNumber } = past;
    const outcome = outcomes.get(sampleNumber);
    // Most samples only extend the current run, and need not be unpacked.
    if (scan.run?.evidence === 'responses' && scan.previous?.evidence === 'responses' && outcome !== 'restarted') {
      const start = starts.at(sampleNumber);
      if (start !== undefined && start === starts.at(sampleNumber - 1)) {
        scan.run.to = past;
        continue;
      }
    }
    advanceScan(scan, past, observeProcess(past, id), outcome);
  }
  return scan;
}

function advanceScan(scan: Scan, moment: Moment, now: Observation, outcome: Comeback['outcome'] | undefined): void {
  const { previous, run } = scan;
  const hasRestarted = outcome === 'restarted';
  // The same process is back, so only the network path to it had failed.
  if (run === undefined && outcome === 'same-process') scan.observed = [];
  // Earlier releases recorded "no route" as a closed port, so a host that was off looks like a port that flaps.
  if (now.evidence === 'responses') scan.observed = scan.observed.filter(({ evidence }) => evidence !== 'port');
  const isDown = now.evidence === undefined && (now.port === 'refuses' || now.port === 'resets');
  const unseen = isDown && previous?.evidence === undefined ? countUnseenExits(scan, moment, now) : 0;
  const hasExited = isDown && (run?.evidence !== 'port' || now.port === 'refuses');
  if (run?.evidence === 'port' && (unseen > 0 || wasHostOff(run, now))) scan.run = undefined;
  else if (run && (hasExited || (hasRestarted && run.evidence === 'responses'))) recordExit(scan, run, moment, isDown);
  for (let count = 0; count < unseen; count++)
    scan.observed.push({ mono: moment.mono, evidence: 'peers', ranSeconds: 0 });
  if (previous === undefined) scan.initial = { moment, isDown };
  scan.run = startOrExtendRun(scan, moment, now, hasRestarted || isNewStart(scan, now));
  rememberObservation(scan, now);
}

function rememberObservation(scan: Scan, now: Observation): void {
  scan.previous = now;
  if (now.process) {
    scan.process = {
      start: now.process.start ?? scan.process?.start,
      connection: now.process.connection ?? scan.process?.connection,
    };
    scan.lostBy.clear();
  }
  for (const [peer, count] of now.disconnects) if (!now.connectedPeers?.includes(peer)) scan.lostBy.set(peer, count);
}

/** Whether the observation cannot stem from the process that has exited. */
function isNewStart(
  { process: before, lostBy }: Scan,
  { evidence, process, connectedPeers, disconnects }: Observation,
): boolean {
  if (evidence === 'peers')
    return connectedPeers?.some((peer) => (disconnects.get(peer) ?? 0) >= (lostBy.get(peer) ?? Infinity)) ?? false;
  if (process === undefined) return false;
  if (process.start !== undefined && before?.start !== undefined) return process.start !== before.start;
  return process.connection === undefined || process.connection !== before?.connection;
}

/** A port that stays silent for longer than a start takes belongs to a host that is off. */
const wasHostOff = (run: Run, now: Observation): boolean =>
  now.port === 'unreachable' || run.to.secondsSince(run.from) > timings.startSeconds;

function recordExit(scan: Scan, run: Run, { mono }: Moment, isDown: boolean): void {
  const ranSeconds = run.to.secondsSince(run.from);
  if (ranSeconds >= recoverySeconds) [scan.observed, scan.initial] = [[], undefined];
  // The last page of an exiting process can look like the first page of a new one.
  const isSameExit = isDown && ranSeconds === 0 && scan.observed.at(-1)?.mono === run.from.mono;
  if (!isSameExit && (run.isNew || scan.observed.length === 0))
    scan.observed.push({ mono, evidence: run.evidence, ranSeconds });
  scan.run = undefined;
}

function startOrExtendRun({ run, previous }: Scan, moment: Moment, now: Observation, isNew: boolean): Run | undefined {
  if (run !== undefined)
    return {
      evidence: run.evidence === 'responses' ? run.evidence : (now.evidence ?? run.evidence),
      from: run.from,
      to: moment,
      isNew: run.isNew || isNew,
    };
  // A timeout does not show an open port: on a busy host, even a refusal can arrive too late.
  const hasPortOpened = previous?.port === 'refuses' && now.port === 'resets';
  const evidence = now.evidence ?? (hasPortOpened ? 'port' : undefined);
  return evidence && { evidence, from: moment, to: moment, isNew: isNew || evidence === 'port' };
}

/** When a member's process started: 0 if unknown, and undefined if the member did not respond. */
const startColumn: ColumnDefinition = (moment, id) => {
  const member = moment.member(id);
  return member && hasResponded(member) ? ((member.metrics && getStartTime(member.metrics.set)) ?? 0) : undefined;
};

/** The evidence about a process in one sample. */
type Observation = {
  readonly evidence: 'responses' | 'peers' | undefined;
  readonly port: 'refuses' | 'resets' | 'silent' | 'unreachable';
  /** The disconnect count of each peer, by peer id. */
  readonly disconnects: ReadonlyMap<string, number>;
  /** The ids of the peers that still report a connection. */
  readonly connectedPeers?: readonly string[];
  /** Set if the member responded. */
  readonly process?: ProcessIdentity;
};

/** The start time of a process, and the time at which etcdoc connected to it. A restart changes both. */
type ProcessIdentity = { readonly start: number | undefined; readonly connection: number | undefined };

const responding: Observation = { evidence: 'responses', port: 'silent', disconnects: new Map() };

function observeProcess({ sample: { members } }: Moment, id: string): Observation {
  const member = members.find((candidate) => candidate.id === id);
  if (member !== undefined && hasResponded(member)) {
    const start = member.metrics && getStartTime(member.metrics.set);
    return { ...responding, process: { start, connection: member.status?.connectedMono } };
  }
  const peers = members.filter((peer) => peer.id !== id && peer.metrics !== undefined);
  return {
    evidence: hasConnectedPeer(members, id) ? 'peers' : undefined,
    port: classifyPort(member?.statusError),
    disconnects: new Map(peers.map((peer) => [peer.id, countDisconnects(peer, id) ?? 0])),
    connectedPeers: peers.filter((peer) => hasConnectedPeer([peer], id)).map((peer) => peer.id),
  };
}

function classifyPort(error: SampleError | undefined): Observation['port'] {
  if (error?.kind === 'reset') return 'resets';
  if (error?.code === 'port-closed') return 'refuses';
  return isHostUnreachable(error) ? 'unreachable' : 'silent';
}

/** Bounds the work, because the counter is external input. */
const maxUnseenExits = 100;

/** Peers can still be counting the disconnects of an exit for this long after the member's last response failed. */
const settleSeconds = 3;

/** The member was down in both samples, so new disconnects come from short runs, unless a peer noticed an exit late. */
function countUnseenExits({ previous: before, observed }: Scan, moment: Moment, now: Observation): number {
  const last = observed.at(-1);
  const isSettling = last?.evidence === 'responses' && moment.secondsSince(last) <= settleSeconds;
  const increases = [...now.disconnects].map(([peer, count]) => {
    const late = isSettling || before?.connectedPeers?.includes(peer) ? maxDisconnectsPerExit : 0;
    return count - (before?.disconnects.get(peer) ?? count) - late;
  });
  return Math.min(maxUnseenExits, estimateExits(increases));
}

function hasStartedWithin(moment: Moment, id: string, seconds: number): boolean {
  const uptime = getUptime(moment.at, moment.member(id));
  return uptime !== undefined && uptime < seconds;
}

function getUptime(at: number, member: MemberSample | undefined): number | undefined {
  const start = getLocalStartTime(member?.metrics);
  return start === undefined || start > at ? undefined : (at - start) / 1000;
}

const countDisconnects = ({ metrics }: MemberSample, id: string): number | undefined =>
  metrics && sumSeries(metrics.set, 'etcd_network_disconnected_peers_total', { Remote: id });
