// @module-tag safety
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { type ListeningServer, listen } from '../../../lab/fakes/listen.ts';
import { startDaemon } from '../../../lab/program/start-daemon.ts';
import { eventually } from '../../../lab/wait.ts';
import { type AlertmanagerServer, startAlertmanager } from '../outputs/alertmanager-server.ts';

let cluster: LabCluster;
let alertmanager: AlertmanagerServer;
let webhook: ListeningServer;
let posts: Record<string, unknown>[] = [];

beforeAll(async () => {
  cluster = await startCluster({ members: 3, version: '3.7', advertise: 'loopback' });
  alertmanager = await startAlertmanager();
  webhook = await listen(
    createServer(async (request, response) => {
      posts.push((await json(request)) as Record<string, unknown>);
      response.end();
    }),
  );
});
afterAll(() => Promise.all([cluster?.stop(), alertmanager?.remove(), webhook?.close()]));

const getHost = ({ clientUrl }: LabMember) => new URL(clientUrl).hostname;

/** An ended alert stays in Alertmanager for a while. */
async function listCurrentAlerts() {
  const alerts = await alertmanager.active('EtcdAlarmNospace');
  return alerts.filter(({ annotations }) => !annotations.summary?.startsWith('Ended at'));
}

async function startOn(member: LabMember, port: number, serve: object) {
  const config = join(cluster.directory, `${member.name}.json`);
  writeFileSync(config, JSON.stringify({ serve: { interval: 0.5, ...serve } }));
  const daemon = await startDaemon(
    ['--endpoints', member.clientUrl, '--listen', `${getHost(member)}:${port}`, '--config', config],
    { NODE_NAME: member.name },
  );
  onTestFinished(async () => void (await daemon.stop('SIGKILL')));
  await daemon.until('the heartbeat', ({ msg }) => msg === 'ETCD_HEARTBEAT');
  return daemon;
}

const substitutes = {
  'is dead': async (member: LabMember, port: number) => (await startOn(member, port, {})).stop('SIGKILL'),
  'has no output': (member: LabMember, port: number) => startOn(member, port, {}),
  "is a stranger's server": async (member: LabMember, port: number) => {
    const headers = { Server: 'etcdoc', 'etcdoc-member': member.id };
    const server = createServer((_, response) => response.writeHead(200, headers).end('ok\n'));
    await new Promise<void>((resolve) => server.listen(port, getHost(member), resolve));
    onTestFinished(() => void server.close().closeAllConnections());
  },
};

const cases = Object.entries(substitutes).flatMap(([state, start]) =>
  [0, 1, 2].map((index) => ({ state, index, start })),
);

test.each(cases)('both other daemons deliver a critical alert if daemon $index $state', async ({ index, start }) => {
  const port = await findFreePort(cluster.members.map(getHost));
  const absent = cluster.members[index] as LabMember;
  const others = cluster.members.filter((member) => member !== absent);
  const outputs = { webhook: { url: webhook.url }, alertmanager: { urls: [alertmanager.url] } };
  await Promise.all([start(absent, port), ...others.map((member) => startOn(member, port, outputs))]);
  posts = [];
  const listPosts = (state: string) => posts.filter((post) => post.check === 'alarm-nospace' && post.state === state);

  await absent.api.raiseAlarm(absent.id, 'NOSPACE');
  await eventually(() => listPosts('firing').length === 2, { label: 'a post from each daemon' });
  expect(listPosts('firing').map(({ node }) => node)).toEqual(expect.arrayContaining(others.map(({ name }) => name)));
  const identities = listPosts('firing').map((post) => `${post.clusterId} ${post.member} ${post.severity}`);
  expect([...new Set(identities)]).toEqual([`${(await absent.api.status()).clusterId} cluster critical`]);
  await eventually(async () => (await listCurrentAlerts()).length === 1, { label: 'one alert' });

  await absent.api.disarmAlarm(absent.id, 'NOSPACE');
  await eventually(() => listPosts('resolved').length === 2, { label: 'a resolution from each daemon' });
  expect(listPosts('resolved').map(({ duration }) => duration)).toEqual([expect.any(Number), expect.any(Number)]);
  await eventually(async () => (await listCurrentAlerts()).length === 0, { label: 'no current alert' });
});
