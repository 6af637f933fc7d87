// @module-tag safety

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect, createServer as createTcpServer } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { startLoad } from '../../../lab/clients/load.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { type LabApiServer, startApiServer } from '../../../lab/fakes/api-server.ts';
import { listen } from '../../../lab/fakes/listen.ts';
import { slowDownDisk } from '../../../lab/inject/slow-disk.ts';
import { resolveProgramCommand, resolveProgramFile, runProgram } from '../../../lab/program/program.ts';
import { openTerminal } from '../../../lab/terminal/terminal.ts';
import { retryUntilPassing, writeLenientConfig } from '../../cli/check/run-check.ts';
import { checkReportShape } from '../../report/check-shape.ts';

let cluster: LabCluster;
let api: LabApiServer;
let kubeconfig: string;
let stopLoad: () => Promise<unknown>;

const toPath = (name: string) => join(cluster.directory, name);
function writeFile(name: string, text: string, mode = 0o600): string {
  mkdirSync(dirname(toPath(name)), { recursive: true });
  writeFileSync(toPath(name), text, { mode });
  return toPath(name);
}

beforeAll(async () => {
  const names = ['cp-1-0a1b2c3d', 'cp-2-1a2b3c4d', 'cp-3-2a3b4c5d'];
  cluster = await startCluster({ members: 3, version: '3.5', names, splitHttp: true, inMemory: true });
  stopLoad = startLoad(cluster, { putsPerSecond: 10, seconds: 3600 }).stop;
  api = await startApiServer(cluster.members.map(({ metricsUrl }, i) => ({ name: `cp-${i + 1}`, metricsUrl })));
  kubeconfig = api.writeKubeconfig(toPath('kubeconfig'));
  writeFile('host/etc/rancher/rke2/rke2.yaml', readFileSync(kubeconfig, 'utf8'));
});
afterEach(() => api.reset());
afterAll(async () => {
  await stopLoad?.();
  await api?.close();
  await cluster?.stop();
});

async function check(args: readonly string[], env: Record<string, string> = {}) {
  const { code, stdout, stderr } = await runProgram(['check', '--window', '1', '-o', 'json', ...args], { env });
  const report = JSON.parse(stdout);
  expect(checkReportShape(report)).toEqual([]);
  const routes: unknown[] = report.members.map(({ metricsVia }: { metricsVia: unknown }) => metricsVia);
  return { code, stderr, report, routes };
}

const allForwarded = Array(3).fill('port-forward');
const expectForwarded = (args: readonly string[], env?: Record<string, string>) =>
  retryUntilPassing(async () => {
    const result = await check(args, env);
    expect(result.routes).toEqual(allForwarded);
    return result;
  });

/** Runs `check` as text, and returns its output as one line. */
async function checkText(...args: readonly string[]) {
  const { code, stdout, stderr } = await runProgram(['check', '--window', '1', ...args]);
  return { code, text: `${stdout}${stderr}`.replace(/\s+/g, ' ').trim() };
}

describe('on a node', () => {
  const onNode = () => ['--endpoints', cluster.endpoints.join(), '--host-root', toPath('host')];

  test("check names a slow disk on another node with the distribution's kubeconfig", async () => {
    const restore = await slowDownDisk(cluster.members[2] as never, 150);
    await retryUntilPassing(async () => {
      const { report, routes } = await check([...onNode(), '--window', '3']);
      expect(routes).toEqual(allForwarded);
      expect(report.members[2].metricsFrom).toBe(`${api.url}/api/v1/namespaces/kube-system/pods/etcd-cp-3/portforward`);
      expect(report.causes).toContainEqual(
        expect.objectContaining({ cause: 'slow-disk', subject: report.members[2].name }),
      );
    }).finally(restore);
  });

  test.each([
    ['the flag', ['--no-kubeconfig'], {}],
    ['the variable', [], { ETCDOC_NO_KUBECONFIG: 'true' }],
  ])('%s turns the tunnels off', async (_, args, env) => {
    expect((await check([...onNode(), ...args], env)).routes).toEqual([null, null, null]);
    expect(api.requests).toEqual([]);
  });

  test('without tunnels, a healthy report has one line for the missing metrics, and uses short names', async () => {
    const config = writeLenientConfig(cluster.directory);
    await retryUntilPassing(async () => {
      const { text } = await checkText(...onNode(), '--no-kubeconfig', '--daemon-port', '0', '--config', config);
      expect(text).toMatch(
        /^HEALTHY.* For the metrics of cp-1, cp-2 and cp-3, run etcdoc serve there, or set etcd-exp/,
      );
      expect(text).toContain('[metrics-unavailable]');
      expect(text).not.toMatch(/refused|0a1b2c3d/);
    });
  });

  test('discover names the kubeconfig', async () => {
    const config = `listen-client-urls: ${cluster.endpoints[0]}\n`;
    writeFile('host/var/lib/rancher/rke2/server/db/etcd/config', config);
    const discover = async (...args: string[]) =>
      (await runProgram(['discover', '--host-root', toPath('host'), ...args])).stdout;
    const path = toPath('host/etc/rancher/rke2/rke2.yaml');
    expect(await discover()).toContain(`a port-forward with ${path}`);
    expect(JSON.parse(await discover('-o', 'json')).kubeconfig).toBe(path);
  });

  test.each([
    [[], 0],
    [['--port-forward'], 3],
  ])('serve %j opens %i tunnels', async (args, count) => {
    const stop = new AbortController();
    let tunnels: number | undefined;
    const onStdout = (text: string) => {
      const heartbeats = text.match(/ETCD_HEARTBEAT/g)?.length ?? 0;
      if (heartbeats < 2 || api.countTunnels() < count) return;
      tunnels ??= api.countTunnels();
      stop.abort();
    };
    const flags = ['--listen', '127.0.0.1:0', '--interval', '0.5', '--heartbeat', '1', '--daemon-port', '0'];
    await runProgram(['serve', ...onNode(), ...flags, ...args], { signal: stop.signal, onStdout });
    expect(tunnels).toBe(count);
  });
});

describe('from a laptop', () => {
  test('top shows the nodes, the source of their metrics, and what needs a shell', async () => {
    const [command, ...args] = await resolveProgramCommand(
      'top',
      '--kubeconfig',
      kubeconfig,
      '-d',
      '0.5',
      '--allow-actions',
      '--config',
      writeLenientConfig(cluster.directory),
    );
    const terminal = openTerminal(command, args, { columns: 120, rows: 40, env: { HOME: cluster.directory } });
    const waitFor = (pattern: RegExp) => terminal.until((screen) => pattern.test(screen), `${pattern}`, 90_000);
    try {
      await waitFor(/cp-1 +\w+ .* ms.*\n.*cp-2 +\w+ .* ms.*\n.*cp-3 +\w+ .* ms/);
      await waitFor(/need a shell on a node/);
      terminal.send('X');
      await waitFor(/actions need etcd's API/);
      terminal.send('\r');
      await waitFor(/a port-forward to pod[\s\S]*kube-system\/etcd-cp-\d/);
    } finally {
      await terminal.close();
    }
  });

  test('the kubeconfig selects the cluster, whatever the variables say', async () => {
    const { report } = await expectForwarded(['--kubeconfig', kubeconfig], {
      ETCDCTL_ENDPOINTS: cluster.endpoints.join(),
    });
    expect(report.members.map(({ name, source }: never) => `${name} ${source}`)).toEqual(
      ['cp-1', 'cp-2', 'cp-3'].map((name) => `${name} metrics-only`),
    );
  });

  test('kubectl-etcdoc merges KUBECONFIG like kubectl, and runs on Node.js without /proc', async () => {
    symlinkSync(await resolveProgramFile('bundle.mjs'), toPath('kubectl-etcdoc'));
    const other = api.writeKubeconfig(toPath('other'), { token: 'wrong' }, { server: 'https://127.0.0.1:1' });
    const env = {
      PATH: process.env.PATH,
      HOME: '/nonexistent',
      KUBECONFIG: [toPath('missing'), kubeconfig, other].join(':'),
    };
    const script = 'mount -t tmpfs none /proc && "$@" check --window 1 -o json; true';
    const args = ['--mount', 'sh', '-c', script, 'sh', process.execPath, toPath('kubectl-etcdoc')];
    await retryUntilPassing(async () => {
      const { stdout, stderr } = await promisify(execFile)('unshare', args, { env });
      expect(stderr).toBe('');
      expect(JSON.parse(stdout).members.map(({ metricsVia }: never) => metricsVia)).toEqual(allForwarded);
    });
  });

  test.each([
    ['a token', () => ({ token: api.state.token })],
    ['a token file', () => ({ tokenFile: basename(writeFile('token', `${api.state.token}\n`)) })],
    ['an OIDC token', () => ({ 'auth-provider': { name: 'oidc', config: { 'id-token': api.state.token } } })],
    [
      'certificate files',
      () => ({
        'client-certificate': writeFile('user.crt', api.client.cert),
        'client-key': basename(writeFile('user.key', api.client.key)),
      }),
    ],
  ])('logs in with %s', async (_, createUser) => {
    await expectForwarded(['--kubeconfig', api.writeKubeconfig(toPath('user'), createUser())]);
  });

  test('uses the proxy of the kubeconfig', async () => {
    const targets = new Set<string | undefined>();
    const server = createServer().on('connect', ({ url }, socket) => {
      targets.add(url);
      const upstream = connect(Number(new URL(api.url).port), '127.0.0.1', () =>
        socket.write('HTTP/1.1 200 OK\r\n\r\n'),
      );
      upstream.on('error', () => socket.destroy());
      socket.pipe(upstream).pipe(socket);
    });
    const proxy = await listen(server);
    const file = api.writeKubeconfig(toPath('proxied'), undefined, { 'proxy-url': proxy.url });
    await expectForwarded(['--kubeconfig', file]).finally(proxy.close);
    expect([...targets]).toEqual([new URL(api.url).host]);
  });

  test('a socks5 proxy resolves the name of the server', async () => {
    const requested = new Set<string>();
    const server = createTcpServer(async (socket) => {
      socket.on('error', () => undefined);
      await once(socket, 'data');
      socket.write(Buffer.of(5, 0));
      // The request has four bytes of header, the length of the name, the name and the port.
      const [request] = await once(socket, 'data');
      requested.add(request.subarray(5, -2).toString());
      const upstream = connect(Number(new URL(api.url).port), '127.0.0.1').on('error', () => socket.destroy());
      socket.write(Buffer.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
      socket.pipe(upstream).pipe(socket);
    });
    const proxy = await listen(server);
    const keys = {
      server: 'https://api.invalid:6443',
      'tls-server-name': 'localhost',
      'proxy-url': proxy.url.replace('http', 'socks5'),
    };
    await expectForwarded(['--kubeconfig', api.writeKubeconfig(toPath('socks'), undefined, keys)]).finally(proxy.close);
    expect([...requested]).toEqual(['api.invalid']);
  });

  function writePluginConfig(script: string): string {
    writeFile('plugin/login', `#!/bin/sh\n${script}\n`, 0o700);
    const env = [{ name: 'RUNS', value: toPath('plugin/runs') }];
    const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: './login', env, interactiveMode: 'Never' };
    writeFile('plugin/runs', '');
    return api.writeKubeconfig(toPath('plugin/kubeconfig'), { exec });
  }

  test('a credential plugin runs once despite a denial, gets KUBERNETES_EXEC_INFO and can prompt', async () => {
    api.state.forbidden = ['nodes'];
    await retryUntilPassing(async () => {
      const output = JSON.stringify({ kind: 'ExecCredential', status: { token: api.state.token } });
      const file = writePluginConfig(
        `echo "$KUBERNETES_EXEC_INFO" >> "$RUNS"; echo 'Open the URL' >&2; echo '${output}'`,
      );
      expect(await check(['--kubeconfig', file])).toMatchObject({ routes: allForwarded, stderr: 'Open the URL\n' });
      expect(JSON.parse(readFileSync(toPath('plugin/runs'), 'utf8'))).toEqual({
        apiVersion: 'client.authentication.k8s.io/v1',
        kind: 'ExecCredential',
        spec: { interactive: false },
      });
    });
  });

  test.each([
    ['echo secret-token-2; exit 4', 'failed (exit code 4)'],
    ['echo secret-token-2', 'returned no credentials'],
  ])('the output of a failed plugin is not repeated: %s', async (script, problem) => {
    expect(await checkText('--kubeconfig', writePluginConfig(script))).toEqual({
      code: 3,
      text: `UNKNOWN: the credential plugin login of context lab ${problem}: log in again, for example by running kubectl.`,
    });
  });

  test.each([
    [
      { layout: 'managed' },
      'context lab has no etcd pods or etcd nodes: the control plane is managed, or etcd runs outside Kubernetes',
    ],
    [{ forbidden: ['pods'] }, 'context lab is not allowed to list pods in kube-system'],
    [
      { forbidden: ['portforward'] },
      'context lab is not allowed to port-forward in kube-system: it needs get and create on pods/portforward',
    ],
    [{ token: 'secret-token-2' }, 'the login of context lab has expired or is invalid: log in again'],
    [{ token: 'secret-token-2', isRancher: true }, 'the login of context lab has expired or is invalid: log in again'],
  ])('%j gets one sentence', async (state, sentence) => {
    const file = api.writeKubeconfig(toPath('user'), { token: api.state.token });
    Object.assign(api.state, state);
    await retryUntilPassing(async () => {
      expect(await checkText('--kubeconfig', file)).toEqual({ code: 3, text: `UNKNOWN: ${sentence}.` });
    });
  });

  test('listing nodes is optional where etcd has pods', async () => {
    api.state.forbidden = ['nodes'];
    await expectForwarded(['--kubeconfig', kubeconfig]);
  });

  test('a server that the CA did not sign gets no request', async () => {
    const file = api.writeKubeconfig(toPath('user'), { token: api.state.token }, { 'certificate-authority-data': '' });
    expect((await checkText('--kubeconfig', file)).text).toMatch(/^UNKNOWN: TLS to the API server at \S+ failed/);
    expect(api.requests).toEqual([]);
  });

  test.each([
    ['users:\n- user:\n    token: secret-token-3\n   name: [', [], /has a YAML error on line 4$/],
    ['secret-token-3', [], /is not a kubeconfig$/],
    ['', [], /has no current context: pass a kubeconfig$/],
    [
      'contexts: [{name: a, context: {cluster: b}}]',
      ['--context', 'c'],
      /has no context c: pass --context with one of a$/,
    ],
    ['contexts: [{name: a, context: {cluster: b}}]', ['--context', 'a'], /has no server URL for context a$/],
  ])('an unusable kubeconfig is a usage error: %j %j', async (content, args, pattern) => {
    const { code, text } = await checkText('--kubeconfig', writeFile('broken', content), ...args);
    expect({ code, text }).toEqual({ code: 2, text: expect.stringMatching(pattern) });
    expect(text).not.toContain('secret-token');
  });

  test('a recording replays, and holds no credential', async () => {
    const file = api.writeKubeconfig(toPath('user'), { token: api.state.token });
    const record = (name: string) =>
      runProgram(['top', '--kubeconfig', file, '-b', '-n', '2', '-d', '0.5', '-o', 'ndjson', '--record', toPath(name)]);
    const working = await record('working.ndjson');
    api.state.health = 'error';
    const failing = await record('failing.ndjson');
    const recordings = ['working', 'failing'].map((name) => readFileSync(toPath(`${name}.ndjson`), 'utf8'));
    expect(recordings[1]).toContain('HTTP 500: rejected Bearer [token]');
    expect(JSON.stringify([working, failing, recordings])).not.toContain(api.state.token);
    expect((await check(['--replay', toPath('working.ndjson')])).report.members).toHaveLength(3);
  });

  test.each([['drain-ready', 'cp-2', '--yes'], ['defrag'], ['snapshot', 'backup.db'], ['keys'], ['env']])(
    '%s refuses, even if the variables name an etcd',
    async (...args) => {
      const env = { ETCDCTL_ENDPOINTS: cluster.endpoints.join() };
      const { code, stdout, stderr } = await runProgram([...args, '--kubeconfig', kubeconfig], {
        env,
        cwd: cluster.directory,
      });
      expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
      expect(stderr).toContain("this command needs etcd's API");
      expect(existsSync(toPath('backup.db'))).toBe(false);
    },
  );

  test('diagnostics say that they need a node, not that members are down or backups are missing', async () => {
    const args = ['diagnose', 'health', 'keyspace', 'backup', '--window', '1', '--kubeconfig', kubeconfig];
    await retryUntilPassing(async () => {
      const { code, stdout } = await runProgram(args);
      const results = stdout
        .trim()
        .split('\n\n')
        .map((text) => text.replace(/\s+/g, ' '));
      const expected = expect.stringMatching(/^UNKNOWN \w+: .*run etcdoc in a shell on an etcd node$/);
      expect({ code, results }).toEqual({ code: 3, results: [expected, expected, expected] });
    });
  });

  test('the drain answer is UNKNOWN', async () => {
    await retryUntilPassing(async () => {
      const { code, text } = await checkText('--kubeconfig', kubeconfig, '--can-drain', 'cp-2');
      expect({ code, text }).toEqual({ code: 3, text: expect.stringMatching(/UNKNOWN.*a kubeconfig does not reach/) });
    });
  });
});
