import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { encodeMessage } from '../../../lab/clients/protobuf.ts';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { startFakeGrpc } from '../../../lab/fakes/hostile-grpc.ts';
import { listen } from '../../../lab/fakes/listen.ts';
import { createPoller } from '../../../src/collector/poll/poller.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';

/** Serves a metrics page of member `id`, and returns its URL. */
async function startPage(id: string): Promise<string> {
  const { port, close } = await listen(
    createServer((_, response) => response.end(`etcd_server_id{server_id="${id}"} 1\n`)),
  );
  onTestFinished(() => close());
  return `http://127.0.0.1:${port}/metrics`;
}

/** Starts the only member, which has id 1, and returns its endpoint. */
async function startMember({ answers = true } = {}): Promise<string> {
  const header = encodeMessage([
    [1, 9],
    [2, 1],
  ]);
  const member = (url: string) =>
    encodeMessage([
      [1, 1],
      [2, 'cp-1'],
      [3, 'http://127.0.0.1:1'],
      [4, url],
    ]);
  const status = encodeMessage([
    [1, header],
    [2, '3.5.30'],
    [4, 1],
  ]);
  const server = await startFakeGrpc(answers ? { 'Maintenance/Status': { message: status } } : {});
  const list = encodeMessage([
    [1, header],
    [2, member(server.url)],
  ]);
  Object.assign(server.responses, { 'Cluster/MemberList': { message: list } });
  onTestFinished(() => server.close());
  return server.url;
}

async function takeSample(endpoint: string, metricsUrls: readonly string[], isExplicit = true): Promise<ClusterSample> {
  const poller = createPoller(
    {
      endpoints: [endpoint],
      tls: { insecureSkipVerify: false },
      dialTimeoutMs: 10_000,
      commandTimeoutMs: 5_000,
      metricsUrls,
      hasExplicitMetricsUrls: isExplicit,
      expand: true,
    },
    { intervalSeconds: 5 },
  );
  onTestFinished(() => poller.close());
  for await (const sample of poller) return sample;
  throw new Error('no sample');
}

test('a notice reports which configured metrics URL is unused, and why', async () => {
  const [endpoint, own, second, foreign] = [
    await startMember(),
    await startPage('1'),
    await startPage('1'),
    await startPage('f'),
  ];
  const nowhere = `http://127.0.0.1:${await findFreePort()}/metrics`;
  const { members, endpoints, notices } = await takeSample(endpoint, [own, nowhere, second, foreign]);
  expect(members).toMatchObject([{ metrics: { from: own } }]);
  expect(endpoints).toEqual([]);
  expect(notices).toEqual([
    expect.stringMatching(`^metrics URL ${nowhere} is not used: .*refused`),
    `metrics URL ${second} is not used: the metrics of cp-1 are read from ${own}`,
    `metrics URL ${foreign} is not used: it belongs to member f, which is not queried`,
  ]);
});

test('there is no notice for an unconfigured URL, or if its member already shows the error', async () => {
  const nowhere = `http://127.0.0.1:${await findFreePort()}/metrics`;
  const own = await startPage('1');
  expect((await takeSample(await startMember(), [own, nowhere], false)).notices).toBeUndefined();
  const blind = await takeSample(await startMember(), [nowhere]);
  expect(blind.members[0]?.metricsError?.text).toContain(nowhere);
  expect(blind.notices).toBeUndefined();
  const silent = await takeSample(await startMember({ answers: false }), [nowhere]);
  expect(silent.members[0]?.status).toBeUndefined();
  expect(silent.notices).toBeUndefined();
});

test("a member's metrics are found on the port that another member uses, as on Talos 1.14", async () => {
  const own = await startPage('1');
  const other = createServer((_, response) => response.end('etcd_server_id{server_id="2"} 1\n'));
  await new Promise<void>((resolve) => other.listen(Number(new URL(own).port), '127.0.0.2', resolve));
  onTestFinished(() => void other.close());
  const { members } = await takeSample(await startMember(), [own.replace('127.0.0.1', '127.0.0.2')], false);
  expect(members).toMatchObject([{ id: '1', metrics: { from: own } }]);
});
