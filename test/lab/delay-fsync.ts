import { execFile } from 'node:child_process';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { removeAtExit } from './children.ts';
import { createFieldDisk, type FieldDisk } from './field-disks.ts';

let compiled: Promise<string> | undefined;

/** Returns the command prefix that gives the member `name` the fsync times of a disk. Needs a C compiler. */
export async function prepareFieldDisk(disk: FieldDisk, directory: string, name: string): Promise<readonly string[]> {
  compiled ??= compile();
  const next = createFieldDisk(disk, `${process.env.ETCDOC_TEST_SEED || 1} ${name}`);
  const schedule = join(directory, `${name}.schedule`);
  await writeFile(
    schedule,
    Uint32Array.from({ length: 2 ** 16 }, () => next() * 1e6),
  );
  return [await compiled, schedule];
}

/** A cluster's own directory can be in /dev/shm, which containers mount with noexec. */
async function compile(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdoc-lab-'));
  removeAtExit(directory);
  const program = join(directory, 'delay-fsync');
  await promisify(execFile)('cc', ['-pthread', '-o', program, join(import.meta.dirname, 'delay-fsync.c')]);
  return program;
}
