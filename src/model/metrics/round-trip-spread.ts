import { answered } from '../sample/access.ts';
import type { ClusterSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';
import { roundTripFamily } from './evaluate-round-trip.ts';

/** In seconds; `deviation` is the standard deviation. */
type Spread = { readonly least: number; readonly most: number; readonly deviation: number };

const spreadSeconds = 300;
const leastRecords = 3;

/**
 * How much the round trips from a member to a peer differ, by what etcd recorded in the five minutes up to sample `number`. It smooths them first, so
 * single ones differ more. Undefined when one of the two was away in that time: what etcd records then are no round trips.
 */
export function roundTripSpread(
  samples: { sampleAt(number: number): ClusterSample | undefined },
  number: number,
  from: string,
  to: string,
): Spread | undefined {
  const where = { To: to };
  const end = samples.sampleAt(number)?.mono ?? 0;
  const records: number[] = [];
  let later: { count: number; sum: number } | undefined;
  for (let at = number; at >= 0; at--) {
    const sample = samples.sampleAt(at);
    if (sample === undefined || sample.mono > end || end - sample.mono > spreadSeconds * 1000) break;
    if (sample.members.some((one) => [from, to].includes(one.id) && !answered(one))) return undefined;
    const set = sample.members.find(({ id }) => id === from)?.metrics?.set;
    const [count, sum] = ['count', 'sum'].map((part) => set && total(set, `${roundTripFamily}_${part}`, where));
    if (count === undefined || sum === undefined) continue;
    if (later !== undefined && later.count < count) break;
    if (later !== undefined && later.count > count) records.push((later.sum - sum) / (later.count - count));
    later = { count, sum };
  }
  if (records.length < leastRecords) return undefined;
  const mean = records.reduce((all, seconds) => all + seconds) / records.length;
  const squares = records.reduce((all, seconds) => all + (seconds - mean) ** 2, 0);
  return {
    least: Math.min(...records),
    most: Math.max(...records),
    deviation: Math.sqrt(squares / (records.length - 1)),
  };
}
