import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { moveLeader } from '../../lab/cluster/leadership.ts';
import { sleep } from '../../lab/wait.ts';
import { step } from '../shared/steps.ts';
import { buildEndpointFlags } from './bench-lab.ts';
import type { Measurement } from './measurement.ts';
import { executable, timeCommand } from './program.ts';

const rounds = 5;
const keyCount = 60_000;
const valueBytes = 4096;
const writeIntervalMs = 20;
const timeoutMs = 60_000;

/** Measures write latency during a cluster-wide defrag, alternating between etcdctl and etcdoc. */
export async function* benchDefrag(): AsyncGenerator<Measurement> {
  const cluster = await startCluster({ members: 3, version: '3.5', quotaBytes: 8 * 2 ** 30 });
  const flags = buildEndpointFlags(cluster);
  const tools = {
    etcdctl: () =>
      timeCommand('etcdctl', ['defrag', '--cluster', '--command-timeout=10m', ...flags], { ETCDCTL_API: '3' }),
    etcdoc: () => timeCommand(executable, ['defrag', '--cluster', '--compaction=false', ...flags]),
    'etcdoc, --move-leader,': () =>
      timeCommand(executable, ['defrag', '--cluster', '--compaction=false', '--move-leader', ...flags]),
  };
  const results: Record<keyof typeof tools, DefragResult[]> = { etcdctl: [], etcdoc: [], 'etcdoc, --move-leader,': [] };
  try {
    await step('  filling the databases', () => fill(cluster));
    for (let round = 0; round < rounds; round += 1)
      for (const [name, run] of Object.entries(tools)) {
        const [first] = cluster.members;
        if (first) await moveLeader(cluster, first);
        results[name as keyof typeof tools].push(await step(`  ${name}`, () => measureWrites(cluster, run)));
      }
  } finally {
    await cluster.stop();
  }
  for (const [name, list] of Object.entries(results)) {
    yield { label: `${name} defrag --cluster`, unit: 'ms', values: list.map(({ durationMs }) => durationMs) };
    yield {
      label: 'data copied',
      unit: 'MB/s',
      values: list.map(({ durationMs }) => (3 * keyCount * valueBytes) / 1000 / durationMs),
    };
    yield {
      label: 'longest write, by whichever member answers first',
      unit: 'ms',
      values: list.map(({ fastestMemberMs }) => fastestMemberMs),
    };
    yield {
      label: 'longest write by one member alone',
      unit: 'ms',
      values: list.map(({ singleMemberMs }) => singleMemberMs),
    };
    yield { label: 'writes that failed', unit: '', values: list.map(({ failed }) => failed) };
    yield { label: 'longest renewal of a lease', unit: 'ms', values: list.map(({ leaseMs }) => leaseMs) };
  }
}

async function fill({ members: [member] }: LabCluster): Promise<void> {
  const value = new Uint8Array(valueBytes).fill(120);
  for (let from = 0; from < keyCount; from += 100)
    await member?.api.putAll(Array.from({ length: 100 }, (_, index) => [`fill/${from + index}`, value] as const));
}

/** The duration of one defrag, the maximum latencies during it, and the number of failed writes. */
type DefragResult = {
  readonly durationMs: number;
  readonly fastestMemberMs: number;
  readonly singleMemberMs: number;
  readonly leaseMs: number;
  readonly failed: number;
};

/** Writes through all members at once, and renews a lease, until `run` finishes. */
async function measureWrites({ members }: LabCluster, run: () => Promise<number>): Promise<DefragResult> {
  const [fastestLatencies, memberLatencies, renewals] = [[0], [0], [0]];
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
    const start = performance.now();
    const recordLatency = (list: number[]) => void list.push(performance.now() - start);
    const puts = members.map(async ({ api }) => {
      // A leadership transfer drops the leader's in-flight proposals.
      await api.put('probe', 'x', timeoutMs).catch(() => {
        failed += 1;
      });
      recordLatency(memberLatencies);
    });
    pending.push(
      ...puts,
      Promise.race(puts).then(() => recordLatency(fastestLatencies)),
    );
    pending.push(renewLease(members, lease).then(() => recordLatency(renewals)));
    await sleep(writeIntervalMs);
  }
  await Promise.all(pending);
  const durationMs = await running;
  return {
    durationMs,
    fastestMemberMs: Math.max(...fastestLatencies),
    singleMemberMs: Math.max(...memberLatencies),
    leaseMs: Math.max(...renewals),
    failed,
  };
}

/** Resolves as soon as any member has renewed the lease. */
async function renewLease(members: LabCluster['members'], lease: bigint): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (performance.now() < deadline) {
    const attempts = members.map(({ api }) => api.leaseKeepAlive(lease, timeoutMs));
    const isDone = await Promise.any(attempts).then(
      () => true,
      () => false,
    );
    if (isDone) return;
  }
  throw new Error('the lease was not renewed');
}
