import { onTestFinished } from 'vitest';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { eventually } from '../../../lab/wait.ts';
import { createPoller, type PollerOptions } from '../../../src/collector/poll/poller.ts';
import type { LocalConnection } from '../../../src/etcd/wal/local-connection.ts';
import type { MemberNode } from '../../../src/model/sample/kubernetes-sample.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { sampleDeadlineMs } from '../polling.ts';

/** Creates a poller that takes a sample only when the test requests one. It is closed after the test. */
export function createSampler(connection: LocalConnection, options: Partial<PollerOptions> = {}) {
  const poller = createPoller(connection, { intervalSeconds: 0.5, minDeadlineMs: sampleDeadlineMs, ...options });
  onTestFinished(poller.close);
  const samples = poller[Symbol.asyncIterator]();
  const next = async (): Promise<ClusterSample> => (await samples.next()).value;
  return {
    next,
    now: (): Promise<ClusterSample> => {
      poller.sampleNow();
      return next();
    },
    until: (predicate: (sample: ClusterSample) => unknown): Promise<ClusterSample> =>
      eventually(() => next().then((sample) => Boolean(predicate(sample)) && sample)),
  };
}

export const findSampledNode = ({ members }: ClusterSample, name: string): MemberNode | undefined =>
  members.find(({ node }) => node?.name === name)?.node;

/** Resolves when every member has applied all earlier writes, which a linearizable read guarantees. */
export const waitUntilApplied = ({ members }: LabCluster): Promise<unknown> =>
  Promise.all(members.map(({ api }) => api.range('any')));
