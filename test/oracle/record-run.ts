import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { killChild, startChild } from '../lab/children.ts';
import { startCluster } from '../lab/cluster.ts';
import { kill9, pause, restart, resume, terminate } from '../lab/faults.ts';
import type { FieldDisk } from '../lab/field-disks.ts';
import { createFakeKubernetes } from '../lab/kubernetes-nodes.ts';
import type { LabCluster } from '../lab/lab-cluster.ts';
import { moveLeader, waitForLeader } from '../lab/leadership.ts';
import type { LabMember } from '../lab/member.ts';
import { slowDownDisk } from '../lab/slow-disk.ts';
import { eventually, sleep } from '../lab/wait.ts';
import { createSeededRandom } from '../recovery/scenario.ts';
import { type AppliedFault, type FaultKind, runFiles, type Truth } from './truth.ts';

export type RunOptions = {
  readonly seed: number;
  readonly members: 3 | 5;
  readonly disk: FieldDisk;
  readonly program: string;
  readonly directory: string;
};

/** Applies a fault, and returns what removes it. */
type Injector = (cluster: LabCluster, member: LabMember) => Promise<() => unknown>;

const stopWith =
  (stop: typeof kill9): Injector =>
  async (cluster, member) => {
    await stop(member);
    return () => restart(cluster, member, { wait: false });
  };

/** A power cut is missing, because the members share one host. */
const schedule: readonly (readonly [FaultKind, seconds: number, Injector])[] = [
  ['planned-reboot', 24, stopWith(terminate)],
  ['planned-reboot', 24, stopWith(terminate)],
  ['restart', 3, stopWith(terminate)],
  ['kill', 9, stopWith(kill9)],
  ['crash', 24, stopWith(kill9)],
  ['quorum-lost', 24, stopWith(kill9)],
  ['slow-disk', 24, (_, member) => slowDownDisk(member, 300)],
  ['hung-disk', 24, (_, member) => slowDownDisk(member, 600_000)],
  ['move-leader', 2, (cluster, member) => moveLeader(cluster, member).then(() => () => {})],
  [
    'freeze',
    24,
    async (_, member) => {
      pause(member);
      return () => resume(member);
    },
  ],
  [
    'peer-firewall',
    24,
    async ({ links, members }, member) => {
      links?.partition(
        [member],
        members.filter((other) => other !== member),
      );
      return () => links?.healAll();
    },
  ],
];

/** Records every fault once, in a seeded order, on real members with RKE2's raft timeouts. */
export async function recordRun({ seed, members, disk, program, directory }: RunOptions): Promise<void> {
  const names = Array.from({ length: members }, (_, index) => `cp-${index + 1}`);
  const timeouts = { heartbeatMs: 500, electionMs: 5000 };
  const cluster = await startCluster({
    members,
    names,
    version: '3.6',
    proxyPeers: true,
    inMemory: true,
    disk,
    ...timeouts,
  });
  const acknowledgedAt: number[] = [];
  const write = ({ api }: LabMember) => api.put('/probe', 'x', 8000).then(() => acknowledgedAt.push(Date.now()));
  const writer = setInterval(() => Promise.allSettled(cluster.members.map(write)), 1000);
  try {
    for (const name of names) await createFakeKubernetes(cluster).putNode(name, 'ready');
    const file = join(cluster.directory, 'recording.ndjson');
    const recorder = startChild(program, ['record', file, '--endpoints', cluster.endpoints.join()], `${file}.log`);
    await sleep(20_000);
    const truth: Truth = { faults: await applyFaults(cluster, seed), acknowledgedAt, hasPeerProxies: true, disk };
    await killChild(recorder, 'SIGINT');
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, runFiles.recording), gzipSync(readFileSync(file), { level: 9 }));
    writeFileSync(join(directory, runFiles.truth), gzipSync(JSON.stringify(truth)));
  } finally {
    clearInterval(writer);
    await cluster.stop();
  }
}

async function applyFaults(cluster: LabCluster, seed: number): Promise<readonly AppliedFault[]> {
  const random = createSeededRandom(seed, 'oracle');
  const { putNode } = createFakeKubernetes(cluster);
  const faults: AppliedFault[] = [];
  for (const [kind, seconds, inject] of random.shuffle(schedule)) {
    const count = kind === 'quorum-lost' ? Math.ceil(cluster.members.length / 2) : 1;
    const targets = random.shuffle(cluster.members).slice(0, count);
    const members = targets.map(({ name }) => name);
    const [node] = kind === 'planned-reboot' ? members : [];
    if (node) await putNode(node, 'cordoned', { cordonedAt: Date.now() }).then(() => sleep(8000));
    const leader = (await waitForLeader(cluster)).name;
    const startedAt = Date.now();
    const repairs = await Promise.all(targets.map((member) => inject(cluster, member)));
    await sleep(seconds * 1000);
    const removedAt = Date.now();
    await Promise.all(repairs.map((repair) => repair()));
    for (const { api, name } of cluster.members)
      await eventually(() => api.put('/probe', 'x', 2000), { label: `a write through ${name}` });
    const recoveredAt = Date.now();
    if (node) await sleep(8000).then(() => putNode(node, 'ready', { bootId: String(recoveredAt) }));
    faults.push({
      kind,
      members,
      leader,
      startedAt,
      removedAt,
      recoveredAt,
      uncordonedAt: node ? Date.now() : undefined,
    });
    await sleep(random.pick([15_000, 30_000, 45_000]));
  }
  return faults;
}
