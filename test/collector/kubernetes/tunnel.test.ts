import { expect, onTestFinished, test, vi } from 'vitest';
import { createTunnel } from '../../../src/collector/kubernetes/tunnel.ts';

test('a tunnel that fails to open is retried with backoff, and at once when its member is back', async () => {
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
  await tunnel.refresh(1);
  expect(attempts).toEqual([0, 1, 3, 7, 15, 31, 61, 91, 100]);
  expect(tunnel.problem()?.text).toBe('refused');
});
