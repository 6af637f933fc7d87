import { expect, test } from 'vitest';
import { makeSample, makeWrites, startTimeMs } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { NodeSample } from '../../../src/model/sample/writes-sample.ts';

const makeCordonedNode = (name: string, cordonedAt?: number): NodeSample => ({ name, state: 'cordoned', cordonedAt });
const makeOpenNode = (name: string): NodeSample => ({ name, state: 'open' });

/** The node events in the event log, given the nodes of each sample. Samples are two seconds apart. */
function listNodeEvents(...written: readonly (readonly NodeSample[])[]): readonly string[] {
  const monitor = createMonitor({ windowSeconds: 60 });
  written.forEach((nodes, index) => {
    const sample = makeSample({ seconds: index * 2, members: { a: {}, b: {}, c: {} } });
    monitor.push({ ...sample, writes: makeWrites([], { nodes }) });
  });
  return (monitor.latest?.events ?? [])
    .toReversed()
    .map(({ text }) => text)
    .filter((text) => text.startsWith('node'));
}

test('reports a cordon and an uncordon seen while monitoring', () =>
  expect(listNodeEvents([makeOpenNode('w-01')], [makeCordonedNode('w-01')], [], [makeOpenNode('w-01')])).toEqual([
    'node w-01 cordoned',
    'node w-01 uncordoned',
  ]));

test('does not report a preexisting cordon, but reports its uncordon', () =>
  expect(
    listNodeEvents(
      [makeCordonedNode('w-01', startTimeMs - 3_600_000), makeCordonedNode('w-02')],
      [],
      [makeOpenNode('w-01')],
    ),
  ).toEqual(['node w-01 uncordoned']));

test('reports a preexisting cordon that the node object dates as recent', () =>
  expect(listNodeEvents([], [makeCordonedNode('w-01', startTimeMs)])).toEqual(['node w-01 cordoned']));
