import { mkdirSync, utimesSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createLocalServers } from '../../../src/collector/background/local-servers.ts';
import { watchExits } from '../../../src/collector/background/watch-log.ts';
import { watchWarnings } from '../../../src/collector/background/watch-warnings.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import type { LocalEtcdSearch } from '../../../src/etcd/discovery/local-etcd.ts';
import type { LocalConnection } from '../../../src/etcd/wal/local-connection.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { makeView } from '../../model/causes/views.ts';
import { toStepTexts } from '../../model/steps.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';
import { makePodLine, makeRunningMember, makeStoppedMember, podDirectory } from '../../tools/diagnostics/pod-host.ts';
import { makeDataDirectory } from '../../tools/inspect/data-directory.ts';

const endpoint = 'https://127.0.0.1:2379';
const signal = new AbortController().signal;

/** etcd rejects a flag before it logs its name or ID. */
const makeFlagError = (secondsAgo: number) =>
  `${new Date(Date.now() - secondsAgo * 1000).toISOString()} stderr F flag provided but not defined: -snapshot-cuont\n`;
const makeCrashLoop = (directory = podDirectory) => ({
  [`${directory}/1.log`]: makeFlagError(3),
  [`${directory}/2.log`]: makeFlagError(1),
});

type PodOptions = {
  readonly mount?: string;
  readonly endpoints?: readonly string[];
  readonly found?: LocalEtcdSearch['found'];
};

/** The DaemonSet's pod on the node `c`. Its first process has just started. */
function createPod(files: Record<string, string>, options: PodOptions = {}) {
  const { mount = '/var/log/pods', endpoints = [endpoint], found = [] } = options;
  const root = makeTempDirectory({
    ...files,
    'proc/self/stat': '',
    'proc/1/stat': `1 (etcdoc) S${' 0'.repeat(18)} 8640000 0`,
    'proc/uptime': '86400 0',
  });
  const container = makeTempDirectory({ 'proc/self/mountinfo': `2 1 8:1 / ${root}${mount} ro - ext4 /dev/sda1 rw\n` });
  const connection = { hostRoot: root, endpoints, searchLocal: async () => ({ found }) } as unknown as LocalConnection;
  const { findServers } = createLocalServers(connection, { files: openHost(container), env: { NODE_NAME: 'c' } });
  const watcher = watchExits(findServers);
  let mono = performance.now();
  async function poll(state: State) {
    mono += 15_000;
    const sample = toSample(state, mono);
    if (watcher.observe(sample)) await watcher.run(sample, signal);
    const diagnostics = watcher.report(sample);
    return { ...getDiagnosis(makeView([{ ...sample, diagnostics }])), diagnostics };
  }
  return { root, findServers, watcher, poll };
}

type State = Pick<ClusterSample, 'clusterId' | 'members' | 'endpoints' | 'localEtcd'>;

const toSample = (state: State, mono = 0): ClusterSample => ({ at: Date.now(), mono, intervalSeconds: 15, ...state });

const peers = [makeRunningMember('a'), makeRunningMember('b')];
const listed = { clusterId: '7', endpoints: [], localEtcd: { memberId: 'abc', restarts: {} } };
const up: State = { ...listed, members: [...peers, makeRunningMember('c')] };
const down: State = { ...listed, members: [...peers, makeStoppedMember('c')] };
const neverSeen: State = {
  clusterId: undefined,
  members: [],
  endpoints: [{ endpoint, error: { kind: 'refused', code: 'port-closed', text: 'connection refused' } }],
};

describe('a pod that mounts the pod logs', () => {
  test('names the flag that its member rejects', async () => {
    const diagnosis = await createPod(makeCrashLoop()).poll(down);
    expect(diagnosis.headline).toBe('c keeps exiting (CrashLoopBackOff, 2 restarts): unknown flag --snapshot-cuont.');
    expect(toStepTexts(diagnosis.do)[0]).toBe("Remove --snapshot-cuont from etcd's arguments");
  });

  test('names the flag if it starts during the crash loop', async () => {
    const { headline, diagnostics } = await createPod(makeCrashLoop()).poll(neverSeen);
    expect(headline).toBe('The local etcd keeps exiting (2 restarts): unknown flag --snapshot-cuont.');
    expect(diagnostics?.exits?.[0]?.history?.bootedAt).toBeCloseTo(Date.now() - uptime() * 1000, -4);
  });

  test('does not blame its member for an old exit when that member first responds', async () => {
    const { poll, watcher } = createPod(makeCrashLoop());
    expect((await poll(neverSeen)).diagnostics?.exits).toHaveLength(1);
    expect(watcher.observe(toSample(up, performance.now() + 60_000))).toBe(true);
    expect(watcher.report(toSample(up))).toBeUndefined();
  });

  test('takes the member ID from a mounted WAL', async () => {
    const dataDir = makeDataDirectory(join(makeTempDirectory({}), 'data'));
    const { diagnostics } = await createPod(makeCrashLoop(), { found: [{ dataDir }] }).poll(neverSeen);
    expect(diagnostics?.exits).toMatchObject([{ memberId: 'abc', kind: 'unknown-flag', dataDir }]);
  });

  test.each(['etcd-operator-7d9f', 'etcd-0', 'etcd-c2', 'etcdoc-c'])('ignores the pod %s', async (name) => {
    const { diagnostics } = await createPod(makeCrashLoop(`var/log/pods/kube-system_${name}_1/etcd`)).poll(down);
    expect(diagnostics).toBeUndefined();
  });

  test('forgets the flag when the manifest changes, although the new pod has no log yet', async () => {
    const { root, poll } = createPod(makeCrashLoop());
    const addPod = (name: string) => {
      const directory = join(root, 'var/log/pods', name);
      mkdirSync(directory);
      utimesSync(directory, Date.now() / 1000 + 1, Date.now() / 1000 + 1);
    };
    addPod('kube-system_etcd-backup_2');
    expect((await poll(down)).diagnostics?.exits).toHaveLength(1);
    addPod('kube-system_etcd-c_2');
    expect((await poll(down)).diagnostics).toBeUndefined();
  });

  test('ignores the log of an earlier pod while the new one serves', async () => {
    const { poll } = createPod({
      ...makeCrashLoop(),
      'var/log/pods/kube-system_etcd-c_2/etcd/0.log': makePodLine(0, 'info', 'starting an etcd server'),
    });
    const young = { ...up, members: [...peers, makeRunningMember('c', 1)] };
    expect((await poll(young)).diagnostics).toBeUndefined();
  });

  test('attributes warnings to its member once that is known', async () => {
    const warnings = [9, 8, 7, 6, 5, 4].map((at) => makePodLine(at, 'warn', 'slow fdatasync', { took: '2s' }));
    const watcher = watchWarnings(createPod({ [`${podDirectory}/0.log`]: warnings.join('') }).findServers);
    await watcher.run(toSample(neverSeen), signal);
    await watcher.run(toSample(up), signal);
    expect(watcher.report(toSample(up))?.warnings).toMatchObject([{ memberId: 'abc' }]);
  });
});

test.each<[string, PodOptions]>([
  ['the logs are not mounted', { mount: '/etc/etcd-client/ca.crt' }],
  ['discovery sees the whole host', { mount: '' }],
  ['the endpoint is on another host', { endpoints: ['https://10.0.0.9:2379'] }],
  ['the endpoint is another local etcd', { endpoints: ['https://127.0.0.1:4001'] }],
])('a pod assumes no static pod if %s', async (_, options) => {
  expect(await createPod(makeCrashLoop(), options).findServers(toSample(down))).toEqual([]);
});
