import { basename } from 'node:path';
import type { DiscoveryOutcome, ProcessOwner } from './candidate.ts';
import { readFlags } from './command-line.ts';
import type { HostFiles } from './host-files.ts';
import { findProcesses, isInSameNamespace, type Process } from './processes.ts';

/** Also decides whether to trust the process, because any user can start a program named etcd with any address. */
export function readProcessOwner(host: HostFiles, process: Process, dataDir?: string): ProcessOwner {
  const { pid, args } = process;
  // Do not use the owner of the files in /proc, which a process can change to root.
  const uid = Number(/^Uid:\s+(\d+)/m.exec(host.text(`/proc/${pid}/status`) ?? '')?.[1] ?? Number.NaN);
  const name = formatHostUser(host, uid);
  // Any user can start a setuid program under another name, and it then runs as root.
  const program = host.readLink(`/proc/${pid}/exe`);
  if (program !== undefined && !basename(program).startsWith(basename(args[0] ?? '')))
    return { name, uid, trusted: false };
  const ownsDataDir =
    dataDir !== undefined && isInSameNamespace(host, pid, 'mnt') && isAssignedForEtcd(host, uid, dataDir);
  return { name, uid, trusted: uid === 0 || uid === globalThis.process.geteuid?.() || ownsDataDir };
}

/** Finds a trusted user's etcd process that has `directory` in its arguments. */
export function findTrustedEtcd(host: HostFiles, directory: string): Process | undefined {
  return findProcesses(host, 'etcd').find(
    (etcd) =>
      etcd.args.some((arg) => arg.includes(directory)) &&
      readProcessOwner(host, etcd, readFlags(etcd.args)['data-dir']).trusted,
  );
}

export function isUntrusted(outcome: DiscoveryOutcome): boolean {
  return outcome.state === 'parsed' && outcome.found.owner?.trusted === false;
}

export function withOwner(owner: ProcessOwner, outcome: DiscoveryOutcome): DiscoveryOutcome {
  return outcome.state === 'parsed' ? { ...outcome, found: { ...outcome.found, owner } } : outcome;
}

/**
 * Whether root assigned the directory or an ancestor to the user for etcd. Its name must contain "etcd", because every
 * user also owns a home directory.
 */
function isAssignedForEtcd(host: HostFiles, uid: number, directory: string): boolean {
  const parts = directory.split('/').filter((part) => part !== '');
  for (const [index, part] of parts.entries()) {
    const stats = host.stat(`/${parts.slice(0, index + 1).join('/')}`);
    if (stats === undefined) return false;
    const onlyRootWrites = stats.uid === 0 && (stats.mode & 0o022) === 0;
    if (!onlyRootWrites) return stats.uid === uid && /(?<![a-z])etcd/.test(part);
  }
  return false;
}

export function formatHostUser(host: HostFiles, uid: number): string {
  if (Number.isNaN(uid)) return 'an unknown user';
  const lines = host.text('/etc/passwd')?.split('\n') ?? [];
  const [name] = lines.map((line) => line.split(':')).find(([, , id]) => id === String(uid)) ?? [];
  return name === undefined ? `uid ${uid}` : `${name} (uid ${uid})`;
}
