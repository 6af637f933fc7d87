import { expect, onTestFinished, test } from 'vitest';
import { encodeMessage } from '../../../../lab/clients/protobuf.ts';
import { type FakeGrpcResponse, startFakeGrpc } from '../../../../lab/fakes/hostile-grpc.ts';
import { eventually, sleep } from '../../../../lab/wait.ts';
import { EtcdError } from '../../../../src/etcd/transport/etcd-error.ts';
import { createTokenCache } from '../../../../src/etcd/transport/grpc/credentials.ts';
import {
  createEtcdClient,
  type EtcdClient,
  type SnapshotPart,
} from '../../../../src/etcd/transport/grpc/etcd-client.ts';
import { openTlsStore } from '../../../../src/etcd/transport/tls-store.ts';

async function openClient(answer: FakeGrpcResponse): Promise<EtcdClient> {
  const server = await startFakeGrpc({ 'Maintenance/Snapshot': answer });
  const tls = openTlsStore({ insecureSkipVerify: false });
  const client = createEtcdClient(server.url, { dialTimeoutMs: 10_000, tls, tokens: createTokenCache(undefined) });
  onTestFinished(async () => {
    client.close();
    await server.close();
  });
  return client;
}

const encodePart = (remaining: number, blob: Uint8Array) =>
  encodeMessage([
    [2, remaining],
    [3, blob],
  ]);
const piece = new Uint8Array(32 * 1024).fill(7);
const longIdleTimeout = { idleTimeoutMs: 20_000 };

test('delivers chunks in order and then ends', async () => {
  const client = await openClient({
    messages: (async function* () {
      for (let left = 200; left >= 0; left -= 1) yield encodePart(left, Uint8Array.of(left));
    })(),
  });
  const received: string[] = [];
  const onPart = async ({ bytes, remainingBytes }: SnapshotPart) => {
    received.push(`${remainingBytes} ${bytes.join()}`);
    await sleep(0);
    received.push('taken');
  };
  await client.snapshot(onPart, longIdleTimeout);
  expect(received).toEqual(Array.from({ length: 201 }, (_, at) => [`${200 - at} ${200 - at}`, 'taken']).flat());
});

test('applies backpressure without counting it as idle time', async () => {
  const all = 3000;
  let sent = 0;
  const client = await openClient({
    messages: (async function* () {
      for (; sent < all; sent += 1) yield encodePart(all - sent, piece);
    })(),
  });
  let taken = 0;
  const ahead: number[] = [];
  const onPart = async () => {
    taken += 1;
    // Simulates a disk that stalls once and is slow otherwise.
    if (taken === 10) await sleep(3500);
    else if (taken < 400) await sleep(2);
    if (taken < 400) ahead.push((sent - taken) * piece.length);
  };
  // The idle timeout is long enough for a busy machine, but shorter than the stall.
  await client.snapshot(onPart, { idleTimeoutMs: 3000 });
  expect(taken).toBe(all);
  // The sender is ahead by the flow-control window, which is sized for a distant member, plus the buffers of both
  // sides.
  const most = Math.max(...ahead);
  expect(most).toBeGreaterThan(3 * 2 ** 20);
  expect(most).toBeLessThan(12 * 2 ** 20);
});

test('times out on a member that sends nothing or only empty chunks', async () => {
  const forever = new Promise(() => undefined);
  const silent = await openClient({
    messages: (async function* () {
      yield encodePart(10, piece);
      await forever;
    })(),
  });
  const empty = await openClient({
    messages: (async function* () {
      yield encodePart(10, piece);
      for (;;) {
        await sleep(5);
        yield encodePart(10, new Uint8Array());
      }
    })(),
  });
  for (const client of [silent, empty])
    await expect(client.snapshot(async () => undefined, { idleTimeoutMs: 300 })).rejects.toMatchObject({
      kind: 'timeout',
      message: expect.stringMatching(/did not respond within 300 ms$/),
    });
});

test('a consumer error cancels the call and propagates', async () => {
  let ended = false;
  const client = await openClient({
    messages: (async function* () {
      try {
        for (;;) yield encodePart(10, piece);
      } finally {
        ended = true;
      }
    })(),
  });
  const full = new EtcdError('local', 'the disk is full');
  await expect(client.snapshot(() => Promise.reject(full), longIdleTimeout)).rejects.toBe(full);
  await eventually(() => ended, { label: 'the server has learnt of it' });
});

test.each([true, false])('reports why a member rejected the call (trailers only: %s)', async (trailersOnly) => {
  const refusal = { status: 7, text: 'etcdserver: permission denied', trailersOnly };
  const client = await openClient(refusal);
  await expect(client.snapshot(async () => undefined, longIdleTimeout)).rejects.toMatchObject({
    kind: 'auth',
    message: 'etcdserver: permission denied',
  });
});
