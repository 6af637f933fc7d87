import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type HostFixture, hosts } from '../../../lab/hosts/host-trees.ts';
import { writeHost } from '../../../lab/hosts/write-host.ts';
import { copyProgram } from '../../../lab/program/program.ts';

const base = mkdtempSync(join(tmpdir(), 'etcdoc-denied-'));
let program: readonly string[];

beforeAll(async () => {
  // Another user must be able to reach the program and the trees, wherever this checkout is.
  chmodSync(base, 0o755);
  program = await copyProgram(join(base, 'etcdoc.mjs'));
});
afterAll(() => rmSync(base, { recursive: true, force: true }));

/** Runs the program as an unprivileged user, because root can read every file regardless of its mode. */
function runAsNobody(args: readonly string[]) {
  const root = process.getuid?.() === 0;
  const words = [...program, ...args];
  const [command = '', ...rest] = root
    ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups', ...words]
    : words;
  const env = { PATH: process.env.PATH, HOME: '/nonexistent' };
  return spawnSync(command, rest, { encoding: 'utf8', env, cwd: base });
}

async function writeHostTree(tree: string, processes: HostFixture['processes'] = []): Promise<string> {
  const row = hosts.find((one) => one.tree === tree);
  if (row === undefined) throw new Error(`no row ${tree}`);
  const root = mkdtempSync(join(base, `${tree}-`));
  chmodSync(root, 0o755);
  await writeHost(root, { ...row, processes });
  return root;
}

test.each([
  ['rke2', 'RKE2', 'var/lib/rancher/rke2/server', '/var/lib/rancher/rke2/server/db/etcd/config'],
  ['k3s', 'K3s', 'var/lib/rancher/k3s/server/db', '/var/lib/rancher/k3s/server/db/etcd/config'],
  ['kubeadm', 'kubeadm', 'etc/kubernetes/manifests/etcd.yaml', '/etc/kubernetes/manifests/etcd.yaml'],
  ['kubeadm', 'kubeadm', 'etc/kubernetes/pki/etcd', '/etc/kubernetes/pki/etcd/ca.crt'],
  ['k0s', 'k0s', 'var/lib/k0s/pki/apiserver-etcd-client.key', '/var/lib/k0s/pki/apiserver-etcd-client.key'],
  ['kubespray-events', 'kubespray (events)', 'etc/ssl/etcd', '/etc/ssl/etcd/ssl/ca.pem'],
  ['talos', 'Talos', 'system/secrets/etcd', '/system/secrets/etcd/ca.crt'],
  ['red-hat', 'systemd', 'etc/etcd/etcd.conf', '/etc/etcd/etcd.conf'],
])('%s as nobody: %s, for %s', async (tree, name, closed, path) => {
  const root = await writeHostTree(tree);
  chmodSync(join(root, closed), 0);
  if (process.getuid?.() === 0) mkdirSync(join(root, 'proc'), { recursive: true });
  const { status, stdout, stderr } = runAsNobody(['discover', '--host-root', root]);
  chmodSync(join(root, closed), 0o700);
  expect({ status, stderr }).toEqual({ status: 3, stderr: '' });
  expect(stdout).toMatch(new RegExp(`^  denied    ${name.replace(/[()]/g, '\\$&')}`, 'm'));
  expect(stdout.replace(/\s+/g, ' ')).toContain(
    `no etcd found: ${name} is possibly installed: permission denied: ${path}: run as root`,
  );
});

test('check reports unreadable files and its fallback', async () => {
  const root = await writeHostTree('rke2');
  chmodSync(join(root, 'var/lib/rancher/rke2/server'), 0);
  const args = ['check', '-v', '-w', '0.5', '--command-timeout', '1s', '--host-root', root];
  const { stdout } = runAsNobody(args);
  chmodSync(join(root, 'var/lib/rancher/rke2/server'), 0o700);
  expect(stdout).toMatch(/^UNKNOWN.*\nRun as root/);
  expect(stdout.replace(/\s+/g, ' ')).toContain(
    '(the default, because discovery found no etcd: RKE2 is possibly installed: permission denied: /var/lib/rancher/rke2/server/db/etcd/config: run as root)',
  );
});

test.each([
  ['k0s', 'var/lib/k0s/pki/etcd/server.crt', 'server certificate'],
  ['kubeadm', 'etc/kubernetes/pki/etcd/healthcheck-client.key', 'client pair'],
])('on %s, discover and check name the unreadable file %s', async (tree, closed, what) => {
  const root = await writeHostTree(tree);
  chmodSync(join(root, closed), 0);
  const found = runAsNobody(['discover', '--host-root', root]);
  const flags = ['-w', '0.5', '--command-timeout', '1s', '--host-root', root];
  const [text, json] = [['-v'], ['-o', 'json']].map((more) => runAsNobody(['check', ...flags, ...more]).stdout);
  chmodSync(join(root, closed), 0o600);
  expect(found.status).toBe(0);
  const expectedMessage = `${what} ${join(root, closed)} cannot be read: permission denied (run as root)`;
  expect(found.stdout).toContain(`unread    ${expectedMessage}\n`);
  expect(text?.replace(/\s+/g, ' ')).toContain(`${expectedMessage}; its expiry is not monitored`);
  expect(JSON.parse(json ?? '')).toMatchObject({ notices: [`${expectedMessage}; its expiry is not monitored`] });
});

test("reads the flags of another user's process, but not its environment", async () => {
  const flags = ['etcd', '--listen-client-urls=http://127.0.0.1:4379'];
  const root = await writeHostTree('k3s-agent', [
    { pid: 70, words: ['etcd'], environment: ['ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:1'] },
    { pid: 71, words: flags },
  ]);
  for (const pid of ['70', '71']) chmodSync(join(root, 'proc', pid, 'environ'), 0);
  const { status, stdout } = runAsNobody(['discover', '--host-root', root]);
  expect(status).toBe(3);
  expect(stdout).toContain('permission denied: /proc/70/environ');
  expect(stdout).toMatch(/^\* found +running process +\/proc\/71\/cmdline$/m);
});

test("finds etcd through Debian's settings file even when it runs as another user", async () => {
  const root = await writeHostTree('debian', [
    {
      pid: 70,
      words: ['/usr/bin/etcd', '--quota-backend-bytes=1'],
      environment: ['ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:1'],
    },
  ]);
  chmodSync(join(root, 'proc/70/environ'), 0);
  writeFileSync(join(root, 'proc/70/cgroup'), '0::/system.slice/etcd.service\n');
  const { status, stdout } = runAsNobody(['discover', '-o', 'json', '--host-root', root]);
  expect(status).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    chosen: { path: '/etc/default/etcd', endpoints: ['http://127.0.0.1:2479'] },
    warning: null,
  });
});

test("does not replace a running etcd whose config file is denied with Debian's", async () => {
  const root = await writeHostTree('debian', [{ pid: 70, words: ['etcd', '--config-file=/etcd.yml'] }]);
  writeFileSync(join(root, 'etcd.yml'), '', { mode: 0 });
  const { status, stdout } = runAsNobody(['discover', '-o', 'json', '--host-root', root]);
  expect(status).toBe(3);
  expect(JSON.parse(stdout).advice).toContain('a running etcd: permission denied: /etcd.yml: run as root');
});
