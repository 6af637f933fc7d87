import type { ClusterSample } from '../../sample/sample.ts';
import { type PackedBlock, packBlock, unpackValue } from './sample-codec.ts';

export type StoredSample<T = ClusterSample> = {
  /** Undefined while the sample exists only in packed form. */
  sample: T | undefined;
  block: PackedBlock<T> | undefined;
  index: number;
  /** How many samples had been added when this one was last read. */
  readAt: number;
};

/** One sample of each block stays an object, as the base of the others. */
const blockSize = 64;
/** At least this many samples stay unpacked, because most windows are a minute or two long. */
const recentSamples = 64;
/** An unpacked sample is released when nothing has read it during this many additions. */
const idleSamples = 8;

/**
 * Keeps recent samples as objects and packs older ones into typed arrays. An old sample is unpacked
 * when it is read and stays unpacked while it is in use, so a search that repeats on each poll pays only once.
 * It also stores other values that change a little with each sample.
 */
export class SampleStore<T extends object = ClusterSample> {
  #added = 0;
  readonly #recent: StoredSample<T>[] = [];
  #unpacked: StoredSample<T>[] = [];

  add(sample: T): StoredSample<T> {
    this.#added += 1;
    const stored: StoredSample<T> = { sample, block: undefined, index: 0, readAt: this.#added };
    this.#recent.push(stored);
    if (this.#recent.length === recentSamples + blockSize) this.#pack(this.#recent.splice(0, blockSize));
    if (this.#added % idleSamples === 0) this.release(idleSamples);
    return stored;
  }

  read(stored: StoredSample<T>): T {
    stored.readAt = this.#added;
    return stored.sample ?? this.#unpack(stored);
  }

  #unpack(stored: StoredSample<T>): T {
    stored.sample = unpackValue(stored.block as PackedBlock<T>, stored.index);
    this.#unpacked.push(stored);
    return stored.sample;
  }

  #pack(entries: readonly StoredSample<T>[]): void {
    const samples = entries.map(({ sample }) => sample as T);
    // The differences from the middle are the smallest.
    const block = packBlock(samples[blockSize / 2] as T, samples);
    entries.forEach((stored, index) => {
      stored.block = block;
      stored.index = index;
    });
    this.#unpacked.push(...entries);
  }

  /** Releases the unpacked samples that nothing has read during `maxIdle` additions, or all of them. */
  release(maxIdle = -1): void {
    this.#unpacked = this.#unpacked.filter((stored) => {
      if (this.#added - stored.readAt > maxIdle) stored.sample = undefined;
      return stored.sample !== undefined;
    });
  }
}
