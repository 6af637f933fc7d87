import { execFileSync } from 'node:child_process';
import { closeSync, openSync, readSync } from 'node:fs';
import { expect, test } from 'vitest';
import { resolveProgramFile } from '../../lab/program/program.ts';

test('the executable links only against libc', async () => {
  const needed = execFileSync('ldd', [await resolveProgramFile()], { encoding: 'utf8' });
  const libraries = [...needed.matchAll(/^\s*(lib[^ ]+) =>/gm)].map(([, name]) => name);
  expect(libraries.toSorted()).toEqual(['libc.so.6', 'libdl.so.2', 'libm.so.6', 'libpthread.so.0']);
});

test('the executable needs no libc newer than 2012', async () => {
  const file = openSync(await resolveProgramFile(), 'r');
  // The names of the linked libraries are near the start of an ELF file.
  const names = Buffer.alloc(2 ** 17);
  readSync(file, names);
  closeSync(file);
  const versions = [...names.toString('latin1').matchAll(/\0GLIBC_2\.(\d+)/g)].map(([, minor]) => Number(minor));
  expect(Math.max(...versions)).toBe(17);
});
