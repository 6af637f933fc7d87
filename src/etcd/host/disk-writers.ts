import type { MountInfo } from '../../system/mount-table.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { type BlockDevice, findBlockDevice, listPhysicalDisks, readProcessMounts } from './block-device.ts';
import { visitProcesses } from './processes.ts';

export type ProcessWrites = { readonly pid: number; readonly name: string; readonly bytes: number };
export type DiskWriter = ProcessWrites & DiskUse;

type DiskUse = {
  readonly isEtcd: boolean;
  /** Whether the process writes to etcd's disk. Undefined if it had no file open for writing. */
  readonly onSameDisk: boolean | undefined;
  /** One of its files on that disk. */
  readonly file?: string | undefined;
};

type WatchedProcess = {
  readonly name: string;
  readonly parent: number;
  /** The `write_bytes` counter at the first, the previous and the latest scan. */
  first: number;
  previous: number;
  last: number;
  /** The number of the last scan that saw this process. */
  scan: number;
};

const maxWriters = 10;
const maxAncestors = 20;

/** Tracks the top writers and their disks. `mounts` are the host's, and `device` is etcd's. */
export function watchDiskWriters(
  host: HostFiles,
  mounts: readonly MountInfo[],
  device: BlockDevice,
  signal: AbortSignal,
) {
  const writes = watchProcessWrites(host, signal);
  const useByPid = new Map<number, DiskUse>();
  const listTopWriters = () => writes.writers().slice(0, maxWriters);
  return {
    async read(): Promise<void> {
      await writes.read();
      for (const writer of listTopWriters()) {
        const previous = useByPid.get(writer.pid);
        const use = previous?.onSameDisk === true ? previous : inspectOpenFiles(host, mounts, device, writer);
        // Keep the earlier result for a process that has exited and so has no open files.
        useByPid.set(writer.pid, use.onSameDisk === undefined ? (previous ?? use) : use);
      }
    },
    writers: (): readonly DiskWriter[] =>
      listTopWriters().map((writer) => ({
        ...writer,
        ...(useByPid.get(writer.pid) ?? { isEtcd: false, onSameDisk: undefined }),
      })),
    countDenied: writes.countDenied,
  };
}

function inspectOpenFiles(
  host: HostFiles,
  mounts: readonly MountInfo[],
  device: BlockDevice,
  { pid, name }: ProcessWrites,
): DiskUse {
  const disks = listPhysicalDisks(device);
  const processMounts = readProcessMounts(host, pid);
  const isShared = (id: string): boolean => {
    const mount = processMounts.find((entry) => entry.id === id);
    const other = mount && findBlockDevice(host, mounts, mount);
    return other !== undefined && listPhysicalDisks(other).some((disk) => disks.includes(disk));
  };
  const files = listWrittenFiles(host, pid);
  const shared = new Set([...new Set(files.map(({ mount }) => mount))].filter(isShared));
  const file = files.find(({ mount }) => shared.has(mount))?.path;
  return {
    isEtcd: name === 'etcd' || files.some(({ path }) => /\/member\/(?:wal|snap)\/[^/]+$/.test(path)),
    onSameDisk: files.length === 0 ? undefined : file !== undefined,
    file,
  };
}

export function watchProcessWrites(host: HostFiles, signal: AbortSignal) {
  const watched = new Map<number, WatchedProcess>();
  let scan = 0;
  let denied = 0;
  const record = (pid: number, bytes: number) => {
    const existing = watched.get(pid);
    if (existing !== undefined) {
      existing.previous = existing.last;
      existing.last = bytes;
      existing.scan = scan;
      return;
    }
    // A process that started after the first scan wrote all its bytes during the watch.
    const first = scan === 1 ? bytes : 0;
    const { name, parent } = readNameAndParent(host, pid);
    watched.set(pid, { name, parent, first, previous: first, last: bytes, scan });
  };
  /** Returns the nearest ancestor that the latest scan saw. */
  const findLiveAncestor = ({ parent }: WatchedProcess): WatchedProcess | undefined => {
    let entry = watched.get(parent);
    for (let steps = 0; entry !== undefined && entry.scan !== scan && steps < maxAncestors; steps += 1)
      entry = watched.get(entry.parent);
    return entry?.scan === scan ? entry : undefined;
  };
  return {
    /** Bytes that a process writes between its last scan and its exit are attributed to its parent. */
    async read(): Promise<void> {
      scan += 1;
      denied = 0;
      await visitProcesses(host, signal, (pid) => {
        if (pid === process.pid) return undefined;
        const read = host.read(`/proc/${pid}/io`);
        if (read.state === 'denied') denied += 1;
        const bytes = /^write_bytes: (\d+)/m.exec(read.state === 'text' ? read.text : '')?.[1];
        if (bytes !== undefined) record(pid, Number(bytes));
        return undefined;
      });
      for (const entry of watched.values()) {
        const ancestor = entry.scan === scan - 1 ? findLiveAncestor(entry) : undefined;
        // When a process exits, the kernel adds its lifetime total to its parent's counter.
        if (ancestor === undefined || ancestor.last - ancestor.previous < entry.last) continue;
        ancestor.previous += entry.last;
        ancestor.first += entry.last;
      }
    },
    writers: (): readonly ProcessWrites[] =>
      [...watched]
        .map(([pid, { name, first, last }]) => ({ pid, name, bytes: last - first }))
        .filter(({ bytes }) => bytes > 0)
        .toSorted((a, b) => b.bytes - a.bytes),
    countDenied: () => denied,
  };
}

function readNameAndParent(host: HostFiles, pid: number): Pick<WatchedProcess, 'name' | 'parent'> {
  // The match is greedy because the process name can contain any character.
  const [, name = '', parent = 0] = /^\d+ \((.*)\) \S+ (\d+)/s.exec(host.text(`/proc/${pid}/stat`) ?? '') ?? [];
  return { name: name.trim(), parent: Number(parent) };
}

/** Lists the files open for writing, with their mount IDs. Empty if access is denied. */
function listWrittenFiles(host: HostFiles, pid: number): readonly { readonly path: string; readonly mount: string }[] {
  return host.list(`/proc/${pid}/fd`).flatMap((file) => {
    const path = host.readLink(`/proc/${pid}/fd/${file}`);
    if (path === undefined || !/^\/(?!dev\/|proc\/|sys\/)/.test(path)) return [];
    const info = host.text(`/proc/${pid}/fdinfo/${file}`) ?? '';
    const flags = Number.parseInt(/^flags:\s*(\d+)/m.exec(info)?.[1] ?? '0', 8);
    const mount = /^mnt_id:\s*(\d+)/m.exec(info)?.[1];
    // The lowest two bits are the access mode, and 0 is O_RDONLY.
    return (flags & 3) === 0 || mount === undefined ? [] : [{ path, mount }];
  });
}
