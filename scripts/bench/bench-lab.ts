import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeAtExit } from '../../lab/children.ts';
import { type Load, startLoad } from '../../lab/clients/load.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { step } from '../shared/steps.ts';
import type { Measurement } from './measurement.ts';

type MemberCount = 3 | 5 | 7;

export type Section = (lab: BenchLab) => AsyncGenerator<Measurement>;

/** Holds one real cluster at a time, and reuses it across sections that need the same size. */
export type BenchLab = {
  readonly cluster: (members: MemberCount) => Promise<LabCluster>;
  readonly close: () => Promise<void>;
};

export function openBenchLab(): BenchLab {
  let current: LabCluster | undefined;
  const close = async () => {
    await current?.stop();
    current = undefined;
  };
  return {
    cluster: async (members) => {
      if (current?.members.length === members) return current;
      await close();
      current = await startBenchCluster(members);
      return current;
    },
    close,
  };
}

export const startBenchCluster = (members: MemberCount): Promise<LabCluster> =>
  step(`  a cluster of ${members}`, () => startCluster({ members, version: '3.5', tls: 'mtls' }));

/** Starts about as many writes as a small Kubernetes cluster makes. */
export const startLightLoad = (cluster: LabCluster): Load => startLoad(cluster, { putsPerSecond: 10, seconds: 3_600 });

/** Creates a directory that is removed when the benchmark exits. */
export function createScratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-bench-'));
  removeAtExit(directory);
  return directory;
}

/** Returns the flags that connect `etcdoc top` to a cluster as if it ran on the first member's node. */
export function buildTopFlags(cluster: LabCluster, urls?: readonly string[]): string[] {
  const [first] = cluster.members;
  return [...buildEndpointFlags(cluster, urls), ...(first === undefined ? [] : ['--data-dir', first.dataDir])];
}

/** Returns only the flags that etcdctl also accepts. */
export function buildEndpointFlags(
  { tls, endpoints }: LabCluster,
  urls: readonly string[] = endpoints.slice(0, 1),
): string[] {
  const files = tls === undefined ? [] : ['--cacert', tls.ca, '--cert', tls.cert, '--key', tls.key];
  return ['--endpoints', urls.join(), ...files];
}
