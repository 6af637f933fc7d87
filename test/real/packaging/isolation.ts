import { spawnSync } from 'node:child_process';

/** Why this kernel lets nobody have processes, mounts and control groups of their own, as containers do; undefined where it does. */
export const isolationRefused: string | undefined = refusal();

function refusal(): string | undefined {
  const { status, stderr, error } = spawnSync(
    'unshare',
    [
      ...['--mount', '--pid', '--fork', '--uts', '--ipc', '--cgroup', '--mount-proc', 'sh', '-c'],
      'mount -t tmpfs none /mnt && mkdir "/sys/fs/cgroup/etcdoc-$$" && rmdir "/sys/fs/cgroup/etcdoc-$$"',
    ],
    { encoding: 'utf8' },
  );
  if (status === 0) return undefined;
  return (error?.message ?? stderr.trim()) || `unshare exited with ${status}`;
}
