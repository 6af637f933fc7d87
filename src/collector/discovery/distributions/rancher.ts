import { distributionProfiles } from '../../../model/commands/distributions.ts';
import {
  type DiscoveryOutcome,
  type DistributionProbe,
  notEtcd,
  type ProbedLocation,
  toFailedOutcome,
} from '../candidate.ts';
import { listConfiguredPair, toClientPair } from '../client-pairs.ts';
import { readFlags } from '../command-line.ts';
import { evaluateSettings, readEtcdConfigFile } from '../evaluate-settings.ts';
import { existsOnHost, type HostFiles } from '../host-files.ts';
import { readUnit } from '../systemd/read-unit.ts';
import { parseClientEndpoints } from '../urls.ts';
import { readHostYaml, toFlagValues } from '../yaml-values.ts';

/** RKE2: etcd in a static pod, described by the config file that RKE2 writes. */
export const rke2: DistributionProbe = { id: 'rke2', probe: (host) => probeRancher(host, 'rke2') };

/** K3s writes the same file, but uses etcd only if configured to. */
export const k3s: DistributionProbe = { id: 'k3s', probe: (host) => probeRancher(host, 'k3s') };

export type RancherProduct = 'rke2' | 'k3s';
type Settings = Readonly<Record<string, string>>;

function probeRancher(host: HostFiles, product: RancherProduct): ProbedLocation[] {
  const { name } = distributionProfiles[product];
  const { settings, denied } = readRancherSettings(host, product);
  const dataDir = settings['data-dir'] || `/var/lib/rancher/${product}`;
  const external = settings['datastore-endpoint'];
  if (external) {
    const outcome = evaluateDatastore(host, external, settings, name);
    const distribution = `${name} with external etcd`;
    return [{ path: `/etc/rancher/${product}/config.yaml`, outcome, distribution, isExternal: true }];
  }
  const path = `${dataDir}/server/db/etcd/config`;
  const outcome = evaluateEmbedded(host, path, dataDir, name);
  // An unreadable config file could name another data directory.
  if (outcome.state === 'absent' && denied !== undefined)
    return [{ path: denied, outcome: toFailedOutcome(denied, { state: 'denied' }) }];
  if (hasOnlyCertificates(host, dataDir)) return [probeCertificates(host, dataDir)];
  return [{ path, outcome }];
}

const getCertDir = (dataDir: string): string => `${dataDir}/server/tls/etcd`;
const listPairs = (dataDir: string) =>
  ['client', 'server-client'].map((name) => toClientPair(`${getCertDir(dataDir)}/${name}`));

/** True in a container that mounts only the certificate directory. A real server has other directories next to it. */
const hasOnlyCertificates = (host: HostFiles, dataDir: string): boolean =>
  host.list(`${dataDir}/server`).join() === 'tls' && existsOnHost(host, getCertDir(dataDir));

/** Both products always make etcd listen at these addresses. */
function probeCertificates(host: HostFiles, dataDir: string): ProbedLocation {
  const path = getCertDir(dataDir);
  const settings = { 'listen-metrics-urls': 'http://127.0.0.1:2381' };
  const options = { endpoints: ['https://127.0.0.1:2379'], ca: `${path}/server-ca.crt`, pairs: listPairs(dataDir) };
  return { path, outcome: evaluateSettings(host, settings, options) };
}

function evaluateEmbedded(host: HostFiles, path: string, dataDir: string, name: string): DiscoveryOutcome {
  const read = readEtcdConfigFile(host, path);
  if (read.state === 'settings') return evaluateSettings(host, read.settings, { pairs: listPairs(dataDir) });
  if (read.outcome.state !== 'absent') return read.outcome;
  if (existsOnHost(host, `${dataDir}/server/db/state.db`)) return notEtcd(`${name} uses SQLite instead of etcd`);
  if (existsOnHost(host, `${dataDir}/server`))
    return notEtcd(
      `this ${name} server has no ${path}: run etcdoc on a server that runs etcd, or mount that file into the container`,
    );
  if (existsOnHost(host, `${dataDir}/agent`)) return notEtcd(`this is a ${name} agent: run etcdoc on a server`);
  return read.outcome;
}

/** An external datastore: etcd, or another database through kine. */
function evaluateDatastore(host: HostFiles, endpoint: string, settings: Settings, name: string): DiscoveryOutcome {
  if (!/^https?:/.test(endpoint)) {
    const kind = /^(\w+):/.exec(endpoint)?.[1] ?? 'another database';
    return notEtcd(`${name} uses ${kind} through kine instead of etcd`);
  }
  const pairs = listConfiguredPair(settings['datastore-certfile'], settings['datastore-keyfile']);
  const endpoints = parseClientEndpoints(endpoint, true);
  return evaluateSettings(host, {}, { endpoints, ca: settings['datastore-cafile'], pairs });
}

/** Merges config.yaml, the sorted files of config.yaml.d, and the environment and flags of the systemd unit. */
export function readRancherSettings(host: HostFiles, product: RancherProduct) {
  const directory = `/etc/rancher/${product}`;
  const dropIns = host.list(`${directory}/config.yaml.d`).filter((file) => /\.ya?ml$/.test(file));
  const files = [`${directory}/config.yaml`, ...dropIns.toSorted().map((file) => `${directory}/config.yaml.d/${file}`)];
  let settings: Record<string, string> = {};
  let denied: string | undefined;
  for (const file of files) {
    const read = readHostYaml(host, file);
    if (read.state === 'value') settings = { ...settings, ...toFlagValues(read.value) };
    if (read.state === 'denied') denied ??= file;
  }
  const unit = readUnit(host, product === 'rke2' ? 'rke2-server.service' : 'k3s.service');
  const envDataDir = unit?.environment[`${product.toUpperCase()}_DATA_DIR`];
  const { d: shortFlag, ...flags } = readFlags(unit?.args ?? []);
  const dataDir = flags['data-dir'] ?? shortFlag ?? settings['data-dir'] ?? envDataDir;
  return {
    denied,
    settings: {
      ...settings,
      ...flags,
      ...(dataDir !== undefined && { 'data-dir': dataDir }),
    } as Settings,
  };
}
