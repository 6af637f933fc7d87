import { type Distribution, notEtcd, type Outcome, type Place, unread } from '../candidate.ts';
import { namedPair, pairAt } from '../client-pairs.ts';
import { readFlags } from '../command-line.ts';
import { type EtcdSettings, evaluateSettings } from '../evaluate-settings.ts';
import { type HostFiles, isThere } from '../host-files.ts';
import { trustedEtcd } from '../process-owner.ts';
import { readUnit } from '../systemd/read-unit.ts';
import { endpointsFromList } from '../urls.ts';
import { listOf, readYaml, textOf, textsOf, valueAt } from '../yaml-values.ts';

/** MicroShift starts etcd with built-in settings, so only its certificates can be found. */
export const microshift: Distribution = {
  id: 'microshift',
  look: (host) => {
    const pki = '/var/lib/microshift/certs/etcd-signer';
    const [server, peer] = [`${pki}/etcd-serving/peer`, `${pki}/etcd-peer/peer`];
    const client = `${pki}/apiserver-etcd-client/client`;
    return [probeEmbedded(host, { dataDir: '/var/lib/microshift/etcd', ca: `${pki}/ca.crt`, server, peer, client })];
  },
};

/** Talos runs etcd as a service, with the URLs on its command line and the certificates in a fixed directory. */
export const talos: Distribution = {
  id: 'talos',
  look: (host) => {
    const pki = '/system/secrets/etcd';
    const [server, peer, client] = [`${pki}/server`, `${pki}/peer`, `${pki}/admin`];
    const files = { dataDir: '/var/lib/etcd', ca: `${pki}/ca.crt`, server, peer, client };
    return [probeEmbedded(host, files, { directory: `${pki}/` })];
  },
};

/** `server`, `peer` and `client` are paths without the `.crt` or `.key` extension. */
type EmbeddedFiles = {
  readonly [file in 'dataDir' | 'ca' | 'server' | 'peer' | 'client']: string;
};

/**
 * Probes an etcd whose flags are built into its distribution. The defaults are overridden by the flags of a running
 * etcd that uses a path under `directory`, or by `flags` if none is running.
 */
function probeEmbedded(
  host: HostFiles,
  { dataDir, ca, server, peer, client }: EmbeddedFiles,
  { directory, flags = {} }: { readonly directory?: string; readonly flags?: EtcdSettings } = {},
): Place {
  const caRead = host.read(ca);
  if (caRead.state !== 'text') return { path: ca, outcome: unread(ca, caRead) };
  const running = directory === undefined ? undefined : trustedEtcd(host, directory);
  const settings = {
    'listen-client-urls': 'https://127.0.0.1:2379',
    'data-dir': dataDir,
    'cert-file': `${server}.crt`,
    'key-file': `${server}.key`,
    'peer-cert-file': `${peer}.crt`,
    'trusted-ca-file': ca,
    'peer-trusted-ca-file': ca,
    ...(running === undefined ? flags : readFlags(running.words)),
  };
  const outcome = evaluateSettings(host, settings, { pairs: [pairAt(client)] });
  return { path: running === undefined ? ca : `/proc/${running.pid}/cmdline`, outcome };
}

/** k0s starts etcd as a child process, with flags derived from k0s.yaml and certificates in the data directory. */
export const k0s: Distribution = { id: 'k0s', look: probeK0s };

function probeK0s(host: HostFiles): Place[] {
  const unit = readFlags(readUnit(host, 'k0scontroller.service')?.words ?? []);
  const config = unit.config ?? '/etc/k0s/k0s.yaml';
  const data = unit['data-dir'] ?? '/var/lib/k0s';
  const read = readYaml(host, config);
  const storage = read.state === 'value' ? valueAt(read.value, 'spec', 'storage') : undefined;
  if (textOf(valueAt(storage, 'type')) === 'kine')
    return [{ path: config, outcome: notEtcd('k0s uses kine instead of etcd') }];
  const external = valueAt(storage, 'etcd', 'externalCluster');
  if (external !== undefined && external !== null) {
    const distribution = 'k0s with external etcd';
    return [{ path: config, outcome: evaluateExternal(host, external), distribution, isApart: true }];
  }
  const ca = `${data}/pki/etcd/ca.crt`;
  if (host.read(ca).state === 'absent' && isThere(host, `${data}/bin`) && read.state !== 'value')
    return [{ path: ca, outcome: notEtcd('this k0s node does not run etcd: run etcdoc on a controller') }];
  const [server, peer] = [`${data}/pki/etcd/server`, `${data}/pki/etcd/peer`];
  const files = { dataDir: `${data}/etcd`, ca, server, peer, client: `${data}/pki/apiserver-etcd-client` };
  const flags = textsOf(valueAt(storage, 'etcd', 'extraArgs'));
  return [probeEmbedded(host, files, { directory: `${data}/`, flags })];
}

function evaluateExternal(host: HostFiles, external: unknown): Outcome {
  const pairs = namedPair(textOf(valueAt(external, 'clientCertFile')), textOf(valueAt(external, 'clientKeyFile')));
  const ca = textOf(valueAt(external, 'caFile'));
  const urls = listOf(valueAt(external, 'endpoints')).flatMap((url) => textOf(url) ?? []);
  const endpoints = endpointsFromList(urls.join(','), ca !== undefined);
  return evaluateSettings(host, {}, { endpoints, ca, pairs });
}
