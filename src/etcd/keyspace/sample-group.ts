import { sum, sumBy } from '../../util/math.ts';
import { getNextKey, getPrefixEnd, toPrefixRange, unboundedKey } from '../transport/grpc/key-ranges.ts';
import type { KeyRange } from '../transport/grpc/rpcs.ts';
import type { NamespaceCount } from './count-namespaces.ts';
import type { FetchKeys, KeyGroup } from './find-groups.ts';

/** The default of --max-request-bytes. Members do not report their actual setting. */
export const requestLimitBytes = 1.5 * 2 ** 20;

/** An estimate of the size of a group's current keys and values. */
export type GroupSample = {
  readonly bytes: number;
  /** The 95% margin of the sampling noise. It is no bound, because it cannot account for outliers that were missed. */
  readonly error: number;
};

/** A range with `count` objects. `batches` has the sampled sizes, one array per read. */
export type RangeSample = {
  readonly count: number;
  readonly batches: readonly (readonly number[])[];
  /** A range that was chosen for its size does not represent the unsampled ranges. */
  readonly isLarge: boolean;
};

type SampledSizes = Pick<RangeSample, 'count' | 'batches'>;

const maxRanges = 12;
/** The member must send these values, so it is better to read few objects at many points. */
const objectsPerPoint = 2;
const minPointsPerRange = 4;

/** The alphabets of object names, from which sampling points are built. */
const digits = '0123456789';
const characters = `${digits}abcdefghijklmnopqrstuvwxyz`;
const afterDigits = Buffer.from(':');
const slash = '/'.charCodeAt(0);

/** Estimates a group's size from about `points` sampling points across several namespaces. */
export async function sampleGroup(
  fetchKeys: FetchKeys,
  group: KeyGroup,
  namespaces: readonly NamespaceCount[],
  points: number,
): Promise<GroupSample> {
  const ranges = pickRanges(group, namespaces);
  const jumps = Math.max(minPointsPerRange, Math.floor(points / ranges.length)) - 1;
  const samples: RangeSample[] = [];
  for (const [seed, range] of ranges.entries()) {
    const sizes = await readSizes(fetchKeys, range, { limit: objectsPerPoint, jumps, seed });
    samples.push({ ...sizes, isLarge: seed < maxRanges / 2 });
  }
  return estimateGroupSize(samples, group.count);
}

function pickRanges({ prefix, ranges }: KeyGroup, namespaces: readonly NamespaceCount[]): KeyGroup['ranges'] {
  if (prefix === undefined || namespaces.length < 2) return ranges.slice(0, maxRanges);
  return pickSpread(namespaces).map(({ namespace }) => toPrefixRange(`${prefix}${namespace}/`));
}

/** Picks the largest parts and an even selection of the rest. */
export function pickSpread<Part extends { readonly count: number }>(parts: readonly Part[]): Part[] {
  const sorted = parts.toSorted((a, b) => b.count - a.count);
  const step = Math.max(1, Math.ceil((sorted.length - maxRanges / 2) / (maxRanges / 2)));
  const chosen = sorted.filter((_, index) => index < maxRanges / 2 || (index - maxRanges / 2) % step === 0);
  return chosen.slice(0, maxRanges);
}

/**
 * Reads `limit` sizes at the start of a range and at `jumps` other points, because objects with adjacent names are
 * often similar. `seed` varies the points.
 */
async function readSizes(
  fetchKeys: FetchKeys,
  { key, end }: KeyRange,
  { limit, jumps, seed }: { readonly limit: number; readonly jumps: number; readonly seed: number },
): Promise<SampledSizes> {
  const batches: number[][] = [];
  let next = key;
  const read = async (from: Uint8Array) => {
    const response = await fetchKeys({ key: from, end, limit, want: 'values' });
    const last = response.keys.at(-1);
    if (last !== undefined) next = getNextKey(last.key);
    if (response.keys.length > 0) batches.push(response.keys.map((entry) => entry.key.length + entry.valueBytes));
    return response;
  };

  const { count, keys } = await read(key);
  const [first, last] = [keys[0]?.key, keys.at(-1)?.key];
  if (first === undefined || last === undefined || count <= keys.length || end === unboundedKey)
    return { count, batches };
  const shared = findCommonPrefix(first, last);
  const namespace = first.subarray(0, first.lastIndexOf(slash) + 1);
  const prefix = (await findDominantPrefix(fetchKeys, count, [shared, namespace])) ?? toPrefix(end);
  const nonNumeric = await fetchKeys({ key: Buffer.concat([prefix, afterDigits]), end, limit: 0, want: 'count' });
  for (const point of spreadPoints(prefix, nonNumeric.count > count / 10 ? characters : digits, jumps, seed))
    if (Buffer.compare(point, next) > 0 && Buffer.compare(point, end) < 0) await read(point);
  // The first objects are often the oldest and differ in size, so they would skew a small sample.
  return { count, batches: batches.length > 2 && batches.length < 6 ? batches.slice(1) : batches };
}

/** Returns the first prefix that most keys share, such as `web-` for `web-1` and `web-2`. */
async function findDominantPrefix(fetchKeys: FetchKeys, count: number, prefixes: readonly Uint8Array[]) {
  for (const prefix of prefixes.filter(({ length }) => length > 0)) {
    const response = await fetchKeys({ key: prefix, end: getPrefixEnd(prefix), limit: 0, want: 'count' });
    if (response.count > count / 2) return prefix;
  }
  return undefined;
}

/** Spreads the points evenly over the characters that can follow the prefix. */
function spreadPoints(prefix: Uint8Array, alphabet: string, count: number, seed: number): Uint8Array[] {
  const shift = (seed * 0.382) % 1;
  return Array.from({ length: count }, (_, index) => {
    const position = ((index + shift) / count) * alphabet.length;
    // Without two more digits, the points would hit only short numbers such as `3` and `30`.
    const suffix = String(Math.floor((position % 1) * 100)).padStart(2, '0');
    return Buffer.concat([prefix, Buffer.from(alphabet.charAt(Math.floor(position)) + suffix)]);
  });
}

function findCommonPrefix(a: Uint8Array, b: Uint8Array): Uint8Array {
  const mismatch = a.findIndex((byte, index) => byte !== b[index]);
  return mismatch < 0 ? a : a.subarray(0, mismatch);
}

/** Recovers a prefix from the end of its range. */
function toPrefix(end: Uint8Array): Uint8Array {
  const prefix = Buffer.from(end);
  prefix.writeUInt8(Math.max(0, (end.at(-1) ?? 0) - 1), end.length - 1);
  return prefix;
}

/**
 * Estimates the total size with a 95% margin of error. Sizes differ between namespaces, so each range uses its own
 * mean. Objects outside the sampled ranges use the mean of the representative ranges. Adjacent objects tend to be
 * similar, so each read counts as one observation.
 */
export function estimateGroupSize(sampled: readonly RangeSample[], count: number): GroupSample {
  const ranges = sampled.filter(({ batches }) => batches.length > 0);
  if (ranges.length === 0) return { bytes: 0, error: 0 };
  const { pooledVariance, freedom } = poolVariance(ranges);
  let [bytes, variance, covered] = [0, 0, 0];
  for (const { batches, count: inRange } of ranges) {
    const sizes = batches.flat();
    bytes += average(sizes) * inRange;
    covered += inRange;
    if (sizes.length < inRange)
      variance += (inRange ** 2 * pooledVariance * (1 - sizes.length / inRange)) / batches.length;
  }
  const rest = count - covered;
  const error = approximateT(freedom) * Math.sqrt(variance);
  if (rest <= 0) return { bytes, error };
  const typical = ranges.filter(({ isLarge }) => !isLarge);
  const means = (typical.length > 0 ? typical : ranges).map(({ batches }) => average(batches.flat()));
  const varianceOfMean =
    (means.length > 1 ? sumSquaredDeviations(means) / (means.length - 1) : pooledVariance) / means.length;
  const restError = approximateT(means.length - 1) * rest * Math.sqrt(varianceOfMean);
  return { bytes: bytes + rest * average(means), error: Math.hypot(error, restError) };
}

/** The 95% critical value of Student's t-distribution, accurate to 3% from two degrees of freedom. */
const approximateT = (freedom: number): number => 1.96 + 2.4 / Math.max(2, freedom) + 4.2 / Math.max(2, freedom) ** 2;

const average = (values: readonly number[]): number => sum(values) / values.length;

const sumSquaredDeviations = (values: readonly number[]): number => {
  const mean = average(values);
  return sumBy(values, (value) => (value - mean) ** 2);
};

/** Each range has only a few reads, so the variance is pooled over all ranges. */
function poolVariance(ranges: readonly RangeSample[]): { readonly pooledVariance: number; readonly freedom: number } {
  const hasSeveralReads = ranges.some(({ batches }) => batches.length > 1);
  // With only one read per range, the individual objects have to serve as observations.
  const observations = ranges.map(({ batches }) => (hasSeveralReads ? batches.map(average) : batches.flat()));
  const freedom = sumBy(observations, ({ length }) => length - 1);
  return { pooledVariance: sumBy(observations, sumSquaredDeviations) / Math.max(1, freedom), freedom };
}
