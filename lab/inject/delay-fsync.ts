import { execFile } from 'node:child_process';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { removeAtExit } from '../children.ts';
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

/** Tries one delayed fdatasync. An old kernel or a sandbox rejects the filter, or never resumes the call. */
export async function canSimulateDisk(): Promise<boolean> {
  try {
    compiled ??= compile();
    const [program = '', schedule = ''] = await prepareFieldDisk('good', dirname(await compiled), 'probe');
    await promisify(execFile)(program, [schedule, '/bin/sync', '--data', schedule], { timeout: 10_000 });
    return true;
  } catch {
    return false;
  }
}

/** A cluster's own directory can be in /dev/shm, which containers mount with noexec. */
async function compile(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdoc-lab-'));
  removeAtExit(directory);
  const program = join(directory, 'delay-fsync');
  const source = join(import.meta.dirname, 'delay-fsync.c');
  // c2x is an alias of c23 that GCC 13 on GitHub's runners also accepts.
  await promisify(execFile)('cc', ['-std=c2x', '-pthread', '-o', program, source]);
  return program;
}
