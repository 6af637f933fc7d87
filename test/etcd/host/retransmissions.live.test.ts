import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { makeMember } from '../../../lab/samples/samples.ts';
import { parseSocketStatistics, readSocketStatistics } from '../../../src/etcd/host/retransmissions.ts';

test('the real ss reports both ends of a connection to a peer port', async () => {
  const server = createServer((socket) => socket.pipe(socket)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const client = connect(port, '127.0.0.1');
  onTestFinished(() => {
    client.destroy();
    server.close();
  });
  client.write('ping');
  await once(client, 'data');

  const output = await readSocketStatistics([{ ...makeMember('a', {}, 0), peerUrls: [`http://a:${port}`] }]);
  const connections = [...parseSocketStatistics(output ?? '')].filter(([key]) => key.includes(`:${port}`));
  expect(connections.map(([, { remoteAddress, sent }]) => [remoteAddress, sent > 0])).toEqual([
    ['127.0.0.1', true],
    ['127.0.0.1', true],
  ]);
});
