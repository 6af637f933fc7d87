import { sum, sumBy } from '../../util/math.ts';
import { hasResponded } from '../sample/access.ts';
import type { ClusterSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import { roundTripFamily } from './first-round-trip.ts';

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
