import { type DaemonConfig, toBackupWatch } from '../../daemon/configuration.ts';
import { type OutputsConfig, outputIds } from '../../daemon/outputs/outputs.ts';
import { daemonFields, type ServeSettings, toSettingName } from '../../daemon/state/settings.ts';
import { createLiveFeed } from '../../loop/feed.ts';
import type { Environment } from '../process/environment.ts';
import type { ConnectionPlan } from './connection-plan.ts';
import type { Config } from './parse-config.ts';
import { autoDiagnose, createConnector, readConnection } from './read-connection.ts';
import { type FlagValues, getFlagName, parseSetting, readSettings } from './read-settings.ts';
import { checkKeyPair } from './readable-files.ts';
import { type DaemonKey, daemonKeys } from './settings.ts';
import type { ConnectionFlags } from './shared-flags.ts';

export type ServeFlags = ConnectionFlags & FlagValues<DaemonKey>;

export async function readDaemonConfig(flags: ServeFlags): Promise<DaemonConfig & { readonly plan: ConnectionPlan }> {
  const { plan, thresholds, config } = await readConnection(flags, { needsOnlyMetrics: true });
  const outputs: OutputsConfig = Object.fromEntries(outputIds.map((key) => [key, config?.serve?.[key]]));
  const settings = readServeSettings(flags, process.env, config);
  // Commands in alerts run in another shell, without the daemon's user, password and proxy variables.
  const connection = { ...plan.connection, user: plan.user?.name.split(':')[0], proxy: undefined };
  // A daemon runs for months, so it uses the distribution's admin credentials only on request.
  const usesKubernetes = plan.kubernetes?.isChosen || settings.portForward;
  const daemonPlan = {
    ...plan,
    connection,
    kubernetes: usesKubernetes ? plan.kubernetes : undefined,
    daemons: resolvePeerDaemons(plan, settings),
  };
  const enrich = autoDiagnose(0, toBackupWatch({ settings, thresholds }));
  const openFeed = createLiveFeed(createConnector(daemonPlan), settings.intervalSeconds, { enrich });
  return { settings, plan: daemonPlan, openFeed, thresholds, outputs };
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

/** Peer daemons are assumed to use this daemon's port and token, unless configured otherwise. */
function resolvePeerDaemons(plan: ConnectionPlan, settings: ServeSettings): ConnectionPlan['daemons'] {
  const { daemons, hasExplicitDaemonPort } = plan;
  if (daemons === undefined) return undefined;
  const port = hasExplicitDaemonPort ? daemons.port : settings.listen.port;
  // A token that this daemon accepts only over TLS is not sent without TLS.
  const needsTls = settings.tlsCertFile !== undefined && daemons.ca === undefined;
  return { ...daemons, port, tokenFile: daemons.tokenFile ?? (needsTls ? undefined : settings.tokenFile) };
}
