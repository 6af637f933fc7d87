import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { startSilentTcp } from '../../../lab/fakes/hostile-tcp.ts';
import { parseServerHello, readServerHello } from '../../../src/etcd/transport/server-hello.ts';

test('a malformed certificate message yields no certificate', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ max: 4, maxLength: 200 }), (body) => {
      const record = Buffer.from([22, 3, 3, 0, body.length + 8, 11, 0, 0, body.length, ...body, 14, 0, 0, 0]);
      expect(parseServerHello(record.subarray(0, -1))).toBeUndefined();
      expect(parseServerHello(record)?.chain).toEqual([]);
    }),
  );
});

test('an alert ends the handshake', () => {
  expect(parseServerHello(Buffer.from([21, 3, 3, 0, 2, 2, 80]))).toEqual({ chain: [], alert: 80 });
});

test('a silent port times out', async () => {
  const server = await startSilentTcp();
  const hello = await readServerHello(new URL(server.url), 20, new AbortController().signal).finally(() =>
    server.close(),
  );
  expect(hello.chain).toEqual([]);
});
