import type { ConnectionHere } from '../../collector/write-log/connection-here.ts';
import { proxyIn } from '../../model/commands/proxy.ts';
import { ownFamilies } from '../../model/metrics/own-metrics.ts';
import type { Thresholds } from '../../model/metrics/thresholds.ts';
import { runBlockingReads } from '../../system/guarded-fs/blocking-reads.ts';
import { UsageError } from '../../text/errors.ts';
import { printError } from '../process/standard-output.ts';
import { readConfigFile } from './config-file.ts';
import type { Config } from './config-text.ts';
import type { ConnectionFlags } from './connection-flags.ts';
import { type ConnectionPlan, planConnection } from './connection-plan.ts';
import { discoverUnlessGiven } from './discovery.ts';
import { etcdctl2Variables } from './former-names.ts';
import { type GivenConnection, readSettings, variableNames } from './read-settings.ts';
import { connectionKeys } from './settings.ts';
import { endpointsFromSrv } from './srv-records.ts';
import { readThresholds } from './thresholds.ts';
import { askPassword } from './user.ts';

type ConnectionRead = {
  readonly plan: ConnectionPlan;
  readonly thresholds: Thresholds | undefined;
  readonly config: Config | undefined;
};

/** Reads flags, variables and the config file; asks for a password where one is missing. */
export async function readConnection(flags: ConnectionFlags, otherVariables?: string): Promise<ConnectionRead> {
  const read = await readPlan(flags, otherVariables);
  return { ...read, plan: await withPassword(read.plan) };
}

/** The same, and asks for nothing. A replay needs no connection, so that its settings are then not read. */
export async function readPlan(flags: ConnectionFlags, otherVariables?: string): Promise<ConnectionRead> {
  if (flags.at !== undefined && flags.replay === undefined)
    throw new UsageError('--at', 'it applies only to a replay', 'add --replay FILE');
  const config = await readConfigFile(flags.config, process.env);
  const thresholds = readThresholds(process.env, config);
  if (flags.replay !== undefined) return { plan: planConnection({}), thresholds, config };
  const values = {
    ...flags,
    noExpand: flags.expand === false ? true : undefined,
    noNodes: flags.nodes === false ? true : undefined,
  };
  const settings = readSettings(connectionKeys, values, process.env, config, otherVariables);
  sayUnread(settings);
  const discovered = await discoverUnlessGiven(settings);
  const planned = await runBlockingReads(() => planConnection(settings, discovered, flags.config));
  // `password: null` is no password, but a user who has none from elsewhere may have meant the word.
  const doubt = planned.user && planned.user.password === undefined && config?.doubtAt('etcd.password');
  if (doubt) throw new UsageError(config?.where('etcd.password'), doubt);
  const plan = { ...planned, reach: { ...planned.reach, proxy: proxyIn(process.env) } };
  return { plan: thresholds?.ownMetrics ? { ...plan, families: ownFamilies(thresholds) } : plan, thresholds, config };
}

let hasSaidUnread = false;

/** Once: the daemon reads its settings again and again. */
function sayUnread(settings: GivenConnection): void {
  const unread = etcdctl2Variables.filter(({ now, variable }) => !settings[now] && process.env[variable]?.trim());
  if (unread.length === 0 || hasSaidUnread) return;
  hasSaidUnread = true;
  const old = unread.map(({ variable }) => variable).join(', ');
  const present = unread.map(({ now }) => variableNames(now).at(-1)).join(', ');
  printError(`${old} is ignored, because only etcdctl 2 used it: set ${present}`);
}

/** The plan with its password, which is asked for before a screen takes the terminal. */
export async function withPassword(plan: ConnectionPlan): Promise<ConnectionPlan> {
  const { user } = plan;
  if (user === undefined || user.password !== undefined) return plan;
  return { ...plan, user: { ...user, password: await askPassword(user.name, user.from) } };
}

/** Returns what makes the connection. It looks up SRV records, so it is called after the first frame. */
export const connectionOf =
  ({ srv, user, ...plan }: ConnectionPlan) =>
  async (): Promise<ConnectionHere> => {
    const endpoints = srv ? await endpointsFromSrv(srv.domain, srv.name, plan.dialTimeoutMs) : plan.endpoints;
    const connection = {
      ...plan,
      endpoints,
      ...(user && { user: { name: user.name, password: user.password ?? '', doubt: user.doubt } }),
    };
    // Where discovery has found nothing, there is nothing to tell apart.
    const isAnyEtcd =
      srv === undefined && !plan.endpointsGiven && plan.distribution === undefined && plan.dataDir === undefined;
    return isAnyEtcd ? connection : { ...connection, searchHere: () => searchHere(connection) };
  };

async function searchHere({ endpoints, hostRoot, dataDir, walDir, dialTimeoutMs: timeoutMs }: ConnectionHere) {
  const { searchEtcdHere } = await import('../../collector/discovery/etcd-here.ts');
  return searchEtcdHere({ endpoints, hostRoot, dataDir, walDir, timeoutMs });
}
