import { readNodes } from '../../src/collector/nodes/read-nodes.ts';
import { createPoller } from '../../src/collector/poll/poller.ts';
import type { ConnectionHere } from '../../src/collector/write-log/connection-here.ts';
import { connectionTo } from '../../test/lab/connection-to.ts';
import { storedLease, storedNode, storedPod } from '../../test/lab/kubernetes-nodes.ts';
import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import { currentLeader } from '../../test/lab/leadership.ts';
import { openReadValues } from '../../test/lab/read-values.ts';
import { readsOf } from '../../test/lab/scrape.ts';
import { step } from '../steps.ts';
import type { BenchLab } from './bench-lab.ts';
import type { Figure } from './figure.ts';

type Cost = Awaited<ReturnType<typeof readsOf>>;
type Put = readonly [string, Uint8Array];

const intervalSeconds = 2;
const samplesInMinute = 60 / intervalSeconds;

/** What reading the nodes costs an etcd with 100 nodes and 5,000 pods, by its own counters: beyond a minute with `--no-nodes`. */
export async function* nodes(lab: BenchLab): AsyncGenerator<Figure> {
  const cluster = await lab.cluster(3);
  const { api, dataDir } = await currentLeader(cluster);
  const names = Array.from({ length: 100 }, (_, at) => cluster.members[at]?.name ?? `w-${at}`);
  const node = (name: string, state: 'ready' | 'cordoned' = 'ready'): Put => [
    `/registry/minions/${name}`,
    storedNode(name, state, { address: `192.0.2.${names.indexOf(name)}` }),
  ];
  const pods = (turn: number): Put[] =>
    names.map((name) => [`/registry/pods/shop/${name}-${turn}`, storedPod(`${name}-${turn}`, name)]);
  const lease = (name: string): Put => [`/registry/leases/kube-node-lease/${name}`, storedLease(name, Date.now())];
  // Each lease is renewed every ten seconds, and ten pods are written a second.
  const write = (turn: number) =>
    api.putAll([...names.map(lease), ...pods(turn)].filter((_, at) => at % 5 === turn % 5));
  const minute = (what: string, change: Partial<ConnectionHere> = {}) =>
    step(`  a minute ${what}`, () => costOfMinute(cluster, change, write));

  // Beyond 127 a revision takes two bytes in each answer: so it does in all the minutes that are compared.
  for (let turn = 0; turn < 150; turn += 1) await api.putAll(pods(turn % 50));
  const usual = await minute('with --no-nodes', { withoutNodes: true });
  const beyond = async (what: string, change?: Partial<ConnectionHere>) =>
    figuresOf(`nodes, a minute ${what}`, less(await minute(what, change), usual));
  yield* await beyond('while etcd has none');
  await api.putAll(names.map((name) => node(name)));
  yield* await beyond('with the log', { dataDir });
  yield* await beyond('without the log');
  await api.put(...node(names[0] ?? '', 'cordoned'));
  yield* await beyond('without the log, one cordoned');

  using values = openReadValues(cluster);
  const byAddress = cluster.members.map((_, at) => ({
    id: `${at}`,
    name: `etcd-${at}`,
    peerUrls: [`https://192.0.2.${at}:2380`],
    clientUrls: [],
  }));
  const byName = byAddress.map((member, at) => ({ ...member, name: names[at] ?? '' }));
  for (const [how, members] of Object.entries({ name: byName, address: byAddress })) {
    const before = await readsOf(cluster);
    await readNodes({ read: values.read, members, whole: true, now: 0 }, undefined);
    yield* figuresOf(`nodes, the first look by ${how}`, less(await readsOf(cluster), before));
  }
  // The next section is to have an empty cluster.
  await lab.close();
}

async function costOfMinute(
  cluster: LabCluster,
  change: Partial<ConnectionHere>,
  write: (turn: number) => Promise<unknown>,
): Promise<Cost> {
  const poller = createPoller(connectionTo(cluster, change), { intervalSeconds, linearizableEverySeconds: 3600 });
  const samples = poller[Symbol.asyncIterator]();
  const after = async (count: number): Promise<Cost> => {
    for (let turn = 0; turn < count; turn += 1) {
      await write(turn);
      await samples.next();
    }
    return readsOf(cluster);
  };
  try {
    const before = await after(5);
    return less(await after(samplesInMinute), before);
  } finally {
    poller.close();
  }
}

const less = (one: Cost, other: Cost): Cost => ({ ranges: one.ranges - other.ranges, bytes: one.bytes - other.bytes });

const figuresOf = (what: string, { ranges, bytes }: Cost): Figure[] => [
  { what, unit: 'requests', values: [ranges] },
  { what, unit: 'kB', values: [bytes / 1000] },
];
