import { memoizeOnce, memoizeRecent } from '../../util/collections.ts';
import { formatBytes, formatPerSecond, formatRatio } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { defaultWindowSeconds } from '../core/option-values.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { getPageSpanBetween, sumIncrease } from '../history/page-span.ts';
import { getPast } from '../history/past/past.ts';
import { hasResponded } from '../sample/access.ts';
import { hasAlarm, listActiveAlarms } from '../sample/alarms.ts';
import { handledCallsFamily, rejectedWritesFilter } from '../sample/client-errors.ts';
import { findHighestStatus } from '../sample/raft-status.ts';
import type { ClusterSample } from '../sample/sample.ts';
import {
  findCommonOwner,
  otherNamespaces,
  type WriteCount,
  type WriterSample,
  type WritesSample,
  weighWrites,
} from '../sample/writes-sample.ts';
import { getMaxRevision } from './revision.ts';
import {
  describeWriteTarget,
  type KeyRates,
  type WriteRates,
  type WriterView,
  type WritesView,
} from './writes-view.ts';

/** Twice the Kubernetes lease renewal interval, so an idle cluster looks steady and changes still show quickly. */
const recentWritesSeconds = 20;

/** Writer statistics use a short window, unless the user chose one longer than the default. */
export const getWritesWindow = (windowSeconds: number): number =>
  windowSeconds > defaultWindowSeconds ? windowSeconds : Math.min(windowSeconds, recentWritesSeconds);

/** Returns undefined if no WAL is read. */
export const deriveWrites = (moment: Moment, seconds: number): WritesView | undefined =>
  getCache(moment).getOrInsertComputed(seconds, () => measureWrites(moment, seconds));

/** The view, the causes and the timeline request the same windows. */
const getCache = memoizeRecent<Moment, Map<number, WritesView | undefined>>(() => new Map(), 1);

function measureWrites(moment: Moment, seconds: number): WritesView | undefined {
  const { sample } = moment;
  if (sample.writes === undefined) return undefined;
  // A sample covers the writes before it, so exclude the one that is exactly `seconds` old.
  const moments = moment.past(seconds - 0.001);
  const samples = moments.map((past) => past.sample);
  const catchingUp = moment.column(catchingUpColumn);
  const counted = samples.slice(moments.findLastIndex(({ sampleNumber }) => catchingUp.at(sampleNumber)) + 1);
  // A period from before the first sample counts if most of it is in the window.
  const periods = moments[0]?.sampleNumber === 0 ? (getPast(moment)?.facts.wal?.writers ?? []) : [];
  const read = periods.filter((period) => (moment.at - period.at) / 1000 + period.seconds / 2 <= seconds);
  const rates = sumWrites([...read, ...counted.flatMap(({ writes }) => writes ?? [])]);
  const rejection = describeRejection(moment, seconds, rates.total.writesPerSecond);
  const problem = sample.writes.problem ?? rejection ?? findWalProblem(sample, samples);
  const isRejected = rejection !== undefined || hasAlarm(sample) || undefined;
  return { memberId: sample.writes.memberId, ...rates, isRejected, problem };
}

/** A healthy cluster also rejects a few writes, such as those with an expired lease. */
export const minRejectedShare = 0.2;

/** The WAL holds proposals, and etcd checks users and leases only when it applies them. */
function describeRejection(moment: Moment, seconds: number, writesPerSecond: number): string | undefined {
  const { sample } = moment;
  // NOSPACE rejects writes before they are proposed, but CORRUPT only afterwards.
  if (listActiveAlarms(sample).some(({ type }) => type === 'CORRUPT'))
    return 'these are only attempts: etcd rejects all writes while the CORRUPT alarm is active';
  const from = moment.since(seconds);
  const [first, last] = [getMaxRevision(from.sample), getMaxRevision(sample)];
  if (first === undefined || last === undefined || last < first) return undefined;
  const unapplied = writesPerSecond - Number(last - first) / moment.secondsSince(from);
  // A transaction can have several writes and one revision, so the response codes must confirm the difference.
  if (!(unapplied > minRejectedShare * writesPerSecond)) return undefined;
  const refused = sumBy(sample.members, ({ id }) => {
    const span = getPageSpanBetween(from, moment, id);
    return span?.seconds ? sumIncrease(span, handledCallsFamily, rejectedWritesFilter) / span.seconds : 0;
  });
  const share = Math.min(unapplied, refused) / writesPerSecond;
  if (share <= minRejectedShare) return undefined;
  return `these are attempts: etcd rejects ${last === first ? 'all' : `at least ${formatRatio(share)}`} of them`;
}

/** A WAL that fell an interval behind gets the entries that it missed in a burst. They are not new writes. */
function isCatchingUp({ sample, previous }: Moment): boolean {
  const before = previous?.previous;
  const from = previous?.sample.writes?.index;
  if (previous === undefined || before === undefined || from === undefined) return false;
  if (from >= getMaxRaftIndex(before.sample)) return false;
  const newEntries = getMaxRaftIndex(sample) - getMaxRaftIndex(previous.sample);
  return (sample.writes?.index ?? from) - from > 2 * newEntries;
}

const catchingUpColumn: ColumnDefinition = (moment) => Number(isCatchingUp(moment));

export const writeEstimateNote = 'estimated from a sample of the writes';

/** A larger lag is no longer a normal delay: the member is probably partitioned from the leader. */
const maxWalLagEntries = 1000;

function findWalProblem(sample: ClusterSample, samples: readonly ClusterSample[]): string | undefined {
  const { writes } = sample;
  const lag = getMaxRaftIndex(sample) - (writes?.index ?? getMaxRaftIndex(sample));
  if (lag > maxWalLagEntries) return `the local WAL lags the cluster by ${lag} entries`;
  // A member that responds could just be pausing, so its WAL must be stalled for the whole window.
  const owner = sample.members.find(({ id }) => id === writes?.memberId);
  const isDown = owner !== undefined && !hasResponded(owner);
  if (isWalStalled(isDown ? samples.slice(-2) : samples))
    return 'the local WAL has no new entries: its member is down or cut off';
  return samples.some((past) => past.writes?.isEstimate) ? writeEstimateNote : undefined;
}

const getMaxRaftIndex = (sample: ClusterSample) => Number(findHighestStatus(sample, 'raftIndex')?.raftIndex ?? 0n);

/** Whether the WAL index is the same in all samples, although the cluster was already ahead in the previous one. */
function isWalStalled(samples: readonly ClusterSample[]): boolean {
  const [before, last] = samples.slice(-2);
  const index = last?.writes?.index;
  if (before === undefined || index === undefined) return false;
  return samples.every(({ writes }) => writes?.index === index) && getMaxRaftIndex(before) > index;
}

/** The heaviest namespaces and keys that are listed for a writer. */
const maxListed = { namespaces: 200, keys: 100 };

type Totals = { writes: number; deletes: number; bytes: number };
type WriterRow = Totals & {
  readonly sample: WriterSample;
  owner: string | undefined;
  readonly namespaces: Map<string, Totals>;
  readonly samples: WriterSample[];
  knownKeyWrites: number;
  nowPerSecond: number;
  /** The highest object count in any one sample, and the count in the sample being added. */
  objects: number;
  sampleObjects: number;
};

const createTotals = (): Totals => ({ writes: 0, deletes: 0, bytes: 0 });

function addWrites(to: Totals, { puts, deletes, bytes }: WriteCount) {
  to.writes += puts + deletes;
  to.deletes += deletes;
  to.bytes += bytes;
}

/** Sums consecutive samples, oldest first. There is one row per writer and resource, across all namespaces. */
export function sumWrites(samples: readonly WritesSample[]): Omit<WritesView, 'memberId' | 'problem'> {
  const rows = new Map<string, WriterRow>();
  const [others, total] = [createTotals(), createTotals()];
  let seconds = 0;
  const last = samples.at(-1);
  for (const sample of samples) {
    seconds += sample.seconds;
    addWrites(others, sample.others);
    addWrites(total, sample.others);
    for (const row of rows.values()) row.sampleObjects = 0;
    for (const writer of sample.writers) {
      addWrites(total, writer);
      const row = getOrAddRow(rows, writer);
      addWrites(row, writer);
      addDetails(row, writer);
      if (sample === last) row.nowPerSecond += (writer.puts + writer.deletes) / Math.max(1e-3, last.seconds);
    }
  }
  const isEstimate = samples.some((sample) => sample.isEstimate);
  const writers = [...rows.values()]
    .sort((a, b) => weighWrites(b.writes, b.bytes) - weighWrites(a.writes, a.bytes))
    .map((row) => toWriterView(row, seconds, total.writes, isEstimate));
  return { seconds, writers, others: toRates(others, seconds), total: toRates(total, seconds) };
}

function getOrAddRow(rows: Map<string, WriterRow>, writer: WriterSample): WriterRow {
  const id = `${writer.resource}\n${writer.writer ?? ''}`;
  return rows.getOrInsertComputed(id, () => ({
    sample: writer,
    owner: writer.owner,
    ...createTotals(),
    namespaces: new Map(),
    samples: [],
    knownKeyWrites: 0,
    nowPerSecond: 0,
    objects: 0,
    sampleObjects: 0,
  }));
}

function addDetails(row: WriterRow, writer: WriterSample) {
  const { namespaces } = row;
  const { namespace } = writer;
  row.owner = findCommonOwner(row.owner, writer.owner);
  row.sampleObjects += writer.objects;
  row.objects = Math.max(row.objects, row.sampleObjects);
  row.samples.push(writer);
  row.knownKeyWrites += sumBy(writer.keys, ({ writes }) => writes);
  if (namespace !== undefined) addWrites(namespaces.getOrInsertComputed(namespace, createTotals), writer);
}

function toWriterView(row: WriterRow, seconds: number, totalWrites: number, isEstimate: boolean): WriterView {
  const { sample, owner, namespaces, samples, nowPerSecond, objects, knownKeyWrites, ...count } = row;
  const listKeys = memoizeOnce(() => sumKeys(samples, seconds));
  const names = sortByWrites(namespaces).map(([name]) => name);
  const listed = names.slice(0, maxListed.namespaces);
  return {
    resource: sample.resource,
    publicResource: sample.publicResource,
    // These records have no field manager, and only API servers write them.
    writer: sample.writer ?? (sample.resource === 'masterleases' ? 'kube-apiserver' : undefined),
    owner,
    ...toRates(count, seconds),
    namespaces: listed.length < names.length ? [...new Set([...listed, otherNamespaces])] : listed,
    share: totalWrites === 0 ? 0 : count.writes / totalWrites,
    nowPerSecond,
    objects,
    exact: !isEstimate && knownKeyWrites === count.writes,
    // Few outputs show the keys.
    get keys() {
      return listKeys();
    },
    ...(isEstimate && { isEstimate }),
  };
}

function sumKeys(samples: readonly WriterSample[], seconds: number): readonly KeyRates[] {
  const totals = new Map<string, Totals>();
  for (const { key, writes, bytes } of samples.flatMap(({ keys }) => keys))
    addWrites(totals.getOrInsertComputed(key, createTotals), { puts: writes, deletes: 0, bytes });
  return sortByWrites(totals)
    .slice(0, maxListed.keys)
    .map(([key, count]): KeyRates => {
      const { writesPerSecond, bytesPerSecond } = toRates(count, seconds);
      return { key, writesPerSecond, bytesPerSecond };
    });
}

const sortByWrites = (counts: ReadonlyMap<string, Totals>) =>
  [...counts].sort(([, a], [, b]) => b.writes - a.writes || b.bytes - a.bytes);

function toRates({ writes, deletes, bytes }: Totals, seconds: number): WriteRates {
  const perSecond = (count: number) => (seconds > 0 ? count / seconds : 0);
  return { writesPerSecond: perSecond(writes), deletesPerSecond: perSecond(deletes), bytesPerSecond: perSecond(bytes) };
}

/** Ignores the configured window. Returns undefined if no WAL is read. */
export function deriveRecentWrites(moment: Moment): WritesView | undefined {
  const writes = deriveWrites(moment, recentWritesSeconds);
  return writes !== undefined && writes.seconds > 0 ? writes : undefined;
}

/** A writer is named only if it accounts for this share of the writes or bytes. */
export const minWriterShare = 0.4;
/** Below this write weight, even a sole writer does not make a cluster busy. */
const minWriterWeight = 10;

/** Returns the writer that dominates by writes or bytes, or undefined if none does or the load is low. */
export function findMainWriter(moment: Moment): WriterView | undefined {
  const writes = deriveRecentWrites(moment);
  const [first] = writes?.writers ?? [];
  if (writes === undefined || first === undefined || writes.isRejected) return undefined;
  if (weighWrites(first.writesPerSecond, first.bytesPerSecond) < minWriterWeight) return undefined;
  const byteShare = first.bytesPerSecond / Math.max(1, writes.total.bytesPerSecond);
  return Math.max(first.share, byteShare) >= minWriterShare ? first : undefined;
}

/** "label-sync writes configmaps in ci at 40/s" */
export const describeWriter = (writer: WriterView): string =>
  `${writer.writer ?? 'an unknown client'} writes ${describeWriteTarget(writer)} at ${writer.isEstimate ? 'about ' : ''}${formatPerSecond(writer.writesPerSecond)}`;

/** "81% of all writes, 13M/min" */
export const formatWriterShare = ({ share, bytesPerSecond }: WriterView): string =>
  `${formatRatio(share)} of all writes, ${formatBytes(bytesPerSecond * 60)}/min`;
