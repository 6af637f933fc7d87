import { expect, test } from 'vitest';
import { findRancherForcedStart, readRancherSettings } from '../../../src/etcd/discovery/distributions/rancher.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

type Files = Record<string, string>;

const open = (files: Files) => openHost(makeTempDirectory({ 'etc/rancher/node/password': '', ...files }));

const toProcess = (product: string, variable: string, uid = 0): Files => ({
  'proc/7/comm': `${product}\n`,
  'proc/7/cmdline': `/usr/local/bin/${product} server\0`,
  'proc/7/status': `Uid:\t${uid}\n`,
  'proc/7/environ': `${variable}\0`,
});

test.each([
  ['k3s', 'k3s', 'K3S_DATASTORE_ENDPOINT', 'datastore-endpoint'],
  ['k3s', 'k3s', 'K3S_DATASTORE_CAFILE', 'datastore-cafile'],
  ['k3s', 'k3s', 'K3S_DATASTORE_CERTFILE', 'datastore-certfile'],
  ['rke2', 'rke2-server', 'RKE2_DATASTORE_KEYFILE', 'datastore-keyfile'],
  ['rke2', 'rke2-server', 'RKE2_DATA_DIR', 'data-dir'],
  ['rke2', 'rke2-server', 'RKE2_URL', 'server'],
] as const)('%s: each source of %s.service overrides the one before for %s', (product, name, variable, setting) => {
  const unit = `etc/systemd/system/${name}.service`;
  const sources: Record<string, Files> = {
    process: toProcess(product, `${variable}=process`),
    inline: {
      [unit]: `[Service]\nEnvironmentFile=-/env\nEnvironment=${variable}=inline\nExecStart=/bin/${product} server\n`,
    },
    file: { env: `${variable}='file'\n` },
    config: { [`etc/rancher/${product}/config.yaml`]: `${setting}: config` },
    dropIn: { [`etc/rancher/${product}/config.yaml.d/a.YAML`]: `${setting}: dropIn` },
    flag: { [`${unit}.d/a.conf`]: `[Service]\nExecStart=\nExecStart=/bin/${product} server --${setting}=flag\n` },
  };
  const files: Files = {};
  for (const [value, added] of Object.entries(sources))
    expect(readRancherSettings(open(Object.assign(files, added)), product).settings[setting]).toBe(value);
});

const unit = { 'etc/systemd/system/k3s.service': '[Service]\nEnvironmentFile=-/env\nExecStart=/bin/k3s server\n' };

test.each<[string, Files, string | undefined]>([
  ["another user's process", toProcess('k3s', 'K3S_URL=a', 4_000_001), undefined],
  [
    'a process whose unit no longer has it',
    { ...toProcess('k3s', 'K3S_URL=a'), ...unit, 'proc/7/cgroup': '0::/system.slice/k3s.service\n' },
    undefined,
  ],
  ["OpenRC's file", { 'etc/rancher/k3s/k3s.env': "K3S_URL='a'\n" }, 'a'],
])('a variable in %s', (_, files, expected) => {
  expect(readRancherSettings(open(files), 'k3s').settings.server).toBe(expected);
});

test('a directory among the drop-ins is skipped', () => {
  expect(readRancherSettings(open({ 'etc/rancher/k3s/config.yaml.d/a.yaml/b': '' }), 'k3s').failure).toBeUndefined();
});

test('a variable can force a new cluster', () => {
  expect(findRancherForcedStart(open({ ...unit, env: 'K3S_CLUSTER_RESET=true\n' }), 'k3s')).toEqual({
    kind: 'variable',
    file: '/env',
    option: 'cluster-reset',
  });
});
