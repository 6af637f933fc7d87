import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { kill9, restart } from '../../../lab/inject/signals.ts';
import type { RunningDaemon } from '../../../lab/program/start-daemon.ts';
import { eventually } from '../../../lab/wait.ts';
import { probeIntervalMs } from '../../../src/daemon/peers/peer-liveness.ts';
import { writeLenientConfig } from '../../cli/check/run-check.ts';
import { listAlertOccasions, setUpDaemons, waitForSamples } from './daemons.ts';

const start = setUpDaemons();
let cluster: LabCluster;
/** The members, each with its daemon, sorted by member id. */
let pairs: { readonly member: LabMember; daemon: RunningDaemon }[];
let startOn: (member: LabMember) => Promise<RunningDaemon>;

beforeAll(async () => {
  cluster = await startCluster({ members: 3, version: '3.7', advertise: 'loopback' });
  const hosts = cluster.members.map(({ clientUrl }) => new URL(clientUrl).hostname);
  const port = await findFreePort(hosts);
  const config = writeLenientConfig(cluster.directory);
  startOn = ({ clientUrl, name }) => {
    const listen = `${new URL(clientUrl).hostname}:${port}`;
    const flags = ['--endpoints', clientUrl, '--listen', listen, '--interval', '1', '--config', config];
    return start(flags, { NODE_NAME: name });
  };
  const byId = cluster.members.toSorted((a, b) => (BigInt(`0x${a.id}`) < BigInt(`0x${b.id}`) ? -1 : 1));
  pairs = [];
  for (const member of byId) pairs.push({ member, daemon: await startOn(member) });
  for (const { daemon } of pairs) await daemon.until('the heartbeat', ({ msg }) => msg === 'ETCD_HEARTBEAT');
  // A daemon that started before the others has to probe them again.
  await Promise.all(pairs.map(({ daemon }) => waitForSamples(daemon, probeIntervalMs / 1000 + 2)));
});
afterAll(() => cluster?.stop());

const getPair = (index: number) => {
  const one = pairs[index];
  if (!one) throw new Error('three members');
  return one;
};
const listMarginAlerts = () => pairs.map(({ daemon }) => listAlertOccasions(daemon, 'quorum-margin', 'cluster'));

test('one of three daemons reports the cluster, each reports its member, and all three show it', async () => {
  const [low, , high] = [getPair(0), getPair(1), getPair(2)];
  await kill9(high.member);
  await low.daemon.until('the margin', ({ check }) => check === 'quorum-margin');
  await high.daemon.until('its own member', ({ check }) => check === 'member-down');
  await Promise.all(pairs.map(({ daemon }) => waitForSamples(daemon, 2)));
  expect(listMarginAlerts()).toEqual([['raised'], [], []]);
  expect(pairs.map(({ daemon }) => listAlertOccasions(daemon, 'member-down', high.member.name))).toEqual([
    [],
    [],
    ['raised'],
  ]);
  for (const { daemon } of pairs) {
    const shows = async () => {
      const { alerts } = (await (await fetch(`${daemon.url}/health`)).json()) as { alerts: { check: string }[] };
      const checks = alerts.map(({ check }) => check);
      return checks.includes('member-down') && checks.includes('quorum-margin');
    };
    await eventually(shows, { label: 'both on the page' });
  }
});

test('the next daemon reports firing alerts once on failover, and failback resolves nothing falsely', async () => {
  const [low, middle] = [getPair(0), getPair(1)];
  await low.daemon.stop('SIGKILL');
  await middle.daemon.until('the margin', ({ check }) => check === 'quorum-margin');
  await Promise.all([middle, getPair(2)].map(({ daemon }) => waitForSamples(daemon, 2)));
  expect(listMarginAlerts()).toEqual([['raised'], ['raised'], []]);

  low.daemon = await startOn(low.member);
  await low.daemon.until('the margin', ({ check }) => check === 'quorum-margin');
  // The others probe it again, twice if it responds late, and keep reporting for two more intervals.
  await waitForSamples(middle.daemon, (2 * probeIntervalMs) / 1000 + 3);
  expect(listMarginAlerts()).toEqual([['raised'], ['raised'], []]);

  await restart(cluster, getPair(2).member);
  await low.daemon.until('the end', ({ check, state }) => check === 'quorum-margin' && state === 'resolved');
  await eventually(() => listAlertOccasions(getPair(2).daemon, 'member-down', getPair(2).member.name).length === 2, {
    label: 'its own end',
  });
  expect(listMarginAlerts()).toEqual([['raised', 'cleared'], ['raised'], []]);
});
