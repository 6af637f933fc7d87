import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { startCluster } from '../../lab/cluster.ts';
import type { LabCluster } from '../../lab/lab-cluster.ts';
import type { LabMember } from '../../lab/member.ts';

type LoneMember = { readonly cluster: LabCluster; readonly member: LabMember };

export type TwoEtcds = {
  /** Of 3.4, with its log in its data directory. */
  readonly plain: LoneMember;
  /** Of 3.5, with its log in `walDir`. */
  readonly apart: LoneMember;
  readonly walDir: string;
  readonly directory: string;
};

/** Two clusters of one member each on this host, for the tests of a file. */
export function twoEtcds(): () => TwoEtcds {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-two-'));
  const walDir = join(directory, 'wal-of-apart');
  let started: TwoEtcds | undefined;
  const alone = async (options: Parameters<typeof startCluster>[0]): Promise<LoneMember> => {
    const cluster = await startCluster({ members: 1, ...options });
    const [member] = cluster.members;
    if (member === undefined) throw new Error('a cluster of one');
    return { cluster, member };
  };
  beforeAll(async () => {
    const plain = await alone({ version: '3.4', names: ['plain'] });
    const apart = await alone({ version: '3.5', names: ['apart'], extraArgs: [`--wal-dir=${walDir}`] });
    started = { plain, apart, walDir, directory };
  });
  afterAll(async () => {
    await Promise.all([started?.plain, started?.apart].map((one) => one?.cluster.stop()));
    rmSync(directory, { recursive: true, force: true });
  });
  return () => {
    if (started === undefined) throw new Error('the clusters have not started');
    return started;
  };
}
