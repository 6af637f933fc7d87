import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { restart, terminate } from './faults.ts';
import type { LabCluster } from './lab-cluster.ts';
import type { LabMember } from './member.ts';

export type SmallDisk = {
  readonly dataDir: string;
  /** Lets another file take all that is free. */
  readonly fill: () => void;
  readonly makeRoom: () => void;
  readonly close: () => void;
};

/** Moves a member to a file system of its own, which has room enough until it is filled. Only root can. */
export async function moveToSmallDisk(cluster: LabCluster, member: LabMember): Promise<SmallDisk> {
  const top = join(cluster.directory, `disk-${member.name}`);
  const [dataDir, other] = [join(top, 'data'), join(top, 'other')];
  const resize = (bytes: number) => execFileSync('mount', ['-o', `remount,size=${bytes}`, top]);
  // The resize fails if etcd preallocates a WAL segment after the usage was read.
  const shrink = (retries = 20): void => {
    const { blocks, bfree, bsize } = statfsSync(top);
    try {
      resize((blocks - bfree) * bsize + otherBytes);
    } catch (error) {
      if (retries === 0) throw error;
      shrink(retries - 1);
    }
  };
  mkdirSync(top);
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${roomyBytes}`, 'lab', top]);
  await terminate(member);
  cpSync(member.dataDir, dataDir, { recursive: true });
  member.flags = [...member.flags, `--data-dir=${dataDir}`];
  await restart(cluster, member);
  return {
    dataDir,
    fill: () => {
      // It lies in memory: a smaller disk costs less than a larger file.
      shrink();
      const { bavail, bsize } = statfsSync(top);
      writeFileSync(other, Buffer.alloc(bavail * bsize));
    },
    makeRoom: () => {
      rmSync(other);
      resize(roomyBytes);
    },
    close: () => void execFileSync('umount', ['--lazy', top]),
  };
}

const roomyBytes = 2 * 1024 ** 3;
const otherBytes = 1024 ** 2;
