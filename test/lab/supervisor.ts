import { restart } from './faults.ts';
import type { LabCluster } from './lab-cluster.ts';
import { isRunning, type LabMember } from './member.ts';
import { sleep } from './wait.ts';

const lookEveryMs = 50;

/** Starts a member again each time it has ended, after a pause, as systemd and kubelet do. What it returns ends that, and leaves the member as it is. */
export function supervise(cluster: LabCluster, member: LabMember, pauseMs: number): () => Promise<void> {
  let isOn = true;
  const watch = async () => {
    for (let ranAt = performance.now(); isOn; await sleep(lookEveryMs)) {
      if (!isRunning(member) && performance.now() - ranAt >= pauseMs) await restart(cluster, member, { wait: false });
      if (isRunning(member)) ranAt = performance.now();
    }
  };
  const watching = watch();
  return () => {
    isOn = false;
    return watching;
  };
}
