import { createServer } from 'node:net';
import { expect, test } from 'vitest';
import { listen } from '../../lab/fakes/listen.ts';
import { runProgram } from '../../lab/program/program.ts';
import { checkReportShape } from '../report/check-shape.ts';
import { setUpProgramOnCluster } from '../scenarios/program-on-cluster.ts';

const fixture = setUpProgramOnCluster();

test('check finds all members from one endpoint and measures their disks', async () => {
  const { run } = fixture();
  const { code, stdout, stderr } = await run('check', '-o', 'json', '--window', '2');
  const report = JSON.parse(stdout);
  expect({ stderr, shape: checkReportShape(report) }).toEqual({ stderr: '', shape: [] });
  expect(report.cluster).toMatchObject({ members: 3, voters: 3, reachable: 3, quorum: 2, canLose: 1 });
  expect(report.exitCode).toBe(code);
  for (const member of report.members) {
    expect(member).toMatchObject({ source: 'full', error: null });
    expect(member.readings.walFsyncP99.value).toBeGreaterThan(0);
    expect(member.readings.putsPerSecond.value).toBeGreaterThan(0);
  }
});

test('top without a terminal prints one block with rates and every member', async () => {
  const { cluster, run } = fixture();
  const { stdout } = await run('top', '-d', '1');
  for (const { name } of cluster.members) expect(stdout).toContain(name);
  expect(stdout).toMatch(/\d ms/);
});

test('connects directly to members, ignoring proxy variables', async () => {
  const { directory, env } = fixture();
  let asked = 0;
  const proxy = await listen(
    createServer((socket) => {
      asked += 1;
      socket.destroy();
    }),
  );
  const names = ['HTTP_PROXY', 'HTTPS_PROXY', 'ALL_PROXY', 'http_proxy', 'https_proxy', 'all_proxy', 'grpc_proxy'];
  const proxies = Object.fromEntries(names.map((name) => [name, proxy.url]));
  try {
    const { stdout } = await runProgram(['check', '-o', 'json', '--window', '1'], {
      env: { ...env, ...proxies, NODE_USE_ENV_PROXY: '1', NO_PROXY: '', no_proxy: '' },
      cwd: directory,
    });
    const sources = JSON.parse(stdout).members.map(({ source }: { source: string }) => source);
    expect({ sources, asked }).toEqual({ sources: ['full', 'full', 'full'], asked: 0 });
  } finally {
    await proxy.close();
  }
});

test('exits silently when its reader closes', async () => {
  const { directory, env } = fixture();
  const result = await runProgram(['top', '-b', '-d', '0.5', '-o', 'ndjson'], { env, cwd: directory, closeAfter: 1 });
  expect(result).toMatchObject({ code: 0, stderr: '' });
});

test('a recording reproduces the check result', async () => {
  const { run } = fixture();
  expect((await run('record', 'r.ndjson', '-n', '3', '-d', '1')).code).toBe(0);
  const { code, stdout } = await run('check', '--replay', 'r.ndjson', '-o', 'json', '--window', '5');
  expect(JSON.parse(stdout).cluster).toMatchObject({ members: 3, reachable: 3 });
  expect(code).toBe(JSON.parse(stdout).exitCode);
});

test('without the certificate nothing can be measured, and that is exit code 3', async () => {
  const { env } = fixture();
  const { code, stdout } = await runProgram(['check', '--window', '0.5', '--endpoints', env.ETCDCTL_ENDPOINTS ?? '']);
  expect(code).toBe(3);
  expect(stdout).toMatch(/^UNKNOWN/);
});
