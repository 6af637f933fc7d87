import { expect, test } from 'vitest';
import { makeSample } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';

test('a write burst that outlasts the preceding quiet period does not become the baseline', () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const textBySecond = new Map<number, string | undefined>();
  let revision = 1000;
  for (let seconds = 0; seconds <= 320; seconds += 2) {
    revision += seconds > 40 && seconds <= 300 ? 200 : 10;
    const status = { revision: BigInt(revision) };
    monitor.push(makeSample({ seconds, members: { a: { status }, b: { status }, c: { status } } }));
    textBySecond.set(seconds, monitor.latest?.causes.find(({ cause }) => cause === 'write-burst')?.headline);
  }
  expect(textBySecond.get(40)).toBeUndefined();
  for (const seconds of [60, 100, 300])
    expect(textBySecond.get(seconds)).toMatch(/100\/s \(20x the usual rate\) since /);
  expect(textBySecond.get(320)).toBeUndefined();
});
