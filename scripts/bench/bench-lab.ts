import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeAtExit } from '../../test/lab/children.ts';
import { startCluster } from '../../test/lab/cluster.ts';
import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import { type Load, startLoad } from '../../test/lab/load.ts';
import { step } from '../steps.ts';
import type { Figure } from './figure.ts';

type MemberCount = 3 | 5 | 7;

/** A part of the benchmark. */
export type Section = (lab: BenchLab) => AsyncGenerator<Figure>;

/** One real cluster at a time, kept from section to section while its size fits. */
export type BenchLab = {
  readonly cluster: (members: MemberCount) => Promise<LabCluster>;
  readonly close: () => Promise<void>;
};

export function openBenchLab(): BenchLab {
  let present: LabCluster | undefined;
  const close = async () => {
    await present?.stop();
    present = undefined;
  };
  return {
    cluster: async (members) => {
      if (present?.members.length === members) return present;
      await close();
      present = await startBenchCluster(members);
      return present;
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

/** The flags that lead `etcdoc top` to a cluster, as on the node of its first member. */
export function flagsFor(cluster: LabCluster, given?: readonly string[]): string[] {
  const [first] = cluster.members;
  return [...connectionFlags(cluster, given), ...(first === undefined ? [] : ['--data-dir', first.dataDir])];
}

/** Those of them that etcdctl takes too. */
export function connectionFlags(
  { tls, endpoints }: LabCluster,
  given: readonly string[] = endpoints.slice(0, 1),
): string[] {
  const files = tls === undefined ? [] : ['--cacert', tls.ca, '--cert', tls.cert, '--key', tls.key];
  return ['--endpoints', given.join(), ...files];
}
