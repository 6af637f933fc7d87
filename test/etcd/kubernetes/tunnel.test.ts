import { expect, onTestFinished, test, vi } from 'vitest';
import { createTunnel } from '../../../src/etcd/kubernetes/tunnel.ts';

test('a tunnel that fails to open is retried with backoff, and often for two minutes after its member is back', async () => {
  let seconds = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => seconds * 1000);
  onTestFinished(() => clock.mockRestore());
  const attempts: number[] = [];
  const open = async () => {
    attempts.push(seconds);
    throw new Error('refused');
  };
  const tunnel = createTunnel({ open, families: new Set(), stallMs: 5000 });
  for (; seconds < 100; seconds += 1) await tunnel.refresh(1);
  tunnel.retryNow();
  for (; seconds < 300; seconds += 1) await tunnel.refresh(1);
  expect(attempts.slice(0, 13)).toEqual([0, 1, 3, 7, 15, 31, 61, 91, 100, 101, 103, 106, 109]);
  expect(attempts.slice(-4)).toEqual([217, 220, 250, 280]);
  expect(tunnel.problem()?.text).toBe('refused');
});

test.each([
  ['a1', undefined],
  ['b2', 'other-member'],
])('a tunnel to member a1 that leads to the page of %s has the problem %s', async (owner, code) => {
  const forward = {
    ...{ url: 'https://api/portforward', pageUrl: 'http://127.0.0.1:2381/metrics', pod: 'kube-system/etcd-cp-1' },
    read: async () => ({ body: Buffer.from(`etcd_server_id{server_id="${owner}"} 1\n`), seconds: 0.01, mono: 0 }),
    isClosed: () => false,
    close() {},
  };
  const families = new Set(['etcd_server_id']);
  const tunnel = createTunnel({ open: async () => forward, families, memberId: 'a1', stallMs: 60_000 });
  await tunnel.refresh(1);
  expect(tunnel.page() === undefined ? tunnel.problem()?.code : undefined).toBe(code);
  expect(tunnel.page() !== undefined).toBe(code === undefined);
});
