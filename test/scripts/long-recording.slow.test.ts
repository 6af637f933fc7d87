import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { hourMs, writeLongRecording } from '../../scripts/bench/inputs/long-recording.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import type { MemberSample } from '../../src/model/sample/sample.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-long-recording-'));
afterAll(() => rmSync(directory, { recursive: true }));

function readContinuousValues({ status, metrics }: MemberSample) {
  const read = (key: string) => metrics?.set.values[metrics.set.shape.keys.indexOf(key)];
  return {
    raftIndex: status?.raftIndex,
    revision: status?.revision,
    started: read('process_start_time_seconds'),
    committed: read('etcd_server_proposals_committed_total'),
    fsyncs: read('etcd_disk_wal_fsync_duration_seconds_count'),
  };
}

test('each repeated hour continues the times, processes and counters of the previous hour', async () => {
  const file = join(directory, 'long.ndjson.gz');
  const start = await writeLongRecording(file, 3);
  const samples = await Array.fromAsync(readSamples(file));
  expect(samples).toHaveLength(3 * 1_800);
  for (const hour of [1, 2]) {
    const [before, after] = samples.slice(hour * 1_800 - 1);
    expect(after?.at).toBe(start + hour * hourMs);
    expect((after?.mono ?? 0) - (before?.mono ?? 0)).toBeCloseTo(2_000, -2);
    expect(after?.members.map(readContinuousValues)).toEqual(before?.members.map(readContinuousValues));
  }
});
