import type { RulesOption } from '../../model/basics/rules-option.ts';

/** The formats of a log line, and its levels, lowest first. */
export const logFormats = ['json', 'logfmt', 'text'] as const;
export const logLevels = ['debug', 'info', 'warn', 'error'] as const;

export type LogFormat = (typeof logFormats)[number];
export type LogLevel = (typeof logLevels)[number];

/** Where to listen; the host '::' means every IPv4 and IPv6 address of the machine. */
export type ListenAddress = { readonly host: string; readonly port: number };

/** Where `etcdoc serve` listens unless told otherwise. */
export const defaultDaemonPort = 8080;

/** The settings of the daemon, without the connection, the thresholds and the outputs. */
export type ServeSettings = {
  readonly scope: 'local' | 'cluster';
  readonly listen: ListenAddress;
  readonly intervalSeconds: number;
  /** The time over which rates and percentiles are computed. */
  readonly windowSeconds: number;
  readonly logFormat: LogFormat;
  /** Lines below it are not printed. */
  readonly logLevel: LogLevel;
  readonly repeatSeconds: number;
  readonly heartbeatSeconds: number;
  /** Until its host has run for so long, a daemon that etcd has not answered yet raises no alert. */
  readonly bootWaitSeconds: number;
  readonly rules: RulesOption;
  /** Seconds between full reports on stdout; undefined for none. */
  readonly reportSeconds: number | undefined;
  readonly metrics: boolean;
  readonly tlsCertFile: string | undefined;
  readonly tlsKeyFile: string | undefined;
  readonly tokenFile: string | undefined;
  /** Where these three were given, for errors. */
  readonly certFrom?: string | undefined;
  readonly keyFrom?: string | undefined;
  readonly tokenFrom?: string | undefined;
  /** A DNS name that leads to the hosts of all daemons. */
  readonly peers: string | undefined;
};
