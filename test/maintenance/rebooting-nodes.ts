import { createFakeKubernetes } from '../../lab/clients/kubernetes-nodes.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { isRunning, type LabMember } from '../../lab/cluster/member.ts';
import { kill9, pause, restart, resume, terminate } from '../../lab/inject/signals.ts';
import { createSeededRandom } from '../../lab/seeded-scenario.ts';
import { filterTestable } from '../../lab/servers/binaries.ts';
import { eventually, sleep } from '../../lab/wait.ts';
import { nodes as names } from './control-plane.ts';

const faults = ['etcd', 'API server', 'none', 'voter', 'kubelet', 'peer port', 'voter'] as const;

export type WindowPlan = ReturnType<typeof planWindow>;

export function planWindow(seed: number) {
  const random = createSeededRandom(seed, 'window');
  return {
    seed,
    fault: faults[seed % faults.length] ?? 'none',
    operator: seed % 3 === 0 ? 'script' : 'screen',
    /** The number of nodes that are rebooted before the fault. */
    turn: random.between(0, 2),
    voterFault: random.pick(['killed', 'frozen', 'cut off'] as const),
    version: random.pick(filterTestable('3.4', '3.5', '3.6', '3.7')),
    disk: random.pick(['good', 'shared'] as const),
  } as const;
}

export type RebootingNodes = Awaited<ReturnType<typeof startRebootingNodes>>;

/** Real etcd on production disks, with simulated kubelets and API servers. `harm` lists what an operator has broken. */
export async function startRebootingNodes(plan: WindowPlan, log: (line: string) => void) {
  const { seed, version, disk } = plan;
  const random = createSeededRandom(seed, 'nodes');
  const cluster = await startCluster({
    members: 3,
    names,
    version,
    disk,
    inMemory: true,
    proxyPeers: plan.fault === 'peer port' || (plan.fault === 'voter' && plan.voterFault === 'cut off'),
    heartbeatMs: 500,
    electionMs: 5000,
  });
  const kubernetes = createFakeKubernetes(cluster);
  const nodes = cluster.members.map((member) => ({
    name: member.name,
    member,
    boots: 0,
    cordonedAt: undefined as number | undefined,
    isVoting: true,
    /** When each program next renews its lease. */
    due: { kubelet: 0, 'API server': 0 },
  }));
  type Node = (typeof nodes)[number];
  const harm: string[] = [];
  let broken: Node | undefined;
  let isRepaired = false;
  let isStopped = false;
  const tasks: Promise<unknown>[] = [];

  const run = (task: Promise<unknown>) => tasks.push(task.catch((error) => isStopped || harm.push(`lab: ${error}`)));
  const find = (name: string) => nodes.find((node) => node.name === name) as Node;
  const isFaultDue = () => !isRepaired && nodes.filter(({ boots }) => boots > 0).length >= plan.turn;
  const isolate = (member: LabMember) =>
    cluster.links?.partition(
      [member],
      cluster.members.filter((other) => other !== member),
    );
  const putNode = ({ name, boots, cordonedAt }: Node) =>
    eventually(() =>
      kubernetes
        .putNode(name, cordonedAt ? 'cordoned' : 'ready', {
          bootId: `boot-${boots}`,
          ...(cordonedAt && { cordonedAt }),
        })
        .then(() => true),
    );

  function renewLeases({ name, due }: Node): void {
    const now = Date.now();
    const labels = { 'kubernetes.io/hostname': name, 'apiserver.kubernetes.io/identity': 'kube-apiserver' };
    const renew = {
      kubelet: () => kubernetes.renewLease(name),
      'API server': () =>
        kubernetes.holdLease(`apiserver-${name}`, { holder: name, renewedAt: now, seconds: 3600, labels }),
    };
    for (const program of ['kubelet', 'API server'] as const) {
      if (due[program] > now) continue;
      due[program] = now + 10_000;
      renew[program]().catch(() => undefined);
    }
  }

  async function write(): Promise<void> {
    let writtenAt = performance.now();
    while (!isStopped) {
      const puts = nodes.map(({ member }) => member.api.put('/registry/probe', 'x', 2000));
      if ((await Promise.any(puts).catch(() => false)) !== false) writtenAt = performance.now();
      // The failure of a leader takes an election, or two after a split vote.
      else if (performance.now() - writtenAt > 30_000) harm.push('writes stopped');
      await sleep(300);
    }
  }

  async function boot(node: Node): Promise<void> {
    const fault = isFaultDue() && plan.fault !== 'voter' ? plan.fault : 'none';
    await terminate(node.member);
    await sleep(random.between(4000, 12_000));
    node.boots += 1;
    if (fault !== 'none') broken ??= node;
    if (fault === 'peer port') isolate(node.member);
    if (fault !== 'etcd') await restart(cluster, node.member, { wait: fault !== 'peer port' });
    node.isVoting = fault !== 'etcd' && fault !== 'peer port';
    if (node.isVoting && fault !== 'API server') node.due['API server'] = Date.now() + random.between(2000, 10_000);
    if (fault === 'kubelet') return;
    node.due.kubelet = Date.now() + random.between(0, 6000);
    await putNode(node);
  }

  async function failVoter(node: Node): Promise<void> {
    log(`${node.name} is ${plan.voterFault}`);
    node.isVoting = false;
    await { killed: kill9, frozen: pause, 'cut off': isolate }[plan.voterFault](node.member);
    broken = node;
  }

  await Promise.all(nodes.map(putNode));
  const renewals = setInterval(() => nodes.forEach(renewLeases), 500);
  run(write());

  return {
    cluster,
    harm,
    getBroken: () => (isRepaired ? undefined : broken?.name),
    countBoots: () => nodes.map(({ boots }) => boots),
    async drain(name: string) {
      find(name).cordonedAt = Date.now();
      await putNode(find(name));
      if (plan.fault === 'voter' && isFaultDue() && !broken)
        await failVoter(random.pick(nodes.filter((node) => node.name !== name)));
    },
    reboot(name: string) {
      const node = find(name);
      for (const { name: other, isVoting, due } of nodes.filter((one) => one !== node))
        if (!isVoting || Math.max(...Object.values(due)) === Infinity)
          harm.push(`${name} was rebooted while ${other} was not back`);
      Object.assign(node, { isVoting: false, due: { kubelet: Infinity, 'API server': Infinity } });
      run(boot(node));
    },
    async uncordon(name: string) {
      if (name === broken?.name && !isRepaired) harm.push(`${name} was uncordoned, although it is not back`);
      find(name).cordonedAt = undefined;
      await putNode(find(name));
    },
    async repair() {
      const node = broken as Node;
      cluster.links?.healAll();
      if (isRunning(node.member)) resume(node.member);
      else await restart(cluster, node.member);
      Object.assign(node, { isVoting: true, due: { kubelet: 0, 'API server': 0 } });
      isRepaired = true;
      await putNode(node);
    },
    async [Symbol.asyncDispose]() {
      isStopped = true;
      clearInterval(renewals);
      await Promise.all(tasks);
      await cluster.stop();
    },
  };
}
