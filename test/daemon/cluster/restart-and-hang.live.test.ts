import { afterAll, beforeAll, expect, test } from 'vitest';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { kill9, pause, restart, resume } from '../../../lab/inject/signals.ts';
import { eventually } from '../../../lab/wait.ts';
import { listAlertOccasions, setUpDaemons, waitForAlertOnPages, waitForSamples } from './daemons.ts';
import { startWatchedCluster, type WatchedCluster } from './watched-cluster.ts';

const start = setUpDaemons();
let cluster: WatchedCluster['cluster'];
let daemon: WatchedCluster['daemon'];
let one: WatchedCluster['one'];
let waitForAlertState: WatchedCluster['waitForAlertState'];

beforeAll(async () => {
  ({ cluster, daemon, one, waitForAlertState } = await startWatchedCluster(start));
});
afterAll(() => cluster?.stop());

/** The alert lines so far, except those that the disk of a busy machine causes. */
const listAlerts = () => daemon.lines.filter(({ msg, check }) => msg === 'ETCD_ALERT' && check !== 'wal-fsync-p99');

/** Whether the daemon's last sample has an answer from the member. */
async function isUp({ name }: LabMember): Promise<boolean> {
  const metrics = await (await fetch(`${daemon.url}/metrics`)).text();
  const value = new RegExp(`^etcdoc_up\\{.*"${name}".*\\} (\\d)$`, 'm').exec(metrics)?.[1];
  return (value ?? expect.fail(`no etcdoc_up for ${name}`)) === '1';
}

test('a healthy cluster gives a heartbeat and no alert', async () => {
  await daemon.until('the heartbeat', ({ msg }) => msg === 'ETCD_HEARTBEAT');
  await waitForSamples(daemon, 3);
  expect(listAlerts()).toEqual([]);
  await waitForAlertOnPages(daemon, 'member-down', one.name, false);
});

test('a quick restart of a member gives no alert', async () => {
  await kill9(one);
  await eventually(async () => !(await isUp(one)), { label: 'the member down', intervalMs: 250 });
  await waitForSamples(daemon, 2);
  await restart(cluster, one);
  await eventually(() => isUp(one), { label: 'the member up', intervalMs: 250 });
  await waitForSamples(daemon, 2);
  expect(listAlerts()).toEqual([]);
});

test('distinguishes a hung member from a dead one', async () => {
  pause(one);
  const line = await waitForAlertState('member-down', one.name, 'firing').finally(() => resume(one));
  expect(line).toMatchObject({ severity: 'critical', cause: 'member-hung', endpoint: one.clientUrl });
  await waitForAlertState('member-down', one.name, 'resolved');
  expect(listAlertOccasions(daemon, 'member-down', one.name)).toEqual(['raised', 'cleared']);
});
