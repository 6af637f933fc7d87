import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makeHostSample, makePage, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { watchDiskHog } from '../../../src/collector/background/watch-disk-hog.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { openRecorder } from '../../../src/collector/recording/recorder.ts';
import type { DiskWriter } from '../../../src/etcd/host/disk-writers.ts';
import { pickDiskHog } from '../../../src/etcd/host/find-disk-hog.ts';
import { type MemberPlans, makeSlowPage, makeView, simulateSamples } from '../../model/causes/views.ts';

const mib = 2 ** 20;
const dd: DiskWriter = { pid: 27, name: 'dd', bytes: 30 * mib, isEtcd: false, onSameDisk: true };
const etcd: DiskWriter = { pid: 9, name: 'etcd', bytes: 50 * mib, isEtcd: true, onSameDisk: true };
const diskHog = { memberId: toMemberId('a'), pid: 27, name: 'dd', bytesPerSecond: 30 * mib };

test('picks a process that writes much to the disk', () => {
  expect(pickDiskHog([dd], 30 * mib, 1)).toEqual({ pid: 27, name: 'dd', bytesPerSecond: 30 * mib });
});

test.each<[string, DiskWriter[], number]>([
  ['writes little', [{ ...dd, bytes: 2 * mib }], 30 * mib],
  ['writes to another disk', [{ ...dd, onSameDisk: false }], 30 * mib],
  ['has no open file', [{ ...dd, onSameDisk: undefined }], 30 * mib],
  ['has only its log on this disk', [dd], mib],
  ['writes less than etcd', [etcd, dd], 80 * mib],
])('does not pick a process that %s', (_, writers, diskBytes) => {
  expect(pickDiskHog(writers, diskBytes, 1)).toBeUndefined();
});

/** The seconds at which a search runs, if it never finds a process. */
async function listRuns(plans: MemberPlans): Promise<number[]> {
  const watcher = watchDiskHog(async () => []);
  const runs: number[] = [];
  for (const [index, sample] of simulateSamples(200, plans).entries()) {
    if (!watcher.observe(sample)) continue;
    runs.push(2 * index);
    await watcher.run(sample, new AbortController().signal);
  }
  return runs;
}

const slowAndLocal: MemberPlans = (at) => ({ a: { page: makeSlowPage(at, 0.032, 0.512), host: makeHostSample(at) } });

test('searches from the second sample of a slow local disk, and backs off', async () => {
  expect(await listRuns(slowAndLocal)).toEqual([2, 12, 32, 72, 132, 192]);
});

test('does not search for a fast or a remote disk', async () => {
  const plans: MemberPlans = (at) => ({
    a: { page: makePage(at), host: makeHostSample(at) },
    b: { page: makeSlowPage(at, 0.032, 0.512) },
    c: { page: makeSlowPage(at, 0.032, 0.512), host: makeHostSample(at, {}, { from: 'http://c:2390' }) },
  });
  expect(await listRuns(plans)).toEqual([]);
});

test('the slow disk names the process, and stopping it comes first', () => {
  const [cause] = makeView(
    simulateSamples(20, slowAndLocal).map((one) => ({ ...one, diagnostics: { diskHog } })),
  ).causes;
  expect(cause?.why).toContain('dd (pid 27) writes 30M/s to the same disk');
  expect(cause?.do[0]).toBe('Stop dd (pid 27) on a, or limit its writes');
});

test("a recording keeps the process, and the API server's certificate", async () => {
  const added = { diagnostics: { diskHog }, certificates: [{ what: 'client.crt', notAfter: 1, isOfApiServer: true }] };
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-disk-hog-'));
  try {
    const path = join(directory, 'recording.ndjson');
    const recorder = await openRecorder(path);
    recorder.write({ ...sampleCluster(0), ...added });
    await recorder.close();
    expect(await Array.fromAsync(readSamples(path))).toMatchObject([added]);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});
