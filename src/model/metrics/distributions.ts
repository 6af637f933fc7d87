import { sum, sumBy } from '../../util/math.ts';
import { getScrapeTime, hasRestartedBetween } from '../history/episodes/process-start.ts';
import { type BucketIncrease, computeBucketIncrease, type PagePair } from '../history/increase.ts';
import { hasResponded } from '../sample/access.ts';
import type { ClusterSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import { roundTripFamily } from './first-round-trip.ts';
import { addBuckets } from './quantile.ts';

/** The observations of a member's histogram over a window, and how many seconds of it the pages cover. */
export type HistogramWindow = { readonly buckets: BucketIncrease; readonly seconds: number };

/** The window ends at sample `end`. Returns undefined without two pages to compare. */
export function readHistogramWindow(
  samples: { readonly oldest: number; sampleAt(number: number): ClusterSample | undefined },
  memberId: string,
  family: string,
  windowSeconds: number,
  end: number,
): HistogramWindow | undefined {
  const getPage = (index: number) => {
    const sample = samples.sampleAt(index);
    const page = sample?.members.find(({ id }) => id === memberId)?.metrics;
    return sample && page && { page, at: getScrapeTime(sample, page) };
  };
  const last = getPage(end);
  if (!last) return undefined;
  let buckets: BucketIncrease | undefined;
  let to = last;
  for (let index = end - 1; index >= Math.max(0, samples.oldest); index--) {
    const from = getPage(index);
    // A relayed page appears in several samples.
    if (!from || (from.page.relay && from.page.mono === to.page.mono)) continue;
    // The window gets half a second of slack for poll jitter.
    const seconds = (last.page.mono - from.page.mono) / 1000;
    const isOnlyPair = last.page.relay !== undefined && to === last;
    if ((seconds > windowSeconds + 0.5 && !isOnlyPair) || from.page.mono >= to.page.mono) break;
    const restarted = hasRestartedBetween(from.page.set, to.page.set, from.at);
    const pair: PagePair = { from: from.page.set, to: to.page.set, restarted };
    const increase = computeBucketIncrease(pair, family);
    const total = increase && buckets ? addBuckets(buckets, increase) : increase;
    if (!total) break;
    buckets = total;
    to = from;
  }
  return buckets && { buckets, seconds: (last.page.mono - to.page.mono) / 1000 };
}

/** In seconds; `deviation` is the standard deviation. */
type Spread = { readonly min: number; readonly max: number; readonly deviation: number };

const spreadSeconds = 300;
const minRecords = 3;

/**
 * Returns the spread of the RTTs that etcd recorded in the five minutes up to a sample. etcd smooths them, so single
 * probes vary more. Returns undefined if either member was down, because etcd then records bogus values.
 */
export function measureRttSpread(
  samples: { sampleAt(sampleNumber: number): ClusterSample | undefined },
  sampleNumber: number,
  from: string,
  to: string,
): Spread | undefined {
  const where = { To: to };
  const end = samples.sampleAt(sampleNumber)?.mono ?? 0;
  const rtts: number[] = [];
  let later: { count: number; sum: number } | undefined;
  for (let index = sampleNumber; index >= 0; index--) {
    const sample = samples.sampleAt(index);
    if (sample === undefined || sample.mono > end || end - sample.mono > spreadSeconds * 1000) break;
    if (sample.members.some((member) => [from, to].includes(member.id) && !hasResponded(member))) return undefined;
    const set = sample.members.find(({ id }) => id === from)?.metrics?.set;
    const [count, sum] = ['count', 'sum'].map((part) => set && sumSeries(set, `${roundTripFamily}_${part}`, where));
    if (count === undefined || sum === undefined) continue;
    if (later !== undefined && later.count < count) break;
    if (later !== undefined && later.count > count) rtts.push((later.sum - sum) / (later.count - count));
    later = { count, sum };
  }
  if (rtts.length < minRecords) return undefined;
  return computeSpread(rtts);
}

function computeSpread(values: readonly number[]): Spread {
  const mean = sum(values) / values.length;
  const variance = sumBy(values, (value) => (value - mean) ** 2) / (values.length - 1);
  return { min: Math.min(...values), max: Math.max(...values), deviation: Math.sqrt(variance) };
}
