import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runProgram } from '../../lab/program/program.ts';

const buildMetricsPage = (id: string, seesLeader: boolean, leads = false) =>
  `etcd_server_id{server_id="${id}"} 1\netcd_server_has_leader ${Number(seesLeader)}\netcd_server_is_leader ${Number(leads)}\n`;

/** Writes a metrics-only config file for pages that respond after `delayMs`, or never if it is Infinity. */
async function writeMetricsConfig(pages: readonly string[], delayMs = 0): Promise<string> {
  const server = createServer(({ url }, response) => {
    if (Number.isFinite(delayMs)) setTimeout(() => response.end(pages[Number(url?.split('/')[1])]), delayMs);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-window-'));
  const config = join(directory, 'config.yaml');
  const urls = pages.map((_, at) => `http://127.0.0.1:${(server.address() as AddressInfo).port}/${at}/metrics`);
  writeFileSync(config, `etcd:\n  endpoints: []\n  metrics_urls: ${JSON.stringify(urls)}\n`);
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
    rmSync(directory, { recursive: true, force: true });
  });
  return config;
}

test('both samples wait for a response that takes longer than the window', async () => {
  const config = await writeMetricsConfig([buildMetricsPage('a1', true)], 600);
  const { code, stdout } = await runProgram(['check', '--config', config, '--window', '0.5', '-o', 'json']);
  expect(JSON.parse(stdout)).toMatchObject({ from: { samples: 2 }, cluster: { reachable: 1 } });
  expect(code).toBe(0);
});

test('a hanging metrics page does not block the check', async () => {
  const config = await writeMetricsConfig([buildMetricsPage('a1', true)], Number.POSITIVE_INFINITY);
  const flags = ['--window', '0.5', '--command-timeout', '1s'];
  const { code, stdout } = await runProgram(['check', '--config', config, ...flags]);
  expect({ code, stdout }).toMatchObject({ code: 3, stdout: expect.stringMatching(/^UNKNOWN: /) });
});

test('watches a leaderless voter until an election is ruled out', async () => {
  const config = await writeMetricsConfig([buildMetricsPage('a1', true, true), buildMetricsPage('b2', false)]);
  const { code, stdout } = await runProgram(['check', '--config', config, '--window', '0.5', '-o', 'json']);
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'unhealthy',
    causes: [{ cause: 'partition', severity: 'critical' }],
  });
  expect(code).toBe(1);
});
