import { isAbsolute, join } from 'node:path';
import { type DistributionId, distributionProfiles } from '../../../model/commands/distributions.ts';
import {
  absentOutcome,
  type DiscoveryOutcome,
  type DistributionProbe,
  dropAbsent,
  markConfigured,
  notEtcd,
  type ProbedLocation,
  probeFile,
  toFailedOutcome,
} from '../candidate.ts';
import { type ClientPair, listConfiguredPair, toClientPair } from '../client-pairs.ts';
import { parseShellVariables, readFlags, splitCommandLine } from '../command-line.ts';
import { type ContainerRun, parseContainerRun } from '../containers.ts';
import {
  evaluateRead,
  evaluateSettings,
  listReadableCerts,
  readEtcdConfigFile,
  resolveEtcdSettings,
  toMissingOutcome,
} from '../evaluate-settings.ts';
import { existsOnHost, type HostFiles } from '../host-files.ts';
import { readUnit, type SystemdUnit } from '../systemd/read-unit.ts';
import { parseClientEndpoints } from '../urls.ts';

/** kubespray: one environment file for both etcd and etcdctl. */
export const kubespray = createEnvFileProbe('kubespray', ['/etc/etcd.env']);

/** kubespray's second cluster, for Kubernetes events. */
export const kubesprayEvents = createEnvFileProbe('kubespray-events', ['/etc/etcd-events.env']);

/** etcdadm, which EKS Anywhere uses for separate etcd machines: one file for etcdctl, another for etcd. */
export const etcdadm = createEnvFileProbe('etcdadm', ['/etc/etcd/etcdctl.env', '/etc/etcd/etcd.env']);

export const debian = createEnvFileProbe('debian', ['/etc/default/etcd']);
export const redHat = createEnvFileProbe('red-hat', ['/etc/etcd/etcd.conf']);

/** The first file decides whether the distribution is installed. The others add variables. */
function createEnvFileProbe(id: DistributionId, [path, ...others]: readonly [string, ...string[]]): DistributionProbe {
  const probe = (host: HostFiles) => [
    probeFile(host, path, (first) => {
      const texts = [...others.flatMap((file) => host.text(file) ?? []), first];
      return evaluateEnvironment(host, Object.assign({}, ...texts.map(parseShellVariables)));
    }),
  ];
  return { id, probe };
}

/** Uses etcd's `ETCD_*` variables, and etcdctl's `ETCDCTL_*` variables if there are any. */
function evaluateEnvironment(host: HostFiles, environment: Readonly<Record<string, string>>): DiscoveryOutcome {
  const ca = environment.ETCDCTL_CACERT ?? environment.ETCDCTL_CA_FILE;
  const endpoints = parseClientEndpoints(environment.ETCDCTL_ENDPOINTS, ca === undefined ? 'http' : 'https');
  return evaluateRead(host, resolveEtcdSettings(host, {}, environment), {
    endpoints: endpoints.length > 0 ? endpoints : undefined,
    ca,
    pairs: listConfiguredPair(environment.ETCDCTL_CERT, environment.ETCDCTL_KEY),
  });
}

/** OpenShift: the operator's environment file for etcdctl, which has paths inside the pod. */
export const openshift: DistributionProbe = {
  id: 'openshift',
  probe: (host) => [probeFile(host, openshiftEnvFile, (text) => evaluateOpenshift(host, text))],
};

const openshiftCertDir = '/etc/kubernetes/static-pod-resources/etcd-certs';
const openshiftEnvFile = `${openshiftCertDir}/configmaps/etcd-scripts/etcd.env`;
const openshiftManifest = '/etc/kubernetes/manifests/etcd-pod.yaml';

function evaluateOpenshift(host: HostFiles, text: string): DiscoveryOutcome {
  const variables = parseShellVariables(text);
  const onHost = Object.entries(variables).map(([name, value]) => [
    name,
    value.replace(/^\/etc\/kubernetes\/static-pod-certs(?=\/)/, openshiftCertDir),
  ]);
  const environment = Object.fromEntries(onHost) as Record<string, string>;
  const outcome = evaluateEnvironment(host, environment);
  if (outcome.state !== 'parsed') return outcome;
  const port = readMetricsPort(host);
  // etcd uses the same certificate as server, as peer and as client.
  const { ETCDCTL_CACERT: ca, ETCDCTL_CERT: cert } = environment;
  const found = {
    ...outcome.found,
    dataDir: host.path('/var/lib/etcd'),
    metricsUrls:
      port === undefined
        ? []
        : outcome.found.endpoints.map((url) => `https://${new URL(url).hostname}:${port}/metrics`),
    certificateFiles: listReadableCerts(host, [
      ['CA', ca],
      ['client certificate', cert],
    ]),
  };
  return { ...outcome, found };
}

/** Reads only the port from --listen-metrics-urls, because the address is a wildcard. */
const readMetricsPort = (host: HostFiles): string | undefined =>
  /--listen-metrics-urls=https:\/\/\S+?:(\d+)/.exec(host.text(openshiftManifest) ?? '')?.[1];

/** etcd.service: its command line, environment and environment files, even if it runs a container. */
export const systemd: DistributionProbe = {
  id: 'systemd',
  probe: (host) => {
    const unit = readUnit(host, 'etcd.service');
    if (unit === undefined) return [{ path: '/etc/systemd/system/etcd.service', outcome: absentOutcome }];
    return [probeUnit(host, unit)];
  },
};

export function probeUnit(host: HostFiles, unit: SystemdUnit): ProbedLocation {
  const container = parseContainerRun(host, unit.args, unit.environment);
  const path = [...unit.environmentFiles, ...(container?.environmentFiles ?? [])].findLast((file) =>
    existsOnHost(host, file),
  );
  return { path: path ?? unit.path, outcome: evaluateUnit(host, unit, container) };
}

function evaluateUnit(host: HostFiles, unit: SystemdUnit, container: ContainerRun | undefined): DiscoveryOutcome {
  const containerFiles = container?.environmentFiles ?? [];
  const denied = unit.deniedFile ?? containerFiles.find((file) => host.checkAccess(file) === 'denied');
  if (denied !== undefined) return toFailedOutcome(denied, { state: 'denied' });
  const toAbsolute = (path: string) => (isAbsolute(path) ? path : join(unit.workingDir, path));
  const { args, environment } = container ?? unit;
  const read = resolveEtcdSettings(host, readFlags(args), environment, container?.toHostPath ?? toAbsolute);
  if (read.state === 'none') return read.outcome;
  const missing = unit.missingFile ?? containerFiles.find((file) => !existsOnHost(host, file));
  // The file with the real address is missing, so the default address would be a guess.
  if (missing !== undefined && !read.settings['listen-client-urls'])
    return markConfigured(toMissingOutcome(`the environment file ${missing}`));
  return evaluateSettings(host, container?.publishPorts(read.settings) ?? read.settings, { sources: read.sources });
}

export const configFile: DistributionProbe = {
  id: 'config-file',
  probe: (host) => {
    const names = ['etcd.conf.yml', 'etcd.conf.yaml', 'etcd.yml', 'etcd.yaml', 'conf.yml'];
    const paths = names.map((name) => `/etc/etcd/${name}`);
    return dropAbsent(paths.map((path) => ({ path, outcome: evaluateRead(host, readEtcdConfigFile(host, path)) })));
  },
};

/** Canonical Kubernetes: a file with the arguments of etcd, one per line. */
export const canonicalK8s = createSnapProbe({
  id: 'k8s-snap',
  argsDir: '/var/snap/k8s/common/args',
  data: '/var/snap/k8s/current',
  common: '/var/snap/k8s/common',
  dqliteMarker: '/var/snap/k8s/common/args/k8s-dqlite',
  pairs: [toClientPair('/etc/kubernetes/pki/apiserver-etcd-client')],
});

/** MicroK8s uses dqlite, unless it is old or configured for etcd. */
export const microk8s = createSnapProbe({
  id: 'microk8s',
  argsDir: '/var/snap/microk8s/current/args',
  data: '/var/snap/microk8s/current',
  common: '/var/snap/microk8s/common',
  dqliteMarker: '/var/snap/microk8s/current/var/kubernetes/backend',
  pairs: [],
});

type SnapDefinition = {
  readonly id: DistributionId;
  readonly argsDir: string;
  /** The values of SNAP_DATA and SNAP_COMMON. */
  readonly data: string;
  readonly common: string;
  /** A path that exists when dqlite is used. */
  readonly dqliteMarker: string;
  readonly pairs: readonly ClientPair[];
};

function createSnapProbe(snap: SnapDefinition): DistributionProbe {
  const { id, pairs } = snap;
  const path = `${snap.argsDir}/etcd`;
  const probe = (host: HostFiles) => {
    if (usesDqlite(host, snap))
      return [{ path, outcome: notEtcd(`${distributionProfiles[id].name} uses dqlite instead of etcd`) }];
    const readSettings = (text: string) => resolveEtcdSettings(host, parseArgsFile(text, snap));
    return [probeFile(host, path, (text) => evaluateRead(host, readSettings(text), { pairs }))];
  };
  return { id, probe };
}

/** The API server's arguments decide, because etcd's arguments file remains after a switch to dqlite. */
function usesDqlite(host: HostFiles, snap: SnapDefinition): boolean {
  const servers = parseArgsFile(host.text(`${snap.argsDir}/kube-apiserver`) ?? '', snap)['etcd-servers'];
  if (servers !== undefined) return servers.startsWith('unix:');
  return existsOnHost(host, snap.dqliteMarker) && !existsOnHost(host, `${snap.argsDir}/etcd`);
}

function parseArgsFile(text: string, { data, common }: SnapDefinition): Record<string, string> {
  const args = splitCommandLine(text.replace(/^\s*#.*$/gm, ''));
  const variables: Readonly<Record<string, string>> = { SNAP_DATA: data, SNAP_COMMON: common };
  const expanded = args.map((arg) =>
    arg.replace(/\$\{?(SNAP_DATA|SNAP_COMMON)\}?/g, (_, variable: string) => variables[variable] ?? ''),
  );
  return readFlags(expanded);
}
