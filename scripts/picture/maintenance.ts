import { createFakeKubernetes } from '../../lab/clients/kubernetes-nodes.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../lab/cluster/leadership.ts';
import { isRunning, type LabMember } from '../../lab/cluster/member.ts';
import { faults } from '../../lab/faults/catalogue.ts';
import { injectFault, listOthers } from '../../lab/faults/fault.ts';
import type { Terminal } from '../../lab/terminal/terminal.ts';
import { sleep } from '../../lab/wait.ts';

/** The steps of one node's reboot. Each resolves when the screen allows the next one. */
export type NodeReboot = {
  readonly waitForTurn: () => Promise<void>;
  readonly drain: () => Promise<void>;
  /** Resolves after `downMs`, with a function that boots the node again. */
  readonly shutDown: (downMs: number) => Promise<() => Promise<void>>;
  readonly uncordon: () => Promise<void>;
};

export const rebootMs = 30_000;

/** Renews the node leases of the running members, as their kubelets would, until the returned function is called. */
export function startKubelets(cluster: LabCluster): () => void {
  const kubernetes = createFakeKubernetes(cluster);
  const timer = setInterval(() => {
    for (const { name } of cluster.members.filter(isRunning)) kubernetes.renewLease(name).catch(() => {});
  }, 10_000);
  return () => clearInterval(timer);
}

/** Drains and reboots each follower's node when the screen allows it. Returns while the second node is down. */
export async function playMaintenance(cluster: LabCluster, terminal: Terminal): Promise<void> {
  for (const [rebootedCount, member] of listOthers(cluster, await waitForLeader(cluster)).entries()) {
    const reboot = planNodeReboot(cluster, terminal, member);
    await reboot.waitForTurn();
    await reboot.drain();
    const boot = await reboot.shutDown(rebootedCount > 0 ? rebootMs / 2 : rebootMs);
    if (rebootedCount > 0) return;
    await boot();
    await reboot.uncordon();
  }
}

export function planNodeReboot(cluster: LabCluster, terminal: Terminal, member: LabMember): NodeReboot {
  const kubernetes = createFakeKubernetes(cluster);
  const waitForScreen = async (pattern: RegExp) => {
    await terminal.until((screen) => pattern.test(screen), `${pattern}`, 180_000);
  };
  const pods = Array.from({ length: 14 }, (_, index) => `api-${member.name}-${index}`);
  // The kubelet confirms a reboot with a new boot ID.
  const [oldBootId, bootId] = [crypto.randomUUID(), crypto.randomUUID()];
  const boot = async (recover: () => Promise<void>) => {
    await recover();
    await kubernetes.putNode(member.name, 'cordoned', { bootId });
    await waitForScreen(/can be uncordoned/);
  };
  return {
    waitForTurn: () => waitForScreen(/Safe to take down|Move the leader before/),
    drain: async () => {
      await kubernetes.putNode(member.name, 'cordoned', { bootId: oldBootId });
      for (const pod of pods) await kubernetes.evictPod(pod, member.name);
      await waitForScreen(/pods are left/);
      for (const pod of pods) {
        await kubernetes.deletePod(pod);
        await sleep(500);
      }
      await waitForScreen(/YES +Reboot/);
    },
    shutDown: async (downMs) => {
      const { recover } = await injectFault(faults.crash, cluster, member);
      await sleep(downMs);
      return () => boot(recover);
    },
    uncordon: () => kubernetes.putNode(member.name, 'ready', { bootId }),
  };
}
