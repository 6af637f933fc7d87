import { join } from 'node:path';
import { parseLeaseRenewal } from '../../etcd/files/kubernetes-objects.ts';
import { readRequest } from '../../etcd/files/raft-requests.ts';
import { hasValidChecksum, type WalRecord } from '../../etcd/files/record-parser.ts';
import type { IsServerName } from '../../etcd/files/server-names.ts';
import { parseFirstIndex, type RaftEntry, readRaftEntry } from '../../etcd/files/wal-file.ts';
import { type DataLocation, listSegments, openSegment, resolveWalDirectory } from '../../etcd/wal/wal-files.ts';
import { generateWeights } from '../../etcd/wal/wal-sampler.ts';
import { createWriteCounter, type WalListener } from '../../etcd/wal/write-counter.ts';
import { lookBackSeconds, type PastSample, type WalEvent, type WalPast } from '../../model/sample/past-sample.ts';
import { toDisposable } from '../../system/disposable.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { createJumpDetector } from './clock-jumps.ts';
import { createWalEventTracker, isKeyWrite } from './wal-events.ts';

/** The past ends where the samples begin: at wall time `until`, with the entry `lastIndex`. */
type WalPastOptions = {
  readonly until: number;
  readonly lastIndex: number;
  readonly skipNodes: boolean;
  /** The owner of the WAL. */
  readonly memberId?: string | undefined;
  readonly isServerName?: IsServerName | undefined;
  readonly signal: AbortSignal;
};

/** These bound the CPU time and the disk reads. The newest file is always read. */
const maxRead = { files: 3, entries: 250_000 };
const maxEvents = 1000;
/** Writers are totaled per period. These are the period boundaries, in seconds before the first sample. */
const periodAges = [600, 300, 120, 60, 40, 20, 10, 0];
/** The tolerated clock skew of other hosts. */
const maxSkewMs = 5000;
/** Kubernetes renews some lease more often than this. */
const maxUndatedMs = 30_000;

type WalResult = Pick<PastSample, 'wal' | 'walProblem' | 'fullAfter'>;

/** Throws if the WAL cannot be read. */
export async function readWalPast(location: DataLocation, options: WalPastOptions): Promise<WalResult> {
  const { until } = options;
  const directory = await resolveWalDirectory(location);
  const { names, writtenAt } = await pickSegments(directory, options);
  const timeline = createWalTimeline(options, names[0]?.startsWith('0'.repeat(16)) ? options.memberId : undefined);
  let disarmedIn: string | undefined;
  for (const name of names) {
    const alarms = timeline.countEndedAlarms();
    await readEntries(directory, name, options, timeline.add);
    if (timeline.countEndedAlarms() > alarms) disarmedIn = name;
  }
  const { isAhead, ...wal } = timeline.finish();
  const isDated = Math.min(until, writtenAt) - (wal.ticks.at(-1)?.[0] ?? -Infinity) <= maxUndatedMs;
  if (isDated && !isAhead) return { wal };
  const walProblem = isAhead
    ? "its timestamps are ahead of this host's clock"
    : 'it has no recent timestamps from Kubernetes';
  return { walProblem, fullAfter: (disarmedIn && (await findFirstWriteBound(directory, disarmedIn))) || undefined };
}

async function readEntries(
  directory: string,
  name: string,
  { lastIndex, signal }: WalPastOptions,
  add: (entry: RaftEntry, record: WalRecord) => void,
): Promise<void> {
  using segment = toDisposable(await openSegment(directory, name));
  do {
    signal.throwIfAborted();
    await segment.load();
    for (let record = segment.next('unverified'); record !== undefined; record = segment.next('unverified')) {
      const entry = record.type === 'entry' ? readRaftEntry(record.data) : undefined;
      if (entry !== undefined && entry.index <= lastIndex) add(entry, record);
    }
  } while (segment.hasMore());
}

/** A file gets its first entry after the last write to the one before it, or else after its own creation. */
async function findFirstWriteBound(directory: string, name: string): Promise<number> {
  const previous = (await listSegments(directory)).findLast((other) => other < name);
  const { mtimeMs, birthtimeMs } = await guardedFs.stat(join(directory, previous ?? name));
  return Math.floor(previous === undefined ? birthtimeMs : mtimeMs);
}

/** Returns the newest files that were written in the window, oldest first. */
async function pickSegments(directory: string, { until, lastIndex }: WalPastOptions) {
  const names: string[] = [];
  let writtenAt = 0;
  for (const name of (await listSegments(directory)).slice(-maxRead.files).reverse()) {
    if (names.length > 0 && lastIndex - parseFirstIndex(name) > maxRead.entries) break;
    const { mtimeMs } = await guardedFs.stat(join(directory, name));
    if (mtimeMs < until - lookBackSeconds * 1000) break;
    names.unshift(name);
    writtenAt = Math.max(writtenAt, mtimeMs);
  }
  return { names, writtenAt };
}

/** Node leases are left out, because each has the clock of its own node. */
const clockKeys = '/leases/kube-system/';

/** Leases keep the clock running and nodes show cordons, so these writes are decoded even if they are not sampled. */
function isAlwaysDecoded(data: Uint8Array): boolean {
  const start = Buffer.from(data.buffer, data.byteOffset, data.length).toString('latin1', 0, 80);
  return start.includes(clockKeys) || start.includes('/minions/');
}

/** Before the window, entries are decoded only to find its start. */
const oldStride = 32;
/** How many entries of each second are decoded before the sampling rate halves. */
const decodedPerSecond = { lastMinute: 64, earlier: 8 };

/** Takes the entries in the order of the WAL. All are counted, and a sample of them is decoded. */
function createWalTimeline({ until, skipNodes, isServerName }: WalPastOptions, newId: string | undefined) {
  const from = until - lookBackSeconds * 1000;
  const counter = createWriteCounter({ skipNodes: true, isServerName });
  const tracker = createWalEventTracker(newId);
  const ticks: [at: number, writes: number, bytes: number][] = [];
  const writers: WalPast['writers'][number][] = [];
  const periodEnds = periodAges.map((age) => until - age * 1000);
  let weights = generateWeights(decodedPerSecond.earlier);
  let clock = 0;
  let futureCount = 0;
  let isEstimate = false;
  /** After an election, the writes that had to wait belong to the next tick. */
  let isDeferring = false;
  let [writes, bytes] = [0, 0];
  let current: WalRecord | undefined;
  const jumps = createJumpDetector();

  function closePeriods(before: number): void {
    for (let end = periodEnds[0]; end !== undefined && end <= before; end = periodEnds[0]) {
      periodEnds.shift();
      const seconds = (end - (writers.at(-1)?.at ?? ticks[0]?.[0] ?? end)) / 1000;
      if (seconds > 0) writers.push({ at: end, seconds, ...counter.flush(), ...(isEstimate && { isEstimate }) });
      isEstimate = false;
    }
  }

  function closeTick(): void {
    const tick = ticks.at(-1);
    if (tick !== undefined) {
      tick[1] += writes;
      tick[2] += bytes;
    }
    [writes, bytes] = [0, 0];
  }

  function advanceClock(timestamp: number): void {
    if (timestamp > Date.now() + maxSkewMs) futureCount += 1;
    const at = Math.floor(Math.min(timestamp, until) / 1000) * 1000;
    if (at <= clock || timestamp > Date.now() + maxSkewMs) return;
    clock = at;
    jumps.advance(at);
    if (at < from) return;
    if (!isDeferring || ticks.length === 0) closeTick();
    isDeferring = false;
    closePeriods(at);
    ticks.push([at, 0, 0]);
    weights = generateWeights(until - at <= 60_000 ? decodedPerSecond.lastMinute : decodedPerSecond.earlier);
  }

  const listener: WalListener = {
    onWrite(key, scope, write, changedAt = 0) {
      if (write.kind !== 'put') return;
      const isLease = key.includes(clockKeys);
      const isNode = scope.resource === 'nodes' && !skipNodes;
      const timestamp = Math.max(changedAt * 1000, (isLease && parseLeaseRenewal(write.value)) || 0);
      if (!(isLease || isNode || timestamp >= clock + 1000) || !current || !hasValidChecksum(current)) return;
      advanceClock(timestamp);
      if (isLease) jumps.addRenewal(key, timestamp);
      if (isNode) tracker.addNode(key, write.value, clock);
    },
    onMissed: () => {},
  };

  function addWrite({ index, data }: RaftEntry): void {
    const isOld = ticks.length === 0;
    const weight = isOld ? 0 : weights.next().value;
    isEstimate ||= weight > 1;
    const isDecoded = isOld ? index % oldStride === 0 || isNearWindow(data) : weight > 0 || isAlwaysDecoded(data);
    if (isDecoded) counter.add(readRequest(data), listener, weight);
    writes += 1;
    bytes += data.length;
  }

  /** Close to the window, the clock must be exact, and a cordon can still be in effect when it starts. */
  const isNearWindow = (data: Uint8Array): boolean => (clock === 0 || clock > from - 600_000) && isAlwaysDecoded(data);

  return {
    /** Checksums are expensive, so only an entry that can become an event or a tick is verified. */
    add(entry: RaftEntry, record: WalRecord): void {
      if (tracker.isNotable(entry) && !hasValidChecksum(record)) return;
      current = record;
      if (tracker.addEntry(entry, clock) === 'election' && !isDeferring) {
        closeTick();
        isDeferring = true;
      }
      if (isKeyWrite(entry)) addWrite(entry);
    },
    countEndedAlarms: (): number => tracker.events.filter(({ kind }) => kind === 'nospace-disarmed').length,
    finish() {
      closeTick();
      closePeriods(until);
      const start = ticks[0]?.[0] ?? until;
      const events = [...tracker.events, ...Array.from(jumps.undated, (at): WalEvent => ({ kind: 'undated', at }))]
        .filter(({ at, kind }) => at >= start || kind === 'cordon' || kind === 'uncordon')
        .sort((a, b) => a.at - b.at)
        .slice(-maxEvents);
      // One object can have any timestamp, but a wrong clock keeps writing new ones.
      return { ticks, events, writers, isAhead: futureCount >= 3 };
    },
  };
}
