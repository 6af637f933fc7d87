import type { NamespaceCount } from '../../../etcd/keyspace/count-namespaces.ts';
import type { FetchKeys, KeyGroup } from '../../../etcd/keyspace/find-groups.ts';
import { type GroupSample, requestLimitBytes, sampleGroup } from '../../../etcd/keyspace/sample-group.ts';
import { createProgress, type Progress } from '../../../system/progress.ts';
import { clamp, sumBy } from '../../../util/math.ts';
import type { BoundedSize } from './baseline.ts';
import { createReadTotals, fetchSizes, type LargeObject, type ReadTotals, readGroup } from './read-group.ts';

export type NamespacedGroup = KeyGroup & { readonly namespaces: readonly NamespaceCount[] };

/** `size` is undefined if the budget ran out before any of the group's objects was read. */
export type MeasuredGroup = NamespacedGroup & { readonly size?: GroupSize | undefined };

/** The size of a group's current keys and values. */
export type GroupSize = BoundedSize & {
  /** The distance from `bytes` to the farther bound. */
  readonly error: number;
  /** The number of objects read. */
  readonly read: number;
  readonly largest: LargeObject | undefined;
};

type Measurement = {
  readonly group: NamespacedGroup;
  readonly sample: GroupSample | undefined;
  readonly sampled: ReadTotals;
  readonly scanned: ReadTotals;
  isExact: boolean;
};

/** Budgets are checked before each read, so the last one can exceed them. */
const scanBudget = { bytes: 64 * 2 ** 20, keys: 50_000, ms: 10_000 };
const sampleBudget = { bytes: 32 * 2 ** 20, bytesPerGroup: 4 * 2 ** 20, groups: 80 };
/** Sampling points per group. The `topGroups` with the most keys get `many`. */
const points = { many: 24, few: 8, topGroups: 12 };
/** A smaller group costs no more to read than to sample. */
const minKeysToSample = 16;

/**
 * Samples the groups, which must be sorted by descending key count, then reads as many in full as the budget allows.
 * A sample says nothing about a few huge objects, so it gives only the estimate and never the bounds.
 */
export async function* measureGroups(
  fetchKeys: FetchKeys,
  groups: readonly NamespacedGroup[],
  fetchInUseBytes: () => Promise<number | undefined>,
  budget = scanBudget,
): AsyncGenerator<Progress, { readonly groups: readonly MeasuredGroup[]; readonly inUseBytes: number | undefined }> {
  const measurements = yield* sampleGroups(fetchKeys, groups);
  yield* scanGroups(fetchKeys, measurements, budget);
  const known = sumBy(measurements, getMinBytes);
  const reported = await fetchInUseBytes();
  // The figure lags behind the latest writes, and is no bound if more than that was read.
  const inUseBytes = reported !== undefined && reported > known ? reported : undefined;
  const unexplained = inUseBytes === undefined ? undefined : inUseBytes - known;
  return { groups: measurements.map((entry) => ({ ...entry.group, size: toSize(entry, unexplained) })), inUseBytes };
}

export const isExactSize = (size: BoundedSize | undefined): boolean =>
  size !== undefined && size.minBytes === size.maxBytes;

/** Whether the bounds rule out that another group is larger. */
export const isProvenLargest = (group: MeasuredGroup, groups: readonly MeasuredGroup[]): boolean =>
  groups.every((other) => other === group || (other.size && group.size && other.size.maxBytes <= group.size.minBytes));

async function* sampleGroups(fetchKeys: FetchKeys, groups: readonly NamespacedGroup[]) {
  const measurements: Measurement[] = [];
  let bytesLeft = sampleBudget.bytes;
  for (const [rank, group] of groups.entries()) {
    yield createProgress(rank, 2 * groups.length, group.resource);
    const sampled = createReadTotals();
    const fetchWithinBudget: FetchKeys = async (request) => {
      if (sampled.received >= Math.min(bytesLeft, sampleBudget.bytesPerGroup)) return { count: 0, keys: [] };
      return request.want === 'values' ? fetchSizes(fetchKeys, request, sampled) : fetchKeys(request);
    };
    const pointCount = rank < points.topGroups ? points.many : points.few;
    const shouldSample = rank < sampleBudget.groups && group.count >= minKeysToSample && bytesLeft > 0;
    const sample = shouldSample ? await sampleGroup(fetchWithinBudget, group, group.namespaces, pointCount) : undefined;
    bytesLeft -= sampled.received;
    measurements.push({ group, sample, sampled, scanned: createReadTotals(), isExact: false });
  }
  return measurements;
}

/** Reads the smallest groups first, so that one large group cannot use up the budget of the others. */
async function* scanGroups(fetchKeys: FetchKeys, measurements: readonly Measurement[], budget: typeof scanBudget) {
  const deadline = performance.now() + budget.ms;
  let { bytes: bytesLeft, keys: keysLeft } = budget;
  const queue = measurements.toSorted(
    (a, b) => (a.sample?.bytes ?? 0) - (b.sample?.bytes ?? 0) || a.group.count - b.group.count,
  );
  for (const [index, measurement] of queue.entries()) {
    const { group, scanned } = measurement;
    yield createProgress(queue.length + index, 2 * queue.length, group.resource);
    const usefulBytes = group.count <= keysLeft ? Number.POSITIVE_INFINITY : getBytesToProve(measurement, queue);
    const isComplete = await readGroup(fetchKeys, group, scanned, () => {
      const isSpent = scanned.received >= bytesLeft || scanned.keys > keysLeft || performance.now() > deadline;
      return isSpent || scanned.bytes > usefulBytes;
    });
    measurement.isExact = isComplete && !scanned.largest?.isLowerBound;
    bytesLeft -= scanned.received;
    keysLeft -= scanned.keys;
  }
}

/** A group with too many keys to finish is only worth reading as far as that proves it the largest. */
function getBytesToProve(measurement: Measurement, all: readonly Measurement[]): number {
  const others = all.filter((other) => other !== measurement);
  return others.every(({ isExact }) => isExact) ? Math.max(0, ...others.map(getMinBytes)) : 0;
}

/** The sample and the scan can overlap, so their bytes do not add up. */
const getMinBytes = ({ isExact, scanned, sampled }: Measurement): number =>
  isExact ? scanned.bytes : Math.max(scanned.bytes, sampled.bytes);

/** etcd does not compress, so the unread objects fit into the bytes in use that the others leave `unexplained`. */
function toSize(measurement: Measurement, unexplained: number | undefined): GroupSize | undefined {
  const { group, sample, sampled, scanned, isExact } = measurement;
  const minBytes = getMinBytes(measurement);
  if (isExact) {
    const { keys: read, largest } = scanned;
    return { bytes: minBytes, error: 0, minBytes, maxBytes: minBytes, read, largest, sample };
  }
  const [largest] = [scanned, sampled].flatMap((totals) => totals.largest ?? []).sort((a, b) => b.bytes - a.bytes);
  if (largest === undefined) return undefined;
  const unread = Math.max(0, group.count - scanned.keys);
  const maxBytes = minBytes + (unexplained ?? Math.max(1, unread) * Math.max(requestLimitBytes, largest.bytes));
  const average = sample ? sample.bytes / group.count : scanned.bytes / scanned.keys;
  const bytes = clamp(Math.round(scanned.bytes + unread * average), minBytes, maxBytes);
  const error = Math.max(bytes - minBytes, maxBytes - bytes);
  return { bytes, error, minBytes, maxBytes, read: Math.max(scanned.keys, sampled.keys), largest, sample };
}
