import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { toMemberId } from '../../../lab/samples/samples.ts';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { computeDiskActivity, readDiskCounters } from '../../../src/etcd/host/disk-stats.ts';
import { concludeDisk, type DiskEvidence, diskDiagnostic } from '../../../src/tools/diagnostics/disk.ts';
import { makeSlowPage, simulateView } from '../../model/causes/views.ts';
import { makeFakeContext, runToCompletion } from './fake-context.ts';

const mib = 1024 * 1024;
const busy = { writesPerSecond: 300, bytesPerSecond: 60 * mib, queue: 1.2, busy: 0.9 };
const etcd = {
  pid: 10,
  name: 'etcd',
  bytes: 5 * mib,
  isEtcd: true,
  onSameDisk: true,
  file: '/var/lib/etcd/member/wal/0.wal',
};
const backup = { pid: 11, name: 'backup', bytes: 300 * mib, isEtcd: false, onSameDisk: true, file: '/backup/a.tar' };

const conclude = (change: Partial<DiskEvidence>) =>
  concludeDisk({
    dataDir: '/var/lib/etcd',
    device: { name: 'sda2', label: 'sda2', lowerDevices: [{ name: 'sda', label: 'sda', lowerDevices: [] }] },
    seconds: 5,
    layers: [
      { label: 'sda2', ...busy, writeSeconds: 0.02 },
      { label: 'sda', ...busy, writeSeconds: 0.02, flushSeconds: 0.01 },
    ],
    writers: [backup, etcd],
    deniedProcesses: 0,
    view: undefined,
    ...change,
  });

test('names the process writing to a slow disk', () => {
  expect(conclude({})).toMatchObject({
    level: 'warning',
    headline: 'a write to sda2 takes 30 ms (etcd needs less than 10 ms); backup (pid 11) writes 60M/s',
  });
});

test("is not OK on a fast device while etcd's own fsyncs are slow", () => {
  const layers = [{ label: 'sda2', ...busy, writeSeconds: 0.002 }];
  const view = simulateView(20, (at) => ({ a: { page: makeSlowPage(at, 0.512, 0.512) } }));
  expect(conclude({ layers, view, memberId: toMemberId('a') })).toMatchObject({
    level: expect.stringMatching(/warning|critical/),
    headline: expect.stringMatching(/^etcd's fsync p99 is 5\d\d ms .*; backup \(pid 11\) writes 60M\/s$/),
  });
  expect(conclude({ layers, view, memberId: toMemberId('b') }).level).toBe('ok');
});

test('does not call the cluster healthy beside a slow disk', () => {
  expect(conclude({ view: makeHealthyView() }).steps).not.toContainEqual(expect.stringMatching(/^Now: /));
});

test.each([{ deniedProcesses: 3 }, { hiddenProcesses: 'this pod cannot see them' }])(
  'does not rule out other writers with %j',
  (change) =>
    expect(conclude({ writers: [etcd], ...change })).toMatchObject({
      isIncomplete: true,
      headline: expect.stringContaining('other writers are unknown'),
    }),
);

test('does not blame writers to another disk', () => {
  const { headline, steps } = conclude({ writers: [{ ...backup, onSameDisk: false }, etcd] });
  expect(headline).toMatch(/; no other process writes much to it$/);
  expect(steps).toContainEqual(expect.stringMatching(/^No other process writes much, so the disk itself is slow/));
});

test('assesses a dedicated WAL disk and also reports the data disk', () => {
  const dataDisk = { note: 'This is the disk of the WAL.', layers: [{ label: 'sdb', ...busy }] };
  const { headline, steps } = conclude({ dataDir: '/fast/wal', dataDisk });
  expect(headline).toMatch(/^a write to sda2 takes 30 ms/);
  expect(steps[0]).toBe("etcd's WAL is in /fast/wal, on sda2.");
  expect(steps).toContain(dataDisk.note);
  expect(steps).toContainEqual(expect.stringMatching(/^sdb: 300 writes\/s/));
});

test('does not report a disk without writes as fast', () => {
  const layers = [{ label: 'sda2', ...busy, writesPerSecond: 0 }];
  expect(conclude({ layers, writers: [] })).toMatchObject({
    level: 'unknown',
    headline: 'nothing was written to sda2 in 5 s',
  });
});

test('uses configured thresholds', () => {
  const view = { ...makeHealthyView(), levelOverrides: { walFsyncP99: { warning: 0.05 } } };
  expect(conclude({ view }).level).toBe('ok');
});

test('converts kernel counters to latencies and rates', () => {
  const root = mkdtempSync(join(tmpdir(), 'etcdoc-diskstats-'));
  mkdirSync(join(root, 'proc'));
  const read = (line: string) => {
    writeFileSync(join(root, 'proc/diskstats'), `   8       0 sda ${line}\n`);
    return readDiskCounters(openHost(root)).get('sda');
  };
  const before = read('1 2 3 4 100 0 2000 500 0 1000 700 0 0 0 0 10 100');
  const after = read('1 2 3 4 300 0 6000 2500 0 3000 4700 0 0 0 0 20 200');
  rmSync(root, { recursive: true });
  expect(before && after && computeDiskActivity(before, after, 4)).toEqual({
    writesPerSecond: 50,
    bytesPerSecond: 512_000,
    writeSeconds: 0.01,
    flushSeconds: 0.01,
    queue: 1,
    busy: 0.5,
  });
});

test('reports that nothing is measured without a data directory', async () => {
  expect((await runToCompletion(diskDiagnostic, makeFakeContext(makeHealthyView()))).result).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining('data directory was not found'),
  });
});
