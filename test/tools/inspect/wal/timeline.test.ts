import { expect, test } from 'vitest';
import { createWriteHistogram } from '../../../../src/tools/inspect/wal/read-wal.ts';

const minute = 60;
const start = 1_766_000_040;

/** Builds an entry that puts one object. Without `changedAt`, it models a client other than Kubernetes. */
const makeEntry = (index: number, changedAt?: number, resource = 'pods', bytes = 100) => ({
  ...{ index, term: 1, kind: 'put', bytes },
  writes: [{ kind: 'put' as const, key: 'k', resource, bytes, writer: 'kubelet', changedAt }],
});

test('dates entries by their objects, falling back to the previous timestamp', () => {
  const timeline = createWriteHistogram();
  timeline.add(makeEntry(1));
  timeline.add(makeEntry(2, start));
  timeline.add(makeEntry(3, undefined, 'pods'));
  timeline.add(makeEntry(4, start + minute, 'configmaps', 900));
  // This object has an old timestamp but is written now.
  timeline.add(makeEntry(5, start - 9 * minute));
  const spans = timeline.spans();
  expect(spans.map(({ entries, bytes, mostly }) => [entries, bytes, mostly?.resource])).toEqual([
    [2, 200, 'pods'],
    [2, 1000, 'configmaps'],
  ]);
  expect(spans[0]?.from).toBeLessThanOrEqual(start * 1000);
  expect(spans[0]?.to).toBe(spans[1]?.from);
});

test('summarizes a long period in at most 12 spans without loss', () => {
  const timeline = createWriteHistogram();
  for (let at = 0; at < 5000; at += 1) timeline.add(makeEntry(at, start + at * 5 * minute));
  const spans = timeline.spans();
  expect(spans.length).toBeGreaterThan(5);
  expect(spans.length).toBeLessThanOrEqual(12);
  expect(spans.reduce((sum, { entries }) => sum + entries, 0)).toBe(5000);
});

test('reports no times without Kubernetes objects', () => {
  const timeline = createWriteHistogram();
  timeline.add(makeEntry(1));
  expect(timeline.spans()).toEqual([]);
});

test('names the top resource of a span, even if it comes after many others', () => {
  const timeline = createWriteHistogram();
  for (let at = 0; at < 1200; at += 1) timeline.add(makeEntry(at, start, `kind-${at}`));
  for (let at = 0; at < 20; at += 1) timeline.add(makeEntry(1200 + at, start, 'events', 50));
  expect(timeline.spans()[0]?.mostly?.resource).toBe('events');
});
