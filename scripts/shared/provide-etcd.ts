import {
  type EtcdBinary,
  type EtcdVersion,
  findEtcdBinary,
  isGoRelease,
  resolveEtcdBinary,
} from '../../lab/servers/binaries.ts';
import { printStatus, step } from './steps.ts';

type EtcdInstall = readonly [EtcdVersion, EtcdBinary];

const preferredVersions: readonly EtcdVersion[] = ['3.5', '3.4', '3.7', '3.6'];
const fetchableVersions: readonly EtcdVersion[] = ['3.5', '3.4'];

/**
 * Finds etcd of that release, or of any release, and otherwise fetches it into the cache without installing it. If
 * that fails, it prints the reason and returns undefined.
 */
export async function provideEtcd(version?: EtcdVersion): Promise<EtcdInstall | undefined> {
  if (version !== undefined) return findOrFetchEtcd(version);
  return (await pickLocalEtcd()) ?? fetchFirstAvailable(fetchableVersions);
}

async function pickLocalEtcd(): Promise<EtcdInstall | undefined> {
  // ETCD_BIN takes precedence over an installed etcd.
  const explicitPath = process.env.ETCD_BIN;
  const installs: EtcdInstall[] = [];
  for (const version of preferredVersions) {
    const binary = await findEtcdBinary(version);
    if (binary !== undefined) installs.push([version, binary]);
  }
  const [first] = installs;
  if (explicitPath === undefined || explicitPath === '' || first === undefined) return first;
  const requested = installs.find(([, { etcd }]) => etcd.startsWith(explicitPath));
  if (requested === undefined)
    printStatus(`ETCD_BIN (${explicitPath}) is not a working etcd. Using ${first[1].etcd} instead.`);
  return requested ?? first;
}

async function findOrFetchEtcd(version: EtcdVersion): Promise<EtcdInstall | undefined> {
  const binary = await findEtcdBinary(version);
  return binary === undefined ? fetchFirstAvailable([version]) : [version, binary];
}

async function fetchFirstAvailable(versions: readonly EtcdVersion[]): Promise<EtcdInstall | undefined> {
  const failures: string[] = [];
  for (const version of versions) {
    try {
      const label = `etcd ${version} is not installed. ${isGoRelease(version) ? 'Building it with Go' : "Unpacking Debian's etcd-server into the cache"}`;
      return [version, await step(label, () => resolveEtcdBinary(version))];
    } catch (error) {
      failures.push(error instanceof Error ? error.message.replace(/^lab: |; set ETCD_BIN.*$/g, '') : String(error));
    }
  }
  printStatus(`etcd was not found in ETCD_BIN or PATH, and ${failures.at(0)}.`);
  return undefined;
}
