import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { Connection } from '../etcd/transport/connection.ts';
import type { OpenFeed } from '../loop/feed.ts';
import type { DistributionId } from '../model/commands/distributions.ts';
import type { ConnectionSettings } from '../model/commands/etcdctl.ts';
import type { IgnorableReason } from '../model/core/option-values.ts';
import type { Thresholds } from '../model/metrics/thresholds.ts';
import { toSnakeCase } from '../util/snake-case.ts';
import type { DaemonSettings } from './daemon.ts';
import type { OutputsConfig } from './outputs/outputs.ts';
import {
  type DaemonField,
  type DaemonSetting,
  daemonFields,
  daemonSettings,
  type ServeSettings,
  toSettingName,
} from './state/settings.ts';

export type DaemonConfig = {
  readonly settings: ServeSettings;
  readonly plan: Pick<Connection, 'endpoints' | 'metricsUrls' | 'commandTimeoutMs'> & {
    readonly distribution?: DistributionId | undefined;
    readonly connection: ConnectionSettings;
  };
  readonly openFeed: OpenFeed;
  readonly thresholds: Thresholds | undefined;
  readonly ignoredReasons?: readonly IgnorableReason[] | undefined;
  readonly outputs: OutputsConfig;
  /** Reads the settings again. Rejects with a UsageError if they are invalid. */
  readonly reload: () => Promise<DaemonConfig>;
};

export function toDaemonSettings({ settings, thresholds, ignoredReasons, plan }: DaemonConfig): DaemonSettings {
  const { distribution, connection, commandTimeoutMs } = plan;
  return { ...settings, thresholds, ignoredReasons, distribution, connection, commandTimeoutMs };
}

export const getDaemonNodeName = (): string => process.env.NODE_NAME || hostname();

/** Disabling the check stops the scans, unless the user named a directory and so still wants the metric. */
export function toBackupWatch({ settings: { backups }, thresholds }: Pick<DaemonConfig, 'settings' | 'thresholds'>) {
  if (backups === undefined && thresholds?.checks?.['backup-age'] === false) return undefined;
  return { directory: backups && resolve(backups), host: getDaemonNodeName() };
}

/** A part of the configuration, as named in reload messages. */
type ConfigPart = {
  readonly name: string;
  readonly select: (configuration: DaemonConfig) => unknown;
};

/** Each of these also covers the settings of the same part name, which count as changed only if they change it. */
const computedParts: readonly ConfigPart[] = [
  { name: 'thresholds', select: ({ thresholds }) => thresholds ?? null },
  { name: 'ignore', select: ({ ignoredReasons }) => ignoredReasons ?? null },
  { name: 'connection', select: ({ plan }) => plan },
  { name: 'outputs', select: ({ outputs }) => outputs },
  { name: 'backups', select: toBackupWatch },
];

const appliedFields = daemonFields.filter((field) => daemonSettings[field].reload === 'apply');
const restartFields = daemonFields.filter((field) => daemonSettings[field].reload === 'restart');

const appliedParts: readonly ConfigPart[] = [
  ...computedParts,
  ...groupIntoParts(appliedFields).filter((part) => !computedParts.some(({ name }) => name === part.name)),
];
const restartParts = groupIntoParts(restartFields);

/** The names of the changed parts. The `deferred` ones need a restart. */
export type ConfigChanges = { readonly applied: readonly string[]; readonly deferred: readonly string[] };

export function diffConfigs(old: DaemonConfig, next: DaemonConfig): ConfigChanges {
  const listChanged = (parts: readonly ConfigPart[]): string[] =>
    parts.filter(({ select }) => serialize(select(old)) !== serialize(select(next))).map(({ name }) => name);
  return { applied: listChanged(appliedParts), deferred: listChanged(restartParts) };
}

/** Omits the source locations, so that moving a line in the config file is not a change. */
const serialize = (part: unknown): string =>
  JSON.stringify(part, (key, value) => (/^(?:ca|cert|key|token)From$/.test(key) ? undefined : value));

/** Returns the new configuration, but keeps the old values of settings that need a restart. */
export function mergeReloadable(old: DaemonConfig, next: DaemonConfig): DaemonConfig {
  const retained = restartFields.map((field) => [field, old.settings[field]]);
  return { ...next, settings: { ...next.settings, ...Object.fromEntries(retained) } };
}

/** The rule set comes first, then the other single settings in the order of the table, then the groups. */
function groupIntoParts(fields: readonly DaemonField[]): ConfigPart[] {
  const rank = (group: readonly DaemonField[]): number => (group.includes('rules') ? 0 : group.length);
  return [...Map.groupBy(fields, getPartName)]
    .toSorted(([, a], [, b]) => rank(a) - rank(b))
    .map(([name, group]) => ({ name, select: ({ settings }) => group.map((field) => settings[field]) }));
}

function getPartName(field: DaemonField): string {
  const { part }: DaemonSetting = daemonSettings[field];
  return part ?? toSnakeCase(toSettingName(field));
}
