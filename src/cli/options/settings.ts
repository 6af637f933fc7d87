import { defaultDaemonPort, logFormats, logLevels } from '../../daemon/state/settings.ts';
import type { CheckId } from '../../model/core/check-id.ts';
import { rulesOptions } from '../../model/core/option-values.ts';
import type { MetricId } from '../../model/metrics/registry.ts';
import {
  asBoolean,
  asDaemonPort,
  asEnum,
  asHostName,
  asList,
  asListenAddress,
  asMilliseconds,
  asSeconds,
  normalizeMetricsUrl,
  type SettingParser,
} from './parsers.ts';
import { asRunbookUrl } from './runbook-url.ts';

export type SettingDefinition = {
  /** In commander's syntax. Undefined for a config-only setting. */
  readonly flag?: string;
  /** Group and key in the config file. */
  readonly config: string;
  /** Defaults to a scalar or a list of strings. */
  readonly configType?: ConfigType;
  /** One line for `--help`. DEFAULT is replaced with the default value. */
  readonly help: string;
  /** Without a parser, the value is the text itself. */
  readonly parser?: SettingParser<unknown>;
  readonly default?: string;
};

export type ConfigType = 'switch' | 'port' | readonly string[];

/** The config key defaults to the setting's name in snake case. */
export type SettingSpec = Omit<SettingDefinition, 'config'> & Partial<Pick<SettingDefinition, 'config'>>;

/** Each of these has an ETCDCTL_* variable as well as an ETCDOC_* one. */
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
    parser: asBoolean,
    default: 'false',
  },
  dialTimeout: {
    flag: '--dial-timeout <duration>',
    help: 'connection timeout (DEFAULT)',
    parser: asMilliseconds,
    default: '2s',
  },
  commandTimeout: {
    flag: '--command-timeout <duration>',
    help: 'request timeout (DEFAULT)',
    parser: asMilliseconds,
    default: '5s',
  },
  metricsUrls: {
    flag: '--metrics-urls <urls>',
    help: 'metrics URLs, if they cannot be derived',
    parser: asList((from) => (text) => normalizeMetricsUrl(text, from)),
  },
  daemonPort: {
    flag: '--daemon-port <port>',
    help: "port of etcdoc serve on the members' hosts, which relays unreachable metrics (DEFAULT; 0 disables)",
    parser: asDaemonPort,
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
  kubeconfig: {
    flag: '--kubeconfig <file>',
    help: "read the members' metrics through Kubernetes; needs no access to etcd",
  },
  context: { flag: '--context <name>', help: 'kubeconfig context; defaults to the current one' },
  noKubeconfig: {
    flag: '--no-kubeconfig',
    help: "do not read unreachable metrics with the distribution's kubeconfig",
    parser: asBoolean,
    default: 'false',
  },
  hostRoot: { flag: '--host-root <dir>', help: "where the host's / is mounted, for discovery" },
  dataDir: {
    flag: '--data-dir <dir>',
    help: 'data directory of the local member, to see writers; discovered by default',
  },
  walDir: { flag: '--wal-dir <dir>', help: 'WAL directory, if etcd uses --wal-dir; discovered by default' },
  noExpand: { flag: '--no-expand', help: 'query only the given endpoints', parser: asBoolean, default: 'false' },
  noNodes: { flag: '--no-nodes', help: 'do not read Kubernetes nodes', parser: asBoolean, default: 'false' },
} as const satisfies Record<string, SettingSpec>;

const daemonSettings = {
  scope: {
    flag: '--scope <scope>',
    help: 'local for one daemon per member, cluster for a single daemon (DEFAULT)',
    parser: asEnum(['local', 'cluster']),
    default: 'local',
  },
  listen: {
    flag: '--listen <addr:port>',
    help: 'address for /health, /metrics and the other pages (DEFAULT)',
    parser: asListenAddress,
    default: `0.0.0.0:${defaultDaemonPort}`,
  },
  interval: {
    flag: '--interval <seconds>',
    help: 'time between samples, at least 0.5 (DEFAULT)',
    parser: asSeconds(0.5),
    default: '15',
  },
  window: {
    flag: '--window <seconds>',
    help: 'window for rates and percentiles (DEFAULT)',
    parser: asSeconds(1),
    default: '60',
  },
  logLevel: {
    config: 'logging.level',
    configType: logLevels,
    help: 'lowest level to print',
    parser: asEnum(logLevels),
    default: 'debug',
  },
  logFormat: {
    flag: '--log-format <format>',
    help: 'json, logfmt or text (DEFAULT)',
    parser: asEnum(logFormats),
    default: 'json',
  },
  repeat: {
    flag: '--repeat <time>',
    help: 'repeat interval for alerts (DEFAULT)',
    parser: asSeconds(1),
    default: '5m',
  },
  heartbeat: {
    flag: '--heartbeat <time>',
    help: 'interval of heartbeat lines (DEFAULT)',
    parser: asSeconds(1),
    default: '1h',
  },
  bootWait: {
    flag: '--boot-wait <time>',
    help: 'how long to wait for the local etcd after a boot before alerting (DEFAULT)',
    parser: asSeconds(0),
    default: '3m',
  },
  rules: {
    flag: '--rules <set>',
    help: 'alert rule set, as for check (DEFAULT)',
    parser: asEnum(rulesOptions),
    default: 'etcdoc',
  },
  reportEvery: {
    flag: '--report-every <time>',
    help: 'print the check report at this interval (default: never)',
    parser: asSeconds(1),
  },
  metrics: { flag: '--no-metrics', help: 'do not serve /metrics', parser: asBoolean, default: 'true' },
  tlsCertFile: { flag: '--tls-cert-file <file>', help: 'certificate for serving HTTPS' },
  tlsKeyFile: { flag: '--tls-key-file <file>', help: 'key for serving HTTPS' },
  tokenFile: {
    flag: '--token-file <file>',
    help: 'bearer token required for all pages except /livez, /readyz and /runbooks',
  },
  peers: {
    flag: '--peers <name>',
    help: 'DNS name of all daemon hosts, so that only one reports cluster alerts even without a member list',
    parser: asHostName,
  },
  portForward: {
    flag: '--port-forward',
    help: "read unreachable metrics through Kubernetes, with the distribution's kubeconfig",
    parser: asBoolean,
    default: 'false',
  },
  backups: {
    flag: '--backups <dir>',
    help: 'alert if this directory has no recent snapshot; discovered on K3s and RKE2',
  },
  runbookUrl: {
    flag: '--runbook-url <url>',
    help: "page that alerts link to; defaults to this daemon's /runbooks",
    parser: asRunbookUrl,
  },
} as const satisfies Record<string, SettingSpec>;

/** Flags, variables, config keys and help are all generated from these definitions. */
export const allSettings = { ...addConfigKeys('etcd', connectionSettings), ...addConfigKeys('serve', daemonSettings) };

export type SettingValue<Spec> =
  | (Spec extends { readonly parser: (from: string) => (text: string) => infer T } ? T : string)
  | (Spec extends { readonly default: string } ? never : undefined);

export type ConnectionKey = keyof typeof connectionSettings;
export type DaemonKey = keyof typeof daemonSettings;
export type SettingKey = keyof typeof allSettings;

export const connectionKeys = Object.keys(connectionSettings) as readonly ConnectionKey[];
export const daemonKeys = Object.keys(daemonSettings) as readonly DaemonKey[];

export function toSnakeCase(key: string): string {
  return key.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

function addConfigKeys<Specs extends Record<string, SettingSpec>>(group: string, specs: Specs) {
  const addKey = ([key, spec]: [string, SettingSpec]) => [key, { config: `${group}.${toSnakeCase(key)}`, ...spec }];
  const entries = Object.entries(specs).map(addKey);
  return Object.fromEntries(entries) as { readonly [Key in keyof Specs]: Specs[Key] & { readonly config: string } };
}

type LegacySetting = Pick<SettingDefinition, 'config' | 'configType'> & {
  readonly setting: SettingKey;
  /** The full variable name. It overrides the config file. */
  readonly variable?: string;
  /** Converts the value to the format of the current setting. */
  readonly convert?: (value: string) => string;
};

/** Setting names of the Go etcdoc, used as fallbacks. */
export const legacySettings: readonly LegacySetting[] = [
  { setting: 'metricsUrls', config: 'etcd.metrics_url' },
  { setting: 'metrics', config: 'observability.enabled', configType: 'switch' },
  { setting: 'listen', config: 'observability.metrics_port', configType: 'port', convert: (port) => `0.0.0.0:${port}` },
  { setting: 'logFormat', config: 'logging.format', configType: ['json', 'text'] },
  { setting: 'reportEvery', config: 'logging.diagnostic_interval', variable: 'DIAGNOSTIC_INTERVAL' },
];

/** Like etcdctl 3, etcdoc ignores these variables, but it prints a warning. */
export const etcdctl2Variables = [
  { setting: 'cacert', variable: 'ETCDCTL_CA_FILE' },
  { setting: 'cert', variable: 'ETCDCTL_CERT_FILE' },
  { setting: 'key', variable: 'ETCDCTL_KEY_FILE' },
  { setting: 'endpoints', variable: 'ETCDCTL_ENDPOINT' },
] as const satisfies readonly { setting: SettingKey; variable: string }[];

/** Thresholds of the Go etcdoc. Each one now sets the critical threshold of a metric or check. */
export const legacyThresholds = [
  { key: 'fsync_latency_seconds', variable: 'FSYNC_LATENCY_SECONDS', metric: 'walFsyncP99' },
  { key: 'backend_commit_latency_seconds', variable: 'BACKEND_COMMIT_LATENCY_SECONDS', metric: 'backendCommitP99' },
  { key: 'max_leader_changes_5m', variable: 'MAX_LEADER_CHANGES_5M', check: 'leader-changes', withinSeconds: 300 },
  { key: 'max_pending_proposals', variable: 'MAX_PENDING_PROPOSALS', metric: 'proposalsPending' },
  { key: 'max_db_size_bytes', variable: 'MAX_DB_SIZE_BYTES', metric: 'dbSizeBytes' },
] as const satisfies readonly ({ key: string; variable: string } & (
  | { metric: MetricId }
  | { check: CheckId; withinSeconds: number }
))[];
