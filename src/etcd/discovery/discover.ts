import {
  type DistributionId,
  distributionProfiles,
  getDistributionProfile,
} from '../../model/commands/distributions.ts';
import { noEtcdAdvice } from '../../model/view/failed-discovery.ts';
import { deferredFs } from '../../system/guarded-fs/deferred-fs.ts';
import { pathExists } from '../../system/regular-file.ts';
import { tryOr } from '../../system/try-or.ts';
import type { Candidate, DiscoveredEtcd, DiscoveryOutcome, DistributionProbe } from './candidate.ts';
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
import { type HostFiles, openHost } from './host-files.ts';
import { readProcessPlacement } from './processes.ts';
import { isUnitMasked } from './systemd/read-unit.ts';
import { isPortClosed } from './tcp-table.ts';
import { canSeePath, detectVisibility, explainInvisible } from './visibility.ts';

export type Discovery = {
  /** In probe order. Ends at the chosen distribution unless `all` is set. */
  readonly candidates: readonly Candidate[];
  readonly chosen?: ChosenCandidate | undefined;
  /** The most relevant etcd that could have been chosen instead, had it been usable. */
  readonly skipped?: FailedCandidate | undefined;
};

type FailedCandidate = Candidate & { readonly outcome: { readonly reason: string } };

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
  /** Also chooses an etcd that has data, although its own TLS files are damaged, so that this can be reported. */
  readonly acceptsDamaged?: boolean;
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
  const candidates: (Candidate & { readonly id: DistributionId })[] = [];
  const isSelective = dataDir !== undefined || options.filter !== undefined;
  let result: Omit<Discovery, 'candidates'> | undefined;
  const listMatches = () =>
    (isSelective ? candidates : dropFallbacks(candidates)).flatMap(({ id, distribution, path, outcome, isExternal }) =>
      outcome.state === 'parsed' && isMatch(outcome.found)
        ? [{ id: isExternal ? undefined : id, distribution, path, found: outcome.found }]
        : [],
    );
  const choose = (chosen: ChosenCandidate | undefined) => ({
    chosen: chosen && addUnit(host, chosen, candidates),
    skipped: findSkipped(candidates, chosen),
  });
  for (const { id, probe } of distributionProbes) {
    for (const { distribution = distributionProfiles[id].name, ...location } of probe(host))
      candidates.push({
        id,
        distribution,
        ...location,
        outcome:
          options.acceptsDamaged && id !== runningProcess.id
            ? acceptDamaged(location.outcome, hostRoot)
            : location.outcome,
      });
    const trusted = listMatches().find(({ found }) => found.owner?.trusted !== false);
    result ??= trusted && choose(trusted);
    if (result !== undefined && !all) break;
  }
  return { candidates, ...(result ?? choose(listMatches()[0])) };
}

/** In a pod, a file that is missing has probably only not been mounted. */
function acceptDamaged(outcome: DiscoveryOutcome, hostRoot: string): DiscoveryOutcome {
  const { damaged: found, server } = outcome;
  const isInUse = found?.dataDir !== undefined && pathExists(`${found.dataDir}/member`);
  return isInUse && canSeePath(detectVisibility({ hostRoot }), hostRoot) ? { state: 'parsed', found, server } : outcome;
}

function addUnit(host: HostFiles, chosen: ChosenCandidate, candidates: readonly Candidate[]): ChosenCandidate {
  const pid = candidates.find(({ path }) => path === chosen.path)?.outcome.server?.pid;
  const placed = pid === undefined ? undefined : readProcessPlacement(host, pid).unit;
  // A process that was started by hand can be in any unit, such as that of sshd.
  const own = placed?.includes('etcd') ? placed.replace(/\.service$/, '') : undefined;
  const name = own ?? getDistributionProfile(chosen.id).unit;
  const isMasked = name !== undefined && isUnitMasked(host, `${name}.service`);
  if (name === undefined || (own === undefined && !isMasked)) return chosen;
  return { ...chosen, found: { ...chosen.found, unit: { name, isMasked } } };
}

/**
 * Drops the installations that rank below an etcd with an unreadable config, because they are probably idle. Processes
 * and the API server's flags remain, because they show an etcd that is in use.
 */
export function dropFallbacks<Entry extends { readonly id: DistributionId; readonly outcome: DiscoveryOutcome }>(
  entries: readonly Entry[],
): readonly Entry[] {
  const unread = entries.findIndex(
    ({ id, outcome: { state, unreadEtcd, isDescribedByUnit } }) =>
      unreadEtcd !== undefined || (id === runningProcess.id && state === 'denied' && isDescribedByUnit === undefined),
  );
  return entries.filter(
    ({ id }, index) => unread < 0 || index <= unread || id === runningProcess.id || id === apiserver.id,
  );
}

function findSkipped(candidates: readonly Candidate[], chosen?: ChosenCandidate): FailedCandidate | undefined {
  const dataDir = chosen?.found.dataDir;
  const chosenIndex = candidates.findLastIndex(({ path }) => path === chosen?.path);
  const failed = candidates.filter((candidate, index): candidate is FailedCandidate => {
    const { state, server, isDescribedByUnit } = candidate.outcome;
    if (state !== 'denied' && state !== 'unusable') return false;
    if (chosen === undefined) return true;
    if (server === undefined) return !(isDescribedByUnit && chosen.id === systemd.id);
    return index < chosenIndex && !(dataDir && server.dataDir && isSameDataDir(dataDir, server.dataDir));
  });
  return (
    failed.find(({ outcome }) => outcome.unreadEtcd === 'running') ??
    failed.find(({ outcome }) => outcome.unreadEtcd === 'configured') ??
    failed[0]
  );
}

/** Says why an etcd cannot be used, and what to do. */
export function explainSkippedEtcd({ distribution, path, outcome }: FailedCandidate): string {
  const subject = outcome.unreadEtcd === 'running' ? 'a running etcd' : `${distribution} (${path})`;
  const remedy = outcome.state === 'denied' ? 'run as root' : 'fix the configuration';
  return `cannot use the settings of ${subject}: ${outcome.reason}: ${remedy}, or pass --endpoints`;
}

/** Returns a warning if the endpoint in use could belong to another etcd than the intended one. */
export function formatFallbackWarning({ chosen, skipped }: Discovery): string | undefined {
  const source = chosen === undefined ? 'the default endpoint' : `${chosen.distribution} (${chosen.path})`;
  return skipped && `${explainSkippedEtcd(skipped)}; using ${source}, which could be another etcd`;
}

/** Returns advice for the user when no candidate matches. */
export function explainFailedDiscovery(candidates: readonly Candidate[], hostRoot = '/'): string {
  const skipped = findSkipped(candidates);
  if (skipped?.outcome.unreadEtcd !== undefined) return explainSkippedEtcd(skipped);
  const findFirst = (state: Candidate['outcome']['state']) => candidates.find(({ outcome }) => outcome.state === state);
  const denied = findFirst('denied');
  if (denied?.outcome.state === 'denied')
    return `${denied.distribution} is possibly installed: ${denied.outcome.reason}: run as root`;
  const unusable = findFirst('unusable');
  if (unusable?.outcome.state === 'unusable')
    return `${unusable.distribution} is configured in ${unusable.path}, but ${unusable.outcome.reason}: pass the endpoints and certificates explicitly`;
  const visibility = detectVisibility({ hostRoot });
  if (!canSeePath(visibility, hostRoot)) return explainInvisible(visibility, "the host's files");
  const withoutEtcd = findFirst('not-etcd');
  if (withoutEtcd?.outcome.state === 'not-etcd') return withoutEtcd.outcome.reason;
  return noEtcdAdvice;
}

/** These remain after an operator has stopped etcd by moving its manifest away. */
const leftoverPaths = ['/var/lib/etcd/member', '/etc/kubernetes/pki/etcd'];

/** Whether the host is visible, and has neither the settings of an etcd nor its data. */
export function isEtcdAbsent({ candidates }: Discovery, hostRoot: string): boolean {
  const host = openHost(hostRoot);
  return (
    candidates.every(({ outcome }) => outcome.state === 'absent') &&
    leftoverPaths.every((path) => host.read(path).state === 'absent') &&
    canSeePath(detectVisibility({ hostRoot }), hostRoot)
  );
}

/** Returns the reason if this node is set up without etcd and nothing listens at the default addresses either. */
export function explainNodeWithoutEtcd(
  { candidates, chosen, skipped }: Discovery,
  hostRoot: string,
): string | undefined {
  const outcomes = candidates.flatMap(({ outcome }) => (outcome.state === 'not-etcd' ? outcome : []));
  if (chosen || skipped || outcomes.length === 0 || outcomes.some(({ couldBeWiped }) => couldBeWiped)) return undefined;
  return [2379, 2381].every((port) => isPortClosed(openHost(hostRoot), port)) ? outcomes[0]?.reason : undefined;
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
  const [first, second] = [a, b].map((path) => tryOr(() => deferredFs.stat(path), undefined));
  return first !== undefined && first.ino === second?.ino && first.dev === second.dev;
}
