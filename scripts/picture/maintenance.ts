import { kubernetesIn } from '../../test/lab/kubernetes-nodes.ts';
import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import { currentLeader } from '../../test/lab/leadership.ts';
import { sleep } from '../../test/lab/wait.ts';
import type { Terminal } from '../../test/terminal/terminal.ts';
import { faults } from '../faults/catalogue.ts';
import { injectFault } from '../faults/fault.ts';

const rebootMs = 30_000;

/** Drains and reboots the node of one follower as the screen allows it, and ends while that of the other is down. */
export async function playMaintenance(cluster: LabCluster, terminal: Terminal): Promise<void> {
  const kubernetes = kubernetesIn(cluster);
  const shows = (wanted: RegExp) => terminal.until((screen) => wanted.test(screen), `${wanted}`, 120_000);
  const leader = await currentLeader(cluster);
  for (const [done, member] of cluster.members.filter((one) => one !== leader).entries()) {
    const pods = Array.from({ length: 14 }, (_, at) => `api-${member.name}-${at}`);
    await shows(/Safe to take down: |GO .* is next/);
    await kubernetes.putNode(member.name, 'cordoned');
    for (const pod of pods) await kubernetes.evictPod(pod, member.name);
    await shows(/pods are left/);
    for (const pod of pods) await kubernetes.deletePod(pod);
    await shows(/GO +Reboot/);
    const reboot = await injectFault(faults.crash, cluster, member);
    if (done > 0) return sleep(rebootMs / 2);
    await sleep(rebootMs);
    await reboot.recover();
    await shows(/can be uncordoned/);
    await kubernetes.putNode(member.name, 'ready');
  }
}
