import { isTrueSetting } from '../../model/sample/next-start.ts';
import { getUrlPort, isLoopback } from '../../util/address.ts';
import { isRecord } from '../../util/json.ts';
import {
  type CertificateFile,
  type DiscoveredEtcd,
  type DiscoveryOutcome,
  markConfigured,
  toConfigFailure,
  toFailedOutcome,
} from './candidate.ts';
import { type ClientPair, listSiblingPairs, pickClientPair } from './client-pairs.ts';
import { type EtcdServer, type SettingsBySource, toEtcdServer } from './etcd-server.ts';
import { existsOnHost, type HostFiles } from './host-files.ts';
import { pickReachableUrls, splitUrls, toConnectableUrl } from './urls.ts';
import { readHostYaml, toFlagValues } from './yaml-values.ts';

/** etcd's settings, keyed by flag name. */
export type EtcdSettings = Readonly<Record<string, string>>;

export type SettingsRead =
  | { readonly state: 'settings'; readonly settings: EtcdSettings; readonly sources: SettingsBySource }
  | { readonly state: 'none'; readonly outcome: DiscoveryOutcome };

type EvaluateOptions = {
  readonly image?: string | undefined;
  readonly sources?: SettingsBySource | undefined;
  /** The distribution's client certificates, which are tried before those next to the server certificate. */
  readonly pairs?: readonly ClientPair[] | undefined;
  /** Endpoints and CA to use instead of those in etcd's settings. */
  readonly endpoints?: readonly string[] | undefined;
  readonly ca?: string | undefined;
  /** Whether etcd shares our network namespace, so that loopback reaches it. Defaults to true. */
  readonly sameNetwork?: boolean | undefined;
};

/** Derives connection details from etcd's settings, and checks that the TLS files exist and are readable. */
export function evaluateSettings(
  host: HostFiles,
  settings: EtcdSettings,
  options: EvaluateOptions = {},
): DiscoveryOutcome {
  const server = toEtcdServer(host, settings, options);
  return { ...resolveConnection(host, settings, options, server), ...(server && { server }) };
}

function resolveConnection(
  host: HostFiles,
  settings: EtcdSettings,
  options: EvaluateOptions,
  server: EtcdServer | undefined,
): DiscoveryOutcome {
  const endpoints = options.endpoints ?? pickClientUrls(settings, options.sameNetwork ?? true);
  if (endpoints.length === 0) return { state: 'unusable', reason: 'it has no usable client URL' };
  const connect = ({ usesTls }: { readonly usesTls: boolean }) =>
    resolveTls(host, settings, { ...options, endpoints }, server, usesTls);
  if (endpoints.some((url) => url.startsWith('https:'))) return connect({ usesTls: true });
  // The other members can need TLS although the local endpoint does not. Without the files, that endpoint still works.
  const secure = settings['cert-file'] || isTrueSetting(settings['auto-tls']) ? connect({ usesTls: true }) : undefined;
  return secure?.state === 'parsed' ? secure : connect({ usesTls: false });
}

function resolveTls(
  host: HostFiles,
  settings: EtcdSettings,
  options: EvaluateOptions,
  server: EtcdServer | undefined,
  usesTls: boolean,
): DiscoveryOutcome {
  const ca = usesTls ? (options.ca ?? nonEmpty(settings['trusted-ca-file'])) : undefined;
  const caFailure = ca === undefined ? undefined : checkFile(host, ca);
  if (caFailure?.state === 'denied') return caFailure;
  const pairs = [
    ...(options.pairs ?? []),
    ...listSiblingPairs(nonEmpty(settings['cert-file']), nonEmpty(settings['key-file'])),
  ];
  const choice = usesTls ? pickClientPair(host, pairs) : undefined;
  if (choice?.state === 'denied') return caFailure ?? { state: 'denied', reason: `permission denied: ${choice.path}` };
  // etcd requires client certificates whenever it has a trusted CA.
  const needsClientCert = settings['client-cert-auth'] === 'true' || ca !== undefined;
  const lacksPair = choice?.state === 'none' && needsClientCert;
  const found = describeConnection(host, settings, { ...options, ca }, server, choice);
  const failure: DiscoveryOutcome | undefined =
    caFailure ?? (lacksPair ? { state: 'unusable', reason: choice.reason } : undefined);
  if (failure === undefined) return { state: 'parsed', found };
  return server && (caFailure || isServerPairDamaged(host, settings)) ? { ...failure, damaged: found } : failure;
}

const isServerPairDamaged = (host: HostFiles, { 'cert-file': cert, 'key-file': key }: EtcdSettings): boolean =>
  !cert || !key || !existsOnHost(host, key) || !host.text(cert)?.includes('-----END');

/** `choice` is undefined without TLS. */
function describeConnection(
  host: HostFiles,
  settings: EtcdSettings,
  { endpoints = [], ca, sameNetwork }: EvaluateOptions,
  server: EtcdServer | undefined,
  choice: ReturnType<typeof pickClientPair> | undefined,
): DiscoveredEtcd {
  const pair = choice?.state === 'pair' ? choice.pair : undefined;
  const metrics = [settings['listen-metrics-urls'], settings['listen-client-http-urls']];
  const resolvePath = (path: string | undefined) => (path === undefined ? undefined : host.path(path));
  const labeled: readonly LabeledPath[] = [
    ['CA', ca],
    ['client certificate', pair?.cert],
    ...listServerCertificates(settings),
  ];
  return {
    endpoints,
    ...parsePeers(settings),
    ...parseMember(settings),
    metricsUrls: metrics.flatMap((urls) => pickReachableUrls(urls, sameNetwork).map((url) => `${url}/metrics`)),
    tls: choice ? { ca: resolvePath(ca), cert: resolvePath(pair?.cert), key: resolvePath(pair?.key) } : {},
    // etcd ignores --auto-tls if it has a certificate.
    ...(choice && isTrueSetting(settings['auto-tls']) && !settings['cert-file'] && { isSelfSigned: true }),
    ...(server?.dataDir !== undefined && { dataDir: server.dataDir }),
    ...(server?.walDir !== undefined && { walDir: server.walDir }),
    certificateFiles: listReadableCerts(host, labeled),
    ...listUnreadableCerts(host, [...labeled, ['client pair', choice?.state === 'pair' ? choice.denied : undefined]]),
  };
}

export const listServerCertificates = (settings: EtcdSettings): readonly LabeledPath[] => [
  ['server certificate', settings['cert-file']],
  ['peer CA', settings['peer-trusted-ca-file']],
  ['peer certificate', settings['peer-cert-file']],
];

/** Like `evaluateSettings`, but passes on a failure to read the settings. */
export function evaluateRead(host: HostFiles, read: SettingsRead, options?: EvaluateOptions): DiscoveryOutcome {
  return read.state === 'none'
    ? read.outcome
    : evaluateSettings(host, read.settings, { ...options, sources: read.sources });
}

type LabeledPath = readonly [label: string, path: string | undefined];

export function listReadableCerts(host: HostFiles, files: readonly LabeledPath[]): CertificateFile[] {
  return filterFiles(host, files, (path) => host.checkAccess(path) === 'readable');
}

function listUnreadableCerts(host: HostFiles, files: readonly LabeledPath[]): Pick<DiscoveredEtcd, 'unreadFiles'> {
  const unreadable = filterFiles(host, files, (path) => host.checkAccess(path) !== 'readable');
  return unreadable.length === 0 ? {} : { unreadFiles: unreadable };
}

function filterFiles(
  host: HostFiles,
  files: readonly LabeledPath[],
  matches: (path: string) => boolean,
): CertificateFile[] {
  const byPath = new Map<string, CertificateFile>();
  for (const [label, file] of files) {
    const path = nonEmpty(file);
    if (path === undefined || byPath.has(host.path(path)) || !matches(path)) continue;
    byPath.set(host.path(path), { what: label, path: host.path(path) });
  }
  return [...byPath.values()];
}

/** Returns undefined if the file is usable. */
function checkFile(host: HostFiles, path: string): DiscoveryOutcome | undefined {
  const read = host.read(path);
  if (read.state === 'text') return undefined;
  return read.state === 'absent' ? toMissingOutcome(path) : toFailedOutcome(path, read);
}

export const toMissingOutcome = (label: string): DiscoveryOutcome => ({
  state: 'unusable',
  reason: `${label} is configured but does not exist`,
});

export const toMissingConfig = (path: string): DiscoveryOutcome =>
  markConfigured(toMissingOutcome(`the config file ${path}`));

function pickClientUrls(settings: EtcdSettings, sameNetwork: boolean): string[] {
  const listen = pickReachableUrls(settings['listen-client-urls'] ?? 'http://localhost:2379', sameNetwork);
  if (listen.length > 0) return listen;
  return [...new Set(splitUrls(settings['advertise-client-urls']).map(toConnectableUrl))];
}

function parsePeers(settings: EtcdSettings): Pick<DiscoveredEtcd, 'peers'> {
  const [clientUrl] = splitUrls(settings['advertise-client-urls']);
  const entries = (settings['initial-cluster'] ?? '').split(',').flatMap((entry) => {
    const [name = '', url] = entry.split('=');
    return splitUrls(url).map((peerUrl) => ({ name: name.trim(), isLocal: name.trim() === settings.name, peerUrl }));
  });
  const local = entries.find(({ isLocal }) => isLocal);
  const hosts = new Set(entries.filter(({ isLocal }) => !isLocal).map(({ peerUrl }) => peerUrl.hostname));
  if (clientUrl === undefined || local === undefined || hosts.size === 0) return {};
  const endpoints = [...hosts].map((host) => `${clientUrl.protocol}//${host}:${getUrlPort(clientUrl)}`);
  const members = entries.flatMap(({ name, isLocal, peerUrl }) => (isLocal ? [] : { name, peerUrl: peerUrl.origin }));
  return { peers: { endpoints, localPeerUrl: local.peerUrl.origin, members } };
}

/** After a join or restart, RKE2 and K3s leave out the `initial-` settings, so the listen URLs count too. */
export function parseMember(settings: EtcdSettings): Pick<DiscoveredEtcd, 'member'> {
  const { name = 'default' } = settings;
  if (name === 'default') return {};
  const listening = splitUrls(settings['listen-peer-urls']).filter(
    (url) => !isLoopback(new URL(toConnectableUrl(url)).hostname),
  );
  const [url] = [...splitUrls(settings['initial-advertise-peer-urls']), ...listening];
  return { member: { name, peerUrl: url?.origin ?? parsePeers(settings).peers?.localPeerUrl } };
}

const nonEmpty = (text: string | undefined): string | undefined => (text === '' ? undefined : text);

/** Merges flags and environment. If either names a config file, etcd uses only that file. */
export function resolveEtcdSettings(
  host: HostFiles,
  flags: EtcdSettings,
  environment?: Readonly<Record<string, string>>,
  toHostPath: (path: string) => string = (path) => path,
): SettingsRead {
  const file = nonEmpty(flags['config-file'] ?? environment?.ETCD_CONFIG_FILE);
  if (file !== undefined && !existsOnHost(host, toHostPath(file)))
    return { state: 'none', outcome: toMissingConfig(toHostPath(file)) };
  const variables = environment && readEtcdVariables(environment);
  const read: SettingsRead =
    file === undefined
      ? { state: 'settings', settings: { ...variables, ...flags }, sources: { environment: variables } }
      : readEtcdConfigFile(host, toHostPath(file));
  if (read.state === 'none') return { ...read, outcome: markConfigured(read.outcome) };
  const { name = 'default' } = read.settings;
  return {
    state: 'settings',
    settings: mapPaths({ 'data-dir': `${name}.etcd`, ...read.settings }, toHostPath),
    sources: { ...read.sources, flags },
  };
}

/** Reads an etcd config file, which is YAML keyed by flag name. */
export function readEtcdConfigFile(host: HostFiles, path: string): SettingsRead {
  const read = readHostYaml(host, path, checkConfigEntry);
  if (read.state !== 'value') return { state: 'none', outcome: toConfigFailure(path, read) };
  const entries = listConfigEntries(read.value).flatMap(([key, value]) => {
    const prefix = tlsSectionPrefixes.get(key);
    if (prefix === undefined) return tlsFlag.test(key) ? [] : [[key, value]];
    return listConfigEntries(value).flatMap(([name, item]) => (tlsFlag.test(name) ? [[prefix + name, item]] : []));
  });
  // An empty string selects the default.
  const settings = Object.entries(toFlagValues(Object.fromEntries(entries))).filter(([, value]) => value !== '');
  const configFile = Object.fromEntries(settings);
  const topLevel = Object.entries(isRecord(read.value) ? read.value : {});
  const listKeys = (blank: '' | null) => topLevel.flatMap(([key, value]) => (value === blank ? key : []));
  const config = { path, emptyKeys: listKeys(''), nullKeys: listKeys(null) };
  return { state: 'settings', settings: configFile, sources: { configFile, config } };
}

/** In a config file, etcd reads these flags only from its two TLS sections. */
const tlsFlag = /^(?:peer-)?(?:cert-file|key-file|trusted-ca-file|client-cert-auth|auto-tls)$/;
const tlsSectionPrefixes = new Map([
  ['client-transport-security', ''],
  ['peer-transport-security', 'peer-'],
]);

/** etcd converts the file to JSON with sorted keys. Go's JSON decoder then ignores case and skips nulls. */
const listConfigEntries = (mapping: unknown): (readonly [string, unknown])[] =>
  Object.entries(isRecord(mapping) ? mapping : {})
    .filter(([, value]) => value !== null)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => [key.toLowerCase(), value]);

/** etcd rejects these types. Ignoring them would select a default, which could belong to another etcd. */
function checkConfigEntry(name: string, value: unknown): string | undefined {
  const key = name.toLowerCase();
  if (value === null) return undefined;
  if (tlsSectionPrefixes.has(key) && !isRecord(value)) return `${key} must be a mapping`;
  const isLocation = /^(?:(?:data|wal)-dir|(?:listen|advertise)-client-urls)$/.test(key);
  return isLocation && typeof value !== 'string' ? `${key} must be a string` : undefined;
}

/** Maps `ETCD_LISTEN_CLIENT_URLS` to `listen-client-urls`. */
export function readEtcdVariables(environment: Readonly<Record<string, string>>): EtcdSettings {
  const variables = Object.entries(environment).filter(([name]) => name.startsWith('ETCD_'));
  return Object.fromEntries(
    variables.map(([name, value]) => [name.slice(5).toLowerCase().replaceAll('_', '-'), value]),
  );
}

function mapPaths(settings: EtcdSettings, toHostPath: (path: string) => string): EtcdSettings {
  const isPath = (name: string) => /-file$|^(data|wal)-dir$/.test(name);
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [name, isPath(name) && value !== '' ? toHostPath(value) : value]),
  );
}
