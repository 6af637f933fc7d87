import { afterEach } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { createPoller, type Poller, type PollerOptions } from '../../src/collector/poll/poller.ts';
import type { Connection } from '../../src/etcd/transport/connection.ts';
import type { ClusterSample, MemberSample } from '../../src/model/sample/sample.ts';

/** A running poller and the samples that it has yielded so far. */
export type Polling = {
  readonly poller: Poller;
  readonly samples: ClusterSample[];
  /** The arrival time of each sample, from `performance.now()`. */
  readonly arrivals: number[];
  /** Waits for the first new sample that satisfies `predicate`. */
  readonly until: (
    label: string,
    predicate: (sample: ClusterSample) => boolean,
    timeoutMs?: number,
  ) => Promise<ClusterSample>;
  readonly stop: () => Promise<void>;
};

/** Long enough that a stalled process does not look like a hung member. */
export const sampleDeadlineMs = 4_000;

/** Starts polling in the background. */
export function startPolling(connection: Connection, options: PollerOptions = { intervalSeconds: 0.5 }): Polling {
  const poller = createPoller(connection, { minDeadlineMs: sampleDeadlineMs, ...options });
  const samples: ClusterSample[] = [];
  const arrivals: number[] = [];
  let onSample = () => {};
  const reading = (async () => {
    for await (const sample of poller) {
      samples.push(sample);
      arrivals.push(performance.now());
      onSample();
    }
  })();
  return {
    poller,
    samples,
    arrivals,
    until: async (label, predicate, timeoutMs = 30_000) => {
      const deadline = performance.now() + timeoutMs;
      for (let seen = samples.length; ; seen += 1) {
        while (samples.length <= seen) {
          const remainingMs = deadline - performance.now();
          if (remainingMs <= 0)
            throw new Error(`${label}: timed out after ${timeoutMs} ms; last sample: ${formatSample(samples.at(-1))}`);
          await new Promise<void>((resolve) => {
            const timer = setTimeout(resolve, remainingMs);
            onSample = () => {
              clearTimeout(timer);
              resolve();
            };
          });
        }
        const sample = samples[seen];
        if (sample !== undefined && predicate(sample)) return sample;
      }
    },
    stop: async () => {
      poller.close();
      await reading;
    },
  };
}

export function findMemberSample(sample: ClusterSample, name: string): MemberSample | undefined {
  return sample.members.find((member) => member.name === name);
}

/** Returns a predicate: the sample has `count` members, and each has both a status and metrics. */
export function hasFullMembers(count: number): (sample: ClusterSample) => boolean {
  return ({ members }) =>
    members.length === count && members.every(({ status, metrics }) => status !== undefined && metrics !== undefined);
}

function formatSample(sample: ClusterSample | undefined): string {
  return JSON.stringify(sample, (key, value: unknown) => {
    if (key === 'set') return '...';
    return typeof value === 'bigint' ? String(value) : value;
  });
}

/** Returns functions that start clusters and pollers. Everything in `open` is stopped after each test. */
export function setUpPolling(): {
  startTestCluster: (...args: Parameters<typeof startCluster>) => Promise<LabCluster>;
  startTestPolling: (...args: Parameters<typeof startPolling>) => Polling;
  open: { stop: () => Promise<void> }[];
} {
  const open: { stop: () => Promise<void> }[] = [];
  afterEach(async () => {
    for (const resource of open.splice(0).reverse()) await resource.stop();
  });
  return {
    open,
    startTestCluster: async (...args) => {
      const cluster = await startCluster(...args);
      open.push(cluster);
      return cluster;
    },
    startTestPolling: (...args) => {
      const polling = startPolling(...args);
      open.push(polling);
      return polling;
    },
  };
}
