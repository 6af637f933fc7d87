import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { type Ended, runProgram } from '../cli/program.ts';
import { startCluster } from '../lab/cluster.ts';
import type { LabCluster } from '../lab/lab-cluster.ts';
import { type Load, startLoad } from '../lab/load.ts';

/** A cluster with mutual TLS under a gentle load, and the program, which the variables of etcdctl tell how to reach it. */
export type ProgramOnCluster = {
  readonly cluster: LabCluster;
  readonly load: Load;
  readonly env: Readonly<Record<string, string>>;
  readonly directory: string;
  readonly run: (...args: string[]) => Promise<Ended>;
};

/** Starts it before the tests of the file that asks for it, and stops it after them. */
export function programOnCluster(): () => ProgramOnCluster {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-cli-'));
  let started: ProgramOnCluster | undefined;
  beforeAll(async () => {
    const cluster = await startCluster({ members: 3, tls: 'mtls' });
    const { tls, endpoints } = cluster;
    if (!tls) throw new Error('the cluster has TLS files');
    const env = {
      ETCDCTL_ENDPOINTS: endpoints[0]?.replace('https://', '') ?? '',
      ETCDCTL_CACERT: tls.ca,
      ETCDCTL_CERT: tls.cert,
      ETCDCTL_KEY: tls.key,
    };
    const load = startLoad(cluster, { putsPerSecond: 10, seconds: 600 });
    const run = (...args: string[]) => runProgram(args, { env, cwd: directory });
    started = { cluster, load, env, directory, run };
  });
  afterAll(async () => {
    await started?.load.stop();
    await started?.cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  });
  return () => {
    if (started === undefined) throw new Error('the cluster has not started');
    return started;
  };
}
