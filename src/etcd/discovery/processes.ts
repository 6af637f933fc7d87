import { basename, join } from 'node:path';
import { type HostFiles, openHost } from './host-files.ts';

export type Process = { readonly pid: number; readonly args: readonly string[] };

const defaultMaxProcesses = 32;

/** Finds the processes that run `program`, in PID order. */
export function findProcesses(host: HostFiles, program: string, limit = defaultMaxProcesses): Process[] {
  const found: Process[] = [];
  for (const pid of listPids(host)) {
    // The kernel truncates names to 15 characters.
    if (host.text(`/proc/${pid}/comm`)?.trim() !== program.slice(0, 15)) continue;
    const args = readNullSeparated(host, `/proc/${pid}/cmdline`);
    if (args !== undefined && basename(args[0] ?? '') === program) found.push({ pid, args });
    if (found.length === limit) break;
  }
  return found;
}

/** Returns undefined if the process has exited, or is a program that embeds etcd. */
export function readEtcdProcess(host: HostFiles, pid: number): Process | undefined {
  const args = readNullSeparated(host, `/proc/${pid}/cmdline`);
  return args !== undefined && basename(args[0] ?? '').startsWith('etcd') ? { pid, args } : undefined;
}

/** Whether a process runs in a pod, and its systemd unit. A container has none, because its unit is the runtime's. */
export function readProcessPlacement(host: HostFiles, pid: number) {
  const cgroups = host.text(`/proc/${pid}/cgroup`) ?? '';
  const isPod = /kubepods/.test(cgroups);
  const isInContainer = isPod || /docker|libpod|containerd|crio/.test(cgroups);
  const unit = /\/system\.slice\/(?:[^/\n]+\/)*([^/\n]+\.service)(?:\/|$)/m.exec(cgroups)?.[1];
  return { isPod, isInContainer, unit: isInContainer ? undefined : unit };
}

export function listPids(host: HostFiles): number[] {
  const names = host.list('/proc').filter((name) => /^\d+$/.test(name));
  return names.map(Number).toSorted((a, b) => a - b);
}

/** Returns the `ETCD_` variables of a process, or undefined if they are unreadable. */
export const readEtcdEnvironment = (host: HostFiles, { pid }: Process) => readEnvironment(host, pid, 'ETCD_');

/** Returns the variables whose names start with `prefix`, or undefined if they are unreadable. */
export function readEnvironment(host: HostFiles, pid: number, prefix: string): Record<string, string> | undefined {
  const entries = readNullSeparated(host, `/proc/${pid}/environ`);
  if (entries === undefined) return undefined;
  return Object.fromEntries(
    entries
      .filter((entry) => entry.startsWith(prefix))
      .map((entry) => [entry.slice(0, entry.indexOf('=')), entry.slice(entry.indexOf('=') + 1)]),
  );
}

/** Opens the file system that the process sees, which differs from the host's in a container. */
export function openProcessRoot(host: HostFiles, { pid }: Process): HostFiles {
  return isInSameNamespace(host, pid, 'mnt') ? host : openHost(join(host.root, 'proc', String(pid), 'root'));
}

/** Whether a process shares our mount or network namespace. Assumes so if that cannot be determined. */
export function isInSameNamespace(host: HostFiles, pid: number, kind: 'mnt' | 'net'): boolean {
  const namespace = host.readLink(`/proc/${pid}/ns/${kind}`);
  // In a container, /proc/self belongs to the container, so compare with the host's PID 1.
  const ownNamespace = openHost().readLink(
    kind === 'mnt' && host.root !== '/' ? join(host.root, 'proc/1/ns/mnt') : `/proc/self/ns/${kind}`,
  );
  return namespace === undefined || ownNamespace === undefined || namespace === ownNamespace;
}

const readNullSeparated = (host: HostFiles, path: string): string[] | undefined =>
  host
    .text(path)
    ?.split('\0')
    .filter((entry) => entry !== '');
