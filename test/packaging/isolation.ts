import { spawnSync } from 'node:child_process';

/** The reason why the namespaces and cgroups that containers need cannot be created, or undefined if they can. */
export const isolationSkipReason: string | undefined = probeIsolation();

function probeIsolation(): string | undefined {
  // Test files probe concurrently and need distinct names. The shell's own PID is always 1 in its namespace.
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
