import { getStoppedManifest } from '../../../model/commands/distribution-profile.ts';
import type { DistributionId } from '../../../model/commands/distributions.ts';
import { getOwn } from '../../../util/json.ts';
import {
  absentOutcome,
  type DiscoveredEtcd,
  type DiscoveryOutcome,
  type DistributionProbe,
  dropAbsent,
  notEtcd,
  type ProbedLocation,
} from '../candidate.ts';
import { listConfiguredPair, toClientPair } from '../client-pairs.ts';
import { readFlags } from '../command-line.ts';
import { evaluatePod, parsePodContainers } from '../containers.ts';
import {
  type EtcdSettings,
  evaluateRead,
  evaluateSettings,
  readEtcdVariables,
  resolveEtcdSettings,
} from '../evaluate-settings.ts';
import { existsOnHost, globHostFiles, type HostFiles } from '../host-files.ts';
import { readProcessOwner, withOwner } from '../process-owner.ts';
import { findProcesses, openProcessRoot } from '../processes.ts';
import { parseClientEndpoints, pickReachableUrls, splitUrls } from '../urls.ts';
import { readHostYaml } from '../yaml-values.ts';
import { listTrustedServers } from './process.ts';

const etcdManifest = '/etc/kubernetes/manifests/etcd.yaml';

/** kubeadm: the command line in the manifest of a static pod, which a recovery moves away to stop etcd. */
export const kubeadm: DistributionProbe = {
  id: 'kubeadm',
  probe: (host) => {
    const evaluate = (path: string) => ({ path, outcome: evaluateManifest(host, path) });
    const usual = dropAbsent([etcdManifest, getStoppedManifest(etcdManifest)].map(evaluate)).slice(0, 1);
    if (usual[0]?.outcome.state !== 'absent') return usual;
    // A copy beside the manifests directory counts only while its data is there and no other etcd runs.
    const moved = movedManifests
      .flatMap((pattern) => globHostFiles(host, pattern))
      .map(evaluate)
      .find(({ outcome: { server } }) => server && existsOnHost(host, `${server.settings['data-dir']}/member`));
    return moved && findProcesses(host, 'etcd').length === 0 ? [moved] : usual;
  },
};

const movedManifests = ['/etc/kubernetes/etcd.yaml*', '/etc/kubernetes/*/etcd.yaml'];

/** minikube: kubeadm's manifest, with its own certificate directory. */
export const minikube = createMarkerProbe('minikube', '/var/lib/minikube/certs');

/** kind: kubeadm's manifest, in a container that acts as the node. */
export const kind = createMarkerProbe('kind', '/kind');

/** EKS Anywhere on Bottlerocket: like kubeadm, with other directories for certificates and static pods. */
export const eksAnywhere = createMarkerProbe(
  'eks-anywhere',
  '/var/lib/kubeadm/pki',
  '/etc/kubernetes/static-pods/etcd.yaml',
);

function createMarkerProbe(id: DistributionId, marker: string, path = etcdManifest): DistributionProbe {
  const probe = (host: HostFiles) =>
    existsOnHost(host, marker)
      ? [{ path, outcome: evaluateManifest(host, path) }]
      : [{ path: marker, outcome: absentOutcome }];
  return { id, probe };
}

const etcdContainer = { pattern: /(^|\/)etcd$/, noMatchReason: 'has no container that starts etcd' };

const evaluateManifest = (host: HostFiles, path: string): DiscoveryOutcome =>
  evaluatePod(host, path, etcdContainer, ({ image, args, environment: variables, toHostPath }) => {
    const { flags, environment } = expandPodVariables(host, readFlags(args), variables);
    return evaluateRead(host, resolveEtcdSettings(host, flags, environment, toHostPath), { image });
  });

/** kOps: etcd-manager runs several clusters, each with its own ports. The main one comes first. */
export const kops: DistributionProbe = { id: 'kops', probe: probeKops };

const manifestDir = '/etc/kubernetes/manifests';
const kopsPki = '/srv/kubernetes/kube-apiserver';

/** etcd-manager's clusters and their default client ports. */
const kopsClusters = [
  { cluster: 'main', port: 4001 },
  { cluster: 'events', port: 4002 },
  { cluster: 'cilium', port: 4003 },
  { cluster: 'leases', port: 4004 },
] as const;

function probeKops(host: HostFiles): ProbedLocation[] {
  const files = host.list(manifestDir).toSorted();
  const found = kopsClusters.flatMap(({ cluster, port }): ProbedLocation[] => {
    const file = files.find((fileName) => new RegExp(`^etcd-(manager-)?${cluster}\\b`).test(fileName));
    if (file === undefined) return [];
    const path = `${manifestDir}/${file}`;
    return [{ distribution: `kOps (${cluster})`, path, outcome: evaluateManager(host, path, port) }];
  });
  return found.length > 0 ? found : [{ path: `${manifestDir}/etcd-manager-main*`, outcome: absentOutcome }];
}

const managerContainer = { pattern: /etcd-manager/, noMatchReason: 'has no container that starts etcd-manager' };

const evaluateManager = (host: HostFiles, path: string, port: number): DiscoveryOutcome =>
  evaluatePod(host, path, managerContainer, ({ args, environment }) => {
    const flags = readFlags(splitShellArgs(args));
    // Only etcd-manager resolves the names in these URLs, but its etcd listens on every address.
    const ports = splitUrls(flags['client-urls']?.replaceAll('__name__', 'localhost')).map((url) => url.port);
    const clientPort = Number(ports[0] || port);
    const dataDir = findManagedDataDir(host, clientPort);
    const settings = {
      'listen-metrics-urls': pickReachableUrls(environment.ETCD_LISTEN_METRICS_URLS).join(','),
      ...(dataDir && { 'data-dir': dataDir }),
    };
    const endpoints = [`https://127.0.0.1:${clientPort}`];
    const pairs = [toClientPair(`${kopsPki}/etcd-client`)];
    return evaluateSettings(host, settings, { endpoints, ca: `${kopsPki}/etcd-ca.crt`, pairs });
  });

/** Where etcd-manager mounts a cluster's volume. The last is for volumes that it does not attach itself. */
const managerVolumes = ['/mnt/*', '/mnt/disks/*', '/mnt/disks/*/mnt'];

/**
 * The data is in `data/TOKEN` on the cluster's volume. The volume's `state` file is protobuf with the current token and
 * the members' URLs. Returns undefined unless exactly one directory matches.
 */
function findManagedDataDir(host: HostFiles, clientPort: number): string | undefined {
  const clientUrl = new RegExp(`:${clientPort}(?!\\d)`);
  const volumes = managerVolumes.flatMap((pattern) => globHostFiles(host, pattern));
  const matches = volumes.flatMap((volume) => {
    const state = host.text(`${volume}/state`) ?? '';
    if (!clientUrl.test(state)) return [];
    // The tag of cluster_token=5, then its length.
    const isCurrent = (token: string) => state.includes(`\x2a${String.fromCharCode(token.length)}${token}`);
    return host.list(`${volume}/data`).flatMap((token) => (isCurrent(token) ? `${volume}/data/${token}` : []));
  });
  return matches.length === 1 ? matches[0] : undefined;
}

const apiserverName = 'kube-apiserver';

export const apiserverManifests = [
  '/etc/kubernetes/manifests/kube-apiserver.yaml',
  '/etc/kubernetes/manifests/kube-apiserver.manifest',
  '/etc/kubernetes/manifests/kube-apiserver-pod.yaml',
  '/var/lib/rancher/rke2/agent/pod-manifests/kube-apiserver.yaml',
] as const;

/** The API server's flags describe how to reach etcd, wherever etcd runs. */
export const apiserver: DistributionProbe = {
  id: apiserverName,
  probe: (host) => {
    const configured = apiserverManifests.map((path) => ({ path, outcome: evaluateApiserver(host, path) }));
    const running = findProcesses(host, apiserverName).map((process) => ({
      path: `/proc/${process.pid}/cmdline`,
      outcome: withOwner(readProcessOwner(host, process), evaluateFlags(openProcessRoot(host, process), process.args)),
    }));
    return dropAbsent([...configured, ...running]);
  },
};

const apiserverContainer = { pattern: /--etcd-servers/, noMatchReason: 'has no --etcd-servers' };

const evaluateApiserver = (host: HostFiles, path: string): DiscoveryOutcome =>
  evaluatePod(host, path, apiserverContainer, ({ args, toHostPath }) =>
    evaluateFlags(host, splitShellArgs(args), toHostPath),
  );

/** The etcd endpoints of an API server, and the paths of its TLS files on the host. */
export type ApiServerClient = { readonly endpoints: readonly string[] } & DiscoveredEtcd['tls'];

export function readApiServerClient(host: HostFiles, manifest: string): ApiServerClient | undefined {
  const read = readHostYaml(host, manifest);
  for (const { args, toHostPath } of read.state === 'value' ? parsePodContainers(read.value) : []) {
    const flags = readFlags(splitShellArgs(args));
    const [ca, cert, key] = ['ca', 'cert', 'key']
      .map((role) => flags[`etcd-${role}file`])
      .map((path) => (path ? toHostPath(path) : undefined));
    const endpoints = parseClientEndpoints(flags['etcd-servers'], (ca ?? cert) === undefined ? 'http' : 'https');
    // Only the kubelet or a shell knows the value of a variable.
    const hasVariable = [ca, cert, key, flags['etcd-servers']].some((value) => value?.includes('$'));
    if (endpoints.length > 0 && !hasVariable) return { endpoints, ca, cert, key };
  }
  return undefined;
}

/** A container's whole command can be a single shell argument. */
const splitShellArgs = (args: readonly string[]): string[] => args.flatMap((arg) => arg.split(/\s+/));

function evaluateFlags(host: HostFiles, args: readonly string[], hostPath = (path: string) => path): DiscoveryOutcome {
  const flags = readFlags(args);
  const servers = flags['etcd-servers'];
  if (servers === undefined) return absentOutcome;
  if (servers.startsWith('unix:')) return notEtcd('the API server uses kine or dqlite instead of etcd');
  const path = (flag: string) => (flags[flag] === undefined ? undefined : hostPath(flags[flag]));
  const pairs = listConfiguredPair(path('etcd-certfile'), path('etcd-keyfile'));
  const endpoints = parseClientEndpoints(servers, 'https');
  return evaluateSettings(host, {}, { endpoints, ca: path('etcd-cafile'), pairs });
}

const variableReference = /\$\(([A-Za-z_][\w.-]*)\)/g;

/**
 * Expands `$(NAME)` as the kubelet does. Only the kubelet knows a variable such as the pod's IP address, so its value
 * is read from the running etcd. A reference stays as it is if there is none.
 */
function expandPodVariables(host: HostFiles, flags: EtcdSettings, environment: EtcdSettings) {
  const expand = (values: EtcdSettings, variables: EtcdSettings): EtcdSettings =>
    Object.fromEntries(
      Object.entries(values).map(([name, value]) => [
        name,
        value.replace(variableReference, (whole, variable: string) => getOwn(variables, variable) ?? whole),
      ]),
    );
  const ownEnvironment = expand(environment, environment);
  const ownFlags = expand(flags, ownEnvironment);
  const templates = Object.entries({ ...readEtcdVariables(ownEnvironment), ...ownFlags }).filter(
    ([, value]) => value.search(variableReference) >= 0,
  );
  const candidates = (templates.length === 0 ? [] : listTrustedServers(host)).map(({ sources }) => {
    const running = { ...sources?.environment, ...sources?.flags };
    return templates.flatMap(([name, template]) => matchTemplate(template, running[name] ?? ''));
  });
  // A host can run several etcd processes.
  const variables = Object.fromEntries(candidates.toSorted((a, b) => b.length - a.length)[0] ?? []);
  return { flags: expand(ownFlags, variables), environment: expand(ownEnvironment, variables) };
}

/** Returns the variables that turn the template into the value, or none if it does not fit. */
function matchTemplate(template: string, value: string): [string, string][] {
  // The parts alternate between literal text and a variable's name.
  const [prefix = '', ...parts] = template.split(variableReference);
  if (!value.startsWith(prefix)) return [];
  const variables: [string, string][] = [];
  let rest = value.slice(prefix.length);
  for (let index = 0; index < parts.length; index += 2) {
    const [name = '', literal = ''] = parts.slice(index);
    const isLast = index + 2 >= parts.length;
    const end = isLast ? rest.length - literal.length : rest.indexOf(literal, 1);
    if (end < 1 || !rest.startsWith(literal, end)) return [];
    variables.push([name, rest.slice(0, end)]);
    rest = rest.slice(end + literal.length);
  }
  return variables;
}
