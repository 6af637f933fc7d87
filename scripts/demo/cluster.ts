import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { startFaultCluster } from '../../lab/faults/fault.ts';
import { canSimulateDisk } from '../../lab/inject/delay-fsync.ts';
import { canKeepDataInMemory } from '../shared/data-in-memory.ts';
import { provideEtcd } from '../shared/provide-etcd.ts';
import { printStatus, step } from '../shared/steps.ts';
import type { DemoOptions } from './options.ts';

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
