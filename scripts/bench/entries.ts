import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatInteger } from '../../src/util/format.ts';
import { step } from '../shared/steps.ts';
import { buildPodKey, entriesPerSegment, writeWal } from './inputs/wal.ts';
import { measureRun } from './measure-run.ts';
import type { Measurement } from './measurement.ts';

/** Measures searches in a WAL of the default size and in one ten times as large. */
export async function* benchEntries(): AsyncGenerator<Measurement> {
  for (const files of [5, 50]) {
    const directory = mkdtempSync(join(tmpdir(), 'etcdoc-bench-'));
    const count = files * entriesPerSegment;
    const label = `${formatInteger(count)} entries in ${files} files`;
    try {
      await step(`  a log of ${label}`, async () => writeWal(directory, count));
      const deletes = ['--key', buildPodKey(0), '--kind', 'delete'];
      yield* await measureRun(`${label}, the deletes of one key`, ['entries', directory, ...deletes], files + 1);
      yield* await measureRun(`${label}, all as JSON`, ['entries', directory, '-o', 'json'], count);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }
}
