import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { compressWith, createArchive } from '../lab/files/file-formats.ts';
import { resolveProgramFile } from '../lab/program/program.ts';
import { resolveEtcdBinary } from '../lab/servers/binaries.ts';

const root = join(import.meta.dirname, '..');
const read = (path: string) => readFileSync(join(root, path), 'utf8');

test.each([
  ['etcd', () => resolveEtcdBinary('3.5')],
  ['the built program', () => resolveProgramFile()],
  ['xz', () => compressWith('xz', '')],
  ['zip', () => createArchive('zip', {})],
])('a unit test that uses %s is told to become a live test', (need, use) => {
  expect(use).toThrow(`A unit test cannot use ${need}.`);
});

test('every test file has the suffix of a tier', () => {
  const files = globSync('test/**/*.test.*', { cwd: root });
  expect(files).toContain('test/tiers.test.ts');
  expect(
    files.filter((file) => !/\/[\w-]+(\.property)?\.((slow\.)?test\.tsx?|(live|packaging)\.test\.ts)$/.test(file)),
  ).toEqual([]);
});

/** The gates, the commands that change a cluster, and the code behind them. */
const safetySubjects =
  /can-drain|upgrade-to|drain-ready|'(rescue|defrag|compact|move-leader|disarm)'|src\/(actions|model\/(maintenance|recovery))\//;

test('every live test of a gate, an action or a recovery has the safety tag', () => {
  const files = globSync('test/**/*.live.test.ts', { cwd: root }).filter((file) => safetySubjects.test(read(file)));
  expect(files).toContain('test/tools/actions/two-drains.live.test.ts');
  expect(files.filter((file) => !/^\/\/ @module-tag safety$/m.test(read(file)))).toEqual([]);
});
