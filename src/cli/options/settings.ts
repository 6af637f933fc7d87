import {
  type DaemonField,
  type DaemonSetting,
  daemonFields,
  daemonSettings,
  defaultDaemonPort,
  type SettingName,
  type SettingTypes,
  toSettingName,
} from '../../daemon/state/settings.ts';
import type { CheckId } from '../../model/core/check-id.ts';
import { type IgnorableReason, ignorableReasons } from '../../model/core/option-values.ts';
import type { MetricId } from '../../model/metrics/registry.ts';
import { toSnakeCase } from '../../util/snake-case.ts';
import {
  asBoolean,
  asDaemonPort,
  asEnum,
  asHostName,
  asList,
  asListenAddress,
  asMilliseconds,
  asRunbookUrl,
  asSeconds,
  normalizeMetricsUrl,
  type SettingParser,
} from './parsers.ts';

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
    help: 'bearer token for the daemons; sent only with --daemon-cacert',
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

const asReasons: SettingParser<readonly IgnorableReason[]> = (from) => (text) =>
  asList(asEnum(ignorableReasons))(from)(text.replace(/\s+/g, ','));

/** Only `check` and `drain-ready` have the flag. `top` and `serve` read the variable and the config key. */
const drainSettings = {
  ignore: {
    flag: '--ignore <reason>',
    help: 'accept a refusal that names this reason, such as volatile-storage',
    parser: asReasons,
  },
} as const satisfies Record<string, SettingSpec>;

/** The daemon cannot import the parsers, so its rows name a type instead. */
const parsersByType: {
  readonly [Type in keyof SettingTypes]: (row: DaemonSetting) => SettingParser<SettingTypes[Type]>;
} = {
  seconds: ({ minSeconds = 0 }) => asSeconds(minSeconds),
  switch: () => asBoolean,
  listenAddress: () => asListenAddress,
  hostName: () => asHostName,
  runbookUrl: () => asRunbookUrl,
};

function toSettingSpec(row: DaemonSetting): SettingSpec {
  const { type, flag } = row;
  if (type === undefined) return row;
  if (typeof type === 'string') return { ...row, parser: parsersByType[type](row) };
  // Without a flag, only the config file's help and errors can list the choices.
  return { ...row, parser: asEnum(type), ...(flag === undefined && { configType: type }) };
}

const daemonSpecs = Object.fromEntries(
  daemonFields.map((field) => [toSettingName(field), toSettingSpec(daemonSettings[field])]),
) as Record<DaemonKey, SettingSpec>;

/** Flags, variables, config keys and help are all generated from these definitions. */
export const allSettings = {
  ...addConfigKeys('etcd', connectionSettings),
  ...addConfigKeys('drain', drainSettings),
  ...addConfigKeys('serve', daemonSpecs),
};

export type SettingValue<Spec> =
  | (Spec extends { readonly parser: (from: string) => (text: string) => infer T } ? T : string)
  | (Spec extends { readonly default: string } ? never : undefined);

export type ConnectionKey = keyof typeof connectionSettings;
export type DaemonKey = SettingName<DaemonField>;
export type SettingKey = keyof typeof allSettings;

export const connectionKeys = Object.keys(connectionSettings) as readonly ConnectionKey[];
export const daemonKeys = Object.keys(daemonSpecs) as readonly DaemonKey[];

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
