import { expect, test } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../lab/cluster/connection.ts';
import { startTcpProxy } from '../../lab/inject/forward.ts';
import { hasFullMembers, setUpPolling } from './polling.ts';

/** The deadline leaves time for a second connection, even on a busy machine. */
const longDeadline = { intervalSeconds: 0.5, minDeadlineMs: 20_000 };
const { startTestPolling, open } = setUpPolling();

test('retries a stalled connection on a new one before completing the sample', async () => {
  const way = await startTcpProxy('http://127.0.0.1:9');
  open.push({ stop: way.close });
  const cluster = await startCluster({ extraArgs: [`--advertise-client-urls=${way.url}`] });
  open.push(cluster);
  way.retarget(cluster.endpoints[0] ?? '');
  const one = startTestPolling(toLabConnection(cluster, { endpoints: [way.url] }), longDeadline);
  await one.until('the member', hasFullMembers(1));
  for (const time of ['first', 'second']) {
    const before = one.samples.length;
    way.blackhole();
    await one.until(`three samples after the ${time} time`, () => one.samples.length >= before + 3);
    expect(one.samples.slice(before).every(hasFullMembers(1))).toBe(true);
  }
});
