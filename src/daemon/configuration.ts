import type { Connection } from '../collector/wire/connection.ts';
import type { OpenFeed } from '../loop/feed.ts';
import type { DistributionId } from '../model/commands/distributions.ts';
import type { ConnectionSettings } from '../model/commands/etcdctl.ts';
import type { Thresholds } from '../model/metrics/thresholds.ts';
import type { DaemonSettings } from './daemon.ts';
import type { OutputsConfig } from './outputs/outputs.ts';
import type { ServeSettings } from './state/settings.ts';

/** What flags, variables and the config file say about the daemon at one moment. */
export type Configuration = {
  readonly settings: ServeSettings;
  /** How the cluster is reached. */
  readonly plan: Pick<Connection, 'endpoints' | 'metricsUrls'> & {
    readonly distribution?: DistributionId | undefined;
    readonly reach: ConnectionSettings;
  };
  readonly open: OpenFeed;
  readonly thresholds: Thresholds | undefined;
  readonly outputs: OutputsConfig;
};

/** The part of the configuration that `createDaemon` needs. */
export function daemonSettings({ settings, thresholds, plan }: Configuration): DaemonSettings {
  return { ...settings, thresholds, distribution: plan.distribution, reach: plan.reach };
}

type Part = {
  readonly what: string;
  readonly of: (configuration: Configuration) => unknown;
  /** The settings that keep their value until a restart. */
  readonly fixed?: readonly (keyof ServeSettings)[];
};

const setting = (what: string, ...keys: readonly (keyof ServeSettings)[]): Part => ({
  what,
  of: ({ settings }) => keys.map((key) => settings[key]),
});

const fixed = (what: string, ...keys: readonly (keyof ServeSettings)[]): Part => ({
  ...setting(what, ...keys),
  fixed: keys,
});

/** ★ The parts of the configuration as a message names them when they change, and which of them need a restart. */
const parts: readonly Part[] = [
  { what: 'thresholds', of: ({ thresholds }) => thresholds ?? null },
  { what: 'connection', of: ({ plan }) => plan },
  { what: 'outputs', of: ({ outputs }) => outputs },
  setting('rules', 'rules'),
  setting('scope', 'scope'),
  setting('interval', 'intervalSeconds'),
  setting('window', 'windowSeconds'),
  setting('repeat', 'repeatSeconds'),
  setting('heartbeat', 'heartbeatSeconds'),
  setting('boot_wait', 'bootWaitSeconds'),
  setting('report_every', 'reportSeconds'),
  setting('peers', 'peers'),
  setting('log format and level', 'logFormat', 'logLevel'),
  fixed('listen', 'listen'),
  fixed('metrics', 'metrics'),
  fixed('tls_cert_file, tls_key_file, token_file', 'tlsCertFile', 'tlsKeyFile', 'tokenFile'),
];

/** The names of the parts that differ: those that change at once, and those that need a restart. */
export type Changes = { readonly now: readonly string[]; readonly later: readonly string[] };

export function changesBetween(old: Configuration, fresh: Configuration): Changes {
  const changed = parts.filter(({ of }) => textOf(of(old)) !== textOf(of(fresh)));
  return {
    now: changed.filter((part) => !part.fixed).map(({ what }) => what),
    later: changed.filter((part) => part.fixed).map(({ what }) => what),
  };
}

/** Without where files were given: a line of the config file that has only moved is no change. */
const textOf = (part: unknown): string =>
  JSON.stringify(part, (key, value) => (/^(?:ca|cert|key|token)From$/.test(key) ? undefined : value));

/** The fresh configuration, with the old values of what needs a restart. */
export function takenOver(old: Configuration, fresh: Configuration): Configuration {
  const kept = parts.flatMap((part) => part.fixed ?? []).map((key) => [key, old.settings[key]]);
  return { ...fresh, settings: { ...fresh.settings, ...Object.fromEntries(kept) } };
}
