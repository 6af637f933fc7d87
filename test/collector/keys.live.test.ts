import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import { kill9 } from '../../lab/inject/signals.ts';
import { createTokenCache } from '../../src/etcd/transport/grpc/credentials.ts';
import { createEtcdClient, type EtcdClient } from '../../src/etcd/transport/grpc/etcd-client.ts';
import type { KeyWrite } from '../../src/etcd/transport/key-write.ts';
import { openTlsStore } from '../../src/etcd/transport/tls-store.ts';

const toBytes = (text: string) => Buffer.from(text);
const all = { key: Uint8Array.of(0), end: Uint8Array.of(0) };

describe.each(['3.4', '3.5'] as const)('the keys of a member of etcd %s', (version) => {
  let cluster: LabCluster;
  let member: LabMember;
  let client: EtcdClient;
  beforeAll(async () => {
    cluster = await startCluster({ members: 1, version });
    [member] = cluster.members as [LabMember];
    const tls = openTlsStore({ insecureSkipVerify: false });
    client = createEtcdClient(member.clientUrl, { dialTimeoutMs: 10_000, tls, tokens: createTokenCache(undefined) });
    for (let at = 0; at < 25; at += 1) await member.api.put(`/a/${at % 20}`, 'x'.repeat(100 * (1 + (at % 20))));
    await member.api.put('/b/1', '');
  });
  afterAll(async () => {
    client?.close();
    await cluster?.stop();
  });

  test('are counted, named and measured', async () => {
    const range = { key: toBytes('/a/'), end: toBytes('/a0') };
    expect(await client.keys({ ...range, limit: 0, want: 'count' }, 5_000)).toEqual({ count: 20, keys: [] });
    const named = await client.keys({ ...range, limit: 2, want: 'keys' }, 5_000);
    expect(named.count).toBe(20);
    expect(named.keys.map(({ key, valueBytes }) => [Buffer.from(key).toString(), valueBytes])).toEqual([
      ['/a/0', 0],
      ['/a/1', 0],
    ]);
    const measured = await client.keys({ ...range, limit: 3, want: 'values' }, 5_000);
    expect(measured.keys.map(({ valueBytes }) => valueBytes)).toEqual([100, 200, 1100]);
  });

  /** Watches until the writes so far satisfy `enough`. Calls `ready` once the watch is established. */
  async function watchUntil(enough: (received: readonly KeyWrite[]) => boolean, ready: () => Promise<unknown>) {
    const stopping = new AbortController();
    const received: KeyWrite[] = [];
    let readyCall: Promise<unknown> | undefined;
    const onWrites = (writes: readonly KeyWrite[]) => {
      readyCall ??= ready();
      received.push(...writes.filter(({ key }) => Buffer.from(key).toString() !== '/first'));
      if (enough(received)) stopping.abort();
    };
    const first = setInterval(() => void member.api.put('/first', 'x').catch(() => undefined), 50);
    try {
      await client.watch(all, onWrites, { durationMs: 60_000, deadlineMs: 10_000, signal: stopping.signal });
      throw new Error('the watch has ended by itself');
    } catch (error) {
      return { seen: received, error: (error as Error).message };
    } finally {
      clearInterval(first);
      await readyCall;
    }
  }

  test('are watched with their values, even of a megabyte or more, until aborted', async () => {
    const { seen: received, error } = await watchUntil(
      (writes) => writes.length >= 12,
      async () => {
        for (let at = 0; at < 6; at += 1) await member.api.put(`/w/${at}`, new Uint8Array(1_200_000).fill(at));
        await member.api.deleteRange('/w/');
      },
    );
    expect(error).toBe('stopped');
    const summaries = received.map((write) => [
      write.kind,
      Buffer.from(write.key).toString(),
      write.kind === 'put' ? write.value.length : 0,
    ]);
    expect(summaries.slice(0, 6)).toEqual([0, 1, 2, 3, 4, 5].map((at) => ['put', `/w/${at}`, 1_200_000]));
    expect(summaries.slice(6)).toEqual([0, 1, 2, 3, 4, 5].map((at) => ['delete', `/w/${at}`, 0]));
  });

  test('are watched for the requested duration', async () => {
    const started = performance.now();
    await client.watch(all, () => undefined, { durationMs: 400, deadlineMs: 5_000 });
    expect(performance.now() - started).toBeGreaterThanOrEqual(399);
  });

  test('a watch fails when the member dies', async () => {
    const { error } = await watchUntil(
      () => false,
      () => kill9(member),
    );
    expect(error).toMatch(/closed the connection|refused/);
  });
});
