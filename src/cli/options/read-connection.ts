import { resolveSrv } from 'node:dns/promises';
import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import type { OpenEnricher } from '../../loop/feed.ts';
import { readShellProxy } from '../../model/commands/proxy.ts';
import { listCustomFamilies } from '../../model/metrics/custom-metrics.ts';
import type { Thresholds } from '../../model/metrics/thresholds.ts';
import { remoteAdvice } from '../../model/view/failed-discovery.ts';
import { awaitWithTimeout } from '../../system/deadline.ts';
import { type DeferredRequests, runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { UsageError } from '../../text/errors.ts';
import type { BackupWatch } from '../../tools/diagnostics/backup/watch-backups.ts';
import { isKubectlPlugin } from '../process/environment.ts';
import { printError } from '../process/standard-output.ts';
import { readConfigFile } from './config-file.ts';
import { type ConnectionPlan, planConnection } from './connection-plan.ts';
import { discoverIfNeeded } from './discovery.ts';
import { keepKubernetesSettings, logInToKubernetes, planKubernetes, selectsByKubeconfig } from './kubernetes-plan.ts';
import type { Config } from './parse-config.ts';
import { listVariableNames, type RawConnection, type RawSetting, readSettings } from './read-settings.ts';
import { connectionKeys, etcdctl2Variables } from './settings.ts';
import type { ConnectionFlags } from './shared-flags.ts';
import { readThresholds } from './thresholds.ts';
import { promptForPassword } from './user.ts';

type ConnectionSetup = {
  readonly plan: ConnectionPlan;
  readonly thresholds: Thresholds | undefined;
  readonly config: Config | undefined;
};

type ConnectionOptions = {
  readonly envPrefix?: string;
  /** Set for actions and the drain check, which must not guess the cluster. */
  readonly isMaintenance?: boolean;
  /** Set for commands that work with a kubeconfig alone. The others refuse it. */
  readonly needsOnlyMetrics?: boolean;
  /** Set for commands that also work on files alone. */
  readonly isEtcdOptional?: boolean;
};

/** Reads flags, variables and the config file, and prompts for a missing password or a Kubernetes login. */
export async function readConnection(flags: ConnectionFlags, options?: ConnectionOptions): Promise<ConnectionSetup> {
  const setup = await readConnectionPlan(flags, options);
  await logInToKubernetes(setup.plan.kubernetes);
  return { ...setup, plan: await ensurePassword(setup.plan) };
}

/** Like `readConnection`, but never prompts. A replay ignores the connection settings. */
export async function readConnectionPlan(
  flags: ConnectionFlags,
  options?: ConnectionOptions,
): Promise<ConnectionSetup> {
  const { raw, thresholds, config } = await readConnectionSettings(flags, options?.envPrefix);
  if (flags.replay !== undefined) return { plan: planConnection({}), thresholds, config };
  return { plan: addCustomFamilies(await findConnection(raw, config, flags, options), thresholds), thresholds, config };
}

/** Reads only what the user wrote: the flags, the variables and the config file. */
export async function readConnectionSettings(flags: ConnectionFlags, envPrefix?: string) {
  if (flags.at !== undefined && flags.replay === undefined)
    throw new UsageError('--at', 'it applies only to a replay', 'add --replay FILE');
  const config = await readConfigFile(flags.config, process.env);
  const thresholds = readThresholds(process.env, config);
  const values = {
    ...flags,
    noExpand: flags.expand === false ? true : undefined,
    noNodes: flags.nodes === false ? true : undefined,
    ...(flags.kubeconfig === false && { kubeconfig: undefined, noKubeconfig: true }),
  };
  const read = () => readSettings(connectionKeys, values, process.env, config, envPrefix);
  const raw: RawConnection = flags.replay === undefined ? await runDeferredReads(read) : {};
  return { raw, thresholds, config };
}

/** Completes the settings by discovery, and checks their files. */
export async function findConnection(
  raw: RawConnection,
  config: Config | undefined,
  flags: Pick<ConnectionFlags, 'config'>,
  { isMaintenance, needsOnlyMetrics, isEtcdOptional }: ConnectionOptions = {},
): Promise<ConnectionPlan> {
  const { settings, discovered, kubernetes } = await locateCluster(raw);
  if (kubernetes?.isOnlySource && !needsOnlyMetrics) {
    const remedy = 'run it on an etcd node without a kubeconfig, or pass --endpoints and certificates';
    throw new UsageError("this command needs etcd's API, and a kubeconfig reaches only the metrics", remedy);
  }
  if (isMaintenance && discovered?.maintenanceError) throw new UsageError(discovered.maintenanceError);
  if (!isEtcdOptional && discovered?.noEtcdError)
    throw new UsageError(`${discovered.noEtcdError}; on this host, ${remoteAdvice}`);
  const planned = await runDeferredReads(() => planConnection(settings, discovered, flags.config, kubernetes));
  // `password: null` means no password, but the user could have meant the string "null".
  const pitfall = planned.user && planned.user.password === undefined && config?.findPitfall('etcd.password');
  if (pitfall) throw new UsageError(config?.locate('etcd.password'), pitfall);
  if (discovered?.warning) warnOnce(discovered.warning);
  return { ...planned, connection: { ...planned.connection, proxy: readShellProxy(process.env) } };
}

export const addCustomFamilies = (plan: ConnectionPlan, thresholds: Thresholds | undefined): ConnectionPlan =>
  thresholds?.customMetrics ? { ...plan, families: listCustomFamilies(thresholds) } : plan;

/** Searches this host for etcd unless the settings name the cluster. */
async function locateCluster(settings: RawConnection) {
  const isPlugin = isKubectlPlugin();
  const isSelected = selectsByKubeconfig(settings, isPlugin);
  if (!isSelected) warnAboutIgnoredVariables(settings);
  const discovered = isSelected ? undefined : await discoverIfNeeded(settings);
  const kubernetes = planKubernetes(settings, discovered, isPlugin);
  if (kubernetes?.isOnlySource) return { settings: keepKubernetesSettings(settings), kubernetes };
  return { settings, discovered, kubernetes };
}

const printedWarnings = new Set<string>();

/** Warns only once, because a reload of the daemon can connect again. */
function warnOnce(warning: string): void {
  if (!printedWarnings.has(warning)) printError(warning);
  printedWarnings.add(warning);
}

function warnAboutIgnoredVariables(settings: RawConnection): void {
  const ignored = etcdctl2Variables.filter(
    ({ setting, variable }) => !settings[setting] && process.env[variable]?.trim(),
  );
  if (ignored.length === 0) return;
  const oldNames = ignored.map(({ variable }) => variable).join(', ');
  const newNames = ignored.map(({ setting }) => listVariableNames(setting).at(-1)).join(', ');
  warnOnce(`${oldNames} is ignored, because only etcdctl 2 used it: set ${newNames}`);
}

/** Prompts for a missing password. Must be called before the screen takes over the terminal. */
export async function ensurePassword(plan: ConnectionPlan): Promise<ConnectionPlan> {
  const { user } = plan;
  if (user === undefined || user.password !== undefined) return plan;
  return { ...plan, user: { ...user, password: await promptForPassword(user.name, user.from) } };
}

/** The returned function can look up SRV records, so the screen calls it after the first frame. */
export const createConnector =
  ({ srv, user, ...plan }: ConnectionPlan) =>
  async (): Promise<LocalConnection> => {
    const endpoints = srv ? await lookUpSrvEndpoints(srv.domain, srv.name, plan.dialTimeoutMs) : plan.endpoints;
    const credentials = user && { user: { name: user.name, password: user.password ?? '', pitfall: user.pitfall } };
    const connection = { ...plan, endpoints, ...credentials };
    // If discovery already found no local etcd, there is no need to search again.
    const isFallback =
      srv === undefined && !plan.hasExplicitEndpoints && plan.distribution === undefined && plan.dataDir === undefined;
    const requests: DeferredRequests = new Map();
    return isFallback ? connection : { ...connection, searchLocal: () => findLocalMember(connection, requests) };
  };

async function findLocalMember(connection: LocalConnection, requests: DeferredRequests) {
  const { endpoints, hostRoot, dataDir, walDir, dialTimeoutMs: timeoutMs } = connection;
  const { findLocalEtcd } = await import('../../etcd/discovery/local-etcd.ts');
  return findLocalEtcd({ endpoints, hostRoot, dataDir, walDir, timeoutMs }, requests);
}

type SrvRecord = { readonly name: string; readonly port: number };

/** Like etcd's clients, maps `_etcd-client-ssl._tcp` to https and `_etcd-client._tcp` to http. */
export async function lookUpSrvEndpoints(
  domain: RawSetting,
  name: string | undefined,
  timeoutMs: number,
  lookUp: (service: string) => Promise<readonly SrvRecord[]> = resolveSrv,
): Promise<readonly string[]> {
  const suffix = name ? `-${name}` : '';
  const query = (service: string) => awaitWithTimeout(lookUp(`_${service}${suffix}._tcp.${domain.value}`), timeoutMs);
  const [secure, plain] = await Promise.allSettled([query('etcd-client-ssl'), query('etcd-client')]);
  const urls = [...toUrls('https', secure), ...toUrls('http', plain)];
  if (urls.length > 0) return urls;
  const reason = secure.status === 'rejected' ? String((secure.reason as Error).message) : 'no records';
  const hint = 'check the domain, or pass --endpoints';
  throw new UsageError(domain.from, `no etcd SRV records under ${domain.value}`, reason, hint);
}

function toUrls(scheme: string, result: PromiseSettledResult<readonly SrvRecord[]>): string[] {
  if (result.status === 'rejected') return [];
  return result.value.map((record) => `${scheme}://${record.name.replace(/\.$/, '')}:${record.port}`);
}

type AutoDiagnoseOptions = {
  /** See `createAutoDiagnostics`. */
  readonly waitMs?: number | undefined;
  readonly backups?: BackupWatch | undefined;
  readonly summarizesLog?: boolean | undefined;
};

/** Adds the automatic diagnostics to a live feed. */
export const autoDiagnose =
  ({ waitMs = 0, backups, summarizesLog = true }: AutoDiagnoseOptions = {}): OpenEnricher =>
  async (connection) => {
    const { createAutoDiagnostics } = await import('../../collector/background/auto-diagnostics.ts');
    // Only the screen and the daemon show backups, so a command that waits for the watchers skips them.
    const tool = waitMs === 0 ? await import('../../tools/diagnostics/backup/watch-backups.ts') : undefined;
    return createAutoDiagnostics(connection, waitMs, tool?.pickBackupWatchers(backups), summarizesLog);
  };
