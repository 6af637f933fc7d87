import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { Connection } from '../collector/transport/connection.ts';
import type { OpenFeed } from '../loop/feed.ts';
import type { DistributionId } from '../model/commands/distributions.ts';
import type { ConnectionSettings } from '../model/commands/etcdctl.ts';
import type { Thresholds } from '../model/metrics/thresholds.ts';
import type { DaemonSettings } from './daemon.ts';
import type { OutputsConfig } from './outputs/outputs.ts';
import type { ServeSettings } from './state/settings.ts';

export type DaemonConfig = {
  readonly settings: ServeSettings;
  readonly plan: Pick<Connection, 'endpoints' | 'metricsUrls'> & {
    readonly distribution?: DistributionId | undefined;
    readonly connection: ConnectionSettings;
  };
  readonly openFeed: OpenFeed;
  readonly thresholds: Thresholds | undefined;
  readonly outputs: OutputsConfig;
};

export function toDaemonSettings({ settings, thresholds, plan }: DaemonConfig): DaemonSettings {
  return { ...settings, thresholds, distribution: plan.distribution, connection: plan.connection };
}

export const getDaemonNodeName = (): string => process.env.NODE_NAME || hostname();

/** Disabling the check stops the scans, unless the user named a directory and so still wants the metric. */
export function toBackupWatch({ settings: { backups }, thresholds }: Pick<DaemonConfig, 'settings' | 'thresholds'>) {
  if (backups === undefined && thresholds?.checks?.['backup-age'] === false) return undefined;
  return { directory: backups && resolve(backups), host: getDaemonNodeName() };
}

type ConfigPart = {
  readonly name: string;
  readonly select: (configuration: DaemonConfig) => unknown;
  /** The settings that keep their value until a restart. */
  readonly restartKeys?: readonly (keyof ServeSettings)[];
};

const reloadable = (name: string, ...keys: readonly (keyof ServeSettings)[]): ConfigPart => ({
  name,
  select: ({ settings }) => keys.map((key) => settings[key]),
});

const restartOnly = (name: string, ...keys: readonly (keyof ServeSettings)[]): ConfigPart => ({
  ...reloadable(name, ...keys),
  restartKeys: keys,
});

/** The parts of the configuration, as named in reload messages. */
const parts: readonly ConfigPart[] = [
  { name: 'thresholds', select: ({ thresholds }) => thresholds ?? null },
  { name: 'connection', select: ({ plan }) => plan },
  { name: 'outputs', select: ({ outputs }) => outputs },
  { name: 'backups', select: toBackupWatch },
  reloadable('rules', 'rules'),
  reloadable('scope', 'scope'),
  reloadable('interval', 'intervalSeconds'),
  reloadable('window', 'windowSeconds'),
  reloadable('repeat', 'repeatSeconds'),
  reloadable('heartbeat', 'heartbeatSeconds'),
  reloadable('boot_wait', 'bootWaitSeconds'),
  reloadable('report_every', 'reportSeconds'),
  reloadable('peers', 'peers'),
  reloadable('runbook_url', 'runbookUrl'),
  reloadable('log format and level', 'logFormat', 'logLevel'),
  restartOnly('listen', 'listen'),
  restartOnly('metrics', 'metrics'),
  restartOnly('tls_cert_file, tls_key_file, token_file', 'tlsCertFile', 'tlsKeyFile', 'tokenFile'),
];

/** The names of the changed parts. The `deferred` ones need a restart. */
export type ConfigChanges = { readonly applied: readonly string[]; readonly deferred: readonly string[] };

export function diffConfigs(old: DaemonConfig, next: DaemonConfig): ConfigChanges {
  const changed = parts.filter(({ select }) => serialize(select(old)) !== serialize(select(next)));
  return {
    applied: changed.filter((part) => !part.restartKeys).map(({ name }) => name),
    deferred: changed.filter((part) => part.restartKeys).map(({ name }) => name),
  };
}

/** Omits the source locations, so that moving a line in the config file is not a change. */
const serialize = (part: unknown): string =>
  JSON.stringify(part, (key, value) => (/^(?:ca|cert|key|token)From$/.test(key) ? undefined : value));

/** Returns the new configuration, but keeps the old values of settings that need a restart. */
export function mergeReloadable(old: DaemonConfig, next: DaemonConfig): DaemonConfig {
  const retained = parts.flatMap((part) => part.restartKeys ?? []).map((key) => [key, old.settings[key]]);
  return { ...next, settings: { ...next.settings, ...Object.fromEntries(retained) } };
}
