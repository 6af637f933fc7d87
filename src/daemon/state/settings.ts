import type { RulesOption } from '../../model/core/option-values.ts';

export const logFormats = ['json', 'logfmt', 'text'] as const;
/** In ascending order of severity. */
export const logLevels = ['debug', 'info', 'warn', 'error'] as const;

export type LogFormat = (typeof logFormats)[number];
export type LogLevel = (typeof logLevels)[number];

/** Where to listen; the host '::' means every IPv4 and IPv6 address of the machine. */
export type ListenAddress = { readonly host: string; readonly port: number };

export const defaultDaemonPort = 8080;

/** The settings of the daemon, without the connection, the thresholds and the outputs. */
export type ServeSettings = {
  readonly scope: 'local' | 'cluster';
  readonly listen: ListenAddress;
  readonly intervalSeconds: number;
  /** The time over which rates and percentiles are computed. */
  readonly windowSeconds: number;
  readonly logFormat: LogFormat;
  readonly logLevel: LogLevel;
  readonly repeatSeconds: number;
  readonly heartbeatSeconds: number;
  /** Until the host has been up this long, the daemon raises no alerts unless etcd has responded. */
  readonly bootWaitSeconds: number;
  readonly rules: RulesOption;
  /** Seconds between full reports on stdout; undefined for none. */
  readonly reportSeconds: number | undefined;
  readonly metrics: boolean;
  readonly tlsCertFile: string | undefined;
  readonly tlsKeyFile: string | undefined;
  readonly tokenFile: string | undefined;
  /** The sources of the three paths above, for error messages. */
  readonly certFrom?: string | undefined;
  readonly keyFrom?: string | undefined;
  readonly tokenFrom?: string | undefined;
  /** A DNS name that resolves to the hosts of all daemons. */
  readonly peers: string | undefined;
  /** The snapshot directory, if the user named one. */
  readonly backups?: string | undefined;
  /** The page that alerts link to, if not the daemon's own. */
  readonly runbookUrl?: string | undefined;
};
