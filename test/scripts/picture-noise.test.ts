import { expect, test } from 'vitest';
import { parseGalleryOptions } from '../../scripts/gallery/options.ts';
import { findNoise } from '../../scripts/picture/noise.ts';
import type { TimelineEntry } from '../../src/model/view/timeline-entry.ts';

test.each<[string, Partial<TimelineEntry>, number]>([
  ['the staged problem', { cause: 'slow-disk' }, 0],
  ['a rollout', { kind: 'load', at: 0 }, 0],
  ['the same problem before it was staged', { cause: 'slow-disk', at: 0 }, 1],
  ['another problem', { cause: 'slow-network' }, 1],
  ['an alert without a cause', {}, 1],
])('a picture that shows %s', (_, changes, flaws) => {
  const entry = { id: 'a', kind: 'incident', at: 20, severity: 'warning', text: '', short: '', events: [] } as const;
  const view = { timeline: [{ ...entry, ...changes }] };
  expect(findNoise(view, { cause: 'slow-disk', healthyAt: 10 })).toHaveLength(flaws);
});

test('the gallery has a recording of every fault, and draws four sizes in both themes', () => {
  const { faults, recordings, looks } = parseGalleryOptions(['--replay', '--out', 'pictures']);
  expect(faults).toEqual([]);
  expect(recordings.length).toBeGreaterThan(10);
  expect(looks).toHaveLength(8);
  expect(() => parseGalleryOptions(['nothing', '--replay', '--out', 'pictures'])).toThrow('no recording is named');
});
