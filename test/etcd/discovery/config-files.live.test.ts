// @module-tag safety

import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { startFakeGrpc } from '../../../lab/fakes/hostile-grpc.ts';
import { writeHostFile, writeProcess } from '../../../lab/hosts/write-host.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { discover, explainFailedDiscovery } from '../../../src/etcd/discovery/discover.ts';
import { readEtcdConfigFile } from '../../../src/etcd/discovery/evaluate-settings.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { findLocalEtcd } from '../../../src/etcd/discovery/local-etcd.ts';
import { buildConfigForms } from './config-forms.ts';

const config = '/etc/etcd/etcd.conf.yml';
const url = 'http://127.0.0.1:12379';
const invalid = 'name: a\ntoken: "secret\n';
const syntaxError = 'has an error on line 2 (a quote is not closed)';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-config-files-'));
  mkdirSync(join(root, 'etc/etcd'), { recursive: true });
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const search = () => discover({ hostRoot: root });
const put = (path: string, text: string) => writeHostFile(join(root, path), text);

test("reads a list that closes at the margin, as in etcd's sample", () => {
  cpSync(join(import.meta.dirname, '../../fixtures/etcd-config/unindented-list.yml'), join(root, config));
  expect(search().chosen?.found).toMatchObject({ endpoints: [url], dataDir: join(root, 'var/lib/etcd') });
});

test.each(Object.entries(buildConfigForms(url, 'data-dir: /data')))('reads the form: %s', (_, content) => {
  writeFileSync(join(root, config), content);
  expect(search().chosen?.found).toMatchObject({ endpoints: [url], dataDir: join(root, 'data') });
});

test('ignores empty values and misplaced keys, as etcd does', () => {
  put(config, 'data-dir: ""\ncert-file: /a\nClient-Transport-Security: {Client-Cert-Auth: yes, name: b}');
  expect(readEtcdConfigFile(openHost(root), config)).toEqual({
    state: 'settings',
    settings: { 'client-cert-auth': 'true' },
    sources: {
      configFile: { 'client-cert-auth': 'true' },
      config: { path: config, emptyKeys: ['data-dir'], nullKeys: [] },
    },
  });
});

test('follows the --config flag of K3s', () => {
  put('/etc/systemd/system/k3s.service', '[Service]\nExecStart=/bin/k3s server -c /opt/k3s.yaml\n');
  expect(explainFailedDiscovery(search().candidates)).toContain('/opt/k3s.yaml is configured but does not exist');
  put('/opt/k3s.yaml', `datastore-endpoint: ${url}`);
  expect(search().chosen?.found.endpoints).toEqual([url]);
});

describe('beside an idle Debian package', () => {
  beforeEach(() => put('/etc/default/etcd', `ETCD_LISTEN_CLIENT_URLS=${url}\nETCD_DATA_DIR=/idle\n`));
  const addProcess = (uid = 110) => writeProcess(root, { pid: 70, uid, words: ['etcd', '--config-file', config] });

  test.each([
    [invalid, syntaxError],
    ['# env\nETCD_NAME=a', 'has an error on line 2 (expected "key: value")'],
    ['name: a\nlisten-client-urls:\n  a: b', 'has an error on line 2 (listen-client-urls must be a string)'],
    [undefined, 'is configured but does not exist'],
  ])('a running etcd with the config %j is not replaced', async (text, problem) => {
    addProcess();
    if (text !== undefined) put(config, text);
    expect(search().chosen).toBeUndefined();
    expect(explainFailedDiscovery(search().candidates)).toContain(`${config} ${problem}`);
    const local = await findLocalEtcd({ endpoints: [url], hostRoot: root, timeoutMs: 100 });
    expect(local).toMatchObject({ found: [], reason: expect.stringContaining(problem) });
  });

  test.each([
    '/etc/rancher/k3s/config.yaml',
    '/etc/rancher/rke2/config.yaml.d/a.yaml',
    '/etc/k0s/k0s.yaml',
    '/etc/kubernetes/manifests/etcd.yaml',
  ])('an invalid %s is reported', (path) => {
    put(path, invalid);
    expect(search()).toMatchObject({ chosen: undefined, skipped: { outcome: { reason: `${path} ${syntaxError}` } } });
  });

  test("a login user's process causes only a warning", () => {
    addProcess(1_234_567);
    expect(search()).toMatchObject({ chosen: { id: 'debian' }, skipped: { path: '/proc/70/cmdline' } });
  });

  test('an invalid file of lower rank does not matter', () => {
    put(config, invalid);
    expect(discover({ hostRoot: root, all: true })).toMatchObject({ chosen: { id: 'debian' }, skipped: undefined });
  });

  test('another running etcd is used with a warning, but not for maintenance', async () => {
    const server = await startFakeGrpc({});
    onTestFinished(() => server.close());
    put(config, invalid);
    addProcess();
    writeProcess(root, { pid: 71, words: ['etcd', `--listen-client-urls=${server.url}`] });
    const run = (...args: string[]) => runProgram([...args, '--host-root', root]);
    const problem = `cannot use the settings of a running etcd: ${config} ${syntaxError}: fix the configuration, or pass --endpoints`;
    for (const args of [['defrag'], ['drain-ready', 'a'], ['check', '--can-drain', 'a']])
      expect(await run(...args)).toMatchObject({ code: 2, stderr: `etcdoc: ${problem}\n` });
    expect(server.calls).toEqual([]);
    const warning = `${problem}; using running process (/proc/71/cmdline), which could be another etcd`;
    const { code, stdout } = await run('discover', '-o', 'json');
    expect([code, JSON.parse(stdout).warning]).toEqual([3, warning]);
    expect((await run('env', '--no-expand')).stderr).toBe(`etcdoc: ${warning}\n`);
  });
});
