import { getUrlPort, isLoopback, stripBrackets } from '../../util/address.ts';
import type { HostFiles } from './host-files.ts';
import type { TcpAddress } from './tcp-table.ts';
import { splitUrls } from './urls.ts';

/** An etcd server as configured, running or not. Paths already include the host root. */
export type EtcdServer = {
  /** Both lists hold client URLs, as configured. */
  readonly listenUrls: readonly URL[];
  readonly advertiseUrls: readonly URL[];
  /** Whether the server shares our network namespace. */
  readonly sameNetwork: boolean;
  readonly dataDir?: string | undefined;
  /** Set only if the WAL is outside the data directory. */
  readonly walDir?: string | undefined;
  readonly logFiles: readonly string[];
  /** All settings by flag name, without the host root. They can include credentials, so never print them whole. */
  readonly settings: Readonly<Record<string, string>>;
  readonly sources?: SettingsBySource | undefined;
  /** Set only if the settings come from a manifest. */
  readonly image?: string | undefined;
  /** Set only if the settings come from a process. */
  readonly pid?: number | undefined;
};

/** The settings by how etcd receives them, each keyed by flag name. A source is missing if it is unused or unread. */
export type SettingsBySource = {
  readonly [source in 'flags' | 'environment' | 'configFile']?: Readonly<Record<string, string>> | undefined;
} & { readonly config?: ConfigFileDetails | undefined };

/** `configFile` omits the keys that have an empty string or no value at all. Some releases reject those. */
type ConfigFileDetails = {
  readonly path: string;
  readonly emptyKeys: readonly string[];
  readonly nullKeys: readonly string[];
};

type ServerOptions = {
  readonly image?: string | undefined;
  readonly sources?: SettingsBySource | undefined;
  readonly endpoints?: readonly string[] | undefined;
  readonly sameNetwork?: boolean | undefined;
};

/** Returns undefined for empty settings, which mean that only a client's configuration was found. */
export function toEtcdServer(
  host: HostFiles,
  settings: Readonly<Record<string, string>>,
  { endpoints, sameNetwork = true, sources, image }: ServerOptions,
): EtcdServer | undefined {
  if (Object.keys(settings).length === 0) return undefined;
  const { 'data-dir': dataDir, 'wal-dir': walDir } = settings;
  const outputs = (settings['log-outputs'] ?? settings['log-output'] ?? '').split(',');
  return {
    listenUrls: splitUrls(settings['listen-client-urls'] ?? endpoints?.join(',') ?? 'http://localhost:2379'),
    advertiseUrls: splitUrls(settings['advertise-client-urls']),
    sameNetwork,
    settings,
    sources,
    image,
    ...(dataDir?.startsWith('/') && { dataDir: host.path(dataDir) }),
    ...(walDir?.startsWith('/') && { walDir: host.path(walDir) }),
    logFiles: outputs.filter((path) => path.startsWith('/')).map(host.path),
  };
}

/** Returns how the listen URLs match an address of this machine, or undefined if they do not. */
export function matchListenAddress(
  server: EtcdServer,
  { address, port }: TcpAddress,
): 'exact' | 'wildcard' | undefined {
  if (!server.sameNetwork) return undefined;
  const hosts = server.listenUrls.filter((url) => getUrlPort(url) === port).map((url) => stripBrackets(url.hostname));
  if (hosts.some((host) => host === address || (host === 'localhost' && isLoopback(address)))) return 'exact';
  return hosts.some((host) => host === '0.0.0.0' || host === '::') ? 'wildcard' : undefined;
}

export const isAdvertised = ({ advertiseUrls }: EtcdServer, endpoint: URL): boolean =>
  advertiseUrls.some(
    (url) =>
      !isLoopback(url.hostname) &&
      url.hostname.toLowerCase() === endpoint.hostname.toLowerCase() &&
      getUrlPort(url) === getUrlPort(endpoint),
  );
