import { mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeHostFile, writeProcess } from '../../../lab/hosts/write-host.ts';
import { makeMember, makePage } from '../../../lab/samples/samples.ts';
import { canShowSetting } from '../../../src/etcd/discovery/unusual-start.ts';
import { createSettingsInspector } from '../../../src/etcd/host/inspect-settings.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

type Files = Readonly<Record<string, string>>;

const unit = '/etc/systemd/system/etcd.service';
const dropIn = `${unit}.d/a.conf`;
const env = '/etc/default/etcd';
const yaml = '/etc/etcd/a.yml';
const manifest = '/etc/kubernetes/manifests/etcd.yaml';
const rke2 = '/etc/rancher/rke2/config.yaml';
const generated = '/var/lib/rancher/rke2/server/db/etcd/config';

const service = (flags = '') =>
  `[Service]\nEnvironmentFile=-${env}\nExecStart=\nExecStart=/bin/etcd --data-dir=/data ${flags}\n`;
const pod = (flags = '', image = 'etcd:3.5.16-0') =>
  `{metadata: {name: etcd}, spec: {containers: [{image: "${image}", command: [etcd, --data-dir=/data, "${flags}"]}]}}`;
const member = makeMember(
  'a',
  { status: { version: '3.5.16' }, page: makePage(0, { etcd_server_quota_backend_bytes: 100 }) },
  0,
);

/** `started` has the flags and variables of a process that is older than the files. These are listed oldest first. */
function createHost(files: Files, started: readonly string[]) {
  const root = makeTempDirectory({});
  mkdirSync(join(root, 'data'));
  const write = (more: Files) => {
    for (const [index, [path, text]] of Object.entries(more).entries()) {
      writeHostFile(join(root, path), text);
      utimesSync(join(root, path), index + 1, index + 1);
    }
  };
  const words = ['etcd', '--data-dir=/data', ...started.filter((word) => word.startsWith('-'))];
  writeProcess(root, { pid: 7, words, environment: started.filter((word) => !word.startsWith('-')) });
  write({
    ...files,
    '/proc/7/stat': '7 (etcd) S 1 1 1 0 -1 0 0 0 0 0 5 6 0 0 20 0 9 0 0 1 1',
    '/proc/uptime': '3600 0',
  });
  const inspect = createSettingsInspector(root);
  return { write, inspect: () => inspect({ pid: 7, dataDir: join(root, 'data') }, member) };
}

const maxWals = (file: string, configured?: string, running?: string, overriddenBy?: string) => [
  { name: 'max-wals', file, configured, running, overriddenBy },
];
const byYaml = { [unit]: service(`--config-file=${yaml}`), [yaml]: 'data-dir: /data\n' };

test.each<[string, Files, string[], object[]]>([
  ['a changed flag', { [unit]: service('--max-wals 2') }, ['--max-wals=1'], maxWals(unit, '2', '1')],
  ['an added variable', { [unit]: service(), [env]: 'ETCD_MAX_WALS=2' }, [], maxWals(env, '2')],
  ['a removed variable', { [unit]: service(), [env]: '#' }, ['ETCD_MAX_WALS=1'], maxWals(env, undefined, '1')],
  ['a flag that became a variable', { [unit]: service(), [env]: 'ETCD_MAX_WALS=1' }, ['--max-wals=1'], []],
  ['a setting for the first start', { [unit]: service('--initial-cluster-state=existing') }, [], []],
  ['an intended drop-in', { [unit]: service('--max-wals=2'), [dropIn]: service('--max-wals=1') }, ['--max-wals=1'], []],
  [
    'an edit below a drop-in',
    { [dropIn]: service('--max-wals=1'), [unit]: service('--max-wals=2') },
    ['--max-wals=1'],
    maxWals(unit, '2', '1', dropIn),
  ],
  [
    'a drop-in that loses to an environment file',
    { [unit]: service(), [env]: 'ETCD_MAX_WALS=1', [dropIn]: '[Service]\nEnvironment=ETCD_MAX_WALS=2' },
    ['ETCD_MAX_WALS=1'],
    maxWals(dropIn, '2', '1', env),
  ],
  [
    'a flag beside a config file',
    { ...byYaml, [unit]: service(`--config-file=${yaml} --max-wals=2`) },
    [`--config-file=${yaml}`, '--max-wals=2'],
    maxWals(unit, '2', undefined, yaml),
  ],
  [
    'the quota in a config file',
    { ...byYaml, [yaml]: 'data-dir: /data\nquota-backend-bytes: 200' },
    [`--config-file=${yaml}`],
    [{ name: 'quota-backend-bytes', file: yaml, configured: '200', running: '100' }],
  ],
  ['what a wrapper adds', { [unit]: service(), '/bin/etcd': '#!/bin/sh' }, ['--max-wals=1', 'ETCD_NAME=a'], []],
  ['what the kubelet expands or adds', { [manifest]: pod('--name=$(NAME)') }, ['--name=a', 'ETCD_PORT=1'], []],
  [
    'another image',
    { [manifest]: pod('', 'host:5000/etcd:v3.6.1-k3s1') },
    [],
    [{ name: 'version', file: manifest, configured: '3.6.1', running: '3.5.16' }],
  ],
  ['a tag beside a digest', { [manifest]: pod('', 'etcd:3.6.1@sha256:ab') }, [], []],
  [
    'etcd-arg of RKE2',
    {
      [generated]: 'name: a\ndata-dir: /data\nmax-wals: 1\ncorrupt-check-time: 60000000000',
      [rke2]: 'etcd-arg: [max-wals=2, corrupt-check-time=1m]',
    },
    [`--config-file=${generated}`],
    maxWals(rke2, '2', '1'),
  ],
])('compares the process with its files: %s', async (_, files, started, expected) => {
  expect((await createHost(files, started).inspect())?.drift?.differences).toEqual(expected);
});

test('accepts a retagged image if the process started after the last edit', async () => {
  const host = createHost({ [manifest]: pod('', 'etcd:3.5.1-0') }, []);
  host.write({ '/proc/uptime': '-1 0' });
  expect((await host.inspect())?.drift?.differences).toEqual([]);
});

test('names a second manifest of the pod, unless the kubelet ignores it', async () => {
  const host = createHost({ [manifest]: pod('--max-wals=2'), '/etc/kubernetes/manifests/.etcd.yaml': pod() }, []);
  expect((await host.inspect())?.drift?.otherManifest).toBeUndefined();
  host.write({ [`${manifest}.bak`]: pod() });
  expect((await host.inspect())?.drift?.otherManifest).toBe(`${manifest}.bak`);
});

test('compares an edited config file only with contents that the process has loaded', async () => {
  const host = createHost(byYaml, [`--config-file=${yaml}`]);
  expect((await host.inspect())?.drift).toMatchObject({ differences: [], uncompared: yaml });
  host.write({ '/proc/uptime': '0 0' });
  await host.inspect();
  host.write({ '/proc/uptime': '3600 0', [yaml]: 'data-dir: /data\nmax-wals: 2' });
  expect((await host.inspect())?.drift).toMatchObject({ differences: maxWals(yaml, '2'), uncompared: undefined });
});

test('lists what is unusual about a start, and keeps no secret', async () => {
  const files = { [unit]: service('--auth-token=zq1 --listen-metrics-urls=http://a:zq2@b'), [env]: 'ETCD_PIN=zq3' };
  const started = [
    '--auth-token=zq4',
    '--log-level=debug',
    '--snapshot-count=10000',
    'ETCD_ROOT_PASSWORD=zq5',
    'HTTP_PROXY=http://a:zq6@b',
    'GOMAXPROCS=1',
  ];
  const result = await createHost(files, started).inspect();
  expect(result?.unusual).toEqual({ connections: ['HTTP_PROXY set'], speed: ['GOMAXPROCS=1', '--log-level=debug'] });
  expect(result?.drift?.differences.map(({ name }) => name)).toEqual(
    expect.arrayContaining(['auth-token', 'pin', 'root-password', 'listen-metrics-urls']),
  );
  expect(JSON.stringify(result)).not.toContain('zq');
});

test.each([
  ['listen-client-urls', 'https://127.0.0.1:2379,https://[fd00::1]:2379,http://etcd-1.example.com:2379'],
  ['peer-key-file', '/etc/kubernetes/pki/etcd/peer.key'],
  ['feature-gates', 'InitialCorruptCheck=true'],
])('shows the value of --%s', (name, value) => expect(canShowSetting(name, value)).toBe(true));
