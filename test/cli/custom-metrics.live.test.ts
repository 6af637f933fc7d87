import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Load, startLoad } from '../../lab/clients/load.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { runProgram } from '../../lab/program/program.ts';
import { isAlertLine, setUpDaemons, waitForAlertOnPages } from '../daemon/cluster/daemons.ts';
import { buildConnectionFlags } from '../scenarios/program.ts';
import { openTop } from '../terminal/top.ts';

let cluster: LabCluster;
let load: Load;
const startDaemon = setUpDaemons();
beforeAll(async () => {
  cluster = await startCluster({ members: 1, tls: 'mtls' });
  load = startLoad(cluster, { putsPerSecond: 20, seconds: 600 });
});
afterAll(async () => {
  await load.stop();
  await cluster.stop();
});

/** Metric families that etcdoc does not collect by default. */
const customMetricsConfig = `
metrics:
  routines: { gauge: go_goroutines }
  putCalls: { rate: grpc_server_msg_received_total, where: { grpc_method: Put } }
`;

function writeConfigFlags(name: string, text: string): string[] {
  writeFileSync(join(cluster.directory, name), text);
  return [...buildConnectionFlags(cluster), '--config', join(cluster.directory, name)];
}

test('check fails on a threshold for a built-in or a custom metric', async () => {
  const limits = 'thresholds: { metrics: { residentBytes: { critical: 1 }, routines: { critical: 1 } } }';
  const result = await runProgram([
    'check',
    '--window',
    '2',
    '-o',
    'json',
    ...writeConfigFlags('a.yaml', customMetricsConfig + limits),
  ]);
  const { findings, members } = JSON.parse(result.stdout);
  expect(result.code).toBe(1);
  expect(findings.map(({ check }: { check: string }) => check)).toEqual(
    expect.arrayContaining(['limit-residentBytes', 'limit-routines']),
  );
  expect(members[0].readings.putCalls).toMatchObject({ value: expect.any(Number), unit: 'perSecond' });
});

test('the daemon picks up a new metric on reload and alerts after a sustained breach', async () => {
  const name = cluster.members[0]?.name ?? '';
  const daemon = await startDaemon([...writeConfigFlags('b.yaml', ''), '--interval', '0.5']);
  writeConfigFlags('b.yaml', `${customMetricsConfig}thresholds: { metrics: { routines: { critical: 1, for: 3s } } }`);
  daemon.signal('SIGHUP');
  const line = await daemon.until('the alert', (one) => isAlertLine(one, 'limit-routines', name, 'firing'));
  expect(line).toMatchObject({ metric: 'routines', for: 3, threshold: 1 });
  await waitForAlertOnPages(daemon, 'limit-routines', name, true);
  const page = await (await fetch(`${daemon.url}/metrics`)).text();
  expect(page).toMatch(/^etcdoc_own_metric\{.*metric="routines".*\} [1-9]/m);
  expect(page).toContain('etcdoc_alerts_total{check="limit-routines",severity="critical"} 1');
});

test('top shows custom metrics as columns and a chart, and lists every family', async () => {
  const flags = writeConfigFlags('c.yaml', `${customMetricsConfig}view: { chart: putCalls }`);
  const terminal = await openTop([...flags, '-d', '0.5'], { columns: 140, rows: 40 });
  const shows = (pattern: RegExp) => terminal.until((screen) => pattern.test(screen), String(pattern));
  await shows(/MEMBER .* routines +putCalls[\s\S]*^putCalls .*\d\/s/m);
  terminal.send('M/msg received\r');
  await shows(/^\+ grpc_server_msg_received_total +rate +[1-9][\d.]*\/s/m);
  terminal.send('G\r');
  await shows(/^ {4}grpc_method=/m);
  terminal.send('q');
  expect(await terminal.exited).toMatchObject({ code: 0 });
});
