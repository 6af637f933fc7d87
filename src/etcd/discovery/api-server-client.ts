import type { DistributionId } from '../../model/commands/distributions.ts';
import { getDistributionProfile } from '../../model/commands/distributions.ts';
import { getUrlPort } from '../../util/address.ts';
import type { DiscoveredEtcd } from './candidate.ts';
import { toClientPair } from './client-pairs.ts';
import { readRancherSettings } from './distributions/rancher.ts';
import { type ApiServerClient, apiserverManifests, readApiServerClient } from './distributions/static-pods.ts';
import { type HostFiles, openHost } from './host-files.ts';

/** Returns the readable certificate, including the host root, with which this host's API server connects to `etcd`. */
export function findApiServerCertificate(
  hostRoot: string,
  distribution: DistributionId | undefined,
  etcd: Pick<DiscoveredEtcd, 'endpoints'>,
): string | undefined {
  const host = openHost(hostRoot);
  const cert = findApiServerClient(host, distribution, etcd.endpoints)?.cert;
  return cert && host.checkAccess(cert) === 'readable' ? host.path(cert) : undefined;
}

/** How this host's API server connects to the etcd at `endpoints`. */
export function findApiServerClient(
  host: HostFiles,
  distribution: DistributionId | undefined,
  endpoints: readonly string[],
): ApiServerClient | undefined {
  const clients = listClients(host, distribution);
  // A host can run other clusters, such as one for events, on other ports.
  const ports = listPorts(endpoints);
  const isStacked = getDistributionProfile(distribution).startingUnit !== undefined;
  return clients.find((client) => isStacked || listPorts(client.endpoints).some((port) => ports.includes(port)));
}

function listClients(host: HostFiles, distribution: DistributionId | undefined): readonly ApiServerClient[] {
  const readManifests = (paths: readonly string[]) => paths.flatMap((path) => readApiServerClient(host, path) ?? []);
  if (distribution !== 'k3s' && distribution !== 'rke2') return readManifests(apiserverManifests);
  const { settings } = readRancherSettings(host, distribution);
  if (settings['disable-apiserver'] === 'true') return [];
  const root = settings['data-dir'] || `/var/lib/rancher/${distribution}`;
  if (distribution === 'rke2') return readManifests([`${root}/agent/pod-manifests/kube-apiserver.yaml`]);
  // K3s embeds the API server, so there is no manifest. It uses the loopback address of its first IP family.
  const directory = `${root}/server/tls/etcd`;
  const endpoints = ['https://127.0.0.1:2379', 'https://[::1]:2379'];
  return [{ endpoints, ca: `${directory}/server-ca.crt`, ...toClientPair(`${directory}/client`) }];
}

const listPorts = (endpoints: readonly string[]): readonly number[] =>
  endpoints.flatMap((endpoint) => URL.parse(endpoint) ?? []).map(getUrlPort);
