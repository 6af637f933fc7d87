import type { LabCluster } from '../cluster/lab-cluster.ts';
import { sleep } from '../wait.ts';

export type LoadOptions = {
  readonly putsPerSecond?: number | undefined;
  readonly rangesPerSecond?: number | undefined;
  readonly valueBytes?: number | undefined;
  /** The duration, unless the load is stopped earlier. At most an hour. */
  readonly seconds: number;
};

export type Load = {
  readonly counts: { readonly puts: number; readonly ranges: number; readonly failures: number };
  /** Stops the load and waits for in-flight calls. */
  readonly stop: () => Promise<void>;
  readonly finished: Promise<void>;
};

const maxOptions = { putsPerSecond: 2_000, rangesPerSecond: 5_000, valueBytes: 64 * 1024, seconds: 3_600 };
const keyCount = 500;
const maxInFlight = 64;

/** Starts a steady load on a fixed key set, spread over the members. Throws unless all endpoints are on loopback. */
export function startLoad(cluster: LabCluster, options: LoadOptions): Load {
  assertLoopback(cluster);
  const { putsPerSecond = 20, rangesPerSecond = 0, valueBytes = 256, seconds } = options;
  for (const [name, value] of Object.entries({ putsPerSecond, rangesPerSecond, valueBytes, seconds })) {
    if (value > maxOptions[name as keyof typeof maxOptions]) throw new Error(`lab: ${name} ${value} exceeds the limit`);
  }
  const counts = { puts: 0, ranges: 0, failures: 0 };
  const value = new Uint8Array(valueBytes).fill(120);
  const pending = new Set<Promise<void>>();
  let stopped = false;
  // One counter per kind. With a shared counter and two reads per put, every put would go to the same member.
  const sequences = { puts: 0, ranges: 0 };
  const issue = (kind: 'puts' | 'ranges') => {
    if (pending.size >= maxInFlight) return;
    sequences[kind] += 1;
    const sequence = sequences[kind];
    const member = cluster.members[sequence % cluster.members.length];
    if (member === undefined) return;
    const key = `etcdoc-lab/load/${sequence % keyCount}`;
    const call =
      kind === 'puts' ? member.api.put(key, value, 2_000) : member.api.range(key, { serializable: sequence % 2 === 0 });
    const done = call.then(
      () => {
        counts[kind] += 1;
      },
      () => {
        counts.failures += 1;
      },
    );
    pending.add(done);
    void done.finally(() => pending.delete(done));
  };
  const run = async () => {
    const start = performance.now();
    const scheduled = { puts: 0, ranges: 0 };
    for (let elapsed = 0; !stopped && elapsed < seconds; elapsed = (performance.now() - start) / 1000) {
      for (; scheduled.puts < elapsed * putsPerSecond; scheduled.puts += 1) issue('puts');
      for (; scheduled.ranges < elapsed * rangesPerSecond; scheduled.ranges += 1) issue('ranges');
      await sleep(20);
    }
    await Promise.allSettled(pending);
  };
  const finished = run();
  return {
    counts,
    finished,
    stop: () => {
      stopped = true;
      return finished;
    },
  };
}

function assertLoopback(cluster: LabCluster): void {
  for (const endpoint of cluster.endpoints) {
    const { hostname } = new URL(endpoint);
    if (!/^(127\.|localhost$|\[::1\]$)/.test(hostname)) throw new Error(`lab: ${hostname} is not loopback`);
  }
}
