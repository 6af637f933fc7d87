import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import type { LabMember } from '../cluster/member.ts';

/** A cgroup with a CPU limit. */
export type CpuLimit = {
  readonly applyTo: (member: LabMember) => void;
  /** Removes the limit. The members stay in the cgroup. */
  readonly lift: () => void;
  /** Moves the remaining processes to the parent cgroup and deletes this one. */
  readonly remove: () => void;
};

let groupCount = 0;

/** `share` is a fraction of one core, at least 0.01. Returns undefined if no cgroup can be created. */
export function createCpuLimit(share: number): CpuLimit | undefined {
  const isCgroupV1 = existsSync('/sys/fs/cgroup/cpu/cpu.cfs_quota_us');
  const parent = `/sys/fs/cgroup${isCgroupV1 ? '/cpu' : ''}`;
  groupCount += 1;
  const group = `${parent}/etcdoc-lab-${process.pid}-${groupCount}`;
  const quotaFile = `${group}/${isCgroupV1 ? 'cpu.cfs_quota_us' : 'cpu.max'}`;
  const remove = () => {
    if (!existsSync(group)) return;
    const pids = readFileSync(`${group}/cgroup.procs`, 'utf8').match(/\d+/g) ?? [];
    for (const pid of pids) writeFileSync(`${parent}/cgroup.procs`, pid);
    rmdirSync(group);
  };
  try {
    mkdirSync(group);
    writeFileSync(quotaFile, String(Math.round(share * periodMicroseconds)));
  } catch {
    remove();
    return undefined;
  }
  return {
    applyTo: ({ pid }) => writeFileSync(`${group}/cgroup.procs`, String(pid)),
    lift: () => writeFileSync(quotaFile, isCgroupV1 ? '-1' : 'max'),
    remove,
  };
}

const periodMicroseconds = 100_000;
