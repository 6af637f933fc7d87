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

export async function readConfiguration(flags: ServeFlags): Promise<Configuration & { readonly plan: ConnectionPlan }> {
  const { plan, thresholds, config } = await readConnection(flags);
  const outputs: OutputsConfig = Object.fromEntries(outputIds.map((key) => [key, config?.serve?.[key]]));
  const settings = readServeSettings(flags, process.env, config);
  // Commands in alerts run in another shell, without the daemon's user, password and proxy variables.
  const reach = { ...plan.reach, user: plan.user?.name, proxy: undefined };
  const connection = { ...plan, reach, daemons: resolvePeerDaemons(plan, settings) };
  const open = liveFeed(connectionOf(connection), settings.intervalSeconds, { enrich: autoDiagnose() });
  return { settings, plan: connection, open, thresholds, outputs };
}

export function configurationFiles(flags: ServeFlags): readonly string[] {
  return configCandidates(flags.config, process.env).map(({ file }) => file);
}

export function readServeSettings(
  flags: FlagValues<DaemonKey>,
  env: Environment,
  config: Config | undefined,
): ServeSettings {
  // Commander sets `metrics` to true if `--no-metrics` is absent.
  const values = { ...flags, metrics: flags.metrics === true ? undefined : flags.metrics };
  const raw = readSettings(daemonKeys, values, env, config);
  checkPair(raw.tlsCertFile, raw.tlsKeyFile, '--tls-cert-file', '--tls-key-file');
  return {
    scope: settingValue(raw, 'scope'),
    listen: settingValue(raw, 'listen'),
    intervalSeconds: settingValue(raw, 'interval'),
    windowSeconds: settingValue(raw, 'window'),
    logFormat: settingValue(raw, 'logFormat'),
    logLevel: settingValue(raw, 'logLevel'),
    repeatSeconds: settingValue(raw, 'repeat'),
    heartbeatSeconds: settingValue(raw, 'heartbeat'),
    bootWaitSeconds: settingValue(raw, 'bootWait'),
    rules: settingValue(raw, 'rules'),
    reportSeconds: settingValue(raw, 'reportEvery'),
    metrics: settingValue(raw, 'metrics'),
    tlsCertFile: settingValue(raw, 'tlsCertFile'),
    tlsKeyFile: settingValue(raw, 'tlsKeyFile'),
    tokenFile: settingValue(raw, 'tokenFile'),
    certFrom: raw.tlsCertFile?.from,
    keyFrom: raw.tlsKeyFile?.from,
    tokenFrom: raw.tokenFile?.from,
    peers: settingValue(raw, 'peers'),
  };
}

/** Peer daemons are assumed to use this daemon's port and token, unless configured otherwise. */
function resolvePeerDaemons(
  { daemons, daemonPortGiven }: ConnectionPlan,
  settings: ServeSettings,
): ConnectionPlan['daemons'] {
  if (daemons === undefined) return undefined;
  const port = daemonPortGiven ? daemons.port : settings.listen.port;
  // A token that this daemon accepts only over TLS is not sent without TLS.
  const needsTls = settings.tlsCertFile !== undefined && daemons.ca === undefined;
  return { ...daemons, port, tokenFile: daemons.tokenFile ?? (needsTls ? undefined : settings.tokenFile) };
}
