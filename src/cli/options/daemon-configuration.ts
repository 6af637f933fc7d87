import { type DaemonConfig, toBackupWatch } from '../../daemon/configuration.ts';
import { type OutputsConfig, outputIds } from '../../daemon/outputs/outputs.ts';
import type { ServeSettings } from '../../daemon/state/settings.ts';
import { createLiveFeed } from '../../loop/feed.ts';
import type { Environment } from '../process/environment.ts';
import type { ConnectionPlan } from './connection-plan.ts';
import type { Config } from './parse-config.ts';
import { autoDiagnose, createConnector, readConnection } from './read-connection.ts';
import { type FlagValues, parseSetting, readSettings } from './read-settings.ts';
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
  const usesKubernetes =
    plan.kubernetes?.isChosen || parseSetting(readSettings(['portForward'], flags, process.env, config), 'portForward');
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
  // Commander sets `metrics` to true if `--no-metrics` is absent.
  const values = { ...flags, metrics: flags.metrics === true ? undefined : flags.metrics };
  const raw = readSettings(daemonKeys, values, env, config);
  checkKeyPair(raw.tlsCertFile, raw.tlsKeyFile, '--tls-cert-file', '--tls-key-file');
  return {
    scope: parseSetting(raw, 'scope'),
    listen: parseSetting(raw, 'listen'),
    intervalSeconds: parseSetting(raw, 'interval'),
    windowSeconds: parseSetting(raw, 'window'),
    logFormat: parseSetting(raw, 'logFormat'),
    logLevel: parseSetting(raw, 'logLevel'),
    repeatSeconds: parseSetting(raw, 'repeat'),
    heartbeatSeconds: parseSetting(raw, 'heartbeat'),
    bootWaitSeconds: parseSetting(raw, 'bootWait'),
    rules: parseSetting(raw, 'rules'),
    reportSeconds: parseSetting(raw, 'reportEvery'),
    metrics: parseSetting(raw, 'metrics'),
    tlsCertFile: parseSetting(raw, 'tlsCertFile'),
    tlsKeyFile: parseSetting(raw, 'tlsKeyFile'),
    tokenFile: parseSetting(raw, 'tokenFile'),
    certFrom: raw.tlsCertFile?.from,
    keyFrom: raw.tlsKeyFile?.from,
    tokenFrom: raw.tokenFile?.from,
    peers: parseSetting(raw, 'peers'),
    backups: parseSetting(raw, 'backups'),
    runbookUrl: parseSetting(raw, 'runbookUrl'),
  };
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
