import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { type Load, startLoad } from '../../lab/clients/load.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { type ProcessResult, runProgram } from '../../lab/program/program.ts';

/** An mTLS cluster under light load. `run` starts etcdoc with the cluster's ETCDCTL_* variables. */
export type ProgramOnCluster = {
  readonly cluster: LabCluster;
  readonly load: Load;
  readonly env: Readonly<Record<string, string>>;
  readonly directory: string;
  readonly run: (...args: string[]) => Promise<ProcessResult>;
};

/** Runs the cluster during the calling file's tests. Returns a getter for it. */
export function setUpProgramOnCluster(): () => ProgramOnCluster {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-cli-'));
  let started: ProgramOnCluster | undefined;
  beforeAll(async () => {
    const cluster = await startCluster({ members: 3, tls: 'mtls' });
    const { tls, endpoints } = cluster;
    if (!tls) throw new Error('the cluster has no TLS files');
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
