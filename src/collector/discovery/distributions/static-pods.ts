import type { DistributionId } from '../../../model/commands/distributions.ts';
import { absent, type Distribution, notEtcd, type Outcome, type Place, presentOf } from '../candidate.ts';
import { namedPair, pairAt } from '../client-pairs.ts';
import { readFlags } from '../command-line.ts';
import { effectiveSettings, evaluateRead, evaluateSettings } from '../evaluate-settings.ts';
import { type HostFiles, isThere } from '../host-files.ts';
import { ownerOf, withOwner } from '../process-owner.ts';
import { fileSystemOf, processesOf } from '../processes.ts';
import { evaluatePod } from '../static-pod.ts';
import { endpointsFromList, reachableUrls, splitUrls } from '../urls.ts';

const manifest = '/etc/kubernetes/manifests/etcd.yaml';

/** kubeadm: the command line in the manifest of a static pod. */
export const kubeadm: Distribution = {
  id: 'kubeadm',
  look: (host) => [{ path: manifest, outcome: evaluateManifest(host, manifest) }],
};

/** The same manifest, with certificates in a directory of minikube. */
export const minikube = withMarker('minikube', '/var/lib/minikube/certs');

/** The same manifest, in a container that acts as the node. */
export const kind = withMarker('kind', '/kind');

/** The same on Bottlerocket, with certificates and static pods in other directories. */
export const eksAnywhere = withMarker('eks-anywhere', '/var/lib/kubeadm/pki', '/etc/kubernetes/static-pods/etcd.yaml');

function withMarker(id: DistributionId, marker: string, path = manifest): Distribution {
  const look = (host: HostFiles) =>
    isThere(host, marker) ? [{ path, outcome: evaluateManifest(host, path) }] : [{ path: marker, outcome: absent }];
  return { id, look };
}

const server = { word: /(^|\/)etcd$/, otherwise: 'has no container that starts etcd' };

const evaluateManifest = (host: HostFiles, path: string): Outcome =>
  evaluatePod(host, path, server, ({ words, environment, hostPath }) =>
    evaluateRead(host, effectiveSettings(host, readFlags(words), environment, hostPath)),
  );

/** kOps: etcd-manager runs several clusters, each with its own ports. The main one comes first. */
export const kops: Distribution = { id: 'kops', look: lookForKops };

const directory = '/etc/kubernetes/manifests';
const pki = '/srv/kubernetes/kube-apiserver';

/** ★ The clusters of etcd-manager, with the client port of each when the manifest names none. */
const clusters = [
  { cluster: 'main', port: 4001 },
  { cluster: 'events', port: 4002 },
  { cluster: 'cilium', port: 4003 },
  { cluster: 'leases', port: 4004 },
] as const;

function lookForKops(host: HostFiles): Place[] {
  const files = host.list(directory).toSorted();
  const found = clusters.flatMap(({ cluster, port }): Place[] => {
    const file = files.find((name) => new RegExp(`^etcd-(manager-)?${cluster}\\b`).test(name));
    if (file === undefined) return [];
    const path = `${directory}/${file}`;
    return [{ distribution: `kOps (${cluster})`, path, outcome: evaluateManager(host, path, port) }];
  });
  return found.length > 0 ? found : [{ path: `${directory}/etcd-manager-main*`, outcome: absent }];
}

const manager = { word: /etcd-manager/, otherwise: 'has no container that starts etcd-manager' };

const evaluateManager = (host: HostFiles, path: string, port: number): Outcome =>
  evaluatePod(host, path, manager, ({ words, environment }) => {
    // The whole command may be one argument of a shell.
    const flags = readFlags(words.flatMap((word) => word.split(/\s+/)));
    // Only etcd-manager resolves the names in these URLs, but its etcd listens on every address.
    const ports = splitUrls(flags['client-urls']?.replaceAll('__name__', 'localhost')).map((url) => url.port);
    const settings = { 'listen-metrics-urls': reachableUrls(environment.ETCD_LISTEN_METRICS_URLS).join(',') };
    const endpoints = [`https://127.0.0.1:${ports[0] || port}`];
    return evaluateSettings(host, settings, {
      endpoints,
      ca: `${pki}/etcd-ca.crt`,
      pairs: [pairAt(`${pki}/etcd-client`)],
    });
  });

const name = 'kube-apiserver';

/** ★ Where distributions keep the manifest of the API server. */
const manifests = [
  '/etc/kubernetes/manifests/kube-apiserver.yaml',
  '/etc/kubernetes/manifests/kube-apiserver.manifest',
  '/etc/kubernetes/manifests/kube-apiserver-pod.yaml',
  '/var/lib/rancher/rke2/agent/pod-manifests/kube-apiserver.yaml',
] as const;

/** The API server is a client of etcd, so its flags say how to reach it, wherever etcd runs. */
export const apiserver: Distribution = {
  id: name,
  look: (host) => {
    const looked = manifests.map((path) => ({ path, outcome: evaluateClient(host, path) }));
    const running = processesOf(host, name).map((one) => ({
      path: `/proc/${one.pid}/cmdline`,
      outcome: withOwner(ownerOf(host, one), evaluateFlags(fileSystemOf(host, one), one.words)),
    }));
    return presentOf([...looked, ...running]);
  },
};

const evaluateClient = (host: HostFiles, path: string): Outcome =>
  evaluatePod(host, path, { word: /--etcd-servers/, otherwise: 'has no --etcd-servers' }, ({ words, hostPath }) => {
    // The whole command may be one argument of a shell.
    const flags = words.flatMap((word) => word.split(/\s+/));
    return evaluateFlags(host, flags, hostPath);
  });

function evaluateFlags(host: HostFiles, words: readonly string[], hostPath = (path: string) => path): Outcome {
  const flags = readFlags(words);
  const servers = flags['etcd-servers'];
  if (servers === undefined) return absent;
  if (servers.startsWith('unix:')) return notEtcd('the API server uses kine or dqlite instead of etcd');
  const path = (flag: string) => (flags[flag] === undefined ? undefined : hostPath(flags[flag]));
  const pairs = namedPair(path('etcd-certfile'), path('etcd-keyfile'));
  const endpoints = endpointsFromList(servers, true);
  return evaluateSettings(host, {}, { endpoints, ca: path('etcd-cafile'), pairs });
}
