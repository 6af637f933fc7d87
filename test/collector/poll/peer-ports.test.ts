import { createServer } from 'node:http';
import { afterEach, expect, test } from 'vitest';
import { startSilentTcp } from '../../../lab/fakes/hostile-tcp.ts';
import { type ListeningServer, listen } from '../../../lab/fakes/listen.ts';
import { sampleCluster } from '../../../lab/samples/samples.ts';
import { eventually } from '../../../lab/wait.ts';
import { createPeerPorts } from '../../../src/collector/poll/peer-ports.ts';
import { createClosedError } from '../../../src/etcd/transport/connection-errors.ts';
import { toSampleError } from '../../../src/etcd/transport/etcd-error.ts';
import { isEtcdPeerPort, probePeerPort } from '../../../src/etcd/transport/port-probe.ts';
import type { ClusterSample, MemberSample } from '../../../src/model/sample/sample.ts';

const servers: ListeningServer[] = [];
const closings: AbortController[] = [];
afterEach(async () => {
  for (const closing of closings.splice(0)) closing.abort();
  await Promise.all(servers.splice(0).map((server) => server.close()));
});

function openPeerPorts() {
  const closing = new AbortController();
  closings.push(closing);
  const user = { name: 'root', password: 'secret' };
  const times = { dialTimeoutMs: 60_000, commandTimeoutMs: 60_000 };
  const connection = { endpoints: [], tls: { insecureSkipVerify: false }, user, metricsUrls: [], expand: true };
  return createPeerPorts({ ...connection, ...times }, closing.signal);
}

async function serve(headers: Readonly<Record<string, string>>, body: string) {
  const asked: string[] = [];
  const server = await listen(
    createServer((request, response) => {
      asked.push([request.url, ...request.rawHeaders].join(' '));
      response.writeHead(200, headers).end(body);
    }),
  );
  servers.push(server);
  return { url: server.url, asked };
}

async function startSilentServer() {
  const server = await startSilentTcp();
  servers.push(server);
  return server;
}

const etcdHeaders = { 'x-etcd-cluster-id': '1' };

/** Builds a sample in which member c is unresponsive, with `changes` applied to it. */
function buildSample(changes: Partial<MemberSample>, endpointOfOthers = 'http://a:2379'): ClusterSample {
  const sample = sampleCluster(0, { c: 'hung' });
  const members = sample.members.map((one) =>
    one.name === 'c' ? { ...one, ...changes } : { ...one, endpoint: endpointOfOthers },
  );
  return { ...sample, mono: performance.now(), members };
}

test("probes an unresponsive member's peer port once across samples, without a password", async () => {
  const [client, peer] = [await startSilentServer(), await serve(etcdHeaders, '[{"name":"c"},{"name":"a"}]')];
  const add = openPeerPorts();
  const next = async () =>
    (await add(buildSample({ endpoint: client.url, peerUrls: [peer.url] }))).members[2]?.peerPort;
  expect(await eventually(next, { label: 'its peer port' })).toMatchObject({ state: 'answers', clientState: 'silent' });
  for (let more = 0; more < 20; more += 1) await next();
  expect(peer.asked).toEqual([`/members Host ${new URL(peer.url).host} Connection close`]);
});

test('an unresponsive peer port does not delay sampling', async () => {
  const [client, peer] = [await startSilentServer(), await startSilentServer()];
  const add = openPeerPorts();
  for (let samples = 0; samples < 3; samples += 1)
    expect(
      (await add(buildSample({ endpoint: client.url, peerUrls: [peer.url] }))).members[2]?.peerPort,
    ).toBeUndefined();
});

test.each([
  [{}, '[{"name":"a"}]'],
  [etcdHeaders, '{"name":"a"}'],
  [etcdHeaders, '[null]'],
  [etcdHeaders, `[${'0,'.repeat(100_000)}0]`],
])('ignores a response that is not an etcd member list (%#)', async (headers, body) => {
  const { url } = await serve(headers, body);
  const options = { timeoutMs: 10_000, clientWaitMs: 0, caFile: undefined, signal: new AbortController().signal };
  const port = await probePeerPort(new URL(url), options);
  expect([port.state, isEtcdPeerPort(port)]).toEqual(['answers', false]);
});

test.each([
  ['http://a:2379', false],
  ['https://a:2379', true],
])('with other members responding at %s, keeps the TLS hint: %s', async (others, stays) => {
  const statusError = toSampleError(createClosedError({ url: new URL('http://c:2379'), tls: undefined }, undefined));
  const { members } = await openPeerPorts()(
    buildSample({ statusError, endpoint: 'http://c:2379', clientUrls: ['http://c:2379'] }, others),
  );
  expect(members[2]?.statusError?.text).toBe(
    `c:2379 closed the connection without responding${stays ? '; if it uses TLS, try https://c:2379' : ''}`,
  );
});
