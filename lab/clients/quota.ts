import type { LabCluster } from '../cluster/lab-cluster.ts';
import { waitForLeader } from '../cluster/leadership.ts';
import type { LabMember } from '../cluster/member.ts';
import { eventually } from '../wait.ts';
import { GrpcError } from './grpc.ts';

const prefix = 'etcdoc-lab/fill/';
const value = new Uint8Array(64 * 1024).fill(120);
const maxWrites = 2_000;

/** Writes until NOSPACE and returns the number of writes. Gives up after 128 MB, so `quotaBytes` must be small. */
export async function fillQuota(cluster: LabCluster): Promise<number> {
  const { api } = await waitForLeader(cluster);
  for (let written = 0; written < maxWrites; written += 1) {
    try {
      await api.put(`${prefix}${written}`, value);
    } catch (error) {
      if (error instanceof GrpcError && error.code === 8) return written;
      throw error;
    }
  }
  throw new Error(
    `lab: no NOSPACE after ${maxWrites} writes of ${value.length} bytes: give the cluster a smaller quotaBytes`,
  );
}

/** Writes until the leader's database reaches this fraction of the quota, without raising the alarm. */
export async function fillQuotaUpTo(cluster: LabCluster, share: number): Promise<void> {
  const { api } = await waitForLeader(cluster);
  const targetBytes = (cluster.options.quotaBytes ?? Number.NaN) * share;
  let written = 0;
  while (written < maxWrites) {
    // Forces a backend commit, so that the size includes every write.
    await api.hash();
    const missingBytes = targetBytes - Number((await api.status()).dbSize);
    if (missingBytes <= 0) return;
    for (const end = written + Math.ceil(missingBytes / value.length / 2); written < end; written += 1)
      await api.put(`${prefix}${written}`, value);
  }
  throw new Error(`lab: the quota is not at ${share} after ${maxWrites} writes: give the cluster a smaller quotaBytes`);
}

/** Deletes the filler keys, compacts, defragments every member and disarms the alarms. */
export async function recoverQuota(cluster: LabCluster): Promise<void> {
  const { api } = await waitForLeader(cluster);
  await api.deleteRange(prefix);
  await api.compact((await api.status()).revision);
  for (const member of cluster.members) await shrinkDatabase(member);
  for (const member of cluster.members) await api.disarmAlarm(member.id, 'NOSPACE');
}

/** Defragments until the size drops, because followers can still be compacting after the leader has responded. */
async function shrinkDatabase({ name, api }: LabMember): Promise<void> {
  const initialSize = (await api.status()).dbSize;
  await eventually(
    async () => {
      await api.defragment();
      return (await api.status()).dbSize < initialSize / 2n;
    },
    { label: `the database of ${name} is smaller`, intervalMs: 200 },
  );
}
