import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickRefusedUrl } from '../../../lab/fakes/hostile-tcp.ts';
import { kill9, restart } from '../../../lab/inject/signals.ts';
import { resolveProgramCommand } from '../../../lab/program/program.ts';
import { pressAll } from '../../../lab/terminal/press.ts';
import { isFrameShown } from '../../../lab/terminal/screen-queries.ts';
import { eventually } from '../../../lab/wait.ts';
import { setUpLab } from '../../scenarios/lab.ts';
import { buildClusterFlags } from '../../scenarios/program.ts';
import { openTop } from '../top.ts';

const lab = setUpLab();
const shape = { members: 3, version: '3.5', tls: 'mtls' } as const;

/** Traces the main thread. The returned function stops, and lists its calls that name a file on a disk. */
async function traceDiskCalls(pid: number) {
  const strace = spawn('strace', ['-y', '-s0', '-e', 'trace=%file,%desc,%%statfs', '-p', String(pid)]);
  onTestFinished(() => void strace.kill());
  let trace = '';
  strace.stderr.on('data', (text) => {
    trace += text;
  });
  await eventually(() => trace.includes('/proc/'), { label: 'a traced poll' });
  return async () => {
    strace.kill();
    await once(strace, 'close');
    return trace.split('\n').filter((line) => {
      // The runtime looks up a program that `loadProgram` has just cached.
      if (/\/journalctl"/.test(line)) return false;
      const path = /^\w+\((?:AT_FDCWD<[^>]*>, "|"|\d+<(?=\/))([^">]+)/.exec(line)?.[1];
      return path !== undefined && path !== '/proc' && !/^\/(proc\/(?!\d+\/root\/)|sys\/|dev\/|memfd:)/.test(path);
    });
  };
}

function touchCertificate({ tls }: LabCluster): void {
  utimesSync(tls?.cert ?? '', new Date(), new Date());
}

test('after start-up, the main thread of top touches no disk', async () => {
  const cluster = await lab.cluster(shape);
  const cwd = cluster.directory;
  const [local = expect.fail()] = cluster.members;
  const flags = ['-d', '1', '--data-dir', local.dataDir, '--record', 'top.ndjson', ...buildClusterFlags(cluster, [])];
  const top = await openTop(flags, { columns: 120, rows: 40, cwd });
  await top.until((screen) => screen.includes('3/3 members up'), 'the members');
  const stop = await traceDiskCalls(top.pid);
  touchCertificate(cluster);
  await pressAll(top, [
    ['o', /wrote .*\.txt/],
    ['O', /wrote .*\.html/],
    ['R', /recording stopped/],
  ]);
  const hasResult = /^Diagnostic: .*\n(OK|WARN|CRIT|UNKNOWN) /m;
  const expected = { h: hasResult, l: hasResult, c: hasResult, b: /Searched: /, d: hasResult };
  await pressAll(top, [['D', /^Diagnostics$/m]]);
  for (const [key, result] of Object.entries(expected))
    await pressAll(top, [
      [key, result],
      ['esc', /^Diagnostics$/m],
    ]);
  await pressAll(top, [
    ['esc', isFrameShown],
    ['R', /recording to/],
  ]);
  await kill9(local);
  await top.until((screen) => /down/.test(screen), 'the killed member');
  await restart(cluster, local);
  await top.until((screen) => screen.includes('3/3 members up'), 'the restarted member');
  expect(await stop()).toEqual([]);
});

test('after start-up, the main thread of serve touches no disk', async () => {
  const cluster = await lab.cluster(shape);
  const [config, token, log] = ['serve.yaml', 'token', 'serve.log'].map((name) => join(cluster.directory, name)) as [
    string,
    string,
    string,
  ];
  const webhook = { url: await pickRefusedUrl(), bearer_token_file: token };
  writeFileSync(token, 'sample-token');
  writeFileSync(config, JSON.stringify({ serve: { token_file: token } }));
  const flags = ['--config', config, '--interval', '1', '--listen', '127.0.0.1:0', '--scope', 'cluster'];
  const [file, ...args] = await resolveProgramCommand('serve', ...flags, ...buildClusterFlags(cluster, []));
  const daemon = spawn(file, args, { stdio: ['ignore', openSync(log, 'w'), 'ignore'] });
  onTestFinished(() => void daemon.kill('SIGKILL'));
  const waitForLine = (text: string) => eventually(() => readFileSync(log, 'utf8').includes(text), { label: text });
  await waitForLine('ETCD_HEARTBEAT');
  const stop = await traceDiskCalls(daemon.pid ?? 0);
  touchCertificate(cluster);
  const edited = { etcd: { data_dir: cluster.directory }, serve: { token_file: token, webhook } };
  writeFileSync(config, JSON.stringify({ ...edited, thresholds: { metrics: { quotaUsedRatio: { warning: 1e-9 } } } }));
  await waitForLine('applied: thresholds, connection, outputs');
  await waitForLine(`writers are not tracked: there is no WAL in ${cluster.directory}`);
  await waitForLine('ETCD_OUTPUT');
  expect(await stop()).toEqual([]);
});
