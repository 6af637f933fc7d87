import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { listen } from '../../../lab/fakes/listen.ts';
import { createPoller } from '../../../src/collector/poll/poller.ts';
import type { Connection } from '../../../src/etcd/transport/connection.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';

test('without an endpoint, scrapes only the configured URLs and reports why one fails', async () => {
  const server = createServer((_, response) => response.end('etcd_server_id{server_id="a1"} 1\n'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const page = `http://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`;
  try {
    const read = await takeFirstSample(page);
    expect(read.members).toMatchObject([{ id: 'a1', endpoint: page, metrics: { from: page } }]);
    expect(read.endpoints).toEqual([]);
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
  const failed = await takeFirstSample(page);
  expect(failed.members).toEqual([]);
  expect(failed.endpoints).toMatchObject([{ endpoint: page, error: { kind: 'refused' } }]);
});

test('a page without a member id yields no member', async () => {
  const server = createServer((_, response) => response.end('up 1\n'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const page = `http://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`;
  try {
    const { members, endpoints } = await takeFirstSample(page);
    expect(members).toEqual([]);
    expect(endpoints).toMatchObject([{ endpoint: page, error: { kind: 'parse' } }]);
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
});

test('a page that failed at first is read in the next poll', async () => {
  const server = createServer((_, response) => response.end('etcd_server_id{server_id="a1"} 1\n'));
  const port = await findFreePort();
  const poller = createTestPoller(`http://127.0.0.1:${port}/metrics`, 0.5);
  const observed: number[] = [];
  try {
    for await (const { members } of poller) {
      observed.push(members.length);
      if (observed.length === 1) await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
      if (members.length > 0 || observed.length > 20) break;
    }
  } finally {
    poller.close();
    await new Promise((resolve) => server.close(resolve));
  }
  expect(observed[0]).toBe(0);
  expect(observed.at(-1)).toBe(1);
});

async function startPage(): Promise<string> {
  const body = 'etcd_server_id{server_id="a1"} 1\netcd_server_has_leader 1\n';
  const { url, close } = await listen(createServer((_, response) => response.end(body)));
  onTestFinished(close);
  return `${url}/metrics`;
}

test("in a DaemonSet's pod, the member has the name of the node", async () => {
  vi.stubEnv('NODE_NAME', 'cp-2');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await takeFirstSample(await startPage())).members).toMatchObject([{ id: 'a1', name: 'cp-2' }]);
});

test('a fallback to the metrics page says why, and is not shown as healthy', async () => {
  const endpoints = [`http://127.0.0.1:${await findFreePort()}`];
  const sample = await takeFirstSample(await startPage(), { endpoints, fallbackReason: 'run as root' });
  const diagnosis = getDiagnosis(createMonitor({ windowSeconds: 60 }).push(sample));
  expect(diagnosis).toMatchObject({ badge: { label: 'UNKNOWN' }, effect: expect.stringMatching(/^Run as root\./) });
});

async function takeFirstSample(page: string, overrides: Partial<Connection> = {}): Promise<ClusterSample> {
  const poller = createTestPoller(page, 5, overrides);
  try {
    for await (const sample of poller) return sample;
  } finally {
    poller.close();
  }
  throw new Error('no sample');
}

function createTestPoller(page: string, intervalSeconds: number, overrides: Partial<Connection> = {}) {
  const connection = {
    endpoints: [],
    tls: { insecureSkipVerify: false },
    dialTimeoutMs: 10_000,
    commandTimeoutMs: 5_000,
    metricsUrls: [page],
    expand: true,
  };
  return createPoller({ ...connection, ...overrides }, { intervalSeconds });
}
