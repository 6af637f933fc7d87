import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import type { LabMember } from '../cluster/member.ts';
import { restart, terminate } from './signals.ts';

export type SmallDisk = {
  readonly dataDir: string;
  /** Uses up all free space with a filler file. */
  readonly fill: () => void;
  readonly freeSpace: () => void;
  readonly close: () => void;
};

/** Moves a member to its own tmpfs, which has enough space until `fill` is called. Needs root. */
export async function moveToSmallDisk(cluster: LabCluster, member: LabMember): Promise<SmallDisk> {
  const mountPoint = join(cluster.directory, `disk-${member.name}`);
  const [dataDir, fillerFile] = [join(mountPoint, 'data'), join(mountPoint, 'other')];
  const resize = (bytes: number) => execFileSync('mount', ['-o', `remount,size=${bytes}`, mountPoint]);
  // The resize fails if etcd preallocates a WAL segment after the usage was read.
  const shrink = (retries = 20): void => {
    const { blocks, bfree, bsize } = statfsSync(mountPoint);
    try {
      resize((blocks - bfree) * bsize + fillerBytes);
    } catch (error) {
      if (retries === 0) throw error;
      shrink(retries - 1);
    }
  };
  mkdirSync(mountPoint);
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${diskBytes}`, 'lab', mountPoint]);
  await terminate(member);
  cpSync(member.dataDir, dataDir, { recursive: true });
  member.flags = [...member.flags, `--data-dir=${dataDir}`];
  await restart(cluster, member);
  return {
    dataDir,
    fill: () => {
      // tmpfs uses memory, so shrinking it is cheaper than writing a large file.
      shrink();
      const { bavail, bsize } = statfsSync(mountPoint);
      writeFileSync(fillerFile, Buffer.alloc(bavail * bsize));
    },
    freeSpace: () => {
      rmSync(fillerFile);
      resize(diskBytes);
    },
    close: () => void execFileSync('umount', ['--lazy', mountPoint]),
  };
}

const diskBytes = 2 * 1024 ** 3;
const fillerBytes = 1024 ** 2;
