import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { listen } from '../../lab/fakes/listen.ts';
import { startTcpProxy } from '../../lab/inject/forward.ts';

test('the proxy switches to a new target, even for keep-alive clients', async () => {
  const [first, second] = await Promise.all(
    ['one', 'other'].map((name) => listen(createServer((_, response) => response.end(name)))),
  );
  const proxy = await startTcpProxy(first?.url ?? '');
  const fetchText = async () => (await fetch(proxy.url)).text();
  try {
    expect(await fetchText()).toBe('one');
    proxy.retarget(second?.url ?? '');
    await expect.poll(() => fetchText().catch(() => 'cut')).toBe('other');
  } finally {
    for (const server of [proxy, first, second]) await server?.close();
  }
});
