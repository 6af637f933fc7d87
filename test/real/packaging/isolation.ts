import { spawnSync } from 'node:child_process';

/** Why this kernel lets nobody have processes, mounts and control groups of their own, as containers do; undefined where it does. */
export const isolationRefused: string | undefined = refusal();

function refusal(): string | undefined {
  // Test files probe at the same time, and the shell's own PID is always 1 in its namespace.
  const group = `/sys/fs/cgroup/etcdoc-${process.pid}`;
  const { status, stderr, error } = spawnSync(
    'unshare',
    [
      ...['--mount', '--pid', '--fork', '--uts', '--ipc', '--cgroup', '--mount-proc', 'sh', '-c'],
      `mount -t tmpfs none /mnt && mkdir ${group} && rmdir ${group}`,
    ],
    { encoding: 'utf8' },
  );
  if (status === 0) return undefined;
  return (error?.message ?? stderr.trim()) || `unshare exited with ${status}`;
}
