import { join } from 'node:path';
import { decodeRequestDetails } from '../../inspect/entries/request-details.ts';
import { lookBackSeconds, type WalEvent, type WalPast } from '../../model/sample/past-sample.ts';
import { toDisposable } from '../../system/disposable.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { shorten } from '../../text/shorten.ts';
import { parseLeaseRenewal, parseNodeState } from '../etcd-files/kubernetes-objects.ts';
import { readAnnouncement, readRequest } from '../etcd-files/raft-requests.ts';
import type { IsServerName } from '../etcd-files/server-names.ts';
import { parseFirstIndex, type RaftEntry, readRaftEntry } from '../etcd-files/wal-file.ts';
import { type DataLocation, listSegments, openSegment, resolveWalDirectory } from '../wal/wal-files.ts';
import { generateWeights } from '../wal/wal-sampler.ts';
import { createWriteCounter, type WalListener } from '../wal/write-counter.ts';

/** The past ends where the samples begin: at wall time `until`, with the entry `lastIndex`. */
type WalPastOptions = {
  readonly until: number;
  readonly lastIndex: number;
  readonly skipNodes: boolean;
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

/** Throws if the WAL cannot be read, or if its entries cannot be dated. */
export async function readWalPast(location: DataLocation, options: WalPastOptions): Promise<WalPast> {
  const { until, lastIndex, signal } = options;
  const directory = await resolveWalDirectory(location);
  const { names, writtenAt } = await pickSegments(directory, options);
  const timeline = createWalTimeline(options);
  for (const name of names) {
    using segment = toDisposable(await openSegment(directory, name));
    do {
      signal.throwIfAborted();
      await segment.load();
      for (let record = segment.next(false); record !== undefined; record = segment.next(false)) {
        const entry = record.type === 'entry' ? readRaftEntry(record.data) : undefined;
        if (entry !== undefined && entry.index <= lastIndex) timeline.add(entry);
      }
    } while (segment.hasMore());
  }
  const { isAhead, ...past } = timeline.finish();
  const lastTickAt = past.ticks.at(-1)?.[0];
  if (isAhead) throw new Error("its timestamps are ahead of this host's clock");
  if (lastTickAt === undefined || Math.min(until, writtenAt) - lastTickAt > maxUndatedMs)
    throw new Error('it has no recent timestamps from Kubernetes');
  return past;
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

/** The first byte of a put, a delete and a transaction. */
const isKeyWrite = (firstByte: number | undefined): boolean =>
  firstByte === 0x22 || firstByte === 0x2a || firstByte === 0x32;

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
function createWalTimeline({ until, skipNodes, isServerName }: WalPastOptions) {
  const from = until - lookBackSeconds * 1000;
  const counter = createWriteCounter(true, isServerName);
  const tracker = createEventTracker();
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
      const renewedAt = key.includes(clockKeys) ? parseLeaseRenewal(write.value) : undefined;
      advanceClock(Math.max(changedAt * 1000, renewedAt ?? 0));
      if (scope.resource === 'nodes' && !skipNodes) tracker.addNode(key, write.value, clock);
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
    add(entry: RaftEntry): void {
      if (tracker.addEntry(entry, clock) === 'election' && !isDeferring) {
        closeTick();
        isDeferring = true;
      }
      if (entry.type === 0 && isKeyWrite(entry.data[0])) addWrite(entry);
    },
    finish() {
      closeTick();
      closePeriods(until);
      const start = ticks[0]?.[0] ?? until;
      const events = tracker.events.filter(({ at, node }) => at >= start || node !== undefined).slice(-maxEvents);
      // One object can have any timestamp, but a wrong clock keeps writing new ones.
      return { ticks, events, writers, isAhead: futureCount >= 3 };
    },
  };
}

/** Finds elections, member starts, missing entries and cordon changes. */
function createEventTracker() {
  const events: WalEvent[] = [];
  const added = new Set<string | undefined>();
  const cordoned = new Set<string>();
  let last: Pick<RaftEntry, 'term' | 'index'> | undefined;

  function addMemberEntry(entry: RaftEntry, at: number): void {
    const change = entry.type === 0 ? undefined : decodeRequestDetails(entry);
    if (change?.action === 'add') added.add(change.memberId);
    const memberId = readAnnouncement(entry);
    if (memberId !== undefined) events.push({ kind: added.delete(memberId) ? 'join' : 'restart', at, memberId });
  }

  return {
    events,
    addEntry(entry: RaftEntry, at: number): 'election' | undefined {
      const { term, index, type, data } = entry;
      const before = last ?? entry;
      last = entry;
      if (index > before.index + 1) events.push({ kind: 'hole', at });
      if (type !== 0 || !isKeyWrite(data[0])) addMemberEntry(entry, at);
      // The entries of the bootstrap have term 1, so the next term has the first leader.
      if (term <= before.term || before.term <= 1) return undefined;
      events.push({ kind: 'election', at, term });
      return 'election';
    },
    addNode(key: string, value: Uint8Array, at: number): void {
      const node = shorten(key.slice(key.lastIndexOf('/') + 1));
      const state = parseNodeState(value);
      if (state === undefined || state.cordoned === cordoned.has(node)) return;
      if (state.cordoned) cordoned.add(node);
      else cordoned.delete(node);
      events.push(
        state.cordoned ? { kind: 'cordon', at: state.cordonedAt ?? at, node } : { kind: 'uncordon', at, node },
      );
    },
  };
}
