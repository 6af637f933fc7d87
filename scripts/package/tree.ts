import { chmod, link, lutimes, mkdir, readdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { InstallPaths, PackageFile } from './contents.ts';

/** Stages the executable and the package files under `directory`, which represents the file system root. */
export async function stageFiles(
  directory: string,
  { prefix }: InstallPaths,
  executable: string,
  files: readonly PackageFile[],
): Promise<void> {
  const toStagedPath = (path: string) => join(directory, path.startsWith('/') ? path : join(prefix, path));
  for (const { path, content } of files) {
    await mkdir(dirname(toStagedPath(path)), { recursive: true });
    await writeFile(toStagedPath(path), content);
    await chmod(toStagedPath(path), 0o644);
  }
  await mkdir(toStagedPath('bin'), { recursive: true });
  await link(executable, toStagedPath('bin/etcdoc'));
  await chmod(toStagedPath('bin/etcdoc'), 0o755);
  for (const path of await listDirectories(directory)) await chmod(path, 0o755);
}

/** Sets the timestamps of a directory and everything in it. */
export async function setTimes(directory: string, date: Date): Promise<void> {
  for (const path of await readdir(directory, { recursive: true })) await lutimes(join(directory, path), date, date);
  await lutimes(directory, date, date);
}

async function listDirectories(directory: string): Promise<readonly string[]> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  return [directory, ...entries.flatMap((entry) => (entry.isDirectory() ? join(entry.parentPath, entry.name) : []))];
}
