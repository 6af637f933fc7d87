import { createFakeKubernetes } from '../../test/lab/kubernetes-nodes.ts';
import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import { waitForLeader } from '../../test/lab/leadership.ts';
import { sleep } from '../../test/lab/wait.ts';
import type { Terminal } from '../../test/terminal/terminal.ts';
import { faults } from '../faults/catalogue.ts';
import { injectFault } from '../faults/fault.ts';

const rebootMs = 30_000;

/** Drains and reboots each follower's node when the screen allows it. Returns while the second node is down. */
export async function playMaintenance(cluster: LabCluster, terminal: Terminal): Promise<void> {
  const kubernetes = createFakeKubernetes(cluster);
  const waitForScreen = (pattern: RegExp) => terminal.until((screen) => pattern.test(screen), `${pattern}`, 120_000);
  const leader = await waitForLeader(cluster);
  for (const [rebootedCount, member] of cluster.members.filter((candidate) => candidate !== leader).entries()) {
    const pods = Array.from({ length: 14 }, (_, index) => `api-${member.name}-${index}`);
    await waitForScreen(/Safe to take down: |GO .* is next/);
    await kubernetes.putNode(member.name, 'cordoned', { bootId: crypto.randomUUID() });
    for (const pod of pods) await kubernetes.evictPod(pod, member.name);
    await waitForScreen(/pods are left/);
    for (const pod of pods) await kubernetes.deletePod(pod);
    await waitForScreen(/GO +Reboot/);
    const reboot = await injectFault(faults.crash, cluster, member);
    if (rebootedCount > 0) return sleep(rebootMs / 2);
    await sleep(rebootMs);
    await reboot.recover();
    // The kubelet confirms a reboot with a new boot ID.
    const bootId = crypto.randomUUID();
    await kubernetes.putNode(member.name, 'cordoned', { bootId });
    await waitForScreen(/can be uncordoned/);
    await kubernetes.putNode(member.name, 'ready', { bootId });
  }
}
