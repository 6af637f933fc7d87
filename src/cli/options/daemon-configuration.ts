import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type DaemonConfig, toBackupWatch } from '../../daemon/configuration.ts';
import { type OutputsConfig, outputIds } from '../../daemon/outputs/outputs.ts';
import { daemonFields, type ServeSettings, toSettingName } from '../../daemon/state/settings.ts';
import { createLiveFeed } from '../../loop/feed.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { pathExists } from '../../system/regular-file.ts';
import { UsageError } from '../../text/errors.ts';
import type { Environment } from '../process/environment.ts';
import type { ConnectionPlan } from './connection-plan.ts';
import { logInToKubernetes } from './kubernetes-plan.ts';
import type { Config } from './parse-config.ts';
import {
  addCustomFamilies,
  autoDiagnose,
  createConnector,
  ensurePassword,
  findConnection,
  readConnectionSettings,
} from './read-connection.ts';
import {
  type FlagValues,
  getFlagName,
  parseSetting,
  type RawConnection,
  readIgnoredReasons,
  readSettings,
} from './read-settings.ts';
import { checkKeyPair } from './readable-files.ts';
import { connectionKeys, type DaemonKey, daemonKeys } from './settings.ts';
import type { ConnectionFlags } from './shared-flags.ts';

export type ServeFlags = ConnectionFlags & FlagValues<DaemonKey>;

/** What a reload keeps. */
type ReloadState = {
  /** The connection settings as the user wrote them. */
  readonly connectionSettings: RawConnection;
  /** The result of discovery and login with those settings. */
  readonly resolvedPlan: ConnectionPlan;
  readonly startSettings: ServeSettings;
};

/** Reads the settings. It connects at start-up, and on a reload only if a connection setting was edited. */
export async function readDaemonConfig(
  flags: ServeFlags,
  previous?: ReloadState,
): Promise<DaemonConfig & { readonly plan: ConnectionPlan }> {
  const { raw: connectionSettings, thresholds, config } = await readConnectionSettings(flags);
  const outputs: OutputsConfig = Object.fromEntries(outputIds.map((key) => [key, config?.serve?.[key]]));
  const settings = await runDeferredReads(() => readServeSettings(flags, process.env, config));
  const ignoredReasons = readIgnoredReasons({}, process.env, config);
  const startSettings = previous?.startSettings ?? settings;
  const isUnedited =
    previous &&
    connectionKeys.every((key) => connectionSettings[key]?.value === previous.connectionSettings[key]?.value);
  const resolvedPlan = isUnedited
    ? previous.resolvedPlan
    : await logIn(
        await findConnection(await findPackagedData(connectionSettings), config, flags, { needsOnlyMetrics: true }),
        previous?.resolvedPlan,
      );
  // Commands in alerts run in another shell, without the daemon's user, password and proxy variables.
  const commandConnection = {
    ...resolvedPlan.connection,
    user: resolvedPlan.user?.name.split(':')[0],
    proxy: undefined,
  };
  // A daemon runs for months, so it uses the distribution's admin credentials only on request.
  const usesKubernetes = resolvedPlan.kubernetes?.isChosen || settings.portForward;
  const daemonPlan = {
    ...addCustomFamilies(resolvedPlan, thresholds),
    connection: commandConnection,
    // A daemon is deployed where an etcd is expected, so a missing one must raise an alert.
    isEtcdAbsent: false,
    kubernetes: usesKubernetes ? resolvedPlan.kubernetes : undefined,
    daemons: resolvePeerDaemons(resolvedPlan, startSettings),
  };
  // No page or alert of the daemon quotes the log.
  const enrich = autoDiagnose({ backups: toBackupWatch({ settings, thresholds }), summarizesLog: false });
  const openFeed = createLiveFeed(createConnector(daemonPlan), settings.intervalSeconds, { enrich });
  const reload = () => readDaemonConfig(flags, { connectionSettings, resolvedPlan, startSettings });
  return { settings, plan: daemonPlan, openFeed, thresholds, ignoredReasons, outputs, reload };
}

/** The unit's drop-in names /var/lib/etcd, but the packages of Debian and Red Hat keep their data one level below. */
async function findPackagedData(raw: RawConnection): Promise<RawConnection> {
  const { dataDir } = raw;
  if (dataDir === undefined) return raw;
  const candidates = [dataDir.value, join(dataDir.value, 'default'), join(dataDir.value, 'default.etcd')];
  const found = await runDeferredReads(() => candidates.find((path) => pathExists(join(path, 'member'))));
  return { ...raw, dataDir: { ...dataDir, value: found ?? dataDir.value } };
}

/** Only the start-up can prompt. A reload keeps the login and the typed password if their settings are unchanged. */
async function logIn(plan: ConnectionPlan, old: ConnectionPlan | undefined): Promise<ConnectionPlan> {
  if (old !== undefined && hasLostEtcd(plan, old))
    throw new UsageError('discovery found no etcd', 'set etcd.endpoints, or reload again once etcd runs');
  const kubernetes = isDeepStrictEqual(plan.kubernetes, old?.kubernetes) ? old?.kubernetes : plan.kubernetes;
  await logInToKubernetes(kubernetes, old === undefined);
  if (old === undefined) return ensurePassword(plan);
  const { user } = plan;
  if (user === undefined || user.password !== undefined) return { ...plan, kubernetes };
  if (user.name === old.user?.name) return { ...plan, kubernetes, user: old.user };
  throw new UsageError(user.from, `no password for ${user.name}`, 'set it, because a reload cannot prompt');
}

/** Whether the new plan would replace a known etcd with the default address. */
function hasLostEtcd(plan: ConnectionPlan, old: ConnectionPlan): boolean {
  const isUndiscovered = ({ origin, distribution }: ConnectionPlan) =>
    origin !== undefined && distribution === undefined;
  return isUndiscovered(plan) && !isUndiscovered(old);
}

export function readServeSettings(
  flags: FlagValues<DaemonKey>,
  env: Environment,
  config: Config | undefined,
): ServeSettings {
  const raw = readSettings(daemonKeys, dropAbsentNegations(flags), env, config);
  checkKeyPair(raw.tlsCertFile, raw.tlsKeyFile, '--tls-cert-file', '--tls-key-file');
  const values = daemonFields.map((field) => [field, parseSetting(raw, toSettingName(field))]);
  const sources = daemonFields.map((field) => [field, raw[toSettingName(field)]?.from]);
  return { ...Object.fromEntries(values), sources: Object.fromEntries(sources) };
}

/** Commander sets `metrics` to true if `--no-metrics` is absent, which would override the variable and the file. */
function dropAbsentNegations(flags: FlagValues<DaemonKey>): FlagValues<DaemonKey> {
  const isAbsent = (key: DaemonKey): boolean => getFlagName(key).startsWith('--no-') && flags[key] === true;
  return Object.fromEntries(daemonKeys.filter((key) => !isAbsent(key)).map((key) => [key, flags[key]]));
}

/** Peer daemons are assumed to use the port with which this daemon started, unless configured otherwise. */
function resolvePeerDaemons(plan: ConnectionPlan, settings: ServeSettings): ConnectionPlan['daemons'] {
  const { daemons, hasExplicitDaemonPort } = plan;
  return daemons === undefined || hasExplicitDaemonPort ? daemons : { ...daemons, port: settings.listen.port };
}
