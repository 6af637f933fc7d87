import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { killChild } from '../../../lab/children.ts';
import type { LabHost } from '../../../lab/hosts/hosts.ts';
import { type Rke2Cluster, startRke2 } from '../../../lab/hosts/rke2.ts';
import { resolveProgramCommand } from '../../../lab/program/program.ts';
import { openTerminal } from '../../../lab/terminal/terminal.ts';
import { eventually } from '../../../lab/wait.ts';
import type { CheckV1 } from '../../../src/report/schema/check-v1.ts';
import { retryUntilPassing } from '../../cli/check/run-check.ts';

const run = promisify(execFile);

// An empty host root and home keep discovery and the machine's environment out of the test.
const emptyHost = mkdtempSync(join(tmpdir(), 'etcdoc-empty-'));
const env = { PATH: process.env.PATH, HOME: emptyHost, XDG_CONFIG_HOME: emptyHost, ETCDOC_HOST_ROOT: emptyHost };

let rke2: Rke2Cluster;
let daemons: ChildProcess[];
let program: readonly string[];
const open: { stop: () => unknown }[] = [];

beforeAll(async () => {
  program = await resolveProgramCommand();
  rke2 = await startRke2();
  rke2.write();
  // The third daemon has no certificate and reads only metrics, as the DaemonSet does by default.
  // It has no member list, so --peers names the hosts that may read /member.
  const alone = ['--metrics-urls', 'http://127.0.0.1:2381', '--peers', '10.77.0.11'];
  daemons = rke2.hosts.map((host, index) => serve(host, index === 2 ? alone : rke2.flags));
  await Promise.all(rke2.hosts.map((host) => waitForMemberPage(host)));
});
afterAll(async () => {
  for (const { stop } of open.splice(0).reverse()) await stop();
  await rke2?.stop();
  rmSync(emptyHost, { recursive: true, force: true });
});

function serve(host: LabHost, flags: readonly string[], name = 'daemon'): ChildProcess {
  const variables = Object.entries(env).map(([variable, value]) => `${variable}=${value}`);
  const words = [...program, 'serve', '--interval', '2', ...flags];
  return host.start(name, 'env', [...variables, ...words]);
}

/** Resolves when the daemon on a host serves /member. */
async function waitForMemberPage(
  { commandPrefix: [into = '', ...where], output }: LabHost,
  port = 8080,
): Promise<void> {
  const ask = `fetch('http://127.0.0.1:${port}/member').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))`;
  const answers = () => run(into, [...where, process.execPath, '-e', ask]).then(() => true);
  await eventually(answers, { intervalMs: 300, label: 'a page' }).catch((error) => {
    throw new Error(`${error}; the daemon said: ${output('daemon')}`);
  });
}

const getFirstHost = () => rke2.hosts[0] as LabHost;
const [command, args] = [
  () => getFirstHost().commandPrefix[0] ?? '',
  (...words: string[]) => [...getFirstHost().commandPrefix.slice(1), ...program, ...words, ...rke2.flags],
];

/** Runs `etcdoc top` in batch mode on the first host. `until` waits for a matching block of output. */
function startTop(...flags: string[]) {
  const top = spawn(command(), args('top', '-d', '1', '-w', '10', '-b', '-n', '1000', '-o', 'ndjson', ...flags), {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  open.push({ stop: () => killChild(top) });
  const blocks = createInterface({ input: top.stdout })[Symbol.asyncIterator]();
  return async (what: string, wanted: (members: CheckV1['members']) => boolean): Promise<CheckV1['members']> => {
    const deadline = performance.now() + 60_000;
    let last: CheckV1['members'] = [];
    while (performance.now() < deadline) {
      const { value, done } = await blocks.next();
      if (done === true) break;
      last = (JSON.parse(value) as CheckV1).members;
      if (wanted(last)) return last;
    }
    const shown = last.map(({ readings, ...rest }) => ({ ...rest, fsync: readings.walFsyncP99 }));
    throw new Error(`${what}: never seen; last: ${JSON.stringify(shown)}; daemon: ${rke2.hosts[1]?.output('daemon')}`);
  };
}

test('top shows all three disks via peer daemons with the source, and none without a daemon', async () => {
  const until = startTop();
  const all = await until(
    'fsync p99 and writes of all three',
    (members) =>
      members.length === 3 &&
      members.every(
        ({ source, readings }) => source === 'full' && readings.walFsyncP99?.value && readings.putsPerSecond?.value,
      ),
  );
  const own = new Map(all.map((one) => [one.name, one]));
  expect([...own.keys()].sort()).toEqual(['cp-1', 'cp-2', 'cp-3']);
  expect(own.get('cp-1')).toMatchObject({ metricsFrom: 'http://127.0.0.1:2381/metrics', metricsAgeSeconds: null });
  for (const [name, address] of [
    ['cp-2', '10.77.0.12'],
    ['cp-3', '10.77.0.13'],
  ] as const) {
    expect(own.get(name)?.metricsFrom).toBe(`http://${address}:8080/member`);
    expect(own.get(name)?.metricsAgeSeconds).toBeTypeOf('number');
  }

  // The third daemon does not know its member's name, so it cannot identify its process:
  // all three run on one machine and can have the same start time.
  await until('the hosts of all three, and the processes of two', (members) =>
    members.every(
      ({ name, readings }) => typeof readings[name === 'cp-3' ? 'hostCpuRatio' : 'cpuWaitSeconds']?.value === 'number',
    ),
  );

  const terminal = openTerminal(command(), args('top', '-d', '1'), { columns: 105, rows: 60, env });
  open.push({ stop: () => terminal.close() });
  await terminal.until(
    (screen) => /^. cp-3 .*[▁-█] +[\d.]+ m?s!* /m.test(screen),
    'how long the disk of cp-3 takes',
    30_000,
  );
  terminal.send('\x1b[B\x1b[B\r');
  await terminal.until((screen) => /10\.77\.0\.1[23]:8080/.test(screen), 'the address of the daemon in the detail');
  await terminal.close();

  const [, second] = daemons;
  if (second === undefined) throw new Error('no second daemon');
  await killChild(second);
  const without = await until(
    'cp-2 without metrics',
    (members) =>
      // The first request can still hit the connection that was just closed.
      members.some(
        ({ name, source, error }) => name === 'cp-2' && source === 'api-only' && /refused/.test(`${error}`),
      ) && members.some(({ name, source }) => name === 'cp-3' && source === 'full'),
  );
  const blind = without.find(({ name }) => name === 'cp-2');
  expect(blind?.metricsFrom).toBeNull();
  expect(blind?.readings.walFsyncP99).toMatchObject({ value: null, unknown: 'no-metrics' });
  expect(blind?.error).toContain('10.77.0.12:8080');
  expect(blind?.error).toContain('etcdoc serve');
});

test('queries daemons with TLS and a token when required, and reports denied access', async () => {
  const token = join(rke2.directory, 'token');
  writeFileSync(token, 'token-of-the-lab\n');
  const { cert, key } = rke2.server;
  const secured = ['--listen', '0.0.0.0:8443', '--tls-cert-file', cert, '--tls-key-file', key, '--token-file', token];
  for (const host of rke2.hosts.slice(1)) serve(host, [...secured, ...rke2.flags], 'secured');
  const check = async (...flags: string[]) => {
    const words = args(
      'check',
      '-o',
      'json',
      '--window',
      '3',
      '--daemon-port',
      '8443',
      '--daemon-cacert',
      rke2.ca,
      ...flags,
    );
    const { stdout } = await run(command(), words, { env }).catch((error: { stdout: string }) => error);
    const { members } = JSON.parse(stdout) as CheckV1;
    return members.filter(({ name }) => name !== 'cp-1').sort((a, b) => a.name.localeCompare(b.name));
  };
  const read = await eventually(
    async () => {
      const members = await check('--daemon-token-file', token);
      const observed = members.map(({ source, error, readings }) => ({ source, error, fsync: readings.walFsyncP99 }));
      if (observed.length < 2 || observed.some(({ fsync }) => !fsync?.value))
        throw new Error(`${JSON.stringify(observed)}; the daemon said: ${rke2.hosts[1]?.output('secured')}`);
      return members;
    },
    { timeoutMs: 90_000, label: 'fsync p99 within one run of check' },
  );
  expect(read.map(({ metricsFrom }) => metricsFrom)).toEqual([
    'https://10.77.0.12:8443/member',
    'https://10.77.0.13:8443/member',
  ]);
  await retryUntilPassing(async () => {
    const refused = { source: 'api-only', error: expect.stringMatching(/:8443\/member .*401/) };
    expect(await check()).toMatchObject([refused, refused]);
  });
});

test('a dead member shows as down immediately, despite recent metrics from its daemon', async () => {
  const [, , third] = rke2.hosts;
  if (third === undefined) throw new Error('no third host');
  serve(third, ['--interval', '10', '--listen', '0.0.0.0:9090', ...rke2.flags], 'slow');
  await waitForMemberPage(third, 9090);
  const until = startTop('--daemon-port', '9090');
  const getThirdSource = (members: CheckV1['members']) => members.find(({ name }) => name === 'cp-3')?.source;
  await until('cp-3 by its daemon', (members) => getThirdSource(members) === 'full');
  const [, , etcd] = rke2.etcds;
  if (etcd === undefined) throw new Error('no third etcd');
  await killChild(etcd);
  const observed: (string | undefined)[] = [];
  await until('some blocks after it', (members) => {
    const source = getThirdSource(members);
    if (source !== 'full' || observed.length > 0) observed.push(source);
    return observed.length >= 5;
  });
  expect(new Set(observed)).toEqual(new Set(['down']));
});
