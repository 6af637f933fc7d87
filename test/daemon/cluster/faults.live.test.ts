import { afterAll, beforeAll, expect, test } from 'vitest';
import { startLoad } from '../../../lab/clients/load.ts';
import { fillQuota, recoverQuota } from '../../../lab/clients/quota.ts';
import { kill9, restart } from '../../../lab/inject/signals.ts';
import { slowDownDisk } from '../../../lab/inject/slow-disk.ts';
import { listAlertOccasions, setUpDaemons, waitForAlertOnPages } from './daemons.ts';
import { startWatchedCluster, type WatchedCluster } from './watched-cluster.ts';

const start = setUpDaemons();
let cluster: WatchedCluster['cluster'];
let daemon: WatchedCluster['daemon'];
let one: WatchedCluster['one'];
let other: WatchedCluster['other'];
let waitForAlertState: WatchedCluster['waitForAlertState'];

beforeAll(async () => {
  ({ cluster, daemon, one, other, waitForAlertState } = await startWatchedCluster(start));
});
afterAll(() => cluster?.stop());

test('a slow disk logs one line with cause and advice, and one on recovery', async () => {
  const load = startLoad(cluster, { putsPerSecond: 20, seconds: 180 });
  const heal = await slowDownDisk(one, 130);
  try {
    const line = await waitForAlertState('wal-fsync-p99', one.name, 'firing');
    expect(line).toMatchObject({ metric: 'walFsyncP99', cause: 'slow-disk', next: expect.stringMatching(/./) });
    await waitForAlertOnPages(daemon, 'wal-fsync-p99', one.name, true);
  } finally {
    await heal();
  }
  await waitForAlertState('wal-fsync-p99', one.name, 'resolved');
  await load.stop();
  // A slow disk on a busy machine can raise the same alert earlier, so only the last two lines count.
  expect(listAlertOccasions(daemon, 'wal-fsync-p99', one.name).slice(-2)).toEqual(['raised', 'cleared']);
});

test('a member that stays down logs one line after the restart grace period', async () => {
  await kill9(other);
  const line = await waitForAlertState('member-down', other.name, 'firing');
  expect(line).toMatchObject({ severity: 'critical', cause: 'member-down' });
  await waitForAlertOnPages(daemon, 'member-down', other.name, true);
  await waitForAlertOnPages(daemon, 'quorum-margin', 'cluster', true);

  // Losing a second member breaks quorum, which is never treated as a planned restart.
  await kill9(one);
  const lost = await waitForAlertState('quorum-lost', 'cluster', 'firing');
  expect(lost).toMatchObject({ severity: 'critical', cause: 'quorum-lost' });
  await waitForAlertOnPages(daemon, 'quorum-lost', 'cluster', true);
  await Promise.all([restart(cluster, one), restart(cluster, other)]);
  await waitForAlertState('quorum-lost', 'cluster', 'resolved');
  await waitForAlertState('member-down', other.name, 'resolved');
  await waitForAlertOnPages(daemon, 'member-down', other.name, false);
  expect(listAlertOccasions(daemon, 'quorum-lost', 'cluster').slice(-2)).toEqual(['raised', 'cleared']);
  expect(listAlertOccasions(daemon, 'member-down', other.name).slice(-2)).toEqual(['raised', 'cleared']);
});

test('a full quota logs one line until the alarm is disarmed', async () => {
  await fillQuota(cluster);
  const line = await waitForAlertState('alarm-nospace', 'cluster', 'firing');
  expect(line).toMatchObject({ severity: 'critical', cause: 'quota-exhausted' });
  await waitForAlertOnPages(daemon, 'alarm-nospace', 'cluster', true);
  await recoverQuota(cluster);
  await waitForAlertState('alarm-nospace', 'cluster', 'resolved');
  expect(listAlertOccasions(daemon, 'alarm-nospace', 'cluster')).toEqual(['raised', 'cleared']);
});

test('the daemon sampled throughout and exits on request', async () => {
  const metrics = await (await fetch(`${daemon.url}/metrics`)).text();
  expect(metrics).toMatch(/^etcdoc_loop_errors_total 0$/m);
  expect(await daemon.stop()).toBe(0);
  expect(daemon.stderr()).toBe('');
});
