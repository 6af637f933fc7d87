import { execFileSync } from 'node:child_process';
import { lstatSync, mkdtempSync, readdirSync, rmSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { startFakeGrpc } from '../../../lab/fakes/hostile-grpc.ts';
import { type HostFixture, hosts } from '../../../lab/hosts/host-trees.ts';
import { writeHost, writeHostFile, writeProcess } from '../../../lab/hosts/write-host.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { discover, explainFailedDiscovery } from '../../../src/etcd/discovery/discover.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-candidates-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const discoverAll = () => discover({ hostRoot: root, all: true });
const writeHostTree = (tree: string, change: Partial<HostFixture> = {}) => {
  const row = hosts.find((one) => one.tree === tree);
  if (row === undefined) throw new Error(`no row ${tree}`);
  return writeHost(root, { ...row, ...change });
};
const findOutcome = (distribution: string) =>
  discoverAll().candidates.find((one) => one.distribution === distribution)?.outcome;

test('detects RKE2 from its certificates alone, but not on a server without etcd', async () => {
  await writeHostTree('rke2');
  const server = join(root, 'var/lib/rancher/rke2/server');
  rmSync(join(server, 'db'), { recursive: true });
  expect(discoverAll().chosen?.found).toMatchObject({
    endpoints: ['https://127.0.0.1:2379'],
    tls: { ca: join(server, 'tls/etcd/server-ca.crt') },
  });
  writeHostFile(join(server, 'token'), '');
  expect(explainFailedDiscovery(discoverAll().candidates)).toMatch(
    /^this RKE2 server has no \S+config: run etcdoc on a server that runs etcd/,
  );
});

test.each(['datastore-endpoint', 'data-dir'])('an empty %s of K3s means the default', async (key) => {
  await writeHostTree('k3s');
  writeHostFile(join(root, 'etc/rancher/k3s/config.yaml'), `${key}: ""\n`);
  expect(discoverAll().chosen?.id).toBe('k3s');
});

describe('a candidate that exists but cannot be used', () => {
  const config = 'var/lib/rancher/rke2/server/db/etcd/config';
  test.each([
    ['no YAML', 'a: b: c\n\t- x', 'has an error on line 1 (a value with ": " or a leading "- " needs quotes)'],
    ['too large', `a: ${'x'.repeat(1 << 20)}`, 'is larger than 1 MiB'],
  ])('is reported, and no other installation is chosen: %s', async (_, text, reason) => {
    await writeHostTree('kubeadm');
    writeHostFile(join(root, config), text);
    expect(findOutcome('RKE2')).toMatchObject({ state: 'unusable', reason: `/${config} ${reason}` });
    expect(discoverAll().chosen).toBeUndefined();
  });

  test.each(['', '# nothing', '[]', 'text', 'null', 'listen-client-urls: {a: b}', 'listen-client-urls: unix:///x'])(
    'never aborts discovery, whatever the file contains: %j',
    (text) => {
      for (const path of [config, 'etc/kubernetes/manifests/etcd.yaml', 'etc/k0s/k0s.yaml', 'etc/etcd/etcd.conf.yml'])
        writeHostFile(join(root, path), text);
      for (const path of [
        'etc/etcd.env',
        'etc/default/etcd',
        'var/snap/k8s/common/args/etcd',
        'etc/systemd/system/etcd.service',
      ])
        writeHostFile(join(root, path), text);
      expect(discoverAll().candidates.length).toBeGreaterThan(20);
    },
  );

  test('skips a server-only certificate and lists the files it searched for', async () => {
    await writeHostTree('kubeadm', { clients: [], servers: ['/etc/kubernetes/pki/etcd/server'] });
    const outcome = findOutcome('kubeadm');
    expect(outcome).toMatchObject({
      state: 'unusable',
      reason: expect.stringContaining('/etc/kubernetes/pki/etcd/healthcheck-client.crt'),
    });
    expect(explainFailedDiscovery(discoverAll().candidates)).toContain(
      'pass the endpoints and certificates explicitly',
    );
  });

  test('a configured CA file that does not exist', async () => {
    await writeHostTree('kubeadm', { ca: undefined });
    expect(findOutcome('kubeadm')).toMatchObject({
      state: 'unusable',
      reason: '/etc/kubernetes/pki/etcd/ca.crt is configured but does not exist',
    });
  });

  test('nothing at all', () => {
    expect(discoverAll().chosen).toBeUndefined();
    expect(explainFailedDiscovery(discoverAll().candidates)).toBe(
      'run etcdoc on a control-plane node, pass --endpoints or --kubeconfig, or try etcdoc demo',
    );
  });
});

describe('a process', () => {
  const etcd = (flags: readonly string[], more = {}) => {
    writeProcess(root, { pid: 1, words: ['/sbin/init'] });
    writeProcess(root, { pid: 900, words: ['/usr/local/bin/etcd', ...flags], ...more });
  };

  test('is found by its environment', () => {
    etcd([], { environment: ['PATH=/bin', 'ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:3379', 'ETCD_DATA_DIR=/data'] });
    expect(discoverAll().chosen).toEqual({
      id: 'process',
      distribution: 'running process',
      path: '/proc/900/cmdline',
      found: expect.objectContaining({ endpoints: ['http://127.0.0.1:3379'], dataDir: join(root, 'data') }),
    });
  });

  test('in a container has its paths resolved inside the container', async () => {
    await writeHost(join(root, 'proc/900/root'), {
      tree: 'config-file',
      ca: '/pki/ca.crt',
      clients: ['/pki/server', '/pki/client'],
    });
    const flags = [
      '--listen-client-urls=https://127.0.0.1:2379',
      '--cert-file=/pki/server.crt',
      '--key-file=/pki/server.key',
    ];
    etcd([...flags, '--trusted-ca-file', '/pki/ca.crt'], { ns: 'container' });
    const within = (path: string) => join(root, 'proc/900/root', path);
    expect(discoverAll().chosen?.found.tls).toEqual({
      ca: within('pki/ca.crt'),
      cert: within('pki/client.crt'),
      key: within('pki/client.key'),
    });
  });

  test("in a container uses the container's config file and ranks below host processes", async () => {
    await writeHost(join(root, 'proc/900/root'), { tree: 'config-file' });
    etcd(['--config-file=/etc/etcd/etcd.conf.yml', '--listen-client-urls=http://127.0.0.1:1'], { ns: 'container' });
    expect(discoverAll().chosen?.found.endpoints).toEqual(['http://127.0.0.1:2379']);
    writeProcess(root, { pid: 901, words: ['etcd', '--listen-client-urls=http://127.0.0.1:5379'] });
    expect(discoverAll().chosen).toMatchObject({
      path: '/proc/901/cmdline',
      found: { endpoints: ['http://127.0.0.1:5379'] },
    });
  });

  test('is ignored if it has another name or none', () => {
    writeProcess(root, { pid: 5, words: ['etcdctl', '--listen-client-urls=http://127.0.0.1:1'] });
    writeProcess(root, { pid: 6, words: [] });
    writeHostFile(join(root, 'proc/7/comm'), 'etcd\n');
    expect(findOutcome('running process')).toEqual({ state: 'absent', reason: 'no etcd process is running' });
  });

  test('that is an API server reveals its etcd', async () => {
    await writeHost(root, { tree: 'k3s-agent', ca: '/pki/ca.crt', clients: ['/pki/client'] });
    const flags = [
      '--etcd-servers=https://10.0.0.1:2379',
      '--etcd-cafile=/pki/ca.crt',
      '--etcd-certfile=/pki/client.crt',
      '--etcd-keyfile=/pki/client.key',
    ];
    writeProcess(root, { pid: 40, words: ['/var/lib/k0s/bin/kube-apiserver', ...flags] });
    expect(discoverAll().chosen).toMatchObject({
      path: '/proc/40/cmdline',
      distribution: 'kube-apiserver',
      found: { endpoints: ['https://10.0.0.1:2379'] },
    });
  });
});

describe("another user's process", () => {
  const [theirs, ours] = ['http://127.0.0.1:6666', 'http://127.0.0.1:2379'];
  const etcd = (pid: number, uid: number, url: string, more: readonly string[] = []) =>
    writeProcess(root, { pid, uid, words: ['etcd', `--listen-client-urls=${url}`, ...more] });
  beforeEach(() =>
    writeHostFile(join(root, 'etc/passwd'), 'root:x:0:0::/root:/bin/sh\nmallory:x:1234567:1::/home/mallory:\n'),
  );

  test("ranks below root's processes and below files", async () => {
    etcd(70, 1_234_567, theirs);
    expect(discoverAll().chosen).toMatchObject({
      path: '/proc/70/cmdline',
      found: { endpoints: [theirs], owner: { name: 'mallory (uid 1234567)', trusted: false } },
    });
    writeHostFile(join(root, 'etc/default/etcd'), `ETCD_LISTEN_CLIENT_URLS=${ours}\n`);
    expect(discoverAll().chosen).toMatchObject({ path: '/etc/default/etcd', found: { endpoints: [ours] } });
    etcd(71, 0, ours);
    expect(discoverAll().chosen).toMatchObject({ path: '/proc/71/cmdline', found: { owner: { trusted: true } } });
    const { stdout } = await runProgram(['discover', '--host-root', root]);
    expect(stdout).toContain('run by mallory (uid 1234567): not preferred, and no password is sent to it');
    expect(stdout).toMatch(/^ {2}run by +root \(uid 0\)$/m);
  });

  test("does not override a distribution's endpoints", async () => {
    const flags = ['--data-dir=/var/lib/k0s/etcd'];
    await writeHostTree('k0s');
    etcd(70, 1_234_567, theirs, flags);
    expect(discoverAll().chosen).toMatchObject({ id: 'k0s', found: { endpoints: ['https://127.0.0.1:2379'] } });
    etcd(71, 0, 'https://127.0.0.1:4444', flags);
    expect(discoverAll().chosen).toMatchObject({ id: 'k0s', found: { endpoints: ['https://127.0.0.1:4444'] } });
  });

  test.each([
    ['gets no password', 1_234_567, false],
    ['is root itself: it gets it', 0, true],
  ])('%s from the environment', async (_, uid, sent) => {
    const server = await startFakeGrpc({
      'Auth/Authenticate': { status: 3, text: 'etcdserver: authentication failed' },
    });
    onTestFinished(() => server.close());
    etcd(70, uid, server.url);
    const env = { ETCDOC_HOST_ROOT: root, ETCDCTL_USER: 'root', ETCDCTL_PASSWORD: 'secret' };
    await runProgram(['check', '--window', '0.5'], { env });
    expect(server.calls).not.toEqual([]);
    expect(server.calls.includes('Auth/Authenticate')).toBe(sent);
  });
});

test('never reads keys or writes files, so a FIFO in place of a key does not block', async () => {
  await writeHostTree('rke2');
  const key = join(root, 'var/lib/rancher/rke2/server/tls/etcd/client.key');
  unlinkSync(key);
  execFileSync('mkfifo', [key]);
  const state = () =>
    readdirSync(root, { recursive: true, encoding: 'utf8' }).map((path) => {
      const { mtimeMs, ctimeMs, size } = lstatSync(join(root, path));
      return [path, mtimeMs, ctimeMs, size];
    });
  const before = state();
  const { code } = await runProgram(['discover', '--host-root', root]);
  expect({ code, tree: state() }).toEqual({ code: 0, tree: before });
});

test('never prints secrets from the files it reads', async () => {
  await writeHostTree('k3s-mysql');
  writeHostFile(join(root, 'etc/rancher/rke2/config.yaml'), 'token: a-secret-token\n');
  for (const output of ['text', 'json']) {
    const { stdout, stderr } = await runProgram(['discover', '-o', output, '--host-root', root]);
    expect(stdout + stderr).not.toMatch(/hidden|a-secret-token/);
  }
});

test.each([
  [
    ['discover', '--host-root', '/no/such'],
    'etcdoc: --host-root: cannot read /no/such: no such file, check the path\n',
  ],
  [
    ['check', '--host-root', '/etc/hostname'],
    "etcdoc: --host-root: /etc/hostname is not a directory: pass the directory where the host's / is mounted\n",
  ],
  [['discover', '-o', 'yaml'], 'etcdoc: --output: unknown value yaml: use -o json (see etcdoc discover --help)\n'],
])('usage error %j', async (args, stderr) => {
  expect(await runProgram(args)).toEqual({ code: 2, stdout: '', stderr });
});

test('names from files cannot contain control characters for the terminal', async () => {
  writeHostFile(
    join(root, 'etc/default/etcd'),
    'ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:1\nETCD_DATA_DIR=/\u001b[2Jx\n',
  );
  const { stdout } = await runProgram(['discover', '--host-root', root]);
  expect(stdout).toContain('\\x1b[2Jx');
  expect(stdout).not.toContain('\u001b');
});
