import { portOf } from '../../text/host.ts';
import { type CertificateFile, type Found, type Outcome, unread } from './candidate.ts';
import { type ClientPair, choosePair, pairsBeside } from './client-pairs.ts';
import { type EtcdServer, serverOf } from './etcd-server.ts';
import { type HostFiles, isThere } from './host-files.ts';
import { connectableUrl, reachableUrls, splitUrls } from './urls.ts';
import { readYaml, textsOf, valueAt } from './yaml-values.ts';

type EvaluateOptions = {
  /** Client certificates of this distribution. They are tried before those in the directory of etcd's own certificate. */
  readonly pairs?: readonly ClientPair[] | undefined;
  /** Endpoints and CA to use instead of those in etcd's settings. */
  readonly endpoints?: readonly string[] | undefined;
  readonly ca?: string | undefined;
  /** Whether etcd runs in our network namespace, so that we reach it by loopback (true). */
  readonly sameNetwork?: boolean | undefined;
};

/** How to reach an etcd with these settings from its host. Checks that the files for it exist and that we may read them. */
export function evaluateSettings(host: HostFiles, settings: EtcdSettings, options: EvaluateOptions = {}): Outcome {
  const server = serverOf(host, settings, options);
  return { ...reachedBy(host, settings, options, server), ...(server && { server }) };
}

function reachedBy(
  host: HostFiles,
  settings: EtcdSettings,
  options: EvaluateOptions,
  server: EtcdServer | undefined,
): Outcome {
  const endpoints = options.endpoints ?? clientUrls(settings, options.sameNetwork ?? true);
  if (endpoints.length === 0) return { state: 'unusable', reason: 'it has no usable client URL' };
  const secure = endpoints.some((url) => url.startsWith('https:'));
  const ca = options.ca ?? nonEmpty(settings['trusted-ca-file']);
  const refused = secure && ca !== undefined ? refuseFile(host, ca) : undefined;
  if (refused !== undefined) return refused;
  const pairs = [
    ...(options.pairs ?? []),
    ...pairsBeside(nonEmpty(settings['cert-file']), nonEmpty(settings['key-file'])),
  ];
  const choice = secure ? choosePair(host, pairs) : undefined;
  if (choice?.state === 'denied') return { state: 'denied', reason: `permission denied: ${choice.path}` };
  // etcd asks its clients for a certificate as soon as it has a CA for them.
  const wanted = secure && (settings['client-cert-auth'] === 'true' || ca !== undefined);
  if (choice?.state === 'none' && wanted) return { state: 'unusable', reason: choice.reason };
  const pair = choice?.state === 'pair' ? choice.pair : undefined;
  const { sameNetwork } = options;
  const metrics = [settings['listen-metrics-urls'], settings['listen-client-http-urls']];
  const fromHere = (path: string | undefined) => (path === undefined ? undefined : host.path(path));
  const named: readonly Named[] = [
    ['CA', secure ? ca : undefined],
    ['client certificate', pair?.cert],
    ['server certificate', settings['cert-file']],
    ['peer CA', settings['peer-trusted-ca-file']],
    ['peer certificate', settings['peer-cert-file']],
  ];
  return {
    state: 'parsed',
    found: {
      endpoints,
      ...configuredPeers(settings),
      metricsUrls: metrics.flatMap((urls) => reachableUrls(urls, sameNetwork).map((url) => `${url}/metrics`)),
      tls: secure ? { ca: fromHere(ca), cert: fromHere(pair?.cert), key: fromHere(pair?.key) } : {},
      ...(server?.dataDir !== undefined && { dataDir: server.dataDir }),
      ...(server?.walDir !== undefined && { walDir: server.walDir }),
      certificateFiles: certificateFiles(host, named),
      ...unreadFiles(host, [...named, ['client pair', choice?.state === 'pair' ? choice.denied : undefined]]),
    },
  };
}

/** The same for settings from a file that could perhaps not be read. */
export function evaluateRead(host: HostFiles, read: SettingsRead, options?: EvaluateOptions): Outcome {
  return read.state === 'none' ? read.outcome : evaluateSettings(host, read.settings, options);
}

type Named = readonly [what: string, path: string | undefined];

/** The files among these that we can read, each once. */
export function certificateFiles(host: HostFiles, files: readonly Named[]): CertificateFile[] {
  return filesWhere(host, files, (path) => host.check(path) === 'readable');
}

/** The files among these that we cannot read; without the property when there are none. */
function unreadFiles(host: HostFiles, files: readonly Named[]): Pick<Found, 'unreadFiles'> {
  const unread = filesWhere(host, files, (path) => host.check(path) !== 'readable');
  return unread.length === 0 ? {} : { unreadFiles: unread };
}

function filesWhere(host: HostFiles, files: readonly Named[], matches: (path: string) => boolean): CertificateFile[] {
  const byPath = new Map<string, CertificateFile>();
  for (const [what, file] of files) {
    const path = nonEmpty(file);
    if (path === undefined || !matches(path) || byPath.has(host.path(path))) continue;
    byPath.set(host.path(path), { what, path: host.path(path) });
  }
  return [...byPath.values()];
}

/** The outcome when this file cannot be used; undefined when it can. */
function refuseFile(host: HostFiles, path: string): Outcome | undefined {
  const read = host.read(path);
  if (read.state === 'text') return undefined;
  return read.state === 'absent' ? notThere(path) : unread(path, read);
}

/** The outcome for a file that the description of an etcd names, and that does not exist. */
export const notThere = (what: string): Outcome => ({
  state: 'unusable',
  reason: `${what} is configured but does not exist`,
});

function clientUrls(settings: EtcdSettings, sameNetwork: boolean): string[] {
  const listen = reachableUrls(settings['listen-client-urls'] ?? 'http://localhost:2379', sameNetwork);
  if (listen.length > 0) return listen;
  return [...new Set(splitUrls(settings['advertise-client-urls']).map(connectableUrl))];
}

function configuredPeers(settings: EtcdSettings): Pick<Found, 'peers'> {
  const [clientUrl] = splitUrls(settings['advertise-client-urls']);
  const entries = (settings['initial-cluster'] ?? '').split(',').flatMap((entry) => {
    const [name = '', url] = entry.split('=');
    return splitUrls(url).map((peerUrl) => ({ isLocal: name.trim() === settings.name, peerUrl }));
  });
  const local = entries.find(({ isLocal }) => isLocal);
  const hosts = new Set(entries.filter(({ isLocal }) => !isLocal).map(({ peerUrl }) => peerUrl.hostname));
  if (clientUrl === undefined || local === undefined || hosts.size === 0) return {};
  const endpoints = [...hosts].map((host) => `${clientUrl.protocol}//${host}:${portOf(clientUrl)}`);
  return { peers: { endpoints, localPeerUrl: local.peerUrl.origin } };
}

function nonEmpty(text: string | undefined): string | undefined {
  return text === '' ? undefined : text;
}

/** The settings of an etcd, by the names of its flags. */
export type EtcdSettings = Readonly<Record<string, string>>;

export type SettingsRead =
  | { readonly state: 'settings'; readonly settings: EtcdSettings }
  | { readonly state: 'none'; readonly outcome: Outcome };

/** The settings from flags and environment. If these name a config file, etcd uses that file and nothing else. */
export function effectiveSettings(
  host: HostFiles,
  flags: EtcdSettings,
  environment: Readonly<Record<string, string>> = {},
  hostPath: (path: string) => string = (path) => path,
): SettingsRead {
  const file = nonEmpty(flags['config-file'] ?? environment.ETCD_CONFIG_FILE);
  if (file !== undefined && !isThere(host, hostPath(file)))
    return { state: 'none', outcome: notThere(`the config file ${hostPath(file)}`) };
  const read: SettingsRead =
    file === undefined
      ? { state: 'settings', settings: { ...fromEnvironment(environment), ...flags } }
      : readEtcdConfigFile(host, hostPath(file));
  if (read.state === 'none') return read;
  const { name = 'default' } = read.settings;
  return { state: 'settings', settings: withPaths({ 'data-dir': `${name}.etcd`, ...read.settings }, hostPath) };
}

/** The settings of an etcd config file, which is YAML with the names of the flags as keys. */
export function readEtcdConfigFile(host: HostFiles, path: string): SettingsRead {
  const read = readYaml(host, path);
  if (read.state !== 'value') return { state: 'none', outcome: unread(path, read) };
  const client = textsOf(valueAt(read.value, 'client-transport-security'));
  const peer = textsOf(valueAt(read.value, 'peer-transport-security'));
  const peerFlags = Object.fromEntries(Object.entries(peer).map(([key, value]) => [`peer-${key}`, value]));
  const settings = { ...textsOf(read.value), ...client, ...peerFlags };
  return { state: 'settings', settings };
}

/** `ETCD_LISTEN_CLIENT_URLS` as `listen-client-urls`. */
function fromEnvironment(environment: Readonly<Record<string, string>>): EtcdSettings {
  const named = Object.entries(environment).filter(([name]) => name.startsWith('ETCD_'));
  return Object.fromEntries(named.map(([name, value]) => [name.slice(5).toLowerCase().replaceAll('_', '-'), value]));
}

function withPaths(settings: EtcdSettings, hostPath: (path: string) => string): EtcdSettings {
  const isPath = (name: string) => /-file$|^(data|wal)-dir$/.test(name);
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [name, isPath(name) && value !== '' ? hostPath(value) : value]),
  );
}
