import { getPeerHost } from '../../commands/endpoint.ts';
import { type CommandStep, onHost, type Step } from '../../core/step.ts';
import type { Shortage } from '../../view/members/shortage.ts';
import type { MemberView } from '../../view/view.ts';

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
  'likely-cpu': (member) => [showThrottling(member), removeCpuLimit, showBusyHost(member)],
  'cpu-or-network': (member) => [
    showThrottling(member),
    removeCpuLimit,
    {
      where: 'from here',
      command: `ping -c 20 ${getPeerHost(member)}`,
      remark: 'loss or high latency points to the network',
    },
    showBusyHost(member),
  ],
};

const limitSettings = "(resources.limits.cpu, CPUQuota, --cpus, or RKE2's control-plane-resource-limits)";
const removeCpuLimit = `If etcd's count grows, remove its CPU limit ${limitSettings}`;

/** Works with cgroup v1 and v2, and also shows a limit on the enclosing pod or slice. */
const showThrottling = (member: MemberView): CommandStep =>
  onHost(
    member,
    "grep -rs 'nr_throttled [1-9]' /sys/fs/cgroup --include=cpu.stat",
    "run it twice; etcd's cgroup is in /proc/PID/cgroup",
  );

const showBusyHost = (member: MemberView): CommandStep =>
  onHost(member, 'top', 'otherwise check CPU usage and steal time');
