import { getPeerHost } from '../../commands/endpoint.ts';
import { onHost, type Step } from '../../core/step.ts';
import type { Shortage } from '../../view/members/shortage.ts';
import type { MemberView } from '../../view/view.ts';
import { checkOnHost } from '../evidence.ts';

export const shortageSteps: Readonly<Record<Shortage['kind'], (member: MemberView) => readonly Step[]>> = {
  'cpu-limit': () => [`Remove etcd's CPU limit ${limitSettings}`],
  'busy-host': (member) => [
    'Move other work off the host, or give etcd priority (resources.requests.cpu for a pod, CPUWeight for a service, control-plane-resource-requests on RKE2)',
    onHost(member, 'top', 'shows what uses the CPU'),
  ],
  steal: (member) => [
    'Give this VM dedicated CPUs, or move it. In a cloud, check its CPU credits',
    onHost(member, 'top', 'st is the steal time'),
  ],
  memory: (member) => [
    'Move other work off the host, or add memory. MemorySwapMax=0 keeps the etcd service out of swap',
    onHost(member, 'top -o %MEM', 'shows what uses the memory'),
  ],
  'slow-responses': (member) => [
    checkOnHost(member),
    {
      where: 'from here',
      command: `ping -c 20 ${getPeerHost(member)}`,
      remark: 'loss or high latency points to the network',
    },
  ],
};

const limitSettings = "(resources.limits.cpu, CPUQuota, --cpus, or RKE2's control-plane-resource-limits)";
