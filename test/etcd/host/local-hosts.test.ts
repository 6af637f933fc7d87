import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { makeSample } from '../../../lab/samples/samples.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { readListeningSockets } from '../../../src/etcd/discovery/tcp-table.ts';
import { readHostStats } from '../../../src/etcd/host/host-stats.ts';
import { createLocalHosts } from '../../../src/etcd/host/local-hosts.ts';
import { findProcessFiles, readProcessStat, readStallStats } from '../../../src/etcd/host/process-stats.ts';
import { hostSampleSchema } from '../../../src/model/sample/schema/host-sample.ts';

const buildProcStat = (pid: number, name: string, ticks: number) =>
  `${pid} (${name}) S 1 1 1 0 -1 4194560 900 0 17 0 5 6 0 0 20 0 9 0 ${ticks} 1000 100\n`;

const files: Readonly<Record<string, string>> = {
  'proc/self/stat': '',
  'proc/uptime': '5000.25 9000.00\n',
  'proc/stat': 'cpu  1000 100 300 7000 400 50 50 1100 70 0\ncpu0 1 1 1 1 1 1 1 1 0 0\nbtime 1790000000\n',
  'proc/meminfo': 'MemTotal:  8000 kB\nMemFree: 1 kB\nMemAvailable:  2000 kB\nSwapTotal: 100 kB\nSwapFree: 40 kB\n',
  'proc/vmstat': 'pswpin 5\npswpout 7\n',
  'proc/diskstats': ' 8 0 sda 9 0 0 9 9 0 0 9 0 9 9\n 8 16 sdb 10 0 0 500 30 0 0 1500 0 700 0\n',
  'proc/1/net/dev': ['lo', 'eth0', 'cni0'].map((name) => `  ${name}: 300 1 0 0 0 0 0 0 200 1 0 0 0 0 0 0\n`).join(''),
  'proc/2/stat': buildProcStat(2, 'kthreadd', 0),
  'proc/70/stat': buildProcStat(70, 'etcd', 4012),
  'proc/70/cmdline': 'etcd\0--name=a\0',
  'proc/70/status': 'Name:\tetcd\nVmSwap:\t      12 kB\n',
  'proc/70/cgroup': '0::/kubepods/etcd\n',
  'proc/70/mountinfo': '30 1 8:0 / / rw - ext4 /dev/sda rw\n31 30 8:16 / /data rw - ext4 /dev/sdb rw\n',
  'proc/70/task/70/schedstat': '9 1500000000 100\n',
  'proc/70/task/71/schedstat': '9 500000000 300\n',
  'sys/fs/cgroup/kubepods/etcd/cpu.stat': 'usage_usec 5\nnr_periods 90\nnr_throttled 4\n',
};

const links: Readonly<Record<string, string>> = {
  'proc/70/fd/7': '/data/member/wal/0000000000000000-0000000000000000.wal',
  'sys/dev/block/8:16': '../../block/sdb',
  'sys/class/net/eth0/device': '../../virtio2',
};

/**
 * Creates a host that runs an etcd named a.
 * Each call of the result returns the host data for one member, given the start time on its metrics page.
 */
function createHost(changes: Readonly<Record<string, string>> = {}) {
  const root = mkdtempSync(join(tmpdir(), 'etcdoc-host-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const preparePath = (path: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    return join(root, path);
  };
  for (const [path, text] of Object.entries({ ...files, ...changes })) writeFileSync(preparePath(path), text);
  for (const [path, target] of Object.entries(links)) symlinkSync(target, preparePath(path));
  const add = createLocalHosts({ hostRoot: root });
  const sampleHost = async (name: string, started: number, address = '192.0.2.77', port = 2379) => {
    const sample = makeSample({ seconds: 0, members: { [name]: { page: { process_start_time_seconds: started } } } });
    const endpoint = `http://${address}:${port}`;
    const members = sample.members.map(({ metrics, ...one }) => ({
      ...one,
      endpoint,
      metrics: metrics && { ...metrics, from: `${endpoint}/metrics` },
    }));
    return (await add({ ...sample, members })).members[0]?.host;
  };
  return { root, hostOf: sampleHost };
}

const started = 1_790_000_040.12;

test('reads stats under the host root, for the WAL device and real interfaces', async () => {
  expect(await createHost().hostOf('a', started)).toEqual({
    startFiles: { caFiles: [] },
    ...{ upSeconds: 5000.25, cpuSeconds: 100, busySeconds: 15, stolenSeconds: 11, ioWaitSeconds: 4 },
    ...{ memoryBytes: 8000 * 1024, memoryUsedBytes: 6000 * 1024, swapUsedBytes: 60 * 1024, swappedPages: 12 },
    ...{ diskRequests: 40, diskRequestSeconds: 2, diskBusySeconds: 0.7, receivedBytes: 300, sentBytes: 200 },
    ...{ etcdStartSeconds: 40.12, etcdWaitSeconds: 2, etcdTurns: 400, etcdThrottles: 4 },
    ...{ etcdMajorFaults: 17, etcdSwappedBytes: 12 * 1024 },
  });
});

test('a tunneled member is not local, nor is a remote one with the same start time', async () => {
  expect(await createHost().hostOf('a', started + 0.01, '127.0.0.1')).toBeUndefined();
  expect(await createHost().hostOf('b', started, '127.0.0.1')).toBeUndefined();
  const k3s = { 'proc/70/stat': buildProcStat(70, 'k3s-server', 4012), 'proc/70/cmdline': 'k3s server\0' };
  expect(await createHost(k3s).hostOf('b', started)).toBeUndefined();
  expect(await createHost(k3s).hostOf('a', started + 1, '127.0.0.1')).toMatchObject({ etcdTurns: 400 });
});

test('distinguishes processes with the same name and start time by listening port', async () => {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const socket = [...readListeningSockets('/proc/self/net/tcp')].find(({ local }) => local.port === port);
  const twin = { 'proc/60/stat': buildProcStat(60, 'etcd', 4012), 'proc/60/cmdline': 'etcd\0--name=a\0' };
  expect((await createHost(twin).hostOf('a', started, '127.0.0.1', port))?.etcdTurns).toBeUndefined();

  const { root, hostOf: sampleHost } = createHost(twin);
  symlinkSync(`socket:[${socket?.inode}]`, join(root, 'proc/70/fd/8'));
  expect(await sampleHost('a', started, '127.0.0.1', port)).toMatchObject({ etcdTurns: 400 });
});

test('is not fooled by PID reuse', async () => {
  const { root, hostOf: sampleHost } = createHost();
  expect(await sampleHost('a', started)).toBeDefined();
  writeFileSync(join(root, 'proc/70/stat'), buildProcStat(70, 'etcd', 9000));
  expect(await sampleHost('a', started)).toBeUndefined();
  expect(await sampleHost('a', 1_790_000_090)).toMatchObject({ etcdStartSeconds: 90 });
});

test('a new thread counts in the next sample', async () => {
  const { root, hostOf: sampleHost } = createHost();
  expect(await sampleHost('a', started)).toMatchObject({ etcdTurns: 400 });
  mkdirSync(join(root, 'proc/70/task/72'));
  writeFileSync(join(root, 'proc/70/task/72/schedstat'), '9 0 50\n');
  writeFileSync(join(root, 'proc/70/stat'), buildProcStat(70, 'etcd', 4012).replace(' 20 0 9 ', ' 20 0 10 '));
  expect(await sampleHost('a', started)).toMatchObject({ etcdTurns: 450 });
});

test('counters that the kernel lacks are unknown, not zero', async () => {
  const none = { 'proc/70/task/70/schedstat': '0 0 0\n', 'proc/70/task/71/schedstat': '0 0 0\n' };
  const host = await createHost({ ...none, 'proc/70/cgroup': '0::/../other\n', 'proc/vmstat': '' }).hostOf(
    'a',
    started,
  );
  expect(host?.cpuSeconds).toBe(100);
  expect([host?.etcdWaitSeconds, host?.etcdThrottles, host?.swappedPages]).toEqual([undefined, undefined, undefined]);
});

test("etcd's swap usage is zero if the host's is", async () => {
  const { hostOf: sampleHost } = createHost({
    'proc/meminfo': 'SwapTotal: 100 kB\nSwapFree: 100 kB\n',
    'proc/70/status': '',
  });
  expect(await sampleHost('a', started)).toMatchObject({ swapUsedBytes: 0, etcdSwappedBytes: 0 });
});

test('any file content yields recordable numbers', async () => {
  const damage = fc.tuple(
    fc.nat(80),
    fc.nat(8),
    fc.oneof(fc.string(), fc.constantFrom('-1', '9'.repeat(400), ') ', '\n')),
  );
  const property = fc.property(damage, ([at, length, put]) => {
    const text = (path: string) => {
      const whole = files[path.slice(1)];
      return whole && (path === '/proc/uptime' ? whole : whole.slice(0, at) + put + whole.slice(at + length));
    };
    const host = { ...openHost('/none'), text, list: () => ['70', '71'] };
    const stat = readProcessStat(host, 70);
    const around = { ...findProcessFiles(host, 70), swapUsedBytes: 1 };
    const numbers = { ...readHostStats(host, []), ...(stat && readStallStats(host, stat, around)) };
    expect(hostSampleSchema.safeParse(numbers).error).toBeUndefined();
  });
  await fc.assert(property, { numRuns: 500 });
});

test('reads the flags of a local member from its process', async () => {
  const { root } = createHost({
    'proc/70/cmdline': 'etcd\0--name=a\0--advertise-client-urls=http://a\0--force-new-cluster\0',
  });
  const sample = makeSample({ seconds: 0, members: { a: { page: { process_start_time_seconds: started } } } });
  const { members } = await createLocalHosts({ hostRoot: root })(sample);
  expect(members[0]?.flags).toMatchObject({ forcesNewCluster: true });
});
