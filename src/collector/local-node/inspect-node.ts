import { type DistributionId, getDistributionProfile } from '../../model/commands/distributions.ts';
import { isPresent } from '../../model/core/step.ts';
import { getStartTime } from '../../model/history/process-start.ts';
import { hasResponded, isStatusDenied, isUnstarted, seesLeader } from '../../model/sample/access.ts';
import type { StartFault } from '../../model/sample/local-node.ts';
import type { ClusterSample, LocalNode, MemberSample } from '../../model/sample/sample.ts';
import {
  type DeferredRequests,
  isMonitoring,
  runDeferredReads,
  runUnlessHung,
} from '../../system/guarded-fs/deferred-fs.ts';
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
import { trackFileChanges } from './file-changes.ts';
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

/** Some faults change no file, such as an expired certificate or a new firewall rule. */
const maxCacheMs = 300_000;

/** Returns a function that inspects the files, the supervisor and the client of the local etcd. */
export function createNodeInspector(connection: LocalConnection, signal: AbortSignal) {
  const host = openHost(connection.hostRoot);
  const requests = { setup: new Map(), faults: new Map() } satisfies Record<string, DeferredRequests>;
  let knownVisibility: Visibility | undefined;
  let cache: CachedStart | undefined;

  async function inspectStart(place: Place, query: NodeQuery, setup: Setup): Promise<LocalNode> {
    const { member, sample } = query;
    const { next, unreadable, client, version } = setup;
    const isRunning = member !== undefined && hasResponded(member);
    const apiServer = client && isRunning ? await probeApiServerClient(connection, client, member, signal) : undefined;
    if (!next?.configured?.isComplete) return { apiServer, faults: unreadable.map(toUnreadableFault) };
    const isApiServerFailing = apiServer?.error !== undefined;
    const context: StartContext = {
      ...place,
      ...setup,
      launch: next.configured,
      member,
      hasPeers: sample.clusterId === undefined || sample.members.length > 1,
      isApiServerFailing,
      process: isRunning ? describeProcess(member, query.pid, next, version, isApiServerFailing) : undefined,
    };
    const faults = await runUnlessHung(() => findStartFaults(context), requests.faults);
    const inWal = [await findTruncatedWal(context).catch(() => undefined), await findFormerMember(context, sample)];
    return { apiServer, faults: [...faults, ...inWal.filter(isPresent)] };
  }

  // The database changes with every write, so it would always invalidate the cache.
  const listReadPaths = (): readonly string[] =>
    [...requests.setup.values(), ...requests.faults.values()].flatMap(([, path]) =>
      path.endsWith('/snap/db') ? [] : path,
    );

  return async (query: NodeQuery): Promise<LocalNode> => {
    const { member, sample } = query;
    knownVisibility ??= await runDeferredReads(() => detectVisibility(connection));
    const place = { host, visibility: knownVisibility };
    const key = toCacheKey(host, query);
    if (cache?.key !== key || sample.mono >= cache.mono + maxCacheMs || (await cache.hasChanged())) cache = undefined;
    // A one-shot command has no later inspection that could use the cache.
    const canCache = isMonitoring() && member?.status !== undefined;
    const setup = cache?.setup ?? (await runUnlessHung(() => readSetup(place, connection, query), requests.setup));
    const [start, supervision] = await Promise.all([
      cache?.start ?? inspectStart(place, query, setup),
      setup.unit && inspectSupervisor(place, setup.unit, member !== undefined && hasResponded(member), signal),
    ]);
    if (canCache && hasPassed(start, setup))
      cache ??= {
        key,
        mono: sample.mono,
        setup,
        start,
        hasChanged: await trackFileChanges(listReadPaths(), sample.at),
      };
    const faults = [...(supervision?.faults ?? []), ...(start.faults ?? [])].slice(0, maxFaults);
    const shortened = faults.map((fault) => ({ ...fault, text: shorten(fault.text), remedy: shorten(fault.remedy) }));
    return { ...start, faults: shortened, supervisor: supervision?.supervisor };
  };
}

/** An inspection costs as much CPU as several samples, so one that has passed is reused until its inputs change. */
type CachedStart = {
  readonly key: string;
  readonly mono: number;
  readonly setup: Setup;
  readonly start: LocalNode;
  readonly hasChanged: () => Promise<boolean>;
};

/** The inputs other than files. */
const toCacheKey = (host: HostFiles, { member, pid, sample }: NodeQuery): string =>
  JSON.stringify([
    [pid, member?.status?.version, member?.peerUrls, member?.host?.nextStart, sample.members.length],
    [listLocalAddresses(), host.text('/proc/1/mountinfo')],
  ]);

const hasPassed = ({ faults = [], apiServer }: LocalNode, { client }: Setup): boolean =>
  faults.every(({ doubt }) => doubt === 'caveat') && (!client || (apiServer !== undefined && !apiServer.error));

type Setup = ReturnType<typeof readSetup>;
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
