import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { killChild, startChild } from '../children.ts';
import { startKubernetesLoad } from '../clients/kubernetes-load.ts';
import { createFakeKubernetes } from '../clients/kubernetes-nodes.ts';
import { startCluster } from '../cluster/cluster.ts';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { moveLeader, waitForLeader } from '../cluster/leadership.ts';
import type { LabMember } from '../cluster/member.ts';
import type { FieldDisk } from '../inject/field-disks.ts';
import { kill9, pause, restart, resume, terminate } from '../inject/signals.ts';
import { slowDownBackend, slowDownDisk, slowDownWalWrites } from '../inject/slow-disk.ts';
import { createSeededRandom } from '../seeded-scenario.ts';
import { eventually, sleep } from '../wait.ts';
import { startClients } from './clients.ts';
import { failpointFlags, failpointSchedule } from './failpoint-faults.ts';
import { growCluster, recordOpenings, renewLeaseAhead } from './record-openings.ts';
import { type AppliedFault, type FaultKind, runFiles, type Truth } from './truth.ts';

export type RunOptions = {
  readonly seed: number;
  readonly members: 3 | 5;
  readonly disk: FieldDisk;
  readonly program: string;
  readonly directory: string;
  readonly faults: keyof typeof schedules;
};

/** Applies a fault, and returns what removes it. */
type Injector = (cluster: LabCluster, member: LabMember) => Promise<() => unknown>;

export type ScheduledFault = Pick<AppliedFault, 'kind' | 'detail'> & {
  readonly seconds: number;
  readonly inject: Injector;
  /** By default, the seed picks the member. */
  readonly role?: 'leader' | 'follower';
  /** Happens to another member while the fault lasts. */
  readonly during?: ScheduledFault;
  /** It is repeated at once: on the same member, or on the next follower if it moves the leader. */
  readonly times?: number;
  readonly hadSkew?: boolean;
};

const plan = (kind: FaultKind, seconds: number, inject: Injector): ScheduledFault => ({ kind, seconds, inject });

const stopWith =
  (stop: typeof kill9): Injector =>
  async (cluster, member) => {
    await stop(member);
    return () => restart(cluster, member, { wait: false });
  };

/** A power cut is missing, because the members share one host. */
const schedule: readonly ScheduledFault[] = [
  plan('planned-reboot', 24, stopWith(terminate)),
  plan('planned-reboot', 24, stopWith(terminate)),
  plan('restart', 3, stopWith(terminate)),
  plan('kill', 9, stopWith(kill9)),
  plan('crash', 24, stopWith(kill9)),
  plan('quorum-lost', 24, stopWith(kill9)),
  plan('slow-disk', 24, (_, member) => slowDownDisk(member, 300)),
  plan('hung-disk', 24, (_, member) => slowDownDisk(member, 600_000)),
  plan('slow-wal-write', 24, (_, member) => slowDownWalWrites(member, 700)),
  plan('hung-backend', 24, (_, member) => slowDownBackend(member, 600_000)),
  plan('move-leader', 2, (cluster, member) => moveLeader(cluster, member).then(() => () => {})),
  plan('freeze', 24, async (_, member) => {
    pause(member);
    return () => resume(member);
  }),
  plan('peer-firewall', 24, async ({ links, members }, member) => {
    links?.partition(
      [member],
      members.filter((other) => other !== member),
    );
    return () => links?.healAll();
  }),
];

const secondFaults: readonly FaultKind[] = ['crash', 'freeze', 'slow-disk', 'hung-disk', 'peer-firewall'];

/** Packet loss and blocked ports need separate hosts, so only the stored runs have them. */
const wideSchedule: readonly ScheduledFault[] = [
  ...schedule.flatMap((during) =>
    secondFaults.includes(during.kind) ? { ...plan('planned-reboot', 10, stopWith(terminate)), during } : [],
  ),
  plan('disk-40ms', 36, (_, member) => slowDownDisk(member, 40)),
  plan('no-inbound', 36, async ({ links, members }, member) => {
    for (const other of members) links?.link(member, other).cut();
    return () => links?.healAll();
  }),
];

const pastFaults: readonly (readonly [FaultKind, 'leader' | 'follower', Partial<ScheduledFault>?])[] = [
  ['planned-reboot', 'leader'],
  ['restart', 'follower', { times: 2 }],
  ['kill', 'leader'],
  ['crash', 'follower', { hadSkew: true }],
  ['quorum-lost', 'leader'],
  ['quorum-lost', 'follower', { hadSkew: true }],
  ['hung-disk', 'leader'],
  ['move-leader', 'follower', { times: 4 }],
  ['freeze', 'leader'],
  ['peer-firewall', 'leader'],
  ['peer-firewall', 'follower'],
  ['freeze', 'follower'],
  ['slow-disk', 'follower'],
];

const pastSchedule = pastFaults.flatMap(([kind, role, extra]) =>
  schedule
    .filter((one) => one.kind === kind)
    .map((one) => ({ ...one, role, ...extra }))
    .slice(0, 1),
);

const schedules = { single: schedule, wide: wideSchedule, failpoints: failpointSchedule, past: pastSchedule };

/** Records every fault once, in a seeded order, on real members with RKE2's raft timeouts. */
export async function recordRun(options: RunOptions): Promise<void> {
  const { seed, members, disk, program, directory, faults } = options;
  const names = Array.from({ length: members }, (_, index) => `cp-${index + 1}`);
  const timeouts = { heartbeatMs: 500, electionMs: 5000 };
  const cluster = await startCluster({
    members: faults === 'past' ? 1 : members,
    names: faults === 'past' ? names.slice(0, 1) : names,
    version: '3.6',
    proxyPeers: true,
    // etcdoc does not take a path in /dev for a log file.
    inMemory: faults !== 'past',
    disk,
    ...timeouts,
    ...(faults === 'past' && { extraArgs: ['--auto-compaction-retention=5m'] }),
    ...(faults === 'failpoints' && { failpoints: true, extraArgs: failpointFlags }),
  });
  if (faults === 'past') return recordPast(cluster, names, options).finally(cluster.stop);
  const { stop, ...seen } = startClients(cluster.members);
  try {
    mkdirSync(directory, { recursive: true });
    for (const name of names) await createFakeKubernetes(cluster).putNode(name, 'ready');
    const file = join(cluster.directory, 'recording.ndjson');
    const recorder = startChild(program, ['record', file, '--endpoints', cluster.endpoints.join()], `${file}.log`);
    await sleep(20_000);
    const truth: Truth = {
      faults: await applyFaults(cluster, seed, schedules[faults]),
      isWide: faults !== 'single',
      ...seen,
      hasPeerProxies: true,
      disk,
    };
    await killChild(recorder, 'SIGINT');
    writeFileSync(join(directory, runFiles.recording), gzipSync(readFileSync(file), { level: 9 }));
    writeFileSync(join(directory, runFiles.truth), gzipSync(JSON.stringify(truth)));
  } finally {
    stop();
    await cluster.stop();
  }
}

/** The cluster grows from one voter. The second member logs only warnings, and the log of the third is rotated. */
async function recordPast(cluster: LabCluster, names: readonly string[], options: RunOptions): Promise<void> {
  const { seed, disk, directory } = options;
  const load = startKubernetesLoad(cluster);
  let clients = startClients([...cluster.members]);
  try {
    mkdirSync(directory, { recursive: true });
    for (const name of names) await createFakeKubernetes(cluster).putNode(name, 'ready', { bootId: '1' });
    await sleep(45_000);
    const growth = await growCluster(cluster, names.slice(1));
    const { acknowledgedAt } = clients;
    clients.stop();
    clients = startClients(cluster.members);
    const open = (fault: AppliedFault) => recordOpenings(cluster, fault, options);
    await open(growth);
    const faults = [growth, ...(await applyFaults(cluster, seed, pastSchedule, open))];
    const writes = [...acknowledgedAt, ...clients.acknowledgedAt];
    const truth: Truth = { faults, openedOn: names, quietMember: names[1], acknowledgedAt: writes, disk };
    writeFileSync(join(directory, runFiles.truth), gzipSync(JSON.stringify(truth)));
  } finally {
    clients.stop();
    await load.stop();
  }
}

async function applyFaults(
  cluster: LabCluster,
  seed: number,
  entries: readonly ScheduledFault[],
  pauseAfter?: (fault: AppliedFault) => Promise<void>,
): Promise<readonly AppliedFault[]> {
  const random = createSeededRandom(seed, 'oracle');
  const faults: AppliedFault[] = [];
  for (const entry of random.shuffle(entries)) {
    if (entry.hadSkew) await renewLeaseAhead(cluster);
    let order: readonly LabMember[] = [];
    for (let round = 0; round < (entry.times ?? 1); round += 1) {
      if (round > 0) await sleep(entry.kind === 'move-leader' ? 8000 : 25_000);
      const leader = await waitForLeader(cluster);
      const hasRole = (member: LabMember) => Number(entry.role === (member === leader ? 'leader' : 'follower'));
      if (round === 0 || entry.kind === 'move-leader')
        order = random.shuffle(cluster.members).toSorted((a, b) => hasRole(b) - hasRole(a));
      faults.push(...(await applyFault(cluster, entry, order)));
    }
    const last = faults.at(-1);
    await (pauseAfter && last ? pauseAfter(last) : sleep(random.pick([15_000, 30_000, 45_000])));
  }
  return faults;
}

/** The fault hits the first of the `running` members. */
async function applyFault(
  cluster: LabCluster,
  { kind, detail, seconds, inject, during, hadSkew }: ScheduledFault,
  running: readonly LabMember[],
): Promise<readonly AppliedFault[]> {
  const { putNode } = createFakeKubernetes(cluster);
  const targets = running.slice(0, kind === 'quorum-lost' ? Math.ceil(running.length / 2) : 1);
  const members = targets.map(({ name }) => name);
  const [node] = kind === 'planned-reboot' ? members : [];
  if (node) await putNode(node, 'cordoned', { cordonedAt: Date.now() }).then(() => sleep(8000));
  const { name: leader, api } = await waitForLeader(cluster);
  const { term } = await api.status();
  const startedAt = Date.now();
  const repairs = await Promise.all(targets.map((member) => inject(cluster, member)));
  const appliedAt = Date.now();
  await sleep(seconds * 1000);
  const others = during ? await applyFault(cluster, during, running.slice(1)) : [];
  const removedAt = Date.now();
  await Promise.all(repairs.map((repair) => repair()));
  for (const { api, name } of running)
    await eventually(() => api.put('/probe', 'x', 2000), { label: `a write through ${name}` });
  const recoveredAt = Date.now();
  if (node) await sleep(8000).then(() => putNode(node, 'ready', { bootId: String(recoveredAt) }));
  const uncordonedAt = node ? Date.now() : undefined;
  const hadElection = (await targets[0]?.api.status())?.term !== term;
  const { name: nextLeader } = await waitForLeader(cluster);
  const times = { startedAt, appliedAt, removedAt, recoveredAt, uncordonedAt };
  return [{ kind, detail, members, leader, nextLeader, hadElection, hadSkew, ...times }, ...others];
}
