import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type HostProcess, hosts } from '../../../lab/hosts/host-trees.ts';
import { writeHost, writeHostFile, writeProcess } from '../../../lab/hosts/write-host.ts';
import { findLocalEtcd, type LocalEtcdQuery } from '../../../src/etcd/discovery/local-etcd.ts';
import { listLocalAddresses } from '../../../src/system/host-addresses.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-here-'));
  writeProcess(root, { pid: 1, words: ['/sbin/init'] });
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const writeEtcdProcess = (pid: number, flags: readonly string[], more: Partial<HostProcess> = {}) =>
  writeProcess(root, { pid, words: ['/usr/bin/etcd', ...flags], ...more });
const search = (endpoints: string, more: Partial<LocalEtcdQuery> = {}) =>
  findLocalEtcd({ endpoints: endpoints.split(','), hostRoot: root, timeoutMs: 100, ...more });
const findDataDirs = async (endpoints: string, more?: Partial<LocalEtcdQuery>) =>
  (await search(endpoints, more)).found.map(({ dataDir }) => dataDir?.replace(root, ''));
const writeHostTree = (tree: string) => writeHost(root, hosts.find((one) => one.tree === tree) ?? expect.fail(tree));
const buildEtcdFlags = (port: number, name: string) => [
  `--listen-client-urls=http://127.0.0.1:${port}`,
  `--data-dir=/${name}`,
];

describe('with several etcd instances on a host', () => {
  beforeEach(() => {
    writeEtcdProcess(70, buildEtcdFlags(2379, 'one'));
    writeEtcdProcess(71, ['--listen-client-urls=http://0.0.0.0:3379', '--data-dir=/two', '--wal-dir=/wal/two']);
  });

  test.each([
    ['http://127.0.0.1:2379', ['/one']],
    ['http://localhost:3379', ['/two']],
    ['http://127.0.0.1:4379', []],
    ['http://127.0.0.1:2379,http://127.0.0.1:3379', ['/one', '/two']],
  ])('%s leads to %j', async (endpoint, expected) => expect(await findDataDirs(endpoint)).toEqual(expected));

  test('a wildcard listener matches any local address', async () => {
    const own = listLocalAddresses().find(({ family, address }) => family === 4 && !address.startsWith('127.'));
    if (own === undefined) return;
    expect(await findDataDirs(`http://${own.address}:3379`)).toEqual(['/two']);
    expect(await findDataDirs(`http://${own.address}:2379`)).toEqual([]);
  });

  test('an ambiguous match gives a one-line error with the candidates and the flag', async () => {
    const { reason } = await search('http://127.0.0.1:2379,http://127.0.0.1:3379');
    expect(reason?.replaceAll(root, '')).toBe(
      '2 local etcd servers are behind http://127.0.0.1:2379, http://127.0.0.1:3379: choose one with --data-dir: /one or /two',
    );
  });

  test('an explicitly selected instance uses the WAL directory from its settings', async () => {
    const named = await search('http://127.0.0.1:2379', { dataDir: join(root, 'two') });
    expect(named.found).toMatchObject([{ dataDir: join(root, 'two'), walDir: join(root, 'wal/two'), pid: 71 }]);
    const given = await search('http://127.0.0.1:2379', { dataDir: join(root, 'two'), walDir: '/x' });
    expect(given.found).toMatchObject([{ walDir: '/x' }]);
  });

  test('a remote address matches none', async () => {
    const elsewhere = await search('http://192.0.2.1:2379');
    expect(elsewhere).toMatchObject({
      found: [],
      reason: 'http://192.0.2.1:2379 is not on this host: run etcdoc there, or pass --data-dir',
    });
  });
});

test('matches the advertised client URL even if the address is not local', async () => {
  writeEtcdProcess(70, [...buildEtcdFlags(2379, 'one'), '--advertise-client-urls=https://192.0.2.7:443']);
  expect(await findDataDirs('https://192.0.2.7')).toEqual(['/one']);
});

test('prefers running processes and falls back to files', async () => {
  writeHostFile(
    join(root, 'etc/default/etcd'),
    'ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379\nETCD_DATA_DIR=/of-file\n',
  );
  expect(await findDataDirs('http://127.0.0.1:2379')).toEqual(['/of-file']);
  writeEtcdProcess(70, buildEtcdFlags(2379, 'running'));
  expect(await findDataDirs('http://127.0.0.1:2379')).toEqual(['/running']);
});

test("merges a manifest and its process into one instance with the manifest's distribution", async () => {
  await writeHostTree('kubeadm');
  writeEtcdProcess(70, ['--listen-client-urls=http://127.0.0.1:2379', '--data-dir=/var/lib/etcd']);
  const { found: all } = await search('https://127.0.0.1:2379');
  expect(all).toMatchObject([{ distribution: 'kubeadm', pid: 70, dataDir: join(root, 'var/lib/etcd') }]);
});

test('reads the WAL directory from a config file too', async () => {
  writeHostFile(
    join(root, 'etc/etcd.yml'),
    'name: x\ndata-dir: /data\nwal-dir: /wal\nlisten-client-urls: http://127.0.0.1:1\n',
  );
  writeEtcdProcess(70, ['--config-file=/etc/etcd.yml']);
  expect((await search('http://127.0.0.1:1')).found).toMatchObject([
    { dataDir: join(root, 'data'), walDir: join(root, 'wal') },
  ]);
});

test('locates the server log by unit or output file', async () => {
  writeEtcdProcess(70, buildEtcdFlags(2379, 'one'));
  const logs = async () => (await search('http://127.0.0.1:2379')).found[0]?.logs;
  expect(await logs()).toEqual([]);
  writeHostFile(join(root, 'proc/70/cgroup'), '0::/system.slice/etcd-two.service\n');
  expect(await logs()).toEqual([{ unit: 'etcd-two.service' }]);
  writeHostFile(
    join(root, 'proc/70/cgroup'),
    '0::/system.slice/containerd.service/kubepods-burstable-pod1:cri-containerd:2\n',
  );
  expect(await logs()).toBeUndefined();
  const flags = [...buildEtcdFlags(2379, 'one'), '--log-outputs=stderr,/var/log/two.log'];
  writeHostFile(join(root, 'proc/70/cmdline'), ['etcd', ...flags].join('\0'));
  expect(await logs()).toEqual([{ files: join(root, 'var/log/two.log') }]);
});
