import { expect, test } from 'vitest';
import { makeMember } from '../../../lab/samples/samples.ts';
import { createMemberPoll } from '../../../src/collector/poll/member-poll.ts';
import { createMetricsUrls } from '../../../src/collector/poll/metrics-urls.ts';
import type { Scraper } from '../../../src/etcd/metrics/scrape.ts';
import { EtcdError } from '../../../src/etcd/transport/etcd-error.ts';
import type { EtcdClient } from '../../../src/etcd/transport/grpc/etcd-client.ts';
import { LeaderlessError } from '../../../src/etcd/transport/grpc/rpc-errors.ts';
import { clusterId, leaderMetricSet, memberId } from '../peer-daemons/member-pages.ts';

const workingMetricsUrl = 'http://127.0.0.1:2381/metrics';

test('scrapes the discovered loopback URL even if the advertised address responds first', async () => {
  const scraper: Scraper = {
    scrape: async (from) => {
      if (from !== workingMetricsUrl) throw new EtcdError('refused', 'nothing there');
      return { from, seconds: 0, bytes: 1, mono: performance.now(), set: leaderMetricSet };
    },
    drop: () => undefined,
  };
  const { status } = makeMember('a', {}, 0);
  const client = (endpoint: string) =>
    ({
      status: async () => {
        if (endpoint.includes('127.0.0.1')) throw new EtcdError('refused', 'busy');
        return { from: { clusterId, memberId }, status };
      },
      servingCertNotAfter: () => undefined,
      servingCertName: () => undefined,
    }) as unknown as EtcdClient;
  const one = createMemberPoll({
    client,
    scraper,
    metricsUrls: createMetricsUrls([], scraper),
    recordResponse: () => undefined,
  });
  const urls = ['https://10.0.0.11:2379'];
  const member = { id: memberId, name: 'cp-1', peerUrls: urls, clientUrls: urls, learner: false };
  const addresses = ['https://127.0.0.1:2379', ...urls];
  const sample = await one.poll({ member, clusterId, addresses, deadlineAt: performance.now() + 5_000 });
  expect(sample).toMatchObject({ endpoint: urls[0], metrics: { from: workingMetricsUrl } });
});

test('a member that denies Status counts as reachable and is identified by its member list', async () => {
  const denied = new EtcdError('auth', 'etcdserver: permission denied', { grpcCode: 7 });
  const scraper: Scraper = {
    scrape: async (from) => {
      // For a member that is down, only one address would be tried.
      if (from !== workingMetricsUrl) throw new EtcdError('refused', 'nothing there');
      return { from, seconds: 0, bytes: 1, mono: performance.now(), set: leaderMetricSet };
    },
    drop: () => undefined,
  };
  const behind = new Map([
    ['https://127.0.0.1:2378', 'ffff'],
    ['https://127.0.0.1:2379', memberId],
  ]);
  const client = (endpoint: string) =>
    ({
      status: () => Promise.reject(denied),
      memberList: async () => ({ from: { clusterId, memberId: behind.get(endpoint) }, members: [] }),
      servingCertNotAfter: () => undefined,
      servingCertName: () => undefined,
    }) as unknown as EtcdClient;
  const metricsUrls = createMetricsUrls([], scraper);
  const one = createMemberPoll({ client, scraper, metricsUrls, recordResponse: () => undefined });
  const member = { id: memberId, name: 'cp-1', peerUrls: [], clientUrls: [], learner: false };
  const sample = await one.poll({
    member,
    clusterId,
    addresses: [...behind.keys()],
    deadlineAt: performance.now() + 5_000,
  });
  expect(sample).toMatchObject({
    endpoint: 'https://127.0.0.1:2379',
    statusError: { kind: 'auth' },
    metrics: { from: workingMetricsUrl },
  });
  expect(one.activeEndpoint()).toBe('https://127.0.0.1:2379');
});

test.each([
  ['with metrics', true],
  ['without metrics', false],
])('a member that cannot authenticate the user has no leader, %s', async (_, hasMetrics) => {
  const scraper: Scraper = {
    scrape: async (from) => ({ from, seconds: 0, bytes: 1, mono: performance.now(), set: leaderMetricSet }),
    drop: () => undefined,
  };
  const etcd = {
    status: () => Promise.reject(new LeaderlessError()),
    servingCertNotAfter: () => undefined,
    servingCertName: () => undefined,
  } as unknown as EtcdClient;
  const { poll } = createMemberPoll({
    client: () => etcd,
    scraper: hasMetrics ? scraper : undefined,
    metricsUrls: createMetricsUrls([], scraper),
    recordResponse: () => undefined,
  });
  const addresses = ['https://10.0.0.11:2379'];
  const member = { id: memberId, name: 'cp-1', peerUrls: [], clientUrls: addresses, learner: false };
  const sample = await poll({ member, clusterId, addresses, deadlineAt: performance.now() + 5_000 });
  expect(sample.statusError).toMatchObject({ kind: 'rpc', code: 'no-leader' });
});

test('marks a metrics timeout as a symptom only on a port that is known to be open', async () => {
  const scraper: Scraper = {
    scrape: () => Promise.reject(new EtcdError('timeout', 'too slow')),
    drop: () => undefined,
  };
  const listCodes = async (host: string) => {
    const etcd = {
      status: async () => ({ from: { clusterId, memberId }, status: { learner: false } }),
      servingCertNotAfter: () => undefined,
      servingCertName: () => undefined,
    } as unknown as EtcdClient;
    const metricsUrls = createMetricsUrls([], scraper);
    const { poll } = createMemberPoll({ client: () => etcd, scraper, metricsUrls, recordResponse: () => undefined });
    const addresses = [`https://${host}:2379`];
    const member = { id: memberId, name: 'cp-1', peerUrls: [], clientUrls: addresses, learner: false };
    const request = { member, clusterId, addresses, deadlineAt: performance.now() + 60_000 };
    // Another URL is tried only after three timeouts.
    for (let round = 0; round < 2; round += 1) await poll(request);
    return (await poll(request)).metricsError?.attempts?.map(({ code }) => code);
  };
  expect(await listCodes('10.0.0.11')).toEqual(['response-timeout', undefined]);
  expect(await listCodes('127.0.0.1')).toEqual(['response-timeout', 'response-timeout']);
});
