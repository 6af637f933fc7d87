import { connect, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { encodeMessage } from '../../../../lab/clients/protobuf.ts';
import { startFakeGrpc } from '../../../../lab/fakes/hostile-grpc.ts';
import { startRecordingTcp } from '../../../../lab/fakes/hostile-tcp.ts';
import { listen } from '../../../../lab/fakes/listen.ts';
import { eventually } from '../../../../lab/wait.ts';
import { createTokenCache } from '../../../../src/etcd/transport/grpc/credentials.ts';
import { createEtcdClient, type EtcdClient } from '../../../../src/etcd/transport/grpc/etcd-client.ts';
import { openTlsStore } from '../../../../src/etcd/transport/tls-store.ts';

const root = { name: 'root', password: 'the-password' };
const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const headersFrame = 1;

function openClient(url: string, user: typeof root | undefined, onDisconnect?: () => void): EtcdClient {
  const tls = openTlsStore({ insecureSkipVerify: false });
  const client = createEtcdClient(url, { dialTimeoutMs: 10_000, tls, tokens: createTokenCache(user), onDisconnect });
  onTestFinished(client.close);
  return client;
}

/** Parses the frames, because header compression would hide a token from a text search. */
function hasRequest(received: string): boolean {
  const bytes = Buffer.from(received, 'latin1');
  for (let at = preface.length; at + 9 <= bytes.length; at += 9 + bytes.readUIntBE(at, 3))
    if (bytes[at + 3] === headersFrame) return true;
  return false;
}

test.each([
  ['closes the connection', '', /try https:/],
  ['sends a TLS alert', '\x15\x03\x01\x00\x02\x02\x46', /try https:/],
  ['speaks HTTP/1', 'HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n', /try https:/],
  ['stays silent', undefined, /did not respond within/],
])('a server that %s gets no password', async (_, reply, message) => {
  const server = await startRecordingTcp(reply === undefined ? undefined : Buffer.from(reply, 'latin1'));
  onTestFinished(server.close);
  await expect(openClient(server.url, root).status(reply === undefined ? 300 : 10_000)).rejects.toThrow(message);
  await eventually(() => server.received().startsWith(preface), { label: 'the preface' });
  expect(hasRequest(server.received())).toBe(false);
});

test('a client without credentials does not wait for the server', async () => {
  const server = await startRecordingTcp();
  onTestFinished(server.close);
  const status = openClient(server.url, undefined).status(60_000);
  const rejection = expect(status).rejects.toThrow(/closed the connection/);
  await eventually(() => hasRequest(server.received()), { label: 'the request' });
  await server.close();
  await rejection;
});

test('after a reconnect, the token waits for the new server', async () => {
  const etcd = await startFakeGrpc({
    'Auth/Authenticate': { message: encodeMessage([[2, 'the-token']]) },
    'Maintenance/Status': { message: encodeMessage([[2, '3.5.30']]) },
  });
  const other = await startRecordingTcp(Buffer.alloc(0));
  const sockets: Socket[] = [];
  const proxy = await listen(
    createServer((socket) => {
      const { port } = new URL(sockets.push(socket) === 1 ? etcd.url : other.url);
      socket.pipe(connect(Number(port), '127.0.0.1').on('error', () => socket.destroy())).pipe(socket);
    }),
  );
  for (const { close } of [etcd, other, proxy]) onTestFinished(close);
  const disconnected = Promise.withResolvers<void>();
  const client = openClient(proxy.url, root, disconnected.resolve);
  await client.status(10_000);
  sockets[0]?.destroy();
  await disconnected.promise;

  await expect(client.status(10_000)).rejects.toThrow(/try https:/);
  expect([other.received().startsWith(preface), hasRequest(other.received())]).toEqual([true, false]);
});
