import { encodeNode, encodeNodeLease, encodePod } from '../../lab/clients/kubernetes-nodes.ts';
import { toLabConnection } from '../../lab/cluster/connection.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../lab/cluster/leadership.ts';
import { openReadValues } from '../../lab/cluster/read-values.ts';
import { readClientTraffic } from '../../lab/cluster/scrape.ts';
import { readNodes } from '../../src/collector/nodes/read-nodes.ts';
import { createPoller } from '../../src/collector/poll/poller.ts';
import type { LocalConnection } from '../../src/etcd/wal/local-connection.ts';
import { step } from '../shared/steps.ts';
import type { BenchLab } from './bench-lab.ts';
import type { Measurement } from './measurement.ts';

type Cost = Awaited<ReturnType<typeof readClientTraffic>>;
type Put = readonly [string, Uint8Array];

const intervalSeconds = 2;
const samplesPerMinute = 60 / intervalSeconds;

/** Uses etcd's counters to measure the cost of tracking 100 nodes and 5,000 pods, relative to `--no-nodes`. */
export async function* benchNodes(lab: BenchLab): AsyncGenerator<Measurement> {
  const cluster = await lab.cluster(3);
  const { api, dataDir } = await waitForLeader(cluster);
  const names = Array.from({ length: 100 }, (_, index) => cluster.members[index]?.name ?? `w-${index}`);
  const node = (name: string, state: 'ready' | 'cordoned' = 'ready'): Put => [
    `/registry/minions/${name}`,
    encodeNode(name, state, {
      address: `192.0.2.${names.indexOf(name)}`,
      ...(name.startsWith('w-') && { roles: ['worker'] }),
    }),
  ];
  const pods = (round: number): Put[] =>
    names.map((name) => [`/registry/pods/shop/${name}-${round}`, encodePod(`${name}-${round}`, name)]);
  const lease = (name: string): Put => [`/registry/leases/kube-node-lease/${name}`, encodeNodeLease(name, Date.now())];
  // Renews each lease every ten seconds, and writes ten pods per second.
  const write = (round: number) =>
    api.putAll([...names.map(lease), ...pods(round)].filter((_, index) => index % 5 === round % 5));
  const runMinute = (label: string, overrides: Partial<LocalConnection> = {}) =>
    step(`  a minute ${label}`, () => measureMinute(cluster, overrides, write));

  // A revision above 127 takes two bytes in each response. Start above that, so that all runs are comparable.
  for (let round = 0; round < 150; round += 1) await api.putAll(pods(round % 50));
  const baseline = await runMinute('with --no-nodes', { skipNodes: true });
  const measureOverhead = async (label: string, overrides?: Partial<LocalConnection>) =>
    toMeasurements(`nodes, a minute ${label}`, subtractCost(await runMinute(label, overrides), baseline));
  yield* await measureOverhead('while etcd has none');
  await api.putAll(names.map((name) => node(name)));
  yield* await measureOverhead('with the log', { dataDir });
  yield* await measureOverhead('without the log');
  await api.put(...node(names[0] ?? '', 'cordoned'));
  yield* await measureOverhead('without the log, one cordoned');

  using values = openReadValues(cluster);
  const byAddress = cluster.members.map((_, index) => ({
    id: `${index}`,
    name: `etcd-${index}`,
    peerUrls: [`https://192.0.2.${index}:2380`],
    clientUrls: [],
  }));
  const byName = byAddress.map((member, index) => ({ ...member, name: names[index] ?? '' }));
  for (const [matchBy, members] of Object.entries({ name: byName, address: byAddress })) {
    const before = await readClientTraffic(cluster);
    await readNodes({ read: values.read, members, isFull: true, now: 0 }, undefined);
    yield* toMeasurements(
      `nodes, the first look by ${matchBy}`,
      subtractCost(await readClientTraffic(cluster), before),
    );
  }
  // The next section needs an empty cluster.
  await lab.close();
}

async function measureMinute(
  cluster: LabCluster,
  overrides: Partial<LocalConnection>,
  write: (round: number) => Promise<unknown>,
): Promise<Cost> {
  const poller = createPoller(toLabConnection(cluster, overrides), { intervalSeconds });
  const samples = poller[Symbol.asyncIterator]();
  const pollAndCount = async (count: number): Promise<Cost> => {
    for (let round = 0; round < count; round += 1) {
      await write(round);
      await samples.next();
    }
    return readClientTraffic(cluster);
  };
  try {
    const before = await pollAndCount(5);
    return subtractCost(await pollAndCount(samplesPerMinute), before);
  } finally {
    poller.close();
  }
}

const subtractCost = (cost: Cost, base: Cost): Cost => ({
  ranges: cost.ranges - base.ranges,
  bytes: cost.bytes - base.bytes,
});

const toMeasurements = (label: string, { ranges, bytes }: Cost): Measurement[] => [
  { label, unit: 'requests', values: [ranges] },
  { label, unit: 'kB', values: [bytes / 1000] },
];
