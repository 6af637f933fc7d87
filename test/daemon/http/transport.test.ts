import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { startListening } from '../../../src/daemon/http/transport.ts';

test('the wildcard address falls back to IPv4 without kernel IPv6 support', async () => {
  const server = createServer();
  onTestFinished(() => void server.close());
  const listen = server.listen.bind(server);
  server.listen = ((options: { readonly host: string }, begun: () => void) => {
    if (options.host !== '::') return listen(options, begun);
    queueMicrotask(() => server.emit('error', Object.assign(new Error('no IPv6'), { code: 'EAFNOSUPPORT' })));
    return server;
  }) as typeof server.listen;
  expect((await startListening(server, { host: '::', port: 0 })).host).toBe('0.0.0.0');
});
