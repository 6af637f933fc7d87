import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';

type SingleMemberCluster = { readonly cluster: LabCluster; readonly member: LabMember };

export type TwoEtcds = {
  /** etcd 3.4, with the WAL in its data directory. */
  readonly plain: SingleMemberCluster;
  /** etcd 3.5, with the WAL in `walDir`. */
  readonly apart: SingleMemberCluster;
  readonly walDir: string;
  readonly directory: string;
};

/** Runs two single-member clusters on this host during the calling file's tests. Returns a getter for them. */
export function setUpTwoEtcds(): () => TwoEtcds {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-two-'));
  const walDir = join(directory, 'wal-of-apart');
  let started: TwoEtcds | undefined;
  const startSingleMember = async (options: Parameters<typeof startCluster>[0]): Promise<SingleMemberCluster> => {
    const cluster = await startCluster({ members: 1, ...options });
    const [member] = cluster.members;
    if (member === undefined) throw new Error('the cluster has no member');
    return { cluster, member };
  };
  beforeAll(async () => {
    const plain = await startSingleMember({ version: '3.4', names: ['plain'] });
    const apart = await startSingleMember({ version: '3.5', names: ['apart'], extraArgs: [`--wal-dir=${walDir}`] });
    started = { plain, apart, walDir, directory };
  });
  afterAll(async () => {
    await Promise.all([started?.plain, started?.apart].map((etcd) => etcd?.cluster.stop()));
    rmSync(directory, { recursive: true, force: true });
  });
  return () => {
    if (started === undefined) throw new Error('the clusters have not started');
    return started;
  };
}
