import { canSimulateDisk } from '../test/lab/delay-fsync.ts';
import type { LabCluster } from '../test/lab/lab-cluster.ts';
import { canKeepDataInMemory } from './data-in-memory.ts';
import type { DemoOptions } from './demo-options.ts';
import { startFaultCluster } from './faults/fault.ts';
import { provideEtcd } from './provide-etcd.ts';
import { printStatus, step } from './steps.ts';

/** Starts three members with mutual TLS. If no etcd is available, prints the reason and returns undefined. */
export async function startDemoCluster({
  fault,
  etcd,
}: Partial<Pick<DemoOptions, 'fault' | 'etcd'>> = {}): Promise<LabCluster | undefined> {
  const install = await provideEtcd(etcd);
  if (install === undefined) return undefined;
  const [version, binary] = install;
  const inMemory = canKeepDataInMemory();
  const disk = inMemory && (await canSimulateDisk()) ? 'good' : undefined;
  if (inMemory && disk === undefined)
    printStatus('The fsync charts will be flat: simulating a production disk needs a C compiler and Linux 5.5.');
  return step(`Starting three members of etcd ${binary.version} with mutual TLS on loopback`, () =>
    startFaultCluster({
      ...fault,
      cluster: { ...fault?.cluster, version, tls: 'mtls', inMemory, disk },
    }),
  );
}
