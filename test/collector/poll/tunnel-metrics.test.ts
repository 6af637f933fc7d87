import { expect, onTestFinished, test, vi } from 'vitest';
import { type MemberPlan, makeMember } from '../../../lab/samples/samples.ts';
import { createTunnelMetrics } from '../../../src/collector/poll/tunnel-metrics.ts';

test('the freshest page is used, but without Status only one that was requested after Status failed', async () => {
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const readPage = () => makeMember('a', { page: {} }, now + 10).metrics;
  let page = readPage();
  const tunnel = { refresh: async () => {}, page: () => page, problem: () => undefined, retryNow() {}, close() {} };
  const options = {
    ...{ access: { files: [], isChosen: true, isOnlySource: false }, families: new Set<string>() },
    ...{ commandTimeoutMs: 5000, metricsUrls: [], signal: new AbortController().signal },
  };
  const metrics = createTunnelMetrics(options, 60_000, async () => ({
    listNodes: expect.fail,
    listNodesWithRole: expect.fail,
    create: () => tunnel,
  }));
  const poll = async (plan: MemberPlan) => {
    metrics.start(1);
    const [member] = await metrics.add([makeMember('a', plan, now)]);
    now += 1000;
    return member?.metrics !== undefined;
  };
  const hung = { status: false, error: 'timeout' } as const;

  expect(await poll({}), 'while Status works').toBe(true);
  page = page && { ...page, mono: now - 1 };
  expect(await poll(hung), 'a page from just before the failure').toBe(false);
  page = readPage();
  expect(await poll(hung), 'a new page').toBe(true);
  expect(await poll(hung), 'the same page again').toBe(false);

  const relay = { from: 'http://127.0.0.1:2381/metrics', everySeconds: 15 };
  const pickPage = async (mono: number) => {
    metrics.start(1);
    return (await metrics.add([makeMember('a', { page: {}, relay, mono }, now)]))[0]?.metrics?.mono;
  };
  page = readPage();
  expect(await pickPage(now - 9000), 'beside the older page of a daemon').toBe(now + 10);
  page = undefined;
  expect(await pickPage(now - 9000), 'after the tunnel is lost').toBe(now + 10);
  expect(await pickPage(now + 6000), 'once the daemon has a newer page').toBe(now + 6000);
});
