import { createHash } from 'node:crypto';
import { sum } from '../../src/util/math.ts';

// Models of production disks. They drive real members (delay-fsync.ts), recordings and synthetic samples.

/** The bounds of etcd's disk histograms, in seconds. */
export const diskBounds = [...Array.from({ length: 14 }, (_, index) => 2 ** index / 1000), Infinity];

/** Fsyncs per million in each bucket. The operators of two long-running members published these histograms. */
const histograms = {
  // etcd-io/etcd issue 9407: median 4.7 ms, p99 15 ms.
  good: [0, 0, 405_400, 569_507, 17_425, 1394, 512, 251, 4906, 304, 260, 32, 6, 1, 1],
  // A metrics page in a public repository: median 3.6 ms, p99 118 ms.
  shared: [0, 50_833, 554_487, 240_096, 108_916, 23_112, 7308, 6222, 7595, 1133, 250, 40, 9, 1, 0],
};

export const fieldDisks = ['good', 'shared', 'good-bursts', 'shared-bursts'] as const;
export type FieldDisk = (typeof fieldDisks)[number];

/** The tail is 32 to 512 ms. Longer stalls are faults, so they occur only in a member's past. */
const tail = { from: diskBounds.indexOf(0.064), to: diskBounds.indexOf(0.512) };
/** The lengths of bursts are geometric. Their mean is an assumption, because histograms do not show it. */
const meanBurstLength = 6;

const getFieldHistogram = (disk: FieldDisk): readonly number[] =>
  histograms[disk.startsWith('good') ? 'good' : 'shared'];

export const findDiskBucket = (seconds: number): number => diskBounds.findIndex((bound) => seconds <= bound);

/** Returns a function that gives the duration of each next fsync in seconds. Bursts keep the histogram as it is. */
export function createFieldDisk(disk: FieldDisk, seed: string): () => number {
  const random = createRandom(seed);
  const counts = getFieldHistogram(disk);
  const tailShare = sum(counts.slice(tail.from, tail.to + 1)) / 1e6;
  const stay = disk.endsWith('bursts') ? 1 - 1 / meanBurstLength : tailShare;
  const enter = (tailShare * (1 - stay)) / (1 - tailShare);
  let isInTail = false;
  return () => {
    isInTail = random() < (isInTail ? stay : enter);
    const [from, to] = isInTail ? [tail.from, tail.to] : [0, tail.from - 1];
    let rank = random() * sum(counts.slice(from, to + 1));
    let bucket = from;
    for (; bucket < to && rank >= (counts[bucket] ?? 0); bucket += 1) rank -= counts[bucket] ?? 0;
    return (diskBounds[bucket] ?? 0) * (0.55 + 0.3 * random());
  };
}

/** A linear congruential generator, because hours of fsyncs need millions of draws. */
function createRandom(seed: string): () => number {
  let state = createHash('sha256').update(seed).digest().readUInt32BE();
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}
