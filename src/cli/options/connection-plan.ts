import type { Connection, TlsFiles } from '../../collector/wire/connection.ts';
import type { ConnectionHere } from '../../collector/write-log/connection-here.ts';
import type { ConnectionSettings } from '../../model/commands/etcdctl.ts';
import { notForEtcdctl } from '../../system/pem/for-etcdctl.ts';
import { UsageError } from '../../text/errors.ts';
import { commandReach } from './command-reach.ts';
import type { Discovered } from './discovery.ts';
import { normaliseEndpoint } from './endpoint.ts';
import { commaList } from './parsers.ts';
import { type Given, type GivenConnection, settingValue } from './read-settings.ts';
import { checkedDirectory, checkReadable, checkTls } from './readable-files.ts';
import { type User, userOf } from './user.ts';

/** A connection, except for what has to be looked up or asked for: SRV records and a password. */
export type ConnectionPlan = Omit<ConnectionHere, 'user'> & {
  readonly user: User | undefined;
  /** The same connection for the etcdctl commands in remedies. */
  readonly reach: ConnectionSettings;
  readonly daemonPortGiven: boolean;
  /** The SRV records to take the endpoints from instead. */
  readonly srv?: { readonly domain: Given; readonly name?: string | undefined } | undefined;
};

const defaultEndpoint = 'http://127.0.0.1:2379';
/** Where most installers have etcd serve metrics without TLS; asked only when nothing at all is known. */
const defaultMetricsUrl = 'http://127.0.0.1:2381/metrics';

/**
 * Combines the settings with what discovery found; settings win. Uses no network; named files must be readable.
 * `configFile` is the one that a flag names.
 */
export function planConnection(
  settings: GivenConnection,
  discovered?: Discovered,
  configFile?: string,
): ConnectionPlan {
  checkTls(settings);
  const tls = tlsOf(settings, discovered);
  const endpoints = endpointsOf(settings, discovered);
  const srv = srvOf(settings);
  const owner = discovered?.found?.owner;
  return {
    endpoints,
    endpointsGiven: discovered === undefined && srv === undefined,
    peers: settings.endpoints === undefined && srv === undefined ? discovered?.found?.peers : undefined,
    origin: discovered?.origin,
    untrustedUser: owner?.trusted === false ? owner.name : undefined,
    hostRoot: settings.hostRoot?.value,
    ...placeOf(settings, discovered),
    distribution: discovered?.distribution,
    reach: {
      ...commandReach(settings, discovered, { endpoints, tls, configFile }),
      ...(notForEtcdctl(tls).length > 0 && { isNotForEtcdctl: true }),
    },
    srv,
    tls,
    certificateFiles: certificateFilesOf(tls, discovered),
    user: userOf(settings.user, settings.password),
    dialTimeoutMs: settingValue(settings, 'dialTimeout'),
    commandTimeoutMs: settingValue(settings, 'commandTimeout'),
    metricsUrls: metricsUrlsOf(settings, discovered),
    metricsUrlsGiven: settings.metricsUrls !== undefined,
    daemons: daemonsOf(settings),
    daemonPortGiven: settings.daemonPort !== undefined,
    expand: !settingValue(settings, 'noExpand'),
    withoutNodes: settingValue(settings, 'noNodes'),
  };
}

/** The endpoints in order of precedence: what was given, what discovery found, the default. An empty list is none at all. */
function endpointsOf(settings: GivenConnection, discovered: Discovered | undefined): readonly string[] {
  if (settings.endpoints?.value === '') {
    if (settings.metricsUrls) return [];
    throw new UsageError(settings.endpoints.from, 'there is nothing to query', 'set an endpoint or metrics_urls');
  }
  const { cacert, cert, key } = settings;
  const secure = (cacert ?? cert ?? key) !== undefined || settingValue(settings, 'insecureSkipTlsVerify');
  if (settings.endpoints) {
    const { value, from } = settings.endpoints;
    return commaList((where) => (text) => normaliseEndpoint(text, secure, where))(from)(value);
  }
  if (discovered?.found !== undefined) return discovered.found.endpoints;
  return [secure ? defaultEndpoint.replace('http:', 'https:') : defaultEndpoint];
}

/** Certificate and key go together: a given pair, or the one that was found. */
function tlsOf(settings: GivenConnection, discovered: Discovered | undefined): TlsFiles {
  const found = discovered?.found?.tls;
  const pair = (settings.cert ?? settings.key) ? undefined : found;
  return {
    ca: settings.cacert?.value ?? found?.ca,
    cert: settings.cert?.value ?? pair?.cert,
    key: settings.key?.value ?? pair?.key,
    caFrom: settings.cacert?.from,
    certFrom: settings.cert?.from,
    keyFrom: settings.key?.from,
    insecureSkipVerify: settingValue(settings, 'insecureSkipTlsVerify'),
  };
}

function metricsUrlsOf(settings: GivenConnection, discovered: Discovered | undefined): readonly string[] {
  const given = settingValue(settings, 'metricsUrls');
  if (given !== undefined || discovered === undefined) return given ?? [];
  return discovered.found?.metricsUrls ?? [defaultMetricsUrl];
}

function daemonsOf(settings: GivenConnection): Connection['daemons'] {
  const { daemonCacert, daemonTokenFile } = settings;
  for (const file of [daemonCacert, daemonTokenFile]) if (file !== undefined) checkReadable(file);
  const port = settingValue(settings, 'daemonPort');
  const from = { caFrom: daemonCacert?.from, tokenFrom: daemonTokenFile?.from };
  return port === 0 ? undefined : { port, ca: daemonCacert?.value, tokenFile: daemonTokenFile?.value, ...from };
}

/** Those in use, then those that were found beside them. */
function certificateFilesOf(
  { ca, cert }: TlsFiles,
  discovered: Discovered | undefined,
): Connection['certificateFiles'] {
  const used = [
    { what: 'CA', path: ca },
    { what: 'client certificate', path: cert },
  ].flatMap(({ what, path }) => (path === undefined ? [] : [{ what, path }]));
  const { certificateFiles = [], unreadFiles = [] } = discovered?.found ?? {};
  const others = [...certificateFiles, ...unreadFiles];
  return [...used, ...others.filter(({ path }) => used.every((one) => one.path !== path))];
}

/**
 * A directory that a person names has to be one; what discovery found may have gone since. Where the endpoints were given, it can be another etcd
 * that discovery has found.
 */
function placeOf(
  { dataDir, walDir, endpoints }: GivenConnection,
  discovered: Discovered | undefined,
): Pick<ConnectionHere, 'dataDir' | 'walDir'> {
  const found = dataDir === undefined && endpoints === undefined ? discovered?.found : undefined;
  return {
    dataDir: dataDir === undefined ? found?.dataDir : checkedDirectory(dataDir, "etcd's data directory"),
    walDir: walDir === undefined ? found?.walDir : checkedDirectory(walDir, "etcd's WAL directory"),
  };
}

function srvOf(settings: GivenConnection): ConnectionPlan['srv'] {
  const { discoverySrv: domain, endpoints, discoverySrvName } = settings;
  if (domain === undefined || (endpoints !== undefined && endpoints.rank > domain.rank)) return undefined;
  return { domain, name: discoverySrvName?.value };
}
