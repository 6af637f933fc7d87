import { defaultDaemonPort, logFormats, logLevels } from '../../daemon/state/settings.ts';
import { rulesOptions } from '../../model/basics/rules-option.ts';
import { normaliseMetricsUrl } from './endpoint.ts';
import {
  commaList,
  daemonPort,
  hostName,
  listenAddress,
  milliseconds,
  oneOf,
  onOrOff,
  type Parser,
  seconds,
} from './parsers.ts';

/** One thing that a flag, a variable or the config file can say. */
export type SettingRow = {
  /** Flag as commander reads it; undefined for what has only a key in the config file. */
  readonly flag?: string;
  /** Group and key in the config file. */
  readonly config: string;
  /** What that key may hold; any text or number, true or false, or a list of texts unless given here. */
  readonly holds?: ConfigValue;
  /** One line for --help; DEFAULT stands for the default. */
  readonly help: string;
  /** Makes a value of the text; without it the text is the value. */
  readonly read?: Parser<unknown>;
  /** The text that is read when none is given. */
  readonly default?: string;
};

/** What a key of the config file may hold: true or false, a port, or one of these words. */
export type ConfigValue = 'switch' | 'port' | readonly string[];

/** A row as it is written: its key in the config file is the name of the setting, unless it says another. */
export type GivenRow = Omit<SettingRow, 'config'> & Partial<Pick<SettingRow, 'config'>>;

/** ★ How the cluster is reached. Each has its variable of etcdctl, ETCDCTL_*, beside that of etcdoc. */
const connectionSettings = {
  endpoints: { flag: '--endpoints <urls>', help: 'comma-separated client URLs; one is enough to find all members' },
  cacert: { flag: '--cacert <file>', config: 'etcd.ca_file', help: 'CA that signed the server certificates' },
  cert: { flag: '--cert <file>', config: 'etcd.cert_file', help: 'client certificate' },
  key: { flag: '--key <file>', config: 'etcd.key_file', help: 'key of the client certificate' },
  user: { flag: '--user <name[:password]>', help: 'user name; prompts for the password on a terminal' },
  password: { flag: '--password <password>', help: 'password; ETCDCTL_PASSWORD keeps it out of ps' },
  discoverySrv: { flag: '--discovery-srv <domain>', help: 'find endpoints by DNS SRV records' },
  discoverySrvName: { flag: '--discovery-srv-name <name>', help: 'suffix of the SRV service name' },
  insecureSkipTlsVerify: {
    flag: '--insecure-skip-tls-verify',
    help: 'skip verification of server certificates',
    read: onOrOff,
    default: 'false',
  },
  dialTimeout: {
    flag: '--dial-timeout <duration>',
    help: 'connection timeout (DEFAULT)',
    read: milliseconds,
    default: '2s',
  },
  commandTimeout: {
    flag: '--command-timeout <duration>',
    help: 'request timeout (DEFAULT)',
    read: milliseconds,
    default: '5s',
  },
  metricsUrls: {
    flag: '--metrics-urls <urls>',
    help: 'metrics URLs, if they cannot be derived',
    read: commaList((from) => (text) => normaliseMetricsUrl(text, from)),
  },
  daemonPort: {
    flag: '--daemon-port <port>',
    help: "port of etcdoc serve on the members' hosts, which relays unreachable metrics (DEFAULT; 0 disables)",
    read: daemonPort,
    default: `${defaultDaemonPort}`,
  },
  daemonCacert: {
    flag: '--daemon-cacert <file>',
    config: 'etcd.daemon_ca_file',
    help: "CA of the daemons' certificates; without it, plain HTTP is used",
  },
  daemonTokenFile: {
    flag: '--daemon-token-file <file>',
    help: 'bearer token for the daemons; sent unencrypted without --daemon-cacert',
  },
  hostRoot: { flag: '--host-root <dir>', help: "where the host's / is mounted, for discovery" },
  dataDir: {
    flag: '--data-dir <dir>',
    help: 'data directory of the local member, to see writers; discovered by default',
  },
  walDir: {
    flag: '--wal-dir <dir>',
    help: 'WAL directory, if etcd uses --wal-dir; discovered by default',
  },
  noExpand: { flag: '--no-expand', help: 'query only the given endpoints', read: onOrOff, default: 'false' },
  noNodes: { flag: '--no-nodes', help: 'do not read Kubernetes nodes', read: onOrOff, default: 'false' },
} as const satisfies Record<string, GivenRow>;

/** ★ The daemon's own settings. */
const daemonSettings = {
  scope: {
    flag: '--scope <scope>',
    help: 'local for one daemon per member, cluster for a single daemon (DEFAULT)',
    read: oneOf(['local', 'cluster']),
    default: 'local',
  },
  listen: {
    flag: '--listen <addr:port>',
    help: 'address for /health, /metrics and the other pages (DEFAULT)',
    read: listenAddress,
    default: `0.0.0.0:${defaultDaemonPort}`,
  },
  interval: {
    flag: '--interval <seconds>',
    help: 'time between samples, at least 0.5 (DEFAULT)',
    read: seconds(0.5),
    default: '15',
  },
  window: {
    flag: '--window <seconds>',
    help: 'window for rates and percentiles (DEFAULT)',
    read: seconds(1),
    default: '60',
  },
  logLevel: {
    config: 'logging.level',
    holds: logLevels,
    help: 'lowest level to print',
    read: oneOf(logLevels),
    default: 'debug',
  },
  logFormat: {
    flag: '--log-format <format>',
    help: 'json, logfmt or text (DEFAULT)',
    read: oneOf(logFormats),
    default: 'json',
  },
  repeat: { flag: '--repeat <time>', help: 'repeat interval for alerts (DEFAULT)', read: seconds(1), default: '5m' },
  heartbeat: {
    flag: '--heartbeat <time>',
    help: 'interval of heartbeat lines (DEFAULT)',
    read: seconds(1),
    default: '1h',
  },
  bootWait: {
    flag: '--boot-wait <time>',
    help: 'how long to wait for the local etcd after a boot before alerting (DEFAULT)',
    read: seconds(0),
    default: '3m',
  },
  rules: {
    flag: '--rules <set>',
    help: 'alert rule set, as for check (DEFAULT)',
    read: oneOf(rulesOptions),
    default: 'etcdoc',
  },
  reportEvery: {
    flag: '--report-every <time>',
    help: 'print the check report at this interval (never)',
    read: seconds(1),
  },
  metrics: { flag: '--no-metrics', help: 'do not serve /metrics', read: onOrOff, default: 'true' },
  tlsCertFile: { flag: '--tls-cert-file <file>', help: 'certificate for serving HTTPS' },
  tlsKeyFile: { flag: '--tls-key-file <file>', help: 'key for serving HTTPS' },
  tokenFile: { flag: '--token-file <file>', help: 'bearer token required for all pages except /livez and /readyz' },
  peers: {
    flag: '--peers <name>',
    help: 'DNS name of all daemon hosts, so that only one reports cluster alerts even without a member list',
    read: hostName,
  },
} as const satisfies Record<string, GivenRow>;

/** Every setting: flags, variables, the keys of the config file and the help come from these rows. */
export const settings = { ...inGroup('etcd', connectionSettings), ...inGroup('serve', daemonSettings) };

/** What the text of a setting is read as. */
export type ValueOf<Row> =
  | (Row extends { readonly read: (from: string) => (text: string) => infer T } ? T : string)
  | (Row extends { readonly default: string } ? never : undefined);

export type ConnectionKey = keyof typeof connectionSettings;
export type DaemonKey = keyof typeof daemonSettings;
export type SettingKey = keyof typeof settings;

export const connectionKeys = Object.keys(connectionSettings) as readonly ConnectionKey[];
export const daemonKeys = Object.keys(daemonSettings) as readonly DaemonKey[];

/** `log_format` of `logFormat`. */
export function snakeCase(key: string): string {
  return key.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

function inGroup<Rows extends Record<string, GivenRow>>(group: string, rows: Rows) {
  const all = Object.entries(rows).map(([key, row]) => [key, { config: `${group}.${snakeCase(key)}`, ...row }]);
  return Object.fromEntries(all) as { readonly [Key in keyof Rows]: Rows[Key] & Pick<SettingRow, 'config'> };
}
