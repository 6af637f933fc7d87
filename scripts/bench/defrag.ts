import { startCluster } from '../../test/lab/cluster.ts';
import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import { moveLeader } from '../../test/lab/leadership.ts';
import { sleep } from '../../test/lab/wait.ts';
import { step } from '../steps.ts';
import { connectionFlags } from './bench-lab.ts';
import type { Figure } from './figure.ts';
import { executable, timeOf } from './program.ts';

const turns = 5;
const keys = 60_000;
const valueBytes = 4096;
const everyMs = 20;
const longestMs = 60_000;

/** How long writes wait while a whole cluster is defragmented: by etcdctl, and by etcdoc, in turns. */
export async function* defrag(): AsyncGenerator<Figure> {
  const cluster = await startCluster({ members: 3, version: '3.5', quotaBytes: 8 * 2 ** 30 });
  const flags = connectionFlags(cluster);
  const tools = {
    etcdctl: () => timeOf('etcdctl', ['defrag', '--cluster', '--command-timeout=10m', ...flags], { ETCDCTL_API: '3' }),
    etcdoc: () => timeOf(executable, ['defrag', '--cluster', '--compaction=false', ...flags]),
    'etcdoc, --move-leader,': () =>
      timeOf(executable, ['defrag', '--cluster', '--compaction=false', '--move-leader', ...flags]),
  };
  const waits: Record<keyof typeof tools, Waits[]> = { etcdctl: [], etcdoc: [], 'etcdoc, --move-leader,': [] };
  try {
    await step('  filling the databases', () => fill(cluster));
    for (let turn = 0; turn < turns; turn += 1)
      for (const [name, run] of Object.entries(tools)) {
        const [first] = cluster.members;
        if (first) await moveLeader(cluster, first);
        waits[name as keyof typeof tools].push(await step(`  ${name}`, () => writesDuring(cluster, run)));
      }
  } finally {
    await cluster.stop();
  }
  for (const [name, list] of Object.entries(waits)) {
    yield { what: `${name} defrag --cluster`, unit: 'ms', values: list.map(({ took }) => took) };
    yield { what: 'data copied', unit: 'MB/s', values: list.map(({ took }) => (3 * keys * valueBytes) / 1000 / took) };
    yield { what: 'longest write, by whichever member answers first', unit: 'ms', values: list.map(({ any }) => any) };
    yield { what: 'longest write by one member alone', unit: 'ms', values: list.map(({ one }) => one) };
    yield { what: 'writes that failed', unit: '', values: list.map(({ failed }) => failed) };
    yield { what: 'longest renewal of a lease', unit: 'ms', values: list.map(({ lease }) => lease) };
  }
}

async function fill({ members: [member] }: LabCluster): Promise<void> {
  const value = new Uint8Array(valueBytes).fill(120);
  for (let from = 0; from < keys; from += 100)
    await member?.api.putAll(Array.from({ length: 100 }, (_, at) => [`fill/${from + at}`, value] as const));
}

/** The longest waits in ms. */
/** The longest waits in ms, and how many writes failed. */
type Waits = {
  readonly took: number;
  readonly any: number;
  readonly one: number;
  readonly lease: number;
  readonly failed: number;
};

/** Writes by every member at the same moments, and renews a lease, while `run` goes on. */
async function writesDuring({ members }: LabCluster, run: () => Promise<number>): Promise<Waits> {
  const [any, one, renewals] = [[0], [0], [0]];
  let failed = 0;
  const [first] = members;
  if (first === undefined) throw new Error('the cluster has no member');
  const lease = await first.api.leaseGrant(600);
  let isRunning = true;
  const running = run().finally(() => {
    isRunning = false;
  });
  const pending: Promise<unknown>[] = [];
  while (isRunning) {
    const from = performance.now();
    const waited = (list: number[]) => void list.push(performance.now() - from);
    const puts = members.map(async ({ api }) => {
      // What the leader has in hand when it hands over is dropped.
      await api.put('probe', 'x', longestMs).catch(() => {
        failed += 1;
      });
      waited(one);
    });
    pending.push(
      ...puts,
      Promise.race(puts).then(() => waited(any)),
    );
    pending.push(renewed(members, lease).then(() => waited(renewals)));
    await sleep(everyMs);
  }
  await Promise.all(pending);
  const took = await running;
  return { took, any: Math.max(...any), one: Math.max(...one), lease: Math.max(...renewals), failed };
}

/** By whichever member gets it done first. */
async function renewed(members: LabCluster['members'], lease: bigint): Promise<void> {
  const until = performance.now() + longestMs;
  while (performance.now() < until) {
    const tries = members.map(({ api }) => api.leaseKeepAlive(lease, longestMs));
    const isDone = await Promise.any(tries).then(
      () => true,
      () => false,
    );
    if (isDone) return;
  }
  throw new Error('the lease was not renewed');
}
