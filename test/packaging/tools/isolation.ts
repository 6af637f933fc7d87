import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

/** The reason why the namespaces and cgroups that containers need cannot be created, or undefined if they can. */
export const isolationSkipReason: string | undefined = probeIsolation();

/** A container runtime also sets limits, for which it needs the controllers. */
export const containerSkipReason: string | undefined = isolationSkipReason ?? findMissingControllers();

/** With cgroup v2, a child group has only the controllers that its parent delegates. A container has none by default. */
function findMissingControllers(): string | undefined {
  const file = '/sys/fs/cgroup/cgroup.subtree_control';
  if (!existsSync(file)) return undefined;
  const delegated = readFileSync(file, 'utf8').split(/\s+/);
  const missing = ['memory', 'pids'].filter((name) => !delegated.includes(name));
  return missing.length === 0 ? undefined : `cgroup v2 does not delegate these controllers: ${missing.join(', ')}`;
}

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
