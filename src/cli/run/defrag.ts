import { membersAt } from '../../actions/members-at.ts';
import { type Connection, extraDialMs } from '../../collector/wire/connection.ts';
import { whyNotContinued } from '../../model/actions/continue-on-error.ts';
import { planDefragmentation } from '../../model/actions/defrag.ts';
import { type DefragRule, parseDefragRule } from '../../model/actions/defrag-rule.ts';
import { UsageError } from '../../text/errors.ts';
import type { ActionFlags } from '../options/connection-flags.ts';
import {
  type DefragFlags,
  type DefragSettings,
  defragVariables,
  readDefragSettings,
} from '../options/defrag-settings.ts';
import { connectionOf, readConnection } from '../options/read-connection.ts';
import { act } from './act.ts';

/** The deadline of calls that answer at once. */
const quickMs = 5000;

export type DefragCommandFlags = ActionFlags & DefragFlags;

export async function defrag(given: DefragCommandFlags): Promise<number> {
  const flags = { ...given, dryRun: given.dryRun ?? (process.env.ETCD_DEFRAG_DRY_RUN || undefined) };
  const settings = readDefragSettings(flags, process.env);
  checkTogether(flags, settings);
  const rule = readRule(settings.defragRule);
  const { plan } = await readConnection(withScheme(flags, settings), defragVariables);
  const found = await connectionOf(plan)();
  const isSecureOnly = plan.srv !== undefined && !settings.insecureDiscovery;
  const connection = connectionFor(isSecureOnly ? withTlsOnly(found) : found, settings);
  const due = rule && { rule, quotaBytes: settings.etcdStorageQuotaBytes };
  const disarm = settings.autoDisalarm
    ? { below: settings.disalarmThreshold, quotaBytes: settings.etcdStorageQuotaBytes }
    : undefined;
  const members = settings.cluster ? undefined : await membersAt(connection);
  const request = { ...settings, due, disarm, members, wholeCluster: connection.expand };
  return act(flags, {
    action: 'defrag',
    connection,
    makePlan: (view, disk) => planDefragmentation(view, request, disk),
    options: {
      continueOnError: settings.continueOnError,
      pauseMs: settings.waitBetweenDefrags,
      longestMs: flags.commandTimeout === undefined ? undefined : found.commandTimeoutMs,
      keepAlive: { everyMs: settings.keepaliveTime, timeoutMs: settings.keepaliveTimeout },
    },
    withoutTerminal: 'runs',
    tellsMembers: true,
    noteOn: (result) => whyNotContinued(result, settings.continueOnError),
  });
}

function readRule(text: string): DefragRule | undefined {
  if (text.trim() === '') return undefined;
  const read = parseDefragRule(text);
  if ('holds' in read) return read;
  // The place is marked in the text itself: an error is one line.
  throw new UsageError(
    '--defrag-rule',
    `${text.slice(0, read.at).trimEnd()} >>> ${text.slice(read.at)}`.trim(),
    read.message,
  );
}

/** Flags that say different things; said before anything is asked of etcd. */
function checkTogether({ endpoints, discoverySrv, dataDir }: DefragCommandFlags, settings: DefragSettings): void {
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

function withScheme(flags: DefragCommandFlags, { insecureTransport }: DefragSettings): DefragCommandFlags {
  const { endpoints } = flags;
  if (insecureTransport || typeof endpoints !== 'string') return flags;
  const secure = endpoints.split(',').map((one) => (one.includes('://') ? one : `https://${one.trim()}`));
  return { ...flags, endpoints: secure.join() };
}

/** Without the endpoints of SRV records that have no TLS. */
export function withTlsOnly<Found extends Pick<Connection, 'endpoints'>>(found: Found): Found {
  const endpoints = found.endpoints.filter((one) => one.startsWith('https:'));
  if (endpoints.length > 0) return { ...found, endpoints };
  throw new UsageError(
    '--insecure-discovery=false',
    'the domain has no SRV record with TLS',
    'add one for _etcd-client-ssl._tcp, or pass --endpoints',
  );
}

function connectionFor(connection: Connection, settings: DefragSettings): Connection {
  return {
    ...connection,
    // What may be long is the defragmentation; whoever does not answer Status is not there.
    commandTimeoutMs: Math.min(connection.commandTimeoutMs, quickMs) + extraDialMs(connection),
    expand: connection.expand && !settings.skipHealthcheckClusterEndpoints,
  };
}
