import { execFileSync, spawn } from 'node:child_process';
import {
  closeSync,
  constants,
  mkdtempSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { get } from 'node:https';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, test } from 'vitest';
import { type Authority, createAuthority, issueServerCert, writePem } from '../../lab/cluster/certificates.ts';
import { findFreePort } from '../../lab/cluster/ports.ts';
import { listen } from '../../lab/fakes/listen.ts';
import { resolveProgramCommand, runProgram } from '../../lab/program/program.ts';
import { type RunningDaemon, startDaemon } from '../../lab/program/start-daemon.ts';
import { eventually } from '../../lab/wait.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-serve-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
/** Nothing listens on this port. */
const unreachableFlags = ['--endpoints', 'http://127.0.0.1:1', '--interval', '0.5'];

const running: RunningDaemon[] = [];
afterEach(async () => {
  for (const daemon of running.splice(0)) await daemon.stop('SIGKILL');
});
const start = async (...daemonArgs: Parameters<typeof startDaemon>): Promise<RunningDaemon> => {
  const daemon = await startDaemon(...daemonArgs);
  running.push(daemon);
  return daemon;
};
const writeFile = (name: string, text: string): string => {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
};

async function fetchSampleCount(url: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text();
  return Number(/^etcdoc_samples_total (\d+)$/m.exec(text)?.[1]);
}

/** Creates a pipe that is full until it is read. */
function createFullPipe(): { readonly fd: number; readonly take: () => string } {
  const path = join(directory, 'pipe');
  execFileSync('mkfifo', [path]);
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  const block = Buffer.alloc(4096, 'x');
  const tried = (work: () => number): number => {
    try {
      return work();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return 0;
      throw error;
    }
  };
  while (tried(() => writeSync(fd, block)) > 0);
  return {
    fd,
    take: () => {
      const buffer = Buffer.alloc(1 << 20);
      return buffer.toString(
        'utf8',
        0,
        tried(() => readSync(fd, buffer)),
      );
    },
  };
}

describe('an invalid configuration prints one line and exits with 2', () => {
  const bad = writeFile('bad.yaml', 'serve:\n  interval: [\n');
  const unknown = writeFile('unknown.yaml', 'serve:\n  heartbeet: 1h\n');
  const none = writeFile('none.key', '');
  test.each([
    [['--config', bad], `etcdoc: ${bad} line 3: `],
    [['--config', unknown], `etcdoc: ${unknown} line 2 (serve.heartbeet): unknown key: did you mean heartbeat?`],
    [['--key', '/nope', '--cert', '/nope'], 'etcdoc: --cert: cannot read /nope: no such file'],
    [['--tls-cert-file', '/nope', '--tls-key-file', none], 'etcdoc: --tls-cert-file: cannot read /nope: no such file'],
    [['--token-file', none], `etcdoc: --token-file: ${none} contains no token`],
    [['--cacert', none], `etcdoc: --cacert: ${none} contains no PEM certificate`],
    [['--listen', 'nonsense'], 'etcdoc: --listen: invalid listen address "nonsense"'],
  ])('%j', async (args, stderr) => {
    const result = await runProgram(['serve', '--listen', '127.0.0.1:0', ...unreachableFlags, ...args]);
    expect(result).toMatchObject({ code: 2, stdout: '' });
    expect(result.stderr.startsWith(stderr)).toBe(true);
    expect(result.stderr.trimEnd()).not.toContain('\n');
  });

  test('a port in use', async () => {
    const holder = await listen(createServer());
    const result = await runProgram(['serve', ...unreachableFlags, '--listen', `127.0.0.1:${holder.port}`]);
    await holder.close();
    expect(result).toMatchObject({ code: 2, stdout: '' });
    expect(result.stderr).toMatch(/^etcdoc: cannot listen on 127\.0\.0\.1:\d+: the port is in use[^\n]*\n$/);
  });
});

describe('with no etcd at all the daemon', () => {
  test('keeps running, reports the unresponsive endpoint and exits with 0 on SIGTERM', async () => {
    // The status becomes stale after two intervals without a response.
    const daemon = await start(['--endpoints', 'http://127.0.0.1:1', '--interval', '30']);
    const alert = await daemon.until('the alert', ({ check }) => check === 'endpoint-down');
    expect(alert).toMatchObject({
      ...{ msg: 'ETCD_ALERT', level: 'error', severity: 'critical', state: 'firing', endpoint: 'http://127.0.0.1:1' },
      message: expect.stringContaining('connection refused'),
    });
    const beat = await daemon.until('the heartbeat', ({ msg }) => msg === 'ETCD_HEARTBEAT');
    expect(beat).toMatchObject({ status: 'unhealthy' });
    const health = await fetch(`${daemon.url}/health`);
    expect(health.status).toBe(503);
    expect(await health.json()).toMatchObject({ status: 'unhealthy', alerts: [{ check: 'endpoint-down' }] });
    expect(await daemon.stop('SIGTERM')).toBe(0);
    expect(daemon.lines.at(-1)?.msg).toBe('ETCD_STOP');
    expect(daemon.lines.filter(({ check }) => check === 'endpoint-down')).toHaveLength(1);
    expect(daemon.stderr()).toBe('');
  });

  test('exits on SIGINT too, and sends heartbeats at their own interval', async () => {
    const daemon = await start(unreachableFlags, { ETCDOC_HEARTBEAT: '1s' });
    await daemon.until('two heartbeats', () => daemon.lines.filter(({ msg }) => msg === 'ETCD_HEARTBEAT').length >= 2);
    expect(await daemon.stop('SIGINT')).toBe(0);
  });
});

describe('the configuration', () => {
  test('reloads on file replacement and SIGHUP, and is reported and ignored if invalid', async () => {
    const config = writeFile('reloaded.yaml', 'serve: { repeat: 5m }\n');
    const daemon = await start([...unreachableFlags, '--config', config]);
    const news = (part: string) =>
      daemon.until(part, ({ msg, message }) => msg === 'ETCD_CONFIG' && message.includes(part));
    await daemon.until('the alert', ({ check }) => check === 'endpoint-down');

    writeFile('reloaded.yaml', 'serve: { repeat: 5m, heartbeat: often }\n');
    expect(await news('reload failed, the old configuration stays in use')).toMatchObject({
      level: 'error',
      message: expect.stringContaining('line 1 (serve.heartbeat)'),
    });

    writeFile(
      'next.yaml',
      'serve: { repeat: 1s, listen: 127.0.0.1:1 }\nthresholds: { metrics: { walFsyncP99: { warning: 1 } } }\n',
    );
    renameSync(join(directory, 'next.yaml'), config);
    // The flag takes precedence over the file, so the listen address did not change.
    expect(await news('applied: thresholds, repeat')).toMatchObject({ level: 'info' });
    await daemon.until('a repeat', ({ occasion }) => occasion === 'repeated');
    expect(daemon.lines.some(({ state }) => state === 'resolved')).toBe(false);

    daemon.signal('SIGHUP');
    await news('(SIGHUP): no reloadable setting changed');
    const metrics = await (await fetch(`${daemon.url}/metrics`)).text();
    expect(metrics).toMatch(/^etcdoc_reloads_total\{result="ok"\} 2$/m);
    expect(metrics).toMatch(/^etcdoc_reloads_total\{result="failed"\} 1$/m);
    expect(await daemon.stop()).toBe(0);
  });

  test('can switch the daemon to another cluster', async () => {
    const config = writeFile('moved.yaml', 'etcd: { endpoints: "http://127.0.0.1:1" }\n');
    const daemon = await start(['--interval', '0.5', '--config', config]);
    await daemon.until('the alert', ({ message }) =>
      message.includes('all endpoints are unreachable: http://127.0.0.1:1:'),
    );
    writeFile('moved.yaml', 'etcd: { endpoints: "http://127.0.0.2:1" }\nserve: { repeat: 1s }\n');
    await daemon.until('the new endpoint', ({ message }) =>
      message.includes('all endpoints are unreachable: http://127.0.0.2:1:'),
    );
  });
});

test('reloads a renewed server certificate while running', async () => {
  const [one, other] = [await createAuthority('one'), await createAuthority('other')];
  const { cert, key } = writePem(directory, 'pages', await issueServerCert(one));
  const daemon = await start([...unreachableFlags, '--tls-cert-file', cert, '--tls-key-file', key]);
  const port = Number(new URL(daemon.url).port);
  const status = ({ pem }: Authority) =>
    new Promise<number | undefined>((resolve, reject) => {
      get({ host: '127.0.0.1', port, path: '/livez', ca: pem, agent: false }, (response) => {
        response.resume();
        resolve(response.statusCode);
      }).on('error', reject);
    });
  expect(await status(one)).toBe(200);
  writePem(directory, 'pages', await issueServerCert(other));
  await eventually(async () => (await status(other)) === 200, { label: 'the new certificate' });
  await expect(status(one)).rejects.toThrow();
  expect(await daemon.stop()).toBe(0);
  expect(daemon.stderr()).toBe('');
});

describe('stdout', () => {
  test('that is full does not stop the daemon, and lines follow once it drains', async () => {
    const port = await findFreePort();
    const { fd, take } = createFullPipe();
    const args = ['serve', ...unreachableFlags, '--repeat', '1', '--boot-wait', '0', '--listen', `127.0.0.1:${port}`];
    const [file, ...words] = await resolveProgramCommand(...args);
    const child = spawn(file, words, {
      env: { PATH: process.env.PATH, HOME: '/nonexistent', XDG_CONFIG_HOME: '/nonexistent' },
      stdio: ['ignore', fd, 'ignore'],
    });
    const result = new Promise((resolve) => child.on('exit', resolve));
    try {
      const samples = async () => (await fetchSampleCount(`http://127.0.0.1:${port}`)) >= 4;
      await eventually(samples, { label: 'samples while nothing can be written' });
      const text = () => take().replaceAll('x', '');
      let read = '';
      const wait = () => {
        read += text();
        return read.includes('"occasion":"repeated"');
      };
      await eventually(wait, { label: 'the lines that waited' });
      const messages = read
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line).msg);
      expect(messages.slice(0, 3)).toEqual(['ETCD_START', 'ETCD_ALERT', 'ETCD_HEARTBEAT']);
    } finally {
      child.kill('SIGTERM');
      expect(await result).toBe(0);
      closeSync(fd);
    }
  });

  test('that is closed does not stop the daemon', async () => {
    const daemon = await start([...unreachableFlags, '--heartbeat', '1']);
    await daemon.until('the alert', ({ check }) => check === 'endpoint-down');
    daemon.closeStdout();
    const before = await fetchSampleCount(daemon.url);
    // Five samples take at least two seconds, during which a heartbeat is due.
    await eventually(async () => (await fetchSampleCount(daemon.url)) >= before + 5, { label: 'samples after it' });
    expect((await fetch(`${daemon.url}/livez`)).status).toBe(200);
    expect(await daemon.stop()).toBe(0);
  });
});
