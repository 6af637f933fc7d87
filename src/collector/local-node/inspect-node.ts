import { type DistributionId, getDistributionProfile } from '../../model/commands/distributions.ts';
import { isPresent } from '../../model/core/step.ts';
import { getStartTime } from '../../model/history/process-start.ts';
import { hasResponded, isStatusDenied, isUnstarted, seesLeader } from '../../model/sample/access.ts';
import type { StartFault } from '../../model/sample/local-node.ts';
import type { ClusterSample, LocalNode, MemberSample } from '../../model/sample/sample.ts';
import { type DeferredRequests, runDeferredReads, runUnlessHung } from '../../system/guarded-fs/deferred-fs.ts';
import { listLocalAddresses } from '../../system/host-addresses.ts';
import { shorten } from '../../text/shorten.ts';
import { findApiServerClient } from '../discovery/api-server-client.ts';
import { type HostFiles, openHost } from '../discovery/host-files.ts';
import {
  type Launch,
  listUnreadableLaunches,
  type NextStart,
  type NextStartQuery,
  readNextStart,
} from '../discovery/next-start.ts';
import { isInSameNamespace } from '../discovery/processes.ts';
import { findNewProgram, readImageVersion } from '../discovery/settings-drift.ts';
import { detectVisibility, type Visibility } from '../discovery/visibility.ts';
import { type LocalConnection, toDataLocation } from '../wal/local-connection.ts';
import { findWalOwner } from '../wal/wal-files.ts';
import { findTruncatedWal } from './data-faults.ts';
import { probeApiServerClient } from './probe-client.ts';
import { canJudgePath, type StartContext } from './start-context.ts';
import { findStartFaults, toUnreadableFault } from './start-faults.ts';
import { inspectSupervisor } from './supervisor.ts';

/** The local etcd. `member` is its entry in `sample`, whether it runs or not. */
export type NodeQuery = NextStartQuery & {
  readonly sample: ClusterSample;
  readonly member: MemberSample | undefined;
};

const maxFaults = 5;

/** Returns a function that inspects the files, the supervisor and the client of the local etcd. */
export function createNodeInspector(connection: LocalConnection, signal: AbortSignal) {
  const host = openHost(connection.hostRoot);
  const requests = { setup: new Map(), faults: new Map() } satisfies Record<string, DeferredRequests>;
  let knownVisibility: Visibility | undefined;

  return async (query: NodeQuery): Promise<LocalNode> => {
    const { member, sample } = query;
    knownVisibility ??= await runDeferredReads(() => detectVisibility(connection));
    const place = { host, visibility: knownVisibility };
    const { next, unit, unreadable, client, ...setup } = await runUnlessHung(
      () => readSetup(place, connection, query),
      requests.setup,
    );
    const isRunning = member !== undefined && hasResponded(member);
    const [apiServer, supervision] = await Promise.all([
      client && isRunning ? probeApiServerClient(connection, client, member, signal) : undefined,
      unit && inspectSupervisor(place, unit, isRunning, signal),
    ]);
    const faults: StartFault[] = [...(supervision?.faults ?? []), ...unreadable.map(toUnreadableFault)];
    if (next?.configured?.isComplete) {
      const isApiServerFailing = apiServer?.error !== undefined;
      const context: StartContext = {
        ...place,
        ...setup,
        launch: next.configured,
        member,
        hasPeers: sample.clusterId === undefined || sample.members.length > 1,
        isApiServerFailing,
        process: isRunning ? describeProcess(member, query.pid, next, setup.version, isApiServerFailing) : undefined,
      };
      faults.push(...(await runUnlessHung(() => findStartFaults(context), requests.faults)));
      const inWal = [await findTruncatedWal(context).catch(() => undefined), await findFormerMember(context, sample)];
      faults.push(...inWal.filter(isPresent));
    }
    const shortened = faults.map((fault) => ({ ...fault, text: shorten(fault.text), remedy: shorten(fault.remedy) }));
    return { faults: shortened.slice(0, maxFaults), supervisor: supervision?.supervisor, apiServer };
  };
}

type Place = Pick<StartContext, 'host' | 'visibility'>;

function readSetup(place: Place, connection: LocalConnection, query: NodeQuery) {
  const { host, visibility } = place;
  const next = readNextStart(host, query);
  const launch = next?.configured;
  const distribution = launch?.id ?? query.distribution;
  const network = host.readLink('/proc/1/ns/net');
  // A chroot into the host keeps the network of its pod.
  const isBesideEtcd = query.pid === undefined || isInSameNamespace(host, query.pid, 'net');
  const isOnHostNetwork =
    host.root === '/'
      ? visibility.kind === 'host' && isBesideEtcd
      : network && network === openHost().readLink('/proc/self/ns/net');
  const addresses = isOnHostNetwork ? listLocalAddresses().map(({ address }) => address) : [];
  const advertised = launch?.server.advertiseUrls.map(({ href }) => href) ?? [];
  const apiServer = findApiServerClient(host, distribution, [...connection.endpoints, ...advertised]);
  const canReach = (endpoint: string) => isOnHostNetwork || connection.endpoints.includes(endpoint);
  const canProbe =
    apiServer?.endpoints.every(canReach) &&
    [apiServer.ca, apiServer.cert, apiServer.key].every((path) => path === undefined || canJudgePath(place, path));
  const [ca, cert, key] = [apiServer?.ca, apiServer?.cert, apiServer?.key].map((path) => path && host.path(path));
  return {
    next,
    apiServer,
    client: apiServer && canProbe ? { endpoints: apiServer.endpoints, tls: { ca, cert, key } } : undefined,
    addresses: addresses.length > 0 ? addresses : undefined,
    version: launch && findNextVersion(host, launch, query),
    unit: findStartingUnit(launch, distribution),
    unreadable: launch?.isComplete || visibility.kind !== 'host' ? [] : listUnreadableLaunches(host, query),
  };
}

function findStartingUnit(launch: Launch | undefined, distribution: DistributionId | undefined) {
  if (launch?.unit !== undefined) return { unit: launch.unit.name.replace(/\.service$/, ''), isEtcd: true };
  const unit = getDistributionProfile(distribution).startingUnit;
  return unit === undefined ? undefined : { unit };
}

/** The tag of the image, or else the running release, unless its executable or image can have changed. */
function findNextVersion(host: HostFiles, launch: Launch, { member, pid }: NodeQuery): string | undefined {
  if (launch.server.image !== undefined) return readImageVersion(launch);
  const isReplaced = launch.unit !== undefined && (!launch.program || findNewProgram(host, pid, launch.program));
  return isReplaced ? undefined : member?.status?.version;
}

function describeProcess(
  member: MemberSample,
  pid: number | undefined,
  { running }: NextStart,
  nextVersion: string | undefined,
  isApiServerFailing: boolean,
): StartContext['process'] {
  const { status, metrics, host } = member;
  const isServing = (status !== undefined || isStatusDenied(member)) && seesLeader(member) === true;
  return {
    pid,
    startedAt: (metrics && getStartTime(metrics.set)) ?? 0,
    flags: (nextVersion === (status?.version ?? nextVersion) && running?.server.sources?.flags) || {},
    isProven: isServing && !isApiServerFailing && !host?.nextStart?.drift?.differences.length,
  };
}

/** A member that is added again gets a new ID, which the data from before its removal does not have. */
async function findFormerMember({ launch, member }: StartContext, sample: ClusterSample) {
  if (member === undefined || !isUnstarted(member)) return undefined;
  const owner = await findWalOwner(toDataLocation(launch.server));
  if (owner?.clusterId !== sample.clusterId || sample.members.some(({ id }) => id === owner?.memberId))
    return undefined;
  return {
    effect: 'data',
    text: `${launch.server.settings['data-dir']} has the data of a removed member`,
    remedy: `Do not start etcd with it. Run etcdoc rescue member ${member.id}, which shows how to join with an empty directory`,
  } satisfies StartFault;
}
