import { basename } from 'node:path';
import { parsePodContainers } from '../../etcd/discovery/containers.ts';
import { existsOnHost, type HostFiles } from '../../etcd/discovery/host-files.ts';
import { isKubeadmMember, type NextStart } from '../../etcd/discovery/next-start.ts';
import { findProcesses } from '../../etcd/discovery/processes.ts';
import { canSeeUnits, hasInstallLink, isUnitMasked, readUnit } from '../../etcd/discovery/systemd/read-unit.ts';
import { readHostYaml } from '../../etcd/discovery/yaml-values.ts';
import type { FaultFact } from '../../model/sample/fault-facts.ts';
import type { StartFault } from '../../model/sample/local-node.ts';
import { getNested } from '../../util/json.ts';
import { canJudgePath, type StartContext } from './start-context.ts';
import { isUnknownToSystemd, type ShownUnit, startsAtBoot } from './supervisor.ts';

type Place = Pick<StartContext, 'host' | 'visibility'>;

/**
 * Returns a fault if the manifest or unit that has started the running etcd is gone. An etcd that never had one, such
 * as one in a plain container, gives none. Call it inside `runDeferredReads`.
 */
export function findMissingStarter(
  place: Place,
  next: NextStart | undefined,
  unit: ShownUnit | undefined,
): StartFault | undefined {
  const fact = findMissingManifest(place, next) ?? (unit && findMissingUnit(place, unit));
  // An upgrade can replace these files, so their absence raises no alert.
  return fact && { effect: 'supervisor', answer: 'unknown', isSilent: true, fact };
}

const kubeletConfig = '/var/lib/kubelet/config.yaml';
const apiServerCertificate = '/etc/kubernetes/pki/apiserver-etcd-client.crt';

function findMissingManifest(place: Place, next: NextStart | undefined): FaultFact | undefined {
  const { host } = place;
  if (next?.configured !== undefined || !isKubeadmMember(host, next?.running)) return undefined;
  const config = readHostYaml(host, kubeletConfig);
  const configured = config.state === 'value' ? getNested(config.value, 'staticPodPath') : undefined;
  const directory = typeof configured === 'string' && configured !== '' ? configured : '/etc/kubernetes/manifests';
  // etcd's own container has its certificates, but none of these.
  const isNode = [directory, kubeletConfig, apiServerCertificate].some((path) => existsOnHost(host, path));
  if (!isNode || !canJudgePath(place, directory)) return undefined;
  // The kubelet reads every file whose name does not start with a dot.
  const files = host.list(directory).filter((name) => !name.startsWith('.'));
  if (files.some((name) => canStartEtcd(host, `${directory}/${name}`))) return undefined;
  return { kind: 'no-manifest', manifest: `${directory}/etcd.yaml` };
}

function canStartEtcd(host: HostFiles, manifest: string): boolean {
  const read = readHostYaml(host, manifest);
  // A damaged etcd.yaml has a fault of its own.
  if (read.state === 'denied' || basename(manifest) === 'etcd.yaml') return true;
  const containers = read.state === 'value' ? parsePodContainers(read.value) : [];
  return containers.some(({ args }) => args.some((arg) => /(?:^|\s)(?:\/\S*\/)?etcd(?:\s|$)/.test(arg)));
}

/** The files show what systemd learns only at its next reload, and what it cannot be asked from a pod. */
function findMissingUnit({ host, visibility }: Place, { unit, isEtcd, shown }: ShownUnit): FaultFact | undefined {
  const name = `${unit}.service`;
  const isReportedBySystemd = startsAtBoot(shown) === false && !isUnknownToSystemd(shown);
  if (isReportedBySystemd || !canSeeUnits(host, visibility)) return undefined;
  if (isUnitMasked(host, name)) return { kind: 'unit-masked', unit, state: 'masked' };
  const removed = { kind: 'unit-removed', unit } as const;
  if (shown.FragmentPath) {
    if (!existsOnHost(host, shown.FragmentPath)) return removed;
    // The unit has another name if `name` is an alias.
    const isLinked = [name, basename(shown.FragmentPath)].some((link) => hasInstallLink(host, link));
    const needsLink = shown.UnitFileState === 'enabled' && !shown.TriggeredBy;
    return needsLink && !isLinked ? { kind: 'unit-not-enabled', unit, state: '' } : undefined;
  }
  if (shown.LoadState === 'loaded' || readUnit(host, name) !== undefined) return undefined;
  // K3s, k0s and the kubelet also run without systemd, or under another name, but then their process runs.
  const program = unit.replace(/-server$/, '');
  const canOutliveUnit = program === 'rke2' || (program === 'kubelet' && isUnknownToSystemd(shown));
  // Without a sign of systemd, the host root is a partial copy, or the host has another init system.
  const hasSystemd = isUnknownToSystemd(shown) || existsOnHost(host, '/etc/systemd/system');
  const isOrphaned = canOutliveUnit && hasSystemd && findProcesses(host, program).length === 0;
  // A unit that systemd does not know, but that has the process, belongs to a system container.
  const isOwn = isEtcd && !isUnknownToSystemd(shown);
  return isOwn || isOrphaned || hasInstallLink(host, name) ? removed : undefined;
}
