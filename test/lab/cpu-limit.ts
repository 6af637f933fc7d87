import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import type { LabMember } from './member.ts';

/** A control group with a CPU limit. */
export type CpuLimit = {
  readonly putOn: (member: LabMember) => void;
  /** Takes the limit off; the members stay in the group. */
  readonly lift: () => void;
  /** Removes the group; who still runs in it goes to the group above. */
  readonly remove: () => void;
};

let groups = 0;

/** A new control group with this share of one processor, a hundredth at least; undefined where the machine lets us make none. */
export function createCpuLimit(share: number): CpuLimit | undefined {
  const isFirstVersion = existsSync('/sys/fs/cgroup/cpu/cpu.cfs_quota_us');
  const above = `/sys/fs/cgroup${isFirstVersion ? '/cpu' : ''}`;
  groups += 1;
  const group = `${above}/etcdoc-lab-${process.pid}-${groups}`;
  const quotaFile = `${group}/${isFirstVersion ? 'cpu.cfs_quota_us' : 'cpu.max'}`;
  const remove = () => {
    if (!existsSync(group)) return;
    const pids = readFileSync(`${group}/cgroup.procs`, 'utf8').match(/\d+/g) ?? [];
    for (const pid of pids) writeFileSync(`${above}/cgroup.procs`, pid);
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
    putOn: ({ pid }) => writeFileSync(`${group}/cgroup.procs`, String(pid)),
    lift: () => writeFileSync(quotaFile, isFirstVersion ? '-1' : 'max'),
    remove,
  };
}

const periodMicroseconds = 100_000;
