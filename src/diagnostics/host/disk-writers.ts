import type { HostFiles } from '../../collector/discovery/host-files.ts';
import { type BlockDevice, deviceOf, disksOf, mountsOf } from '../../collector/host/block-device.ts';
import type { Mount } from '../../system/mount-table.ts';
import { filesWritten, type ProcessWrites, watchProcessWrites } from './process-writes.ts';

/** A process that writes, and whether it does so on the disk of etcd. */
export type DiskWriter = ProcessWrites & DiskUse;

type DiskUse = {
  readonly isEtcd: boolean;
  /** Undefined when it had no file open by which that could be told. */
  readonly onSameDisk: boolean | undefined;
  /** One of its files on that disk. */
  readonly file?: string | undefined;
};

/** Of the others it is not said what they write. */
const mostWriters = 10;

/** Watches who writes, and where those write that write most. `mounts` are those of the host, `device` is that of etcd. */
export function watchDiskWriters(host: HostFiles, mounts: readonly Mount[], device: BlockDevice, signal: AbortSignal) {
  const writes = watchProcessWrites(host, signal);
  const uses = new Map<number, DiskUse>();
  const writers = () => writes.writers().slice(0, mostWriters);
  return {
    async read(): Promise<void> {
      await writes.read();
      for (const one of writers()) {
        const known = uses.get(one.pid);
        const use = known?.onSameDisk === true ? known : diskUseOf(host, mounts, device, one);
        // A process that has ended has no open file any more.
        uses.set(one.pid, use.onSameDisk === undefined ? (known ?? use) : use);
      }
    },
    writers: (): readonly DiskWriter[] =>
      writers().map((one) => ({ ...one, ...(uses.get(one.pid) ?? { isEtcd: false, onSameDisk: undefined }) })),
    unread: writes.unread,
  };
}

/** Looks at the files that a process has open. */
function diskUseOf(
  host: HostFiles,
  mounts: readonly Mount[],
  device: BlockDevice,
  { pid, name }: ProcessWrites,
): DiskUse {
  const disks = disksOf(device);
  const seen = mountsOf(host, pid);
  const isShared = (id: string): boolean => {
    const mount = seen.find((one) => one.id === id);
    const other = mount && deviceOf(host, mounts, mount);
    return other !== undefined && disksOf(other).some((disk) => disks.includes(disk));
  };
  const files = filesWritten(host, pid);
  const shared = new Set([...new Set(files.map(({ mount }) => mount))].filter(isShared));
  const file = files.find(({ mount }) => shared.has(mount))?.path;
  return {
    isEtcd: name === 'etcd' || files.some(({ path }) => /\/member\/(?:wal|snap)\/[^/]+$/.test(path)),
    onSameDisk: file !== undefined ? true : files.length === 0 ? undefined : false,
    file,
  };
}
