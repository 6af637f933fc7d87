import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { writeHostFile, writeProcess } from '../../../lab/hosts/write-host.ts';
import { locateClusterSettings } from '../../../src/etcd/discovery/cluster-settings.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { readNextStart } from '../../../src/etcd/discovery/next-start.ts';
import { inspectNextStart } from '../../../src/etcd/host/forced-start.ts';

type Files = Readonly<Record<string, string>>;
type RunningProcess = { readonly args?: readonly string[]; readonly environment?: readonly string[] };

const [unit, dropIn] = ['/etc/systemd/system/etcd.service', '/etc/systemd/system/etcd.service.d/a.conf'];
const [env, yaml, manifest] = ['/etc/default/etcd', '/etc/etcd/a.yml', '/etc/kubernetes/manifests/etcd.yaml'];
const k3s = '/etc/rancher/k3s/config.yaml';
const [flag, variable] = ['--force-new-cluster', 'ETCD_FORCE_NEW_CLUSTER=true'];
const buildService = (command: string) => `[Service]\nEnvironmentFile=-${env}\nExecStart=${command}\n`;
const variables = 'ETCD_DATA_DIR=/data\nETCD_INITIAL_ADVERTISE_PEER_URLS=http://a:2380\nETCD_INITIAL_CLUSTER=a=x\n';
const keys = 'data-dir: /data\ninitial-advertise-peer-urls: http://a:2380\n';
const byEnv = { [unit]: buildService('/bin/etcd'), [env]: variables };
const byYaml = { [unit]: buildService(`/bin/etcd --config-file=${yaml}`), [yaml]: keys };
const byK3s = { '/var/lib/rancher/k3s/server/db/etcd/config': keys };
const buildPodManifest = (more: string) => ({
  [manifest]: `spec: {containers: [{command: [etcd, --data-dir=/data${more}]}]}`,
});

/** The process starts after the files were written. */
function createHost(files: Files, running?: RunningProcess) {
  const root = mkdtempSync(join(tmpdir(), 'etcdoc-next-start-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'data'));
  const put = (more: Files) => {
    for (const [path, text] of Object.entries(more)) writeHostFile(join(root, path), text);
  };
  put(files);
  if (running) {
    const { args = [], environment = [] } = running;
    writeProcess(root, { pid: 7, words: ['etcd', ...args], environment: [...environment, 'ETCD_DATA_DIR=/data'] });
    put({ '/proc/7/stat': '7 (etcd) S 1 1 1 0 -1 0 0 0 0 0 5 6 0 0 20 0 9 0 0 1 1\n', '/proc/uptime': '0 0' });
  }
  return { root, put, query: { dataDir: join(root, 'data'), pid: running && 7 } };
}

const buildForced = (kind: string, file?: string, more = {}) => ({ forced: { kind, file, ...more } });
const inUnit = { isInUnit: true };

test.each<[string, Files, RunningProcess | undefined, object | undefined]>([
  ['nothing', byEnv, {}, {}],
  ['a variable, stopped', { ...byEnv, [env]: variables + variable }, undefined, buildForced('variable', env)],
  ['a variable added later', { ...byEnv, [env]: variables + variable }, {}, buildForced('variable', env)],
  ['a comment, and false', { ...byEnv, [env]: `${variables}#${variable}\nETCD_FORCE_NEW_CLUSTER=false` }, {}, {}],
  [
    'a drop-in',
    { ...byEnv, [dropIn]: `[Service]\nEnvironment=${variable}` },
    {},
    buildForced('variable', dropIn, inUnit),
  ],
  ['a flag', { ...byEnv, [unit]: buildService(`/bin/etcd ${flag}`) }, {}, buildForced('flag', unit, inUnit)],
  [
    '$DAEMON_ARGS',
    { [unit]: buildService('/bin/etcd $ARGS'), [env]: `${variables}ARGS=${flag}` },
    {},
    buildForced('flag', env),
  ],
  ['a config key', { ...byYaml, [yaml]: `${keys}force-new-cluster: true` }, {}, buildForced('config-key', yaml)],
  ['a variable beside a config file', { ...byYaml, [env]: variables + variable }, {}, {}],
  ['an unused config file', { ...byEnv, '/etc/etcd/etcd.yml': `${keys}force-new-cluster: true` }, {}, {}],
  ['a manifest', buildPodManifest(`, ${flag}`), {}, buildForced('flag', manifest)],
  ['only the process', byEnv, { args: [flag] }, buildForced('flag')],
  ['no files', {}, { environment: [variable] }, buildForced('variable')],
  ['nothing visible', {}, undefined, undefined],
  ['K3s', byK3s, undefined, {}],
  [
    'cluster-reset',
    { ...byK3s, [k3s]: 'cluster-reset: true' },
    undefined,
    buildForced('config-key', k3s, { option: 'cluster-reset' }),
  ],
  [
    'etcd-arg',
    { ...byK3s, [k3s]: 'etcd-arg: [force-new-cluster=true]' },
    undefined,
    buildForced('config-key', k3s, { option: 'etcd-arg' }),
  ],
  [
    'a replaced etcd-arg',
    { ...byK3s, [k3s]: 'etcd-arg: [force-new-cluster=true]', [`${k3s}.d/a.yaml`]: 'etcd-arg: [a=b]' },
    undefined,
    {},
  ],
])('force-new-cluster: %s', async (_, files, running, expected) => {
  const { root, query } = createHost(files, running);
  vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 1000);
  onTestFinished(() => void vi.restoreAllMocks());
  expect(await inspectNextStart(root, query)).toEqual(expected);
});

const needsReload = buildForced('variable', undefined, { needsReload: true });
const wrapper = { [unit]: buildService('/bin/etcd'), [env]: variables, '/bin/etcd': '#!/bin/sh' };

test.each<[string, Files, Files, boolean | undefined, object]>([
  ['an environment file', byEnv, { [env]: variables }, undefined, {}],
  ['a unit that systemd has reloaded', byEnv, { [dropIn]: '#' }, false, {}],
  ['a unit that systemd has not reloaded', byEnv, { [dropIn]: '#' }, true, needsReload],
  ['a unit, without an answer from systemd', byEnv, { [dropIn]: '#' }, undefined, needsReload],
  ['a file behind a wrapper script', wrapper, { [env]: variables }, false, buildForced('variable')],
])('after an edit of %s', async (_, files, edit, isStale, expected) => {
  const { root, put, query } = createHost(files, { environment: [variable] });
  const startedAt = (openHost(root).stat('/proc/uptime')?.ctimeMs ?? 0) + 1;
  do put(edit);
  while (Object.keys(edit).some((path) => (openHost(root).stat(path)?.ctimeMs ?? 0) <= startedAt));
  vi.spyOn(Date, 'now').mockReturnValue(startedAt);
  onTestFinished(() => void vi.restoreAllMocks());
  expect(await inspectNextStart(root, query, async () => isStale)).toEqual(expected);
});

const buildManual = (kind: string, mention: string) => ({ kind, file: undefined, mention });
const withFlags = '/bin/etcd --data-dir=/data --initial-cluster=a=x';

test.each<[string, Files, object]>([
  ['variables', byEnv, { kind: 'variable', file: env }],
  [
    'variables over Environment=',
    { ...byEnv, [dropIn]: '[Service]\nEnvironment=ETCD_INITIAL_CLUSTER_STATE=new' },
    { kind: 'variable', file: env },
  ],
  [
    'a later file',
    { ...byEnv, [dropIn]: '[Service]\nEnvironmentFile=/b', '/b': 'ETCD_INITIAL_CLUSTER=b=x' },
    buildManual('variable', '/b'),
  ],
  [
    'a flag for the state',
    { ...byEnv, [unit]: buildService('/bin/etcd --initial-cluster-state=new') },
    buildManual('variable', env),
  ],
  ['DNS discovery', { ...byEnv, [env]: `${variables}ETCD_DISCOVERY_SRV=a` }, buildManual('variable', env)],
  [
    'flags in a drop-in',
    { [unit]: buildService('/bin/etcd'), [dropIn]: `[Service]\nExecStart=\nExecStart=${withFlags}` },
    { kind: 'flag', file: dropIn },
  ],
  [
    'flags in a variable',
    { [unit]: buildService('/bin/etcd $A'), [env]: 'A=--data-dir=/data --initial-cluster=a=x' },
    buildManual('flag', env),
  ],
  ['YAML beside variables', { ...byYaml, [env]: variables }, { kind: 'config-key', file: yaml }],
  [
    'YAML with sections',
    { ...byYaml, [yaml]: `---\n${keys}initial-cluster: 'a=x'\n# b\nb:\n  c: d` },
    { kind: 'config-key', file: yaml },
  ],
  ['a folded value', { ...byYaml, [yaml]: `${keys}initial-cluster: a=x,\n  b=y` }, buildManual('config-key', yaml)],
  ['a quoted key', { ...byYaml, [yaml]: `${keys}"initial-cluster": a=x` }, buildManual('config-key', yaml)],
  ['an end marker', { ...byYaml, [yaml]: `${keys}...` }, buildManual('config-key', yaml)],
  ['JSON', { ...byYaml, [yaml]: '{"data-dir": "/data"}' }, buildManual('config-key', yaml)],
])('the cluster settings with %s', (_, files, expected) => {
  const { root, query } = createHost(files);
  const next = readNextStart(openHost(root), query);
  expect(next && locateClusterSettings(openHost(root), next)).toEqual(expected);
});
