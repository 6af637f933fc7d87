import { runawayWorkload, startKubernetesLoad } from '../clients/kubernetes-load.ts';
import { startLoad } from '../clients/load.ts';
import { leakLeases, pickMember, sendOversizedWrites } from '../clients/misbehaving-clients.ts';
import { sleep } from '../wait.ts';
import { fillDatabase, fillPrefix } from './data.ts';
import type { Faults } from './fault.ts';

export const clientFaults = {
  runaway: {
    description: `a client writes the same ${runawayWorkload.objects} objects ${runawayWorkload.perSecond} times per second`,
    inject: async (cluster) => ({ recover: startKubernetesLoad(cluster, [runawayWorkload]).stop }),
    headline: () => /^DEGRADED label-sync writes configmaps in ci/,
    isInDemo: true,
  },
  'furious-client': {
    description: 'a client sends 1,500 writes/s to keys outside Kubernetes',
    inject: async (cluster) => ({ recover: startLoad(cluster, { putsPerSecond: 1500, seconds: 60 }).stop }),
    expected: { cause: 'runaway-writer' },
    timing: { baselineSeconds: 30 },
  },
  'large-reads': {
    description: 'four clients read a range of 40 MiB in a loop',
    prepare: (cluster) => fillDatabase(cluster, { totalMiB: 40, valueKiB: 400 }),
    target: 'leader',
    inject: async (_, { api }) => {
      const stop = new AbortController();
      const read = async () => {
        while (!stop.signal.aborted) await api.range(fillPrefix, { prefix: true }).catch(() => sleep(100));
      };
      for (let reader = 0; reader < 4; reader += 1) void read();
      return { recover: () => stop.abort() };
    },
    expected: { cause: 'overload' },
  },
  'lease-storm': {
    description: 'a client takes a lease for each request and never revokes one',
    reports: ['apache/dolphinscheduler#14008', 'apache/apisix#5723'],
    inject: async (cluster) => ({ recover: leakLeases(cluster, 150).stop }),
    headline: () => /DEGRADED.* leaking leases/,
    expected: { cause: 'lease-leak' },
  },
  'refused-requests': {
    description: 'a client sends oversized values and transactions with too many operations',
    reports: ['milvus-io/milvus#31947', 'milvus-io/milvus#26748'],
    inject: async (cluster) => ({ recover: sendOversizedWrites(pickMember(cluster, 0)).stop }),
    headline: () => /NOTICE.* rejects \d+ writes\/s: request too large or too many operations/,
    expected: { cause: 'requests-refused', allowsInfo: true },
  },
} satisfies Faults;
