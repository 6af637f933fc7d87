import type { DistributionId } from '../../../model/commands/distributions.ts';
import { type Distribution, type Outcome, placeAt } from '../candidate.ts';
import { namedPair } from '../client-pairs.ts';
import { readEnvironment } from '../command-line.ts';
import { certificateFiles, effectiveSettings, evaluateRead } from '../evaluate-settings.ts';
import type { HostFiles } from '../host-files.ts';
import { endpointsFromList } from '../urls.ts';

/** kubespray: one environment file for both etcd and etcdctl. */
export const kubespray = fromFiles('kubespray', ['/etc/etcd.env']);

/** kubespray's second cluster, for Kubernetes events. */
export const kubesprayEvents = fromFiles('kubespray-events', ['/etc/etcd-events.env']);

/** etcdadm, which EKS Anywhere uses for separate etcd machines: one file for etcdctl, another for etcd. */
export const etcdadm = fromFiles('etcdadm', ['/etc/etcd/etcdctl.env', '/etc/etcd/etcd.env']);

/** The environment file of the package of Debian, and that of Red Hat. */
export const debian = fromFiles('debian', ['/etc/default/etcd']);
export const redHat = fromFiles('red-hat', ['/etc/etcd/etcd.conf']);

/** The first file decides whether the distribution is here. The others add variables. */
function fromFiles(id: DistributionId, [path, ...others]: readonly [string, ...string[]]): Distribution {
  const look = (host: HostFiles) => [
    placeAt(host, path, (first) => {
      const texts = [...others.flatMap((file) => host.text(file) ?? []), first];
      return evaluateEnvironment(host, Object.assign({}, ...texts.map(readEnvironment)));
    }),
  ];
  return { id, look };
}

/** How to reach an etcd with these variables: `ETCD_*` for etcd, and `ETCDCTL_*` for etcdctl if there are any. */
function evaluateEnvironment(host: HostFiles, environment: Readonly<Record<string, string>>): Outcome {
  const {
    ETCDCTL_ENDPOINTS: list,
    ETCDCTL_CACERT,
    ETCDCTL_CA_FILE,
    ETCDCTL_CERT: cert,
    ETCDCTL_KEY: key,
  } = environment;
  const ca = ETCDCTL_CACERT ?? ETCDCTL_CA_FILE;
  const endpoints = endpointsFromList(list, ca !== undefined);
  return evaluateRead(host, effectiveSettings(host, {}, environment), {
    endpoints: endpoints.length > 0 ? endpoints : undefined,
    ca,
    pairs: namedPair(cert, key),
  });
}

/** OpenShift: the operator's environment file for etcdctl. Its paths are those inside the pod. */
export const openshift: Distribution = {
  id: 'openshift',
  look: (host) => [placeAt(host, script, (text) => evaluate(host, text))],
};

const resources = '/etc/kubernetes/static-pod-resources/etcd-certs';
const script = `${resources}/configmaps/etcd-scripts/etcd.env`;
const manifest = '/etc/kubernetes/manifests/etcd-pod.yaml';

function evaluate(host: HostFiles, text: string): Outcome {
  const variables = readEnvironment(text);
  const onHost = Object.entries(variables).map(([name, value]) => [
    name,
    value.replace(/^\/etc\/kubernetes\/static-pod-certs(?=\/)/, resources),
  ]);
  const environment = Object.fromEntries(onHost) as Record<string, string>;
  const outcome = evaluateEnvironment(host, environment);
  if (outcome.state !== 'parsed') return outcome;
  const port = metricsPort(host);
  // etcd uses the same certificate as server, as peer and as client.
  const { ETCDCTL_CACERT: ca, ETCDCTL_CERT: cert } = environment;
  const found = {
    ...outcome.found,
    dataDir: host.path('/var/lib/etcd'),
    metricsUrls:
      port === undefined
        ? []
        : outcome.found.endpoints.map((url) => `https://${new URL(url).hostname}:${port}/metrics`),
    certificateFiles: certificateFiles(host, [
      ['CA', ca],
      ['client certificate', cert],
    ]),
  };
  return { ...outcome, found };
}

/** The port in --listen-metrics-urls. The address there means every address, so it is of no use. */
const metricsPort = (host: HostFiles): string | undefined =>
  /--listen-metrics-urls=https:\/\/\S+?:(\d+)/.exec(host.text(manifest) ?? '')?.[1];
