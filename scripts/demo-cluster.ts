import { type EtcdBinary, type EtcdVersion, etcdBinary, etcdHere, isBuilt } from '../test/lab/binaries.ts';
import type { LabCluster } from '../test/lab/lab-cluster.ts';
import { canKeepDataInMemory } from './data-in-memory.ts';
import type { DemoOptions } from './demo-options.ts';
import { startFaultCluster } from './faults/fault.ts';
import { say, step } from './steps.ts';

const preferred: readonly EtcdVersion[] = ['3.5', '3.4', '3.7', '3.6'];
const fetchable: readonly EtcdVersion[] = ['3.5', '3.4'];

/** Three members with mutual TLS; undefined, said in one line, where there is no etcd and none can be fetched. */
export async function clusterForDemo({
  fault,
  etcd,
}: Partial<Pick<DemoOptions, 'fault' | 'etcd'>> = {}): Promise<LabCluster | undefined> {
  const found = etcd === undefined ? ((await etcdOnThisMachine()) ?? (await fetched(fetchable))) : await etcdOf(etcd);
  if (found === undefined) return undefined;
  const [version, binary] = found;
  return step(`Starting three members of etcd ${binary.version} with mutual TLS on loopback`, () =>
    startFaultCluster({
      ...fault,
      cluster: { ...fault?.cluster, version, tls: 'mtls', inMemory: canKeepDataInMemory() },
    }),
  );
}

type Found = readonly [EtcdVersion, EtcdBinary];

async function etcdOnThisMachine(): Promise<Found | undefined> {
  // What a person names wins over what is installed.
  const named = process.env.ETCD_BIN;
  const all: Found[] = [];
  for (const version of preferred) {
    const binary = await etcdHere(version);
    if (binary !== undefined) all.push([version, binary]);
  }
  const [first] = all;
  if (named === undefined || named === '' || first === undefined) return first;
  const wanted = all.find(([, { etcd }]) => etcd.startsWith(named));
  if (wanted === undefined) say(`ETCD_BIN (${named}) is not a working etcd. Using ${first[1].etcd} instead.`);
  return wanted ?? first;
}

/** The release that a person wants, wherever it can be had. */
async function etcdOf(version: EtcdVersion): Promise<Found | undefined> {
  const binary = await etcdHere(version);
  return binary === undefined ? fetched([version]) : [version, binary];
}

async function fetched(versions: readonly EtcdVersion[]): Promise<Found | undefined> {
  const failures: string[] = [];
  for (const version of versions) {
    try {
      const what = `etcd ${version} is not installed. ${isBuilt(version) ? 'Building it with Go' : "Unpacking Debian's etcd-server into the cache"}`;
      return [version, await step(what, () => etcdBinary(version))];
    } catch (error) {
      failures.push(error instanceof Error ? error.message.replace(/^lab: |; set ETCD_BIN.*$/g, '') : String(error));
    }
  }
  say(`etcd was not found in ETCD_BIN or PATH, and ${failures.at(0)}.`);
  return undefined;
}
