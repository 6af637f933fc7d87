import { type Connection, getExtraDialMs } from '../../../etcd/transport/connection.ts';
import { planDefragmentation } from '../../../model/actions/defrag.ts';
import { type DefragRule, parseDefragRule } from '../../../model/actions/defrag-rule.ts';
import { explainEarlyStop } from '../../../model/actions/outcome.ts';
import { UsageError } from '../../../text/errors.ts';
import { identifyMembers } from '../../../tools/actions/member-queries.ts';
import {
  type DefragFlags,
  type DefragSettings,
  defragEnvPrefix,
  readDefragSettings,
} from '../../options/defrag-settings.ts';
import { createConnector, readConnection } from '../../options/read-connection.ts';
import type { ActionFlags } from '../../options/shared-flags.ts';
import { readVariable } from '../../options/user-input.ts';
import { runActionCommand } from './action-command.ts';

/** The timeout for calls that normally return immediately. */
const maxCallTimeoutMs = 5000;

export type DefragCommandFlags = ActionFlags & DefragFlags;

export async function runDefragCommand(rawFlags: DefragCommandFlags): Promise<number> {
  const flags = { ...rawFlags, dryRun: rawFlags.dryRun ?? readVariable(process.env, 'ETCD_DEFRAG_DRY_RUN') };
  const settings = readDefragSettings(flags, process.env);
  validateFlags(flags, settings);
  const rule = parseRule(settings.defragRule);
  const { plan } = await readConnection(addDefaultScheme(flags, settings), {
    envPrefix: defragEnvPrefix,
    isMaintenance: true,
  });
  const resolved = await createConnector(plan)();
  const isSecureOnly = plan.srv !== undefined && !settings.insecureDiscovery;
  const connection = adjustConnection(isSecureOnly ? keepTlsEndpoints(resolved) : resolved, settings);
  const quotaBytes = settings.etcdStorageQuotaBytes;
  const condition = rule && { rule, quotaBytes };
  const disarm = settings.autoDisalarm ? { maxUsedRatio: settings.disalarmThreshold, quotaBytes } : undefined;
  const members = settings.cluster ? undefined : await identifyMembers(connection);
  const request = { ...settings, condition, disarm, members, isWholeCluster: connection.expand };
  return runActionCommand(flags, {
    action: 'defrag',
    connection,
    makePlan: (view, disk) => planDefragmentation(view, request, disk),
    options: {
      continueOnError: settings.continueOnError,
      pauseMs: settings.waitBetweenDefrags,
      timeoutMs: flags.commandTimeout === undefined ? undefined : resolved.commandTimeoutMs,
      keepAlive: { everyMs: settings.keepaliveTime, timeoutMs: settings.keepaliveTimeout },
    },
    runsUnattended: true,
    reportsMembers: true,
    getNote: (result) => explainEarlyStop(result, settings.continueOnError),
  });
}

function parseRule(text: string): DefragRule | undefined {
  if (text.trim() === '') return undefined;
  const parsed = parseDefragRule(text);
  if ('matches' in parsed) return parsed;
  // An error is a single line, so the position is marked inline.
  const marked = `${text.slice(0, parsed.at).trimEnd()} >>> ${text.slice(parsed.at)}`.trim();
  throw new UsageError('--defrag-rule', marked, parsed.message);
}

function validateFlags({ endpoints, discoverySrv, dataDir }: DefragCommandFlags, settings: DefragSettings): void {
  if (dataDir !== undefined)
    throw new UsageError(
      '--data-dir',
      'offline defragmentation is not supported',
      'stop etcd and use etcdutl defrag --data-dir',
    );
  if (!settings.skipHealthcheckClusterEndpoints) return;
  const flag = '--skip-healthcheck-cluster-endpoints';
  if (settings.cluster) throw new UsageError(flag, '--cluster checks all members', 'remove one of the two flags');
  if (discoverySrv !== undefined) throw new UsageError(flag, 'it needs explicit endpoints', 'remove --discovery-srv');
  if (endpoints === undefined && !process.env.ETCD_DEFRAG_ENDPOINTS)
    throw new UsageError(flag, 'no endpoints were given', 'add --endpoints');
}

function addDefaultScheme(flags: DefragCommandFlags, { insecureTransport }: DefragSettings): DefragCommandFlags {
  const { endpoints } = flags;
  if (insecureTransport || typeof endpoints !== 'string') return flags;
  const secure = endpoints.split(',').map((url) => (url.includes('://') ? url : `https://${url.trim()}`));
  return { ...flags, endpoints: secure.join() };
}

export function keepTlsEndpoints<Resolved extends Pick<Connection, 'endpoints'>>(resolved: Resolved): Resolved {
  const endpoints = resolved.endpoints.filter((url) => url.startsWith('https:'));
  if (endpoints.length > 0) return { ...resolved, endpoints };
  const hint = 'add one for _etcd-client-ssl._tcp, or pass --endpoints';
  throw new UsageError('--insecure-discovery=false', 'the domain has no SRV record with TLS', hint);
}

function adjustConnection(connection: Connection, settings: DefragSettings): Connection {
  return {
    ...connection,
    // Only the defragmentation needs the long timeout. A member that is slow to return Status counts as down.
    commandTimeoutMs: Math.min(connection.commandTimeoutMs, maxCallTimeoutMs) + getExtraDialMs(connection),
    expand: connection.expand && !settings.skipHealthcheckClusterEndpoints,
  };
}
