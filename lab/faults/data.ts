import { fillQuota, recoverQuota } from '../clients/quota.ts';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { waitForLeader } from '../cluster/leadership.ts';
import type { LabMember } from '../cluster/member.ts';
import { restoreSnapshot, saveSnapshot } from '../cluster/snapshots.ts';
import { sleep } from '../wait.ts';
import type { Faults } from './fault.ts';

/** `recoverQuota` deletes the keys under this prefix. */
export const fillPrefix = 'etcdoc-lab/fill/';

export const dataFaults = {
  nospace: {
    description: 'the database fills its quota of 16 MiB',
    aliases: ['full'],
    cluster: { quotaBytes: 16 * 2 ** 20 },
    inject: async (cluster) => {
      await fillQuota(cluster);
      return { recover: () => recoverQuota(cluster) };
    },
    headline: () => /^NO WRITES .*(full|space|quota)/i,
    expected: { cause: 'quota-exhausted', precededBy: ['quota-soon'] },
    recording: { name: 'nospace', seconds: { before: 6, during: 12, after: 8 } },
    isInDemo: true,
  },
  'near-quota': {
    description: 'the database grows to 20 MiB of its 24 MiB quota',
    cluster: { quotaBytes: 24 * 2 ** 20 },
    inject: async (cluster) => {
      await fillDatabase(cluster, { totalMiB: 20, valueKiB: 64 });
      return { recover: () => recoverQuota(cluster) };
    },
    expected: { cause: 'quota-soon' },
  },
  fragmentation: {
    description: 'most of a large database is deleted and compacted, but not defragmented',
    load: { putsPerSecond: 1 },
    prepare: async (cluster) => {
      await fillDatabase(cluster, { totalMiB: 330, valueKiB: 512 });
      // The write burst must be over before etcdoc starts, or it is reported too.
      await sleep(3_000);
    },
    target: 'leader',
    inject: async (cluster, leader) => {
      for (let key = 0; key < 420; key += 1) await leader.api.deleteRange(`${fillPrefix}${key}/`);
      await compactHistory(leader);
      return { recover: () => defragmentAll(cluster) };
    },
    expected: { cause: 'fragmentation' },
    timing: { baselineSeconds: 3, watchSeconds: 90 },
  },
  'no-compaction': {
    description: 'clients write steadily, and the history is never compacted',
    load: { putsPerSecond: 300 },
    inject: async (cluster) => ({ recover: async () => compactHistory(await waitForLeader(cluster)) }),
    expected: { cause: 'no-compaction', thresholds: { checks: { 'compaction-stalled': { warning: 10 } } } },
    timing: { baselineSeconds: 3 },
  },
  corrupt: {
    description: 'etcd raises the CORRUPT alarm and rejects writes',
    target: 'leader',
    inject: async (_, { api }) => {
      // etcd raises this alarm with member ID 0.
      await api.raiseAlarm('0', 'CORRUPT');
      return { recover: () => api.disarmAlarm('0', 'CORRUPT') };
    },
    headline: () => /^NO WRITES .*different data/,
  },
  'older-snapshot': {
    description: 'an older snapshot is restored',
    reports: ['kubernetes/kubernetes#118501', 'etcd-io/etcd#16028'],
    load: { putsPerSecond: 0, rangesPerSecond: 20 },
    target: 'leader',
    inject: async (cluster, { api }) => {
      for (let key = 0; key < 20; key += 1) await api.put(`/old/${key}`, 'v');
      const older = await saveSnapshot(cluster, 'older.db');
      for (let key = 0; key < 150; key += 1) await api.put(`/new/${key}`, 'v');
      const newest = await saveSnapshot(cluster, 'newest.db');
      // etcdoc needs a sample with the newest revision.
      await sleep(3_000);
      await restoreSnapshot(cluster, older);
      return { recover: () => restoreSnapshot(cluster, newest) };
    },
    headline: () => /^UNHEALTHY The revision dropped from 171 to 21/,
    // The members are unreachable during the restore, and come back with a new cluster ID.
    expected: { cause: 'went-back', precededBy: ['no-answer', 'quorum-lost', 'cluster-mismatch'] },
  },
} satisfies Faults;

export async function fillDatabase(cluster: LabCluster, size: { totalMiB: number; valueKiB: number }): Promise<void> {
  const { api } = await waitForLeader(cluster);
  const value = new Uint8Array(size.valueKiB * 1024).fill(120);
  const keys = (size.totalMiB * 1024) / size.valueKiB;
  for (let key = 0; key < keys; key += 1) await api.put(`${fillPrefix}${key}/`, value, 10_000);
}

export async function defragmentAll({ members }: LabCluster): Promise<void> {
  for (const member of members) await member.api.defragment();
}

async function compactHistory({ api }: LabMember): Promise<void> {
  await api.compact((await api.status()).revision);
}
