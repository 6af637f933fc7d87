import { mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { encodeProtobufObject } from '../../../lab/clients/kubernetes-object.ts';
import { createWalWriter } from '../../../lab/files/wal-writer.ts';
import { createWalSampler } from '../../../src/etcd/wal/wal-sampler.ts';
import type { WritesSample } from '../../../src/model/sample/writes-sample.ts';
import { guardedFs } from '../../../src/system/guarded-fs/guarded-fs.ts';

let dataDir: string;
let etcd: ReturnType<typeof createWalWriter>;
let log: ReturnType<typeof createWalSampler>;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'etcdoc-write-log-'));
  etcd = createWalWriter(dataDir);
  log = createWalSampler({ dataDir });
});
afterEach(() => {
  log.close();
  etcd.close();
  rmSync(dataDir, { recursive: true, force: true });
});

/** The read budget is a fraction of the interval. A long interval lets even a busy machine read every entry. */
const read = () => log.read(3600, 'c1');
/** Counts only open files in the data directory, because this process can run other tests too. */
const countOpenFiles = () =>
  readdirSync('/proc/self/fd').filter((file) => {
    try {
      return readlinkSync(`/proc/self/fd/${file}`).startsWith(dataDir);
    } catch {
      return false;
    }
  }).length;
const countPuts = ({ writers }: WritesSample) =>
  Object.fromEntries(writers.map(({ resource, puts: count }) => [resource, count]));

test('starts at the tail and skips earlier writes', async () => {
  etcd.put(1, '/old/a/1');
  expect(await read()).toMatchObject({ seconds: 0, memberId: 'a1', index: 1, writers: [] });
  etcd.put(2, '/new/a/1');
  etcd.put(3, '/new/a/2');
  const sample = await read();
  expect(countPuts(sample)).toEqual({ '/new/a/': 2 });
  expect(sample.seconds).toBeGreaterThan(0);
  expect(countPuts(await read())).toEqual({});
});

test('counts a partially written record once, when complete', async () => {
  await read();
  const record = etcd.encodePut(1, '/half/a/1', 'x'.repeat(5000));
  etcd.append(record.subarray(0, 3000));
  expect(countPuts(await read())).toEqual({});
  etcd.append(record.subarray(3000));
  etcd.put(2, '/whole/a/1');
  expect(countPuts(await read())).toEqual({ '/half/a/': 1, '/whole/a/': 1 });
});

test("finds each member's last announcement, and searches older files only as far as asked", async () => {
  etcd.announce(1, 0xb1n);
  etcd.rotate(2);
  etcd.announce(2, 0x8e9e05c52164694dn);
  etcd.announce(3, 0xc1n);
  etcd.rotate(4);
  etcd.announce(4, 0xc1n);
  const search = async (afterIndex?: number) => Object.fromEntries((await log.readAnnouncements(afterIndex)) ?? []);
  expect(await read()).toMatchObject({ searchedFrom: 4 });
  expect(await search()).toEqual({ c1: 4 });
  expect(await search(1)).toEqual({ c1: 4, '8e9e05c52164694d': 2 });
  // A snapshot from the leader leaves a gap.
  etcd.announce(9, 0xb1n);
  expect(await read()).toMatchObject({ searchedFrom: 9 });
  expect(await search()).toMatchObject({ b1: 9 });
});

test('continues into the next file', async () => {
  await read();
  etcd.put(1, '/a/a/1');
  etcd.rotate();
  etcd.put(2, '/b/a/1');
  etcd.rotate();
  etcd.put(3, '/c/a/1');
  expect(countPuts(await read())).toEqual({ '/a/a/': 1, '/b/a/': 1, '/c/a/': 1 });
});

test('counts entries rewritten by a new leader once', async () => {
  await read();
  etcd.put(5, '/a/a/1');
  etcd.put(6, '/a/a/2');
  expect(countPuts(await read())).toEqual({ '/a/a/': 2 });
  etcd.put(6, '/a/a/3');
  etcd.put(7, '/a/a/4');
  expect(countPuts(await read())).toEqual({ '/a/a/': 1 });
});

test('reports a corrupt record with its position and reads the next file', async () => {
  await read();
  const record = etcd.encodePut(1, '/a/a/1');
  record[record.length - 12] = 0xff;
  etcd.append(record);
  etcd.put(2, '/a/a/2');
  let sample = await read();
  for (let attempt = 0; attempt < 10 && sample.problem === undefined; attempt += 1) sample = await read();
  expect(sample.problem).toMatch(
    /^the WAL cannot be read: 0000000000000000-0000000000000000\.wal is damaged at byte \d+$/,
  );
  etcd.rotate();
  await read();
  etcd.put(3, '/b/a/1');
  expect(countPuts(await read())).toEqual({ '/b/a/': 1 });
});

test('reports a vanished WAL and tails its replacement', async () => {
  await read();
  rmSync(join(dataDir, 'member'), { recursive: true });
  expect((await read()).problem).toBe(`there is no WAL in ${join(dataDir, 'member', 'wal')}`);
  etcd.close();
  etcd = createWalWriter(dataDir);
  etcd.put(900, '/old/a/1');
  const first = await read();
  expect(first).toMatchObject({ seconds: 0, index: 900, writers: [] });
  expect(first.problem).toBeUndefined();
  etcd.put(901, '/new/a/1');
  expect(countPuts(await read())).toEqual({ '/new/a/': 1 });
});

test("does not read another cluster's WAL", async () => {
  await read();
  etcd.put(1, '/a/a/1');
  expect(await log.read(2, 'd2')).toMatchObject({
    writers: [],
    problem: expect.stringMatching(/wal belongs to another cluster \(c1\)$/),
  });
});

test.each([
  ['in turns', (index: number) => index % 2 === 0],
  ['one after the other', (index: number) => index <= 2000],
])('beyond its CPU budget, estimates two equal writers that write %s', async (_, isFirst) => {
  await read();
  for (let index = 1; index <= 4000; index += 1) etcd.put(index, isFirst(index) ? '/a/a/1' : '/b/b/1', 'x');
  const { isEstimate, writers } = await log.read(0, 'c1');
  expect([isEstimate, writers.length]).toEqual([true, 2]);
  // The limit is six standard deviations of the random sample.
  for (const { puts } of writers) expect(Math.abs(puts - 2000)).toBeLessThan(470);
});

test('waiting for a CPU does not use up the budget', async () => {
  await read();
  for (let index = 1; index <= 400; index += 1) etcd.put(index, '/a/a/1', 'x');
  // The real counter would include the other threads of the test runner.
  const usage = vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 100, system: 0 });
  onTestFinished(() => usage.mockRestore());
  const sleepBriefly = () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  const onWrite = vi.fn().mockImplementationOnce(sleepBriefly);
  const { isEstimate, writers } = await log.read(2, 'c1', { onWrite, onMissed: () => {} });
  expect([isEstimate, writers[0]?.puts]).toEqual([undefined, 400]);
});

test('decodes a few entries even with no budget left', async () => {
  await read();
  for (let index = 1; index <= 40; index += 1) etcd.put(index, `/a/a/${index}`, 'x');
  const { isEstimate, writers } = await log.read(0, 'c1');
  expect([isEstimate, writers[0]?.puts]).toEqual([undefined, 40]);
});

test('lists the top writers and aggregates the rest without loss', async () => {
  await read();
  const apps = [...Array(600).keys(), ...Array(8).fill(321)];
  for (const [index, app] of apps.entries()) etcd.put(index + 1, `/app-${app}/a/1`, '');
  const { writers, others } = await read();
  expect(writers[0]).toMatchObject({ resource: '/app-321/a/', puts: 9 });
  expect(writers.length).toBeLessThanOrEqual(100);
  expect(writers.reduce((sum, one) => sum + one.puts, others.puts)).toBe(608);
});

test('never exposes the content of a Secret or any other object', async () => {
  await read();
  const planted = 'hunter2-planted';
  const secret = { kind: 'Secret', name: 'db', namespace: 'default', data: { password: planted } };
  const managers = [{ name: 'helm', seconds: 1 }];
  etcd.put(1, '/registry/secrets/default/db', encodeProtobufObject({ ...secret, managers }));
  etcd.put(2, '/registry/configmaps/default/db', encodeProtobufObject({ ...secret, kind: 'ConfigMap', managers }));
  const sample = await read();
  expect(sample.writers.map(({ resource, writer }) => [resource, writer])).toEqual([
    ['configmaps', 'helm'],
    ['secrets', undefined],
  ]);
  expect(JSON.stringify(sample)).not.toContain(planted);
});

test('nothing is written, and no file is left open', async () => {
  await read();
  etcd.rotate();
  await read();
  log.close();
  const open = countOpenFiles();
  log = createWalSampler({ dataDir });
  await read();
  log.close();
  expect(countOpenFiles()).toBe(open);
  expect(readdirSync(join(dataDir, 'member', 'wal'))).toHaveLength(2);
});

test('does not reopen a closed WAL', async () => {
  await read();
  log.close();
  // The file closes in the background, before the next call to its file system.
  await guardedFs.stat(dataDir);
  const open = countOpenFiles();
  etcd.put(1, '/a/a/1');
  expect(await read()).toMatchObject({ seconds: 0, writers: [] });
  expect(countOpenFiles()).toBe(open);
});

test('truncates a request-sized key', async () => {
  await read();
  etcd.put(1, `/a/a/${'k'.repeat(1_000_000)}`);
  const [writer] = (await read()).writers;
  expect(writer?.keys[0]?.key).toMatch(/^\/a\/a\/k+\.\.\. \(1000005 bytes\)$/);
  expect(writer?.keys[0]?.key.length).toBeLessThan(2000);
});

test.each([
  ['the next entry', 3, false],
  ['entries that a snapshot has replaced', 9, true],
  ['an entry that is written again', 2, true],
])('notifies listeners whether writes were missed: %s', async (_, index, expected) => {
  etcd.put(2, '/a/b/1');
  await read();
  etcd.put(index, '/a/b/2');
  let missed = false;
  await log.read(2, 'c1', {
    onWrite: () => {},
    onMissed: () => {
      missed = true;
    },
  });
  expect(missed).toBe(expected);
});

test('records that span several reads, or are larger than one, are all counted', async () => {
  await read();
  for (let index = 1; index <= 60; index += 1) etcd.put(index, '/a/a/1', 'x'.repeat(index === 30 ? 600_000 : 7001));
  expect(countPuts(await read())).toEqual({ '/a/a/': 60 });
});
