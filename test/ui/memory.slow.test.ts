import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { bundleTestProgram } from '../../lab/program/bundle.ts';

const resolvePath = (path: string) => fileURLToPath(new URL(path, import.meta.url));

test('a thousand full refreshes do not leak memory', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'etcdoc-refreshes-'));
  try {
    const outfile = join(directory, 'refreshes.mjs');
    await bundleTestProgram({ outfile, entryPoints: [resolvePath('refreshes.tsx')] });
    const recording = resolvePath('../fixtures/recordings/basics/slow-disk.ndjson.gz');
    // The first 1,200 refreshes are a warm-up.
    const counts = ['1200', '1250', '1300', '2200', '2250', '2300'];
    const run = promisify(execFile)(process.execPath, [outfile, recording, ...counts]);
    const held = JSON.parse((await run).stdout) as { frames: number; bytes: number }[];
    const [early, late] = [held.slice(0, 3), held.slice(3)];
    expect((late[0]?.frames ?? 0) - (early[0]?.frames ?? 0)).toBeGreaterThan(700);
    // A reading varies by half a megabyte, so the test uses the minimum of three.
    // A view of this cluster takes about 100 kB, so the test detects one leaked view per 70 refreshes.
    const least = (of: typeof held) => Math.min(...of.map(({ bytes }) => bytes));
    expect((least(late) - least(early)) / 1e6).toBeLessThan(1.5);
  } finally {
    await rm(directory, { recursive: true });
  }
});
