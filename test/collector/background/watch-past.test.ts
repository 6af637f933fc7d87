import { expect, test } from 'vitest';
import { sampleCluster } from '../../../lab/samples/samples.ts';
import { watchPast } from '../../../src/collector/background/watch-past.ts';
import type { LocalConnection } from '../../../src/etcd/wal/local-connection.ts';

test('a read that times out stays pending, and is tried three times', async () => {
  const watcher = watchPast(async () => [], {} as LocalConnection);
  const sample = sampleCluster(0);
  const states = [];
  while (watcher.observe(sample)) {
    expect(watcher.isPending?.()).toBe(true);
    await watcher.run(sample, AbortSignal.abort());
    states.push([watcher.isPending?.(), watcher.report(sample)]);
  }
  expect(states).toEqual([
    [true, undefined],
    [true, undefined],
    [false, { past: {} }],
  ]);
});
