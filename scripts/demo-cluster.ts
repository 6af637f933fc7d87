import type { LabCluster } from '../test/lab/lab-cluster.ts';
import { canKeepDataInMemory } from './data-in-memory.ts';
import type { DemoOptions } from './demo-options.ts';
import { startFaultCluster } from './faults/fault.ts';
import { provideEtcd } from './provide-etcd.ts';
import { step } from './steps.ts';

/** Starts three members with mutual TLS. If no etcd is available, prints the reason and returns undefined. */
export async function startDemoCluster({
  fault,
  etcd,
}: Partial<Pick<DemoOptions, 'fault' | 'etcd'>> = {}): Promise<LabCluster | undefined> {
  const install = await provideEtcd(etcd);
  if (install === undefined) return undefined;
  const [version, binary] = install;
  return step(`Starting three members of etcd ${binary.version} with mutual TLS on loopback`, () =>
    startFaultCluster({
      ...fault,
      cluster: { ...fault?.cluster, version, tls: 'mtls', inMemory: canKeepDataInMemory() },
    }),
  );
}
