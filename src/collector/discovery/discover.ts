import { statSync } from 'node:fs';
import { type DistributionId, distributions as definitions } from '../../model/commands/distributions.ts';
import { canBlockOn } from '../../system/guarded-fs/blocking-reads.ts';
import type { Candidate, Distribution, Found } from './candidate.ts';
import { k0s, microshift, talos } from './distributions/embedded.ts';
import { debian, etcdadm, kubespray, kubesprayEvents, openshift, redHat } from './distributions/environment.ts';
import { runningProcess } from './distributions/process.ts';
import { k3s, rke2 } from './distributions/rancher.ts';
import { canonicalK8s, microk8s } from './distributions/snap.ts';
import { apiserver, eksAnywhere, kind, kops, kubeadm, minikube } from './distributions/static-pods.ts';
import { configFile, systemd } from './distributions/systemd.ts';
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
  readonly found: Found;
};

type DiscoverOptions = {
  readonly hostRoot?: string;
  readonly all?: boolean;
  readonly dataDir?: string;
  readonly isMeant?: (found: Found) => boolean;
};

/**
 * Searches the files and processes of the host mounted at `hostRoot` for etcd. Stops at the first match unless `all` is
 * set. `dataDir` and `filter` restrict the matches. An untrusted user's process is chosen only as a last resort.
 */
export function discover(options: DiscoverOptions = {}): Discovery {
  const { hostRoot = '/', all = false, dataDir, isMeant = () => true } = options;
  const isMatch = (found: Found) =>
    (dataDir === undefined || isSamePlace(found.dataDir ?? '', dataDir)) && isMeant(found);
  const host = openHost(hostRoot);
  const candidates: Candidate[] = [];
  let chosen: Discovery['chosen'];
  let untrusted: Discovery['chosen'];
  for (const { id, look } of distributions) {
    for (const { path, outcome, distribution = definitions[id].name, isApart } of look(host)) {
      candidates.push({ distribution, path, outcome });
      if (outcome.state !== 'parsed' || !isMatch(outcome.found)) continue;
      const choice = { id: isApart ? undefined : id, distribution, path, found: outcome.found };
      if (isUntrusted(outcome)) untrusted ??= choice;
      else chosen ??= choice;
    }
    if (chosen !== undefined && !all) break;
  }
  return { candidates, chosen: chosen ?? untrusted };
}

/** Returns advice for the user when no candidate matches. */
export function whatToDo(candidates: readonly Candidate[]): string {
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
export const distributions: readonly Distribution[] = [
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
export function isSamePlace(left: string, right: string): boolean {
  const [a, b] = [left, right].map((path) => path.replace(/\/+(member\/*)?$/, ''));
  if (a === b) return true;
  if (!canBlockOn(a ?? '') || !canBlockOn(b ?? '')) return false;
  try {
    const [first, second] = [statSync(a ?? ''), statSync(b ?? '')];
    return first.ino === second.ino && first.dev === second.dev;
  } catch {
    return false;
  }
}
