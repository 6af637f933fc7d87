import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { createPoller } from '../../../src/collector/poll/poller.ts';
import type { Connection } from '../../../src/etcd/transport/connection.ts';
import { createEntryReader } from '../../../src/logs/parse/read-entries.ts';
import { matchLogPattern } from '../../../src/logs/patterns/match-pattern.ts';

async function poll(connection: Connection, count: number) {
  const poller = createPoller({ ...connection, metricsUrls: [] }, { intervalSeconds: 0.05, statusOnly: true });
  try {
    for await (const sample of poller) if (--count === 0) return sample;
  } finally {
    poller.close();
  }
  throw new Error('no sample');
}

describe.each(['3.4', '3.6'] as const)('30 polls of etcd %s that cannot succeed', (version) => {
  let cluster: LabCluster;
  beforeAll(async () => {
    cluster = await startCluster({ members: 1, version, tls: 'mtls' });
  });
  afterAll(() => cluster.stop());

  /** Returns the last error, and the rejections that etcd has logged and that etcdoc would report. */
  async function tryToConnect(scheme: string, getTls: (endpoint: string) => Connection['tls']) {
    const readLog = () => readFileSync(cluster.members[0]?.logFile ?? '', 'utf8');
    const start = readLog().length;
    const connection = toLabConnection(cluster);
    const endpoint = connection.endpoints[0]?.replace('https', scheme) ?? '';
    const sample = await poll({ ...connection, endpoints: [endpoint], tls: getTls(endpoint) }, 30);
    const log = readLog().slice(start);
    let reported = 0;
    const reader = createEntryReader({ isLocal: true }, (entry) => {
      if (entry.kind === 'etcd' && matchLogPattern(entry.line)?.id === 'tls-refused') reported += 1;
    });
    reader.write(log);
    reader.end();
    return { error: sample.endpoints[0]?.error, logged: log.split('rejected connection').length - 1, reported };
  }

  test('without a client certificate back off, and are not reported', async () => {
    const { error, logged, reported } = await tryToConnect('https', () => ({ ca: toLabConnection(cluster).tls.ca }));
    expect([error?.code, reported]).toEqual(['client-cert-missing', 0]);
    expect(logged).toBeGreaterThan(0);
    expect(logged).toBeLessThan(10);
  });

  test('with the wrong scheme stop sending plain text', async () => {
    expect(await tryToConnect('http', () => ({}))).toMatchObject({ error: { code: 'maybe-tls' }, reported: 3 });
  });

  test('send no plain text to a guessed endpoint', async () => {
    const result = await tryToConnect('http', (guessedEndpoint) => ({ guessedEndpoint }));
    expect(result).toMatchObject({ error: { code: 'maybe-tls' }, reported: 0 });
  });
});

test('a guessed endpoint without TLS works in the first poll', async () => {
  const cluster = await startCluster({ members: 1, tls: 'none' });
  onTestFinished(() => cluster.stop());
  const connection = toLabConnection(cluster);
  const sample = await poll({ ...connection, tls: { guessedEndpoint: connection.endpoints[0] } }, 1);
  expect(sample.members[0]?.status).toBeDefined();
});
