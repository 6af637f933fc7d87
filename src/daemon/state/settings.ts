import { rulesOptions } from '../../model/core/option-values.ts';

const logFormats = ['json', 'logfmt', 'text'] as const;
/** In ascending order of severity. */
export const logLevels = ['debug', 'info', 'warn', 'error'] as const;

export type LogFormat = (typeof logFormats)[number];
export type LogLevel = (typeof logLevels)[number];

/** Where to listen; the host '::' means every IPv4 and IPv6 address of the machine. */
export type ListenAddress = { readonly host: string; readonly port: number };

export const defaultDaemonPort = 8080;

/** The value of each type of setting. `cli/options/settings.ts` has the parser for each. */
export type SettingTypes = {
  readonly seconds: number;
  readonly switch: boolean;
  readonly listenAddress: ListenAddress;
  readonly hostName: string;
  readonly runbookUrl: string;
};

export type DaemonSetting = {
  /** In commander's syntax. A config-only setting has no flag and no variable. */
  readonly flag?: string;
  /** Group and key in the config file. Defaults to `serve.` and the setting's name in snake case. */
  readonly config?: string;
  /** One line for `--help`. DEFAULT is replaced with the default value. */
  readonly help: string;
  /** A type or a list of choices. Without it, the value is the text itself. */
  readonly type?: keyof SettingTypes | readonly string[];
  readonly minSeconds?: number;
  /** As a user would type it. Without a default, the value can be undefined. */
  readonly default?: string;
  /**
   * `apply`: a reload replaces the value, so the code must read it on each use.
   * `restart`: a reload keeps the old value and logs that the change needs a restart.
   */
  readonly reload: 'apply' | 'restart';
  /** The name in reload messages, which several settings can share. Defaults to the name in snake case. */
  readonly part?: string;
};

const logPart = 'log format and level';
const credentialsPart = 'tls_cert_file, tls_key_file, token_file';

/**
 * The settings of `etcdoc serve`, in the order of its help. The flags, variables, config keys, reference,
 * `ServeSettings` and reload behavior all derive from these rows.
 */
export const daemonSettings = {
  scope: {
    flag: '--scope <scope>',
    help: "local on a member's host, which enables --boot-wait; cluster elsewhere (DEFAULT)",
    type: ['local', 'cluster'],
    default: 'local',
    reload: 'apply',
  },
  listen: {
    flag: '--listen <addr:port>',
    help: 'address for /health, /metrics and the other pages (DEFAULT)',
    type: 'listenAddress',
    default: `0.0.0.0:${defaultDaemonPort}`,
    reload: 'restart',
  },
  intervalSeconds: {
    flag: '--interval <seconds>',
    help: 'time between samples, at least 0.5 (DEFAULT)',
    type: 'seconds',
    minSeconds: 0.5,
    default: '15',
    reload: 'apply',
  },
  windowSeconds: {
    flag: '--window <seconds>',
    help: 'window for rates and percentiles (DEFAULT)',
    type: 'seconds',
    minSeconds: 1,
    default: '60',
    reload: 'apply',
  },
  logLevel: {
    config: 'logging.level',
    help: 'lowest level to print',
    type: logLevels,
    default: 'debug',
    reload: 'apply',
    part: logPart,
  },
  logFormat: {
    flag: '--log-format <format>',
    help: 'json, logfmt or text (DEFAULT)',
    type: logFormats,
    default: 'json',
    reload: 'apply',
    part: logPart,
  },
  repeatSeconds: {
    flag: '--repeat <time>',
    help: 'repeat interval for alerts (DEFAULT)',
    type: 'seconds',
    minSeconds: 1,
    default: '5m',
    reload: 'apply',
  },
  heartbeatSeconds: {
    flag: '--heartbeat <time>',
    help: 'interval of heartbeat lines (DEFAULT)',
    type: 'seconds',
    minSeconds: 1,
    default: '1h',
    reload: 'apply',
  },
  bootWaitSeconds: {
    flag: '--boot-wait <time>',
    help: 'how long to wait for the local etcd after a boot before alerting (DEFAULT)',
    type: 'seconds',
    default: '3m',
    reload: 'apply',
  },
  rules: {
    flag: '--rules <set>',
    help: 'alert rule set, as for check (DEFAULT)',
    type: rulesOptions,
    default: 'etcdoc',
    reload: 'apply',
  },
  reportEverySeconds: {
    flag: '--report-every <time>',
    help: 'print the check report at this interval (default: never)',
    type: 'seconds',
    minSeconds: 1,
    reload: 'apply',
  },
  metrics: { flag: '--no-metrics', help: 'do not serve /metrics', type: 'switch', default: 'true', reload: 'restart' },
  tlsCertFile: {
    flag: '--tls-cert-file <file>',
    help: 'certificate for serving HTTPS',
    reload: 'restart',
    part: credentialsPart,
  },
  tlsKeyFile: {
    flag: '--tls-key-file <file>',
    help: 'key for serving HTTPS',
    reload: 'restart',
    part: credentialsPart,
  },
  tokenFile: {
    flag: '--token-file <file>',
    help: 'bearer token required for all pages except /livez, /readyz and /runbooks',
    reload: 'restart',
    part: credentialsPart,
  },
  peers: {
    flag: '--peers <name>',
    help: "DNS name of the members' hosts, which can then read /member even without a member list",
    type: 'hostName',
    reload: 'apply',
  },
  portForward: {
    flag: '--port-forward',
    help: "read unreachable metrics through Kubernetes, with the distribution's kubeconfig",
    type: 'switch',
    default: 'false',
    reload: 'apply',
    part: 'connection',
  },
  backups: {
    flag: '--backups <dir>',
    help: 'alert if this directory has no recent snapshot; discovered on K3s and RKE2',
    reload: 'apply',
  },
  runbookUrl: {
    flag: '--runbook-url <url>',
    help: "page that alerts link to; defaults to this daemon's /runbooks",
    type: 'runbookUrl',
    reload: 'apply',
  },
} as const satisfies Record<string, DaemonSetting>;

export type DaemonField = keyof typeof daemonSettings;

export const daemonFields = Object.keys(daemonSettings) as readonly DaemonField[];

/** The settings of the daemon, without the connection, the thresholds and the outputs. */
export type ServeSettings = ParsedValues<typeof daemonSettings> & {
  /** The flag, variable or config file line that set each value, for error messages. */
  readonly sources: { readonly [Field in DaemonField]?: string | undefined };
};

/** The name that users see has no unit: `bootWaitSeconds` is `--boot-wait`, ETCDOC_BOOT_WAIT and `boot_wait`. */
export type SettingName<Field extends DaemonField> = Field extends `${infer Name}Seconds` ? Name : Field;

export function toSettingName(field: DaemonField): SettingName<DaemonField> {
  return field.replace(/Seconds$/, '') as SettingName<DaemonField>;
}

type ParsedValues<Rows> = { readonly [Field in keyof Rows]: ParsedValue<Rows[Field]> | UnsetValue<Rows[Field]> };

type ParsedValue<Row> = Row extends { readonly type: infer Type } ? TypeValue<Type> : string;
type TypeValue<Type> = Type extends readonly (infer Choice)[] ? Choice : SettingTypes[Type & keyof SettingTypes];
type UnsetValue<Row> = Row extends { readonly default: string } ? never : undefined;
