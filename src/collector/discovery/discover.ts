import { statSync } from 'node:fs';
import { type DistributionId, distributionProfiles } from '../../model/commands/distributions.ts';
import { canBlockOn } from '../../system/guarded-fs/guarded-fs.ts';
import type { Candidate, DiscoveredEtcd, DistributionProbe } from './candidate.ts';
import { k0s, microshift, talos } from './distributions/embedded.ts';
import {
  canonicalK8s,
  configFile,
  debian,
  etcdadm,
  kubespray,
  kubesprayEvents,
  microk8s,
  openshift,
  redHat,
  systemd,
} from './distributions/host-services.ts';
import { runningProcess } from './distributions/process.ts';
import { k3s, rke2 } from './distributions/rancher.ts';
import { apiserver, eksAnywhere, kind, kops, kubeadm, minikube } from './distributions/static-pods.ts';
import { openHost } from './host-files.ts';
import { isUntrusted } from './process-owner.ts';

export type Discovery = {
  /** In probe order. Ends at the chosen distribution unless `all` is set. */
  readonly candidates: readonly Candidate[];
  readonly chosen?: ChosenCandidate | undefined;
};

/** `id` is undefined if no distribution's commands apply to this etcd. */
type ChosenCandidate = {
  readonly id: DistributionId | undefined;
  readonly distribution: string;
  readonly path: string;
  readonly found: DiscoveredEtcd;
};

type DiscoverOptions = {
  readonly hostRoot?: string;
  readonly all?: boolean;
  readonly dataDir?: string;
  readonly filter?: (found: DiscoveredEtcd) => boolean;
};

/**
 * Searches the files and processes of the host mounted at `hostRoot` for etcd. Stops at the first match unless `all` is
 * set. `dataDir` and `filter` restrict the matches. An untrusted user's process is chosen only as a last resort.
 */
export function discover(options: DiscoverOptions = {}): Discovery {
  const { hostRoot = '/', all = false, dataDir, filter = () => true } = options;
  const isMatch = (found: DiscoveredEtcd) =>
    (dataDir === undefined || isSameDataDir(found.dataDir ?? '', dataDir)) && filter(found);
  const host = openHost(hostRoot);
  const candidates: Candidate[] = [];
  let chosen: Discovery['chosen'];
  let untrusted: Discovery['chosen'];
  for (const { id, probe } of distributionProbes) {
    for (const { path, outcome, distribution = distributionProfiles[id].name, isExternal } of probe(host)) {
      candidates.push({ distribution, path, outcome });
      if (outcome.state !== 'parsed' || !isMatch(outcome.found)) continue;
      const choice = { id: isExternal ? undefined : id, distribution, path, found: outcome.found };
      if (isUntrusted(outcome)) untrusted ??= choice;
      else chosen ??= choice;
    }
    if (chosen !== undefined && !all) break;
  }
  return { candidates, chosen: chosen ?? untrusted };
}

/** Returns advice for the user when no candidate matches. */
export function explainFailedDiscovery(candidates: readonly Candidate[]): string {
  const findFirst = (state: Candidate['outcome']['state']) => candidates.find(({ outcome }) => outcome.state === state);
  const denied = findFirst('denied');
  if (denied?.outcome.state === 'denied')
    return `${denied.distribution} is possibly installed: ${denied.outcome.reason}: run as root`;
  const unusable = findFirst('unusable');
  if (unusable?.outcome.state === 'unusable')
    return `${unusable.distribution} is configured in ${unusable.path}, but ${unusable.outcome.reason}: pass the endpoints and certificates explicitly`;
  const withoutEtcd = findFirst('not-etcd');
  if (withoutEtcd?.outcome.state === 'not-etcd') return withoutEtcd.outcome.reason;
  return 'no etcd was found on this host: run on a control-plane node, or pass --endpoints';
}

/** In probe order: distributions with distinctive files first, generic setups last. */
export const distributionProbes: readonly DistributionProbe[] = [
  rke2,
  k3s,
  minikube,
  kind,
  eksAnywhere,
  kubeadm,
  k0s,
  kubespray,
  kubesprayEvents,
  etcdadm,
  openshift,
  microshift,
  kops,
  talos,
  canonicalK8s,
  microk8s,
  runningProcess,
  systemd,
  debian,
  redHat,
  configFile,
  apiserver,
];

/** Compares by path, then by inode. A path can also name the `member` subdirectory. */
export function isSameDataDir(left: string, right: string): boolean {
  const [a = '', b = ''] = [left, right].map((path) => path.replace(/\/+(member\/*)?$/, ''));
  if (a === b) return true;
  if (!canBlockOn(a) || !canBlockOn(b)) return false;
  try {
    const [first, second] = [statSync(a), statSync(b)];
    return first.ino === second.ino && first.dev === second.dev;
  } catch {
    return false;
  }
}
