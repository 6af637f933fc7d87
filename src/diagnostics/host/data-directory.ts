import { statSync } from 'node:fs';
import type { HostPlace } from '../diagnostic.ts';

/** Why nothing about the disk of etcd is known without its data directory. */
export const noDataDirectory =
  "etcd's data directory was not found on this host: etcdoc discover shows where it searched";

/** That the log of etcd is on another disk than its data, where it is. */
export function apartNote({ dataDir, walDir }: Pick<HostPlace, 'dataDir' | 'walDir'>): string | undefined {
  if (dataDir === undefined || walDir === undefined) return undefined;
  const [data, log] = [dataDir, walDir].map((path) => statSync(path, { throwIfNoEntry: false })?.dev);
  if (data === log) return undefined;
  return `This is the disk of the WAL, ${walDir}, because etcd waits for that one. The data is on another disk, in ${dataDir}.`;
}

/** Why a data directory cannot be looked at. */
export function whyNotSeen(dataDir: string, error: unknown): string {
  const { code = String(error) } = error as NodeJS.ErrnoException;
  return `cannot read etcd's data directory ${dataDir}: ${refusals[code] ?? code}`;
}

const refusals: Readonly<Record<string, string>> = {
  ENOENT: 'it does not exist',
  EACCES: 'permission denied, run as root',
};
