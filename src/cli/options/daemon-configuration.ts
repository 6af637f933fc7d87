import type { Configuration } from '../../daemon/configuration.ts';
import { type OutputsConfig, outputIds } from '../../daemon/outputs/outputs.ts';
import type { ServeSettings } from '../../daemon/state/settings.ts';
import { liveFeed } from '../../loop/feed.ts';
import type { Environment } from '../process/environment.ts';
import { autoDiagnose } from './auto-diagnose.ts';
import { configCandidates } from './config-file.ts';
import type { Config } from './config-text.ts';
import type { ConnectionFlags } from './connection-flags.ts';
import type { ConnectionPlan } from './connection-plan.ts';
import { connectionOf, readConnection } from './read-connection.ts';
import { type FlagValues, readSettings, settingValue } from './read-settings.ts';
import { checkPair } from './readable-files.ts';
import { type DaemonKey, daemonKeys } from './settings.ts';

export type ServeFlags = ConnectionFlags & FlagValues<DaemonKey>;

/** The daemon's configuration, read now from flags, variables and the config file. */
export async function readConfiguration(flags: ServeFlags): Promise<Configuration & { readonly plan: ConnectionPlan }> {
  const { plan, thresholds, config } = await readConnection(flags);
  const outputs: OutputsConfig = Object.fromEntries(outputIds.map((key) => [key, config?.serve?.[key]]));
  const settings = readServeSettings(flags, process.env, config);
  // A command in an alert is run in another shell, without the daemon's variables for user, password and proxy.
  const reach = { ...plan.reach, user: plan.user?.name, proxy: undefined };
  const connection = { ...plan, reach, daemons: otherDaemons(plan, settings) };
  const open = liveFeed(connectionOf(connection), settings.intervalSeconds, { enrich: autoDiagnose() });
  return { settings, plan: connection, open, thresholds, outputs };
}

/** The files whose change is a change of the configuration. */
export function configurationFiles(flags: ServeFlags): readonly string[] {
  return configCandidates(flags.config, process.env).map(({ file }) => file);
}

export function readServeSettings(
  flags: FlagValues<DaemonKey>,
  env: Environment,
  config: Config | undefined,
): ServeSettings {
  // Commander says true where --no-metrics was not given.
  const values = { ...flags, metrics: flags.metrics === true ? undefined : flags.metrics };
  const given = readSettings(daemonKeys, values, env, config);
  checkPair(given.tlsCertFile, given.tlsKeyFile, '--tls-cert-file', '--tls-key-file');
  return {
    scope: settingValue(given, 'scope'),
    listen: settingValue(given, 'listen'),
    intervalSeconds: settingValue(given, 'interval'),
    windowSeconds: settingValue(given, 'window'),
    logFormat: settingValue(given, 'logFormat'),
    logLevel: settingValue(given, 'logLevel'),
    repeatSeconds: settingValue(given, 'repeat'),
    heartbeatSeconds: settingValue(given, 'heartbeat'),
    bootWaitSeconds: settingValue(given, 'bootWait'),
    rules: settingValue(given, 'rules'),
    reportSeconds: settingValue(given, 'reportEvery'),
    metrics: settingValue(given, 'metrics'),
    tlsCertFile: settingValue(given, 'tlsCertFile'),
    tlsKeyFile: settingValue(given, 'tlsKeyFile'),
    tokenFile: settingValue(given, 'tokenFile'),
    certFrom: given.tlsCertFile?.from,
    keyFrom: given.tlsKeyFile?.from,
    tokenFrom: given.tokenFile?.from,
    peers: settingValue(given, 'peers'),
  };
}

/** How to ask the daemons of the other members: at this daemon's port and with its token, unless others are given. */
function otherDaemons(
  { daemons, daemonPortGiven }: ConnectionPlan,
  settings: ServeSettings,
): ConnectionPlan['daemons'] {
  if (daemons === undefined) return undefined;
  const port = daemonPortGiven ? daemons.port : settings.listen.port;
  // A token that this daemon accepts only over TLS is not sent without TLS.
  const needsTls = settings.tlsCertFile !== undefined && daemons.ca === undefined;
  return { ...daemons, port, tokenFile: daemons.tokenFile ?? (needsTls ? undefined : settings.tokenFile) };
}
