import { expect, test } from 'vitest';
import { sampleCluster } from '../../../../lab/samples/samples.ts';
import { readSamples } from '../../../../src/collector/recording/read-samples.ts';
import { HistoryColumn } from '../../../../src/model/history/store/column.ts';
import { SampleStore } from '../../../../src/model/history/store/sample-store.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';

test('real samples are read back unchanged after they were packed', async () => {
  const samples = await Array.fromAsync(readSamples('test/fixtures/recordings/maintenance/node-maintenance.ndjson.gz'));
  const store = new SampleStore();
  const stored = [...samples, ...samples].map((sample) => store.add(sample));
  expect(stored.filter(({ sample }) => sample === undefined).length).toBeGreaterThan(samples.length);
  for (const [index, sample] of samples.entries()) expect(store.read(stored[index] as never)).toEqual(sample);
});

test('an unpacked sample is kept while it is in use, and released afterwards', () => {
  const store = new SampleStore();
  const first = store.add(sampleCluster(0));
  const add = (count: number, afterEach = () => {}) => {
    for (let added = 0; added < count; added += 1, afterEach()) store.add(sampleCluster(added));
  };
  add(200);
  const unpacked = store.read(first);
  add(50, () => expect(store.read(first)).toBe(unpacked));
  add(20);
  expect(first.sample).toBeUndefined();
});

test('a stable cluster reads only a few old samples per poll, regardless of history length', () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const { read } = SampleStore.prototype;
  const touched = new Set();
  for (let number = 0; number < 1000; number += 1) monitor.push(sampleCluster(2 * number));
  SampleStore.prototype.read = function (stored) {
    if (stored.block) touched.add(stored);
    return read.call(this, stored);
  };
  try {
    monitor.push(sampleCluster(2000));
  } finally {
    SampleStore.prototype.read = read;
  }
  expect(touched.size).toBeGreaterThan(0);
  expect(touched.size).toBeLessThan(10);
});

test('a column computes each value once, and grows to the oldest sample that is read', () => {
  let computed = 0;
  const column = new HistoryColumn((number) => {
    computed += 1;
    return number % 7 === 0 ? undefined : number / 2;
  });
  const numbers = Array.from({ length: 500 }, (_, index) => 10_000 - index);
  const expected = numbers.map((number) => (number % 7 === 0 ? undefined : number / 2));
  expect(numbers.map((number) => column.at(number))).toEqual(expected);
  expect(numbers.map((number) => column.at(number))).toEqual(expected);
  expect(computed).toBe(500);
});
