import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { resolveProgramFile } from '../../lab/program/program.ts';

// Bun's ahead-of-time compiler is experimental, and the unit tests do not run its code. Node.js is the reference.

test.each([
  ['basics/five-members', 'top -b -o ndjson'],
  ['basics/slow-disk', 'top -b -o csv'],
  ['basics/quorum-lost-and-regained', 'top -b'],
  ['basics/nospace', 'check -v'],
  ['faults/rolling-upgrade', 'check --can-drain all'],
  ['faults/defrag-by-cron', 'check -o json'],
  ['maintenance/node-maintenance', 'top -b -o line'],
])('the executable and the Node.js bundle print the same for %s: %s', async (recording, command) => {
  const args = [...command.split(' '), '--replay', `test/fixtures/recordings/${recording}.ndjson.gz`];
  const expected = run(process.execPath, [await resolveProgramFile('bundle.mjs'), ...args]);
  expect(expected.stdout).not.toBe('');
  expect(run(await resolveProgramFile('executable'), args)).toEqual(expected);
});

function run(file: string, args: readonly string[]) {
  const env = { HOME: '/nonexistent', TZ: 'UTC' };
  const { status, stdout, stderr } = spawnSync(file, args, { env, encoding: 'utf8', maxBuffer: 2 ** 28 });
  return { status, stdout, stderr };
}
