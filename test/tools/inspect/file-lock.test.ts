import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { findFileLock } from '../../../src/tools/inspect/file-lock.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdoc-lock-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const file = join(folder, 'db');
writeFileSync(file, '');
const { dev, ino } = statSync(file);
const hex = (value: number) => value.toString(16).padStart(2, '0');
const device = `${hex((dev >>> 8) & 0xfff)}:${hex((dev & 0xff) | ((dev >>> 12) & 0xfff00))}`;

test.each([
  ['the lock of a database', `1: FLOCK  ADVISORY  WRITE 412 ${device}:${ino} 0 EOF`, { process: 412 }],
  ['the lock of a log', `2: OFDLCK ADVISORY  WRITE -1 ${device}:${ino} 0 EOF`, {}],
  ['a reader', `3: FLOCK  ADVISORY  READ 412 ${device}:${ino} 0 EOF`, undefined],
  ['the lock of another file', `4: FLOCK  ADVISORY  WRITE 412 ${device}:${ino + 1} 0 EOF`, undefined],
  ['no lock', '', undefined],
])('%s', (_, line, lock) => {
  const locks = join(folder, 'locks');
  writeFileSync(locks, `9: POSIX  ADVISORY  WRITE 7 00:1a:5 0 EOF\n${line}\n`);
  expect(findFileLock(file, locks)).toEqual(lock);
});

test('the result is unknown on a system that lists no locks', () =>
  expect(findFileLock(file, join(folder, 'nowhere'))).toBeUndefined());
