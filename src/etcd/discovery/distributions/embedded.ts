import { type ForcedStart, isTrueSetting } from '../../../model/sample/next-start.ts';
import { getNested } from '../../../util/json.ts';
import {
  type DiscoveryOutcome,
  type DistributionProbe,
  notEtcd,
  type ProbedLocation,
  toConfigFailure,
  toFailedOutcome,
  withConfigFailure,
} from '../candidate.ts';
import { listConfiguredPair, toClientPair } from '../client-pairs.ts';
import { readFlags } from '../command-line.ts';
import { type EtcdSettings, evaluateSettings, toMissingConfig } from '../evaluate-settings.ts';
import { existsOnHost, type HostFiles } from '../host-files.ts';
import { findTrustedEtcd } from '../process-owner.ts';
import { readUnit } from '../systemd/read-unit.ts';
import { parseClientEndpoints } from '../urls.ts';
import { readHostYaml, toFlagValue, toFlagValues, toYamlList } from '../yaml-values.ts';

/** MicroShift starts etcd with built-in settings, so only its certificates can be found. */
export const microshift: DistributionProbe = {
  id: 'microshift',
  probe: (host) => {
    const pki = '/var/lib/microshift/certs/etcd-signer';
    const [server, peer] = [`${pki}/etcd-serving/peer`, `${pki}/etcd-peer/peer`];
    const client = `${pki}/apiserver-etcd-client/client`;
    return [probeEmbedded(host, { dataDir: '/var/lib/microshift/etcd', ca: `${pki}/ca.crt`, server, peer, client })];
  },
};

/** Talos runs etcd as a service, with the URLs on its command line and the certificates in a fixed directory. */
export const talos: DistributionProbe = {
  id: 'talos',
  probe: (host) => {
    const pki = '/system/secrets/etcd';
    const [server, peer, client] = [`${pki}/server`, `${pki}/peer`, `${pki}/admin`];
    const files = { dataDir: '/var/lib/etcd', ca: `${pki}/ca.crt`, server, peer, client };
    return [probeEmbedded(host, files, { directory: `${pki}/` })];
  },
};

/** `server`, `peer` and `client` are paths without the `.crt` or `.key` extension. */
type EmbeddedFiles = Readonly<Record<'dataDir' | 'ca' | 'server' | 'peer' | 'client', string>>;

/**
 * Probes an etcd whose flags are built into its distribution. The defaults are overridden by the flags of a running
 * etcd that uses a path under `directory`, or by `flags` if none is running.
 */
function probeEmbedded(
  host: HostFiles,
  { dataDir, ca, server, peer, client }: EmbeddedFiles,
  { directory, flags = {} }: { readonly directory?: string; readonly flags?: EtcdSettings } = {},
): ProbedLocation {
  const caRead = host.read(ca);
  if (caRead.state !== 'text') return { path: ca, outcome: toFailedOutcome(ca, caRead) };
  const running = directory === undefined ? undefined : findTrustedEtcd(host, directory);
  const commandLine = running === undefined ? flags : readFlags(running.args);
  const settings = {
    'listen-client-urls': 'https://127.0.0.1:2379',
    'data-dir': dataDir,
    'cert-file': `${server}.crt`,
    'key-file': `${server}.key`,
    'peer-cert-file': `${peer}.crt`,
    'trusted-ca-file': ca,
    'peer-trusted-ca-file': ca,
    ...commandLine,
  };
  const outcome = evaluateSettings(host, settings, { pairs: [toClientPair(client)], sources: { flags: commandLine } });
  return { path: running === undefined ? ca : `/proc/${running.pid}/cmdline`, outcome };
}

/** k0s starts etcd as a child process, with flags derived from k0s.yaml and certificates in the data directory. */
export const k0s: DistributionProbe = { id: 'k0s', probe: probeK0s };

export function findK0sForcedStart(host: HostFiles): ForcedStart | undefined {
  const { config, extraArgs } = readK0sConfig(host);
  if (!isTrueSetting(extraArgs['force-new-cluster'])) return undefined;
  return { kind: 'config-key', file: config, option: 'extraArgs' };
}

export function readK0sConfig(host: HostFiles) {
  const { c, ...flags } = readFlags(readUnit(host, 'k0scontroller.service')?.args ?? []);
  const unitFlags: EtcdSettings = { ...(c && { config: c }), ...flags };
  const config = unitFlags.config ?? '/etc/k0s/k0s.yaml';
  const read = readHostYaml(host, config);
  const document = read.state === 'value' ? read.value : undefined;
  return {
    unitFlags,
    config,
    read,
    extraArgs: toFlagValues(getNested(document, 'spec', 'storage', 'etcd', 'extraArgs')),
  };
}

function probeK0s(host: HostFiles): ProbedLocation[] {
  const { unitFlags, config, read } = readK0sConfig(host);
  const data = unitFlags['data-dir'] ?? '/var/lib/k0s';
  if (read.state === 'value') return [probeK0sStorage(host, config, data, read.value)];
  const location = probeK0sStorage(host, config, data, undefined);
  if (read.state === 'absent' && unitFlags.config === undefined) return [location];
  const outcome = read.state === 'absent' ? toMissingConfig(config) : toConfigFailure(config, read);
  return withConfigFailure(location, { path: config, outcome });
}

function probeK0sStorage(host: HostFiles, config: string, data: string, document: unknown): ProbedLocation {
  const storage = getNested(document, 'spec', 'storage');
  if (toFlagValue(getNested(storage, 'type')) === 'kine')
    return { path: config, outcome: notEtcd('k0s uses kine instead of etcd') };
  const external = getNested(storage, 'etcd', 'externalCluster');
  if (external !== undefined && external !== null) {
    const distribution = 'k0s with external etcd';
    return { path: config, outcome: evaluateExternal(host, external), distribution, isExternal: true };
  }
  const ca = `${data}/pki/etcd/ca.crt`;
  if (host.read(ca).state === 'absent' && existsOnHost(host, `${data}/bin`) && document === undefined)
    return {
      path: ca,
      outcome: { ...notEtcd('this k0s node does not run etcd: run etcdoc on a controller'), couldBeWiped: true },
    };
  const [server, peer] = [`${data}/pki/etcd/server`, `${data}/pki/etcd/peer`];
  const files = { dataDir: `${data}/etcd`, ca, server, peer, client: `${data}/pki/apiserver-etcd-client` };
  const flags = toFlagValues(getNested(storage, 'etcd', 'extraArgs'));
  return probeEmbedded(host, files, { directory: `${data}/`, flags });
}

function evaluateExternal(host: HostFiles, external: unknown): DiscoveryOutcome {
  const { clientCertFile, clientKeyFile, caFile: ca } = toFlagValues(external);
  const pairs = listConfiguredPair(clientCertFile, clientKeyFile);
  const urls = toYamlList(getNested(external, 'endpoints')).flatMap((url) => toFlagValue(url) ?? []);
  const endpoints = parseClientEndpoints(urls.join(','), ca === undefined ? 'http' : 'https');
  return evaluateSettings(host, {}, { endpoints, ca, pairs });
}
