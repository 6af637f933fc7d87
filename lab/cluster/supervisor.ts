import { restart } from '../inject/signals.ts';
import { sleep } from '../wait.ts';
import type { LabCluster } from './lab-cluster.ts';
import { isRunning, type LabMember } from './member.ts';

const pollIntervalMs = 50;

/**
 * Restarts a member `delayMs` after each exit, like systemd or the kubelet. The returned function stops the supervisor
 * but not the member.
 */
export function supervise(cluster: LabCluster, member: LabMember, delayMs: number): () => Promise<void> {
  let isActive = true;
  const watch = async () => {
    for (let lastRunningAt = performance.now(); isActive; await sleep(pollIntervalMs)) {
      if (!isRunning(member) && performance.now() - lastRunningAt >= delayMs)
        await restart(cluster, member, { wait: false });
      if (isRunning(member)) lastRunningAt = performance.now();
    }
  };
  const watching = watch();
  return () => {
    isActive = false;
    return watching;
  };
}
