import { relative, resolve } from 'node:path';
import { apiServerRole } from '../../etcd/discovery/certificate-roles.ts';
import type { Connection, KubernetesAccess, TlsFiles } from '../../etcd/transport/connection.ts';
import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import type { ConnectionSettings } from '../../model/commands/etcdctl.ts';
import { listEtcdctlPemWarnings } from '../../system/pem/pem-files.ts';
import { UsageError } from '../../text/errors.ts';
import { quoteShellArg } from '../../util/strings.ts';
import type { DiscoveryResult } from './discovery.ts';
import { asList, normalizeEndpoint } from './parsers.ts';
import { getFlagName, parseSetting, type RawConnection, type RawSetting } from './read-settings.ts';
import { checkReadable, checkTlsFiles, requireDirectory } from './readable-files.ts';
import { allSettings, type SettingDefinition } from './settings.ts';
import { parseUser, type UserSetting } from './user.ts';
import { getFlagKind, splitCommaList } from './user-input.ts';

/** A connection before the SRV lookup and the password prompt. */
export type ConnectionPlan = Omit<LocalConnection, 'user'> & {
  readonly user: UserSetting | undefined;
  /** The connection as needed by the etcdctl commands that remedies print. */
  readonly connection: ConnectionSettings;
  readonly hasExplicitDaemonPort: boolean;
  /** If set, the endpoints come from these SRV records. */
  readonly srv?: { readonly domain: RawSetting; readonly name?: string | undefined } | undefined;
};

const defaultEndpoint = 'http://127.0.0.1:2379';
/** Most installers serve metrics here without TLS. Used only if nothing is configured or discovered. */
const defaultMetricsUrl = 'http://127.0.0.1:2381/metrics';

const clusterKeys = ['endpoints', 'discoverySrv', 'discoverySrvName', 'noExpand', 'noNodes', 'hostRoot'] as const;
const credentialKeys = ['cacert', 'cert', 'key', 'insecureSkipTlsVerify', 'user'] as const;

/** Settings override discovery. Checks files but uses no network. `configFile` is the value of `--config`. */
export function planConnection(
  raw: RawConnection,
  discovered?: DiscoveryResult,
  configFile?: string,
  kubernetes?: KubernetesAccess,
): ConnectionPlan {
  checkTlsFiles(raw);
  const tls = resolveTls(raw, discovered);
  const endpoints = kubernetes?.isOnlySource ? [] : resolveEndpoints(raw, discovered);
  const srv = resolveSrv(raw);
  const owner = discovered?.found?.owner;
  return {
    endpoints,
    hasExplicitEndpoints: discovered === undefined && srv === undefined && !kubernetes?.isOnlySource,
    peers: raw.endpoints === undefined && srv === undefined ? discovered?.found?.peers : undefined,
    member: raw.endpoints === undefined && srv === undefined ? discovered?.found?.member : undefined,
    origin: discovered?.origin,
    discoveryWarning: discovered?.warning,
    fallbackReason: discovered?.fallbackReason,
    isEtcdAbsent: discovered?.isEtcdAbsent,
    untrustedUser: owner?.trusted === false ? owner.name : undefined,
    hostRoot: raw.hostRoot?.value,
    ...resolveDirectories(raw, discovered),
    distribution: discovered?.distribution,
    connection: {
      ...buildCommandSettings(raw, discovered, { endpoints, tls, configFile }),
      ...(listEtcdctlPemWarnings(tls).length > 0 && { needsTlsConversion: true }),
      ...(kubernetes?.isOnlySource && { needsNodeShell: true }),
    },
    srv,
    tls,
    certificateFiles: listCertificateFiles(tls, discovered),
    user: parseUser(raw.user, raw.password),
    dialTimeoutMs: parseSetting(raw, 'dialTimeout'),
    commandTimeoutMs: parseSetting(raw, 'commandTimeout'),
    metricsUrls: resolveMetricsUrls(raw, discovered),
    hasExplicitMetricsUrls: raw.metricsUrls !== undefined,
    daemons: resolveDaemons(raw),
    kubernetes,
    hasExplicitDaemonPort: raw.daemonPort !== undefined,
    expand: !parseSetting(raw, 'noExpand'),
    skipNodes: parseSetting(raw, 'noNodes'),
  };
}

/** Prefers configured endpoints, then discovered ones, then the default. An empty setting means metrics only. */
function resolveEndpoints(raw: RawConnection, discovered: DiscoveryResult | undefined): readonly string[] {
  if (raw.endpoints?.value === '') {
    if (raw.metricsUrls) return [];
    throw new UsageError(raw.endpoints.from, 'there is nothing to query', 'set an endpoint or metrics_urls');
  }
  const { cacert, cert, key } = raw;
  const secure = (cacert ?? cert ?? key) !== undefined || parseSetting(raw, 'insecureSkipTlsVerify');
  if (raw.endpoints) {
    const { value, from } = raw.endpoints;
    return asList((source) => (text) => normalizeEndpoint(text, secure, source))(from)(value);
  }
  if (discovered?.found !== undefined) return discovered.found.endpoints;
  return [secure ? defaultEndpoint.replace('http:', 'https:') : defaultEndpoint];
}

/** The certificate and key are either both configured or both discovered. */
function resolveTls(raw: RawConnection, discovered: DiscoveryResult | undefined): TlsFiles {
  const found = discovered?.found?.tls;
  const pair = (raw.cert ?? raw.key) ? undefined : found;
  const isSelfSigned = discovered?.found?.isSelfSigned && !raw.cacert && !raw.insecureSkipTlsVerify;
  return {
    ca: raw.cacert?.value ?? found?.ca,
    cert: raw.cert?.value ?? pair?.cert,
    key: raw.key?.value ?? pair?.key,
    caFrom: raw.cacert?.from,
    certFrom: raw.cert?.from,
    keyFrom: raw.key?.from,
    insecureSkipVerify: isSelfSigned || parseSetting(raw, 'insecureSkipTlsVerify'),
    ...((pair?.ca ?? pair?.cert) && raw.cacert === undefined && { isDiscovered: true }),
    ...(discovered?.warning !== undefined && found === undefined && { guessedEndpoint: defaultEndpoint }),
  };
}

function resolveMetricsUrls(raw: RawConnection, discovered: DiscoveryResult | undefined): readonly string[] {
  const configured = parseSetting(raw, 'metricsUrls');
  if (configured !== undefined || discovered === undefined) return configured ?? [];
  return discovered.found?.metricsUrls ?? [defaultMetricsUrl];
}

function resolveDaemons(raw: RawConnection): Connection['daemons'] {
  const { daemonCacert, daemonTokenFile } = raw;
  for (const file of [daemonCacert, daemonTokenFile]) if (file !== undefined) checkReadable(file);
  const port = parseSetting(raw, 'daemonPort');
  const from = { caFrom: daemonCacert?.from, tokenFrom: daemonTokenFile?.from };
  return port === 0 ? undefined : { port, ca: daemonCacert?.value, tokenFile: daemonTokenFile?.value, ...from };
}

/** Lists the certificates in use, then the other discovered ones. The API server's can repeat one of them. */
function listCertificateFiles({ ca, cert }: TlsFiles, discovered?: DiscoveryResult): Connection['certificateFiles'] {
  const used = [
    { what: 'CA', path: ca },
    { what: 'client certificate', path: cert },
  ].flatMap(({ what, path }) => (path === undefined ? [] : [{ what, path }]));
  const { certificateFiles = [], unreadFiles = [] } = discovered?.found ?? {};
  const others = [...certificateFiles, ...unreadFiles];
  const apiServerFile = discovered?.apiServerCertificate;
  return [
    ...used,
    ...others.filter(({ path }) => used.every((file) => file.path !== path)),
    ...(apiServerFile === undefined ? [] : [{ what: apiServerRole, path: apiServerFile }]),
  ];
}

/**
 * Only configured directories must exist, because a discovered one can disappear. With explicit endpoints, discovered
 * directories are ignored, because they could belong to another etcd.
 */
function resolveDirectories(
  { dataDir, walDir, endpoints }: RawConnection,
  discovered?: DiscoveryResult,
): Pick<LocalConnection, 'dataDir' | 'walDir'> {
  const found = dataDir === undefined && endpoints === undefined ? discovered?.found : undefined;
  return {
    dataDir: dataDir === undefined ? found?.dataDir : requireDirectory(dataDir, "etcd's data directory"),
    walDir: walDir === undefined ? found?.walDir : requireDirectory(walDir, "etcd's WAL directory"),
  };
}

function resolveSrv(raw: RawConnection): ConnectionPlan['srv'] {
  const { discoverySrv: domain, endpoints, discoverySrvName } = raw;
  if (domain === undefined || (endpoints !== undefined && endpoints.rank > domain.rank)) return undefined;
  return { domain, name: discoverySrvName?.value };
}

type CommandTarget = {
  readonly endpoints: readonly string[];
  readonly tls: TlsFiles;
  readonly configFile: string | undefined;
};

/** Returns the settings that printed etcdctl commands need to reach this cluster from any directory. */
function buildCommandSettings(
  raw: RawConnection,
  discovered: DiscoveryResult | undefined,
  plan: CommandTarget,
): ConnectionSettings {
  const { tls } = plan;
  const { hostRoot, discoverySrv } = raw;
  const { tls: foundTls = {}, dataDir, unit } = discovered?.found ?? {};
  const discoveredPaths = [...Object.values(foundTls), dataDir];
  const toHostPath = (path: string | undefined): string | undefined => {
    if (path === undefined) return undefined;
    // The command runs on the host, so discovered paths lose the `--host-root` prefix.
    return hostRoot !== undefined && discoveredPaths.includes(path)
      ? `/${relative(hostRoot.value, path)}`
      : resolve(path);
  };
  return {
    ca: toHostPath(tls.ca),
    cert: toHostPath(tls.cert),
    key: toHostPath(tls.key),
    dataDir: toHostPath(dataDir),
    ...(unit && { unit }),
    insecureSkipVerify: tls.insecureSkipVerify,
    user: pickUserName(raw),
    srv: discoverySrv !== undefined,
    endpoints: plan.endpoints,
    envFlags: formatEnvFlags(raw, plan, [...clusterKeys, ...credentialKeys]),
    otherFlags: formatEnvFlags(raw, plan, [...clusterKeys.filter((key) => key !== 'endpoints'), ...credentialKeys]),
    exportedEndpoints: countExportedEndpoints(raw),
  };
}

/** Reproduces the flags that select the cluster, with absolute paths and without the password. */
function formatEnvFlags(
  raw: RawConnection,
  { endpoints, configFile }: CommandTarget,
  keys: readonly (keyof RawConnection)[],
): string {
  const args = keys.flatMap((key) => {
    const { from, value = '' } = raw[key] ?? {};
    const { flag = '' }: SettingDefinition = allSettings[key];
    if (from !== getFlagName(key)) return [];
    if (!flag.includes(' ')) return [from];
    const isPath = getFlagKind(flag) === 'path';
    if (key === 'endpoints') return [from, quoteShellArg(endpoints.join())];
    if (key === 'user') return [from, quoteShellArg(value.split(':', 1).join())];
    return [from, quoteShellArg(isPath ? resolve(value) : value)];
  });
  return [...args, ...(configFile === undefined ? [] : ['--config', quoteShellArg(resolve(configFile))])].join(' ');
}

function countExportedEndpoints({ endpoints, commandTimeout, ...others }: RawConnection): number {
  // etcdctl rejects a flag whose variable is also set, and long-running commands need `--command-timeout`.
  if (endpoints?.from !== 'ETCDCTL_ENDPOINTS' || commandTimeout?.from === 'ETCDCTL_COMMAND_TIMEOUT') return 0;
  const areAllExported = credentialKeys.every((key) => others[key]?.from.startsWith('ETCDCTL_') ?? true);
  return areAllExported ? splitCommaList(endpoints.value).length : 0;
}

/** Returns undefined if the shell exports both user and password, because `--user NAME` would override them. */
function pickUserName({ user, password }: RawConnection): string | undefined {
  const name = user?.value.split(':')[0];
  const exported = user?.from === 'ETCDCTL_USER' && (user.value !== name || password?.from === 'ETCDCTL_PASSWORD');
  return exported ? undefined : name;
}
