import { createHash } from 'node:crypto';
import { findApiServerClient } from '../../etcd/discovery/api-server-client.ts';
import type { EtcdSettings } from '../../etcd/discovery/evaluate-settings.ts';
import { parseMember } from '../../etcd/discovery/evaluate-settings.ts';
import { type HostFiles, openHost } from '../../etcd/discovery/host-files.ts';
import {
  findOwnUnit,
  type Launch,
  listUnreadableLaunches,
  type NextStart,
  type NextStartQuery,
  readNextStart,
} from '../../etcd/discovery/next-start.ts';
import { isInSameNamespace } from '../../etcd/discovery/processes.ts';
import { findNewProgram, listOtherManifests, readImageVersion } from '../../etcd/discovery/settings-drift.ts';
import { detectVisibility, type Visibility } from '../../etcd/discovery/visibility.ts';
import { readProcessStart } from '../../etcd/host/process-stats.ts';
import { type LocalConnection, toDataLocation } from '../../etcd/wal/local-connection.ts';
import { findWalOwner } from '../../etcd/wal/wal-files.ts';
import { type DistributionId, getDistributionProfile, getRancherRoot } from '../../model/commands/distributions.ts';
import { toKubeletLogFile } from '../../model/commands/exit-advice.ts';
import { isPresent } from '../../model/core/step.ts';
import { getStartTime } from '../../model/history/episodes/process-start.ts';
import { hasResponded, isStatusDenied, isUnstarted, seesLeader } from '../../model/sample/access.ts';
import type { FaultFact } from '../../model/sample/fault-facts.ts';
import type { StartFault, StartInspection } from '../../model/sample/local-node.ts';
import type { ClusterSample, LocalNode, MemberSample } from '../../model/sample/sample.ts';
import {
  type DeferredRequests,
  isMonitoring,
  runDeferredReads,
  runUnlessHung,
} from '../../system/guarded-fs/deferred-fs.ts';
import { callWithDeadline } from '../../system/guarded-fs/guarded-fs.ts';
import { listLocalAddresses } from '../../system/host-addresses.ts';
import { mapValues } from '../../util/collections.ts';
import { shorten, shortenAll } from '../../util/shorten.ts';
import { findLaunchChanges } from './changed-files.ts';
import { findTruncatedWal } from './data-faults.ts';
import { readPodError } from './kubelet-errors.ts';
import { findMissingStarter } from './missing-starter.ts';
import { readSupervisorConfig } from './pending-settings.ts';
import { probeApiServerClient } from './probe-client.ts';
import { checkRoomForCopy } from './rancher-start.ts';
import { checkServerToken, listBootstrapKeys } from './server-token.ts';
import { canJudgePath, type RunningEtcd, type StartContext } from './start-context.ts';
import { findStartFaults, toUnreadableFault } from './start-faults.ts';
import { inspectSupervisor, type ShownUnit, showUnit, startsAtBoot } from './supervisor.ts';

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

  async function inspectStart(
    place: Place,
    query: NodeQuery,
    setup: Setup,
    unit: ShownUnit | undefined,
  ): Promise<Start> {
    const { member, sample } = query;
    const { next, unreadable, client, version } = setup;
    const isRunning = member !== undefined && hasResponded(member);
    const apiServer = client && isRunning ? await probeApiServerClient(connection, client, member, signal) : undefined;
    const process = isRunning && next ? describeProcess(host, member, query.pid, next, version) : undefined;
    const launch = next?.configured;
    // The process of k0s's etcd has all the flags that k0s adds.
    const isComplete =
      launch !== undefined && (launch.isComplete || (launch.id === 'k0s' && next?.running !== undefined));
    const { context, faults, ...files } = await runUnlessHung(() => {
      const changes = findLaunchChanges({ ...place, next, process, unit });
      const hasPeers = sample.clusterId === undefined || sample.members.length > 1;
      const known = { ...place, ...setup, member, hasPeers, process, changes, isApiServerFailing: !!apiServer?.error };
      const context = isComplete ? { ...known, launch } : undefined;
      return {
        context,
        faults: context ? findStartFaults(context) : unreadable.map(toUnreadableFault),
        launchFile: launch && shorten(readSupervisorConfig(host, launch)?.path ?? launch.unit?.path ?? launch.path),
        changedFiles: shortenAll([
          ...new Set([...changes.settings, ...changes.supervisor, ...changes.tls, ...changes.shared]),
        ]),
        strayManifests: launch ? listOtherManifests(host, launch) : [],
      };
    }, requests.faults);
    const inWal = context
      ? [await findTruncatedWal(context).catch(() => undefined), await findFormerMember(context, sample)]
      : [];
    const inspection = { ...files, isComplete, isWorking: process?.isWorking === true };
    const ignoredPeers = next && listIgnoredPeers(next.launch.server.settings, sample);
    // The member list has the name and the peer URL of a running member.
    const configured = next && !isRunning ? parseMember(next.launch.server.settings).member : undefined;
    return { apiServer, ignoredPeers, configured, faults: [...faults, ...inWal.filter(isPresent)], inspection };
  }

  /** Free space and the cluster's token change without a change of any file that the cache tracks. */
  async function findUncachedFaults(
    place: Place,
    { next }: Setup,
    member: MemberSample | undefined,
    unit: ShownUnit | undefined,
  ) {
    const faults = await Promise.all([
      checkRoomForCopy(place, next?.configured),
      member?.status &&
        checkServerToken(place, next?.configured, () => listBootstrapKeys(connection, member.endpoint, signal)),
      member && hasResponded(member) && runUnlessHung(() => findMissingStarter(place, next, unit)),
    ]);
    return faults.filter(isPresent);
  }

  // The database changes with every write, so it would always invalidate the cache.
  const listReadPaths = (): readonly string[] =>
    [...requests.setup.values(), ...requests.faults.values()].flatMap(([, path]) =>
      path.endsWith('/snap/db') ? [] : path,
    );

  return async (query: NodeQuery): Promise<InspectedNode> => {
    const { member, sample } = query;
    knownVisibility ??= await runDeferredReads(() => detectVisibility(connection));
    const place = { host, visibility: knownVisibility };
    const key = toCacheKey(host, query);
    if (cache?.key !== key || sample.mono >= cache.mono + maxCacheMs || (await cache.hasChanged())) cache = undefined;
    // A one-shot command has no later inspection that could use the cache.
    const canCache = isMonitoring() && member?.status !== undefined;
    const setup = cache?.setup ?? (await runUnlessHung(() => readSetup(place, connection, query), requests.setup));
    const unit = setup.unit && (await showUnit(place, setup.unit));
    const unitKey = `${unit?.shown.MainPID} ${unit?.shown.NeedDaemonReload}`;
    if (cache?.unitKey !== unitKey) cache = undefined;
    const isRunning = member !== undefined && hasResponded(member);
    const [start, supervision, podError, uncached] = await Promise.all([
      cache?.start ?? inspectStart(place, query, setup, unit),
      unit && inspectSupervisor(place, unit, isRunning, signal),
      isRunning || !setup.kubeletLog ? undefined : readPodError(host, setup.kubeletLog).catch(() => undefined),
      findUncachedFaults(place, setup, member, unit),
    ]);
    if (canCache && hasPassed(start, setup))
      cache ??= {
        key,
        unitKey,
        mono: sample.mono,
        setup,
        start,
        hasChanged: await trackFileChanges(listReadPaths(), sample.at),
      };
    const found = [...(supervision?.faults ?? []), ...start.faults, ...uncached];
    // A note must not displace a refusal.
    const faults = found
      .toSorted((a, b) => Number(a.answer === 'note') - Number(b.answer === 'note'))
      .slice(0, maxFaults);
    const bootUnit = unit && { name: shorten(`${unit.unit}.service`), startsAtBoot: startsAtBoot(unit.shown) };
    return {
      apiServer: start.apiServer,
      faults: faults.map((fault) => ({
        ...fault,
        fact: mapValues<string, string, string>(fault.fact, shorten) as FaultFact,
      })),
      supervisor: supervision?.supervisor,
      podError: podError ?? supervision?.podError,
      ignoredPeers: start.ignoredPeers,
      configured: start.configured,
      inspection: { ...start.inspection, unit: bootUnit },
    };
  };
}

/** The inspection is stored with the member's host, which a daemon relays. */
export type InspectedNode = LocalNode & { readonly inspection?: StartInspection | undefined };

type Start = Pick<LocalNode, 'apiServer' | 'ignoredPeers' | 'configured'> & {
  readonly faults: readonly StartFault[];
  readonly inspection: StartInspection;
};

/** An inspection costs as much CPU as several samples, so one that has passed is reused until its inputs change. */
type CachedStart = {
  readonly key: string;
  readonly unitKey: string;
  readonly mono: number;
  readonly setup: Setup;
  readonly start: Start;
  readonly hasChanged: () => Promise<boolean>;
};

/** The inputs other than files. */
const toCacheKey = (host: HostFiles, { member, pid, sample }: NodeQuery): string =>
  JSON.stringify([
    [pid, member?.status?.version, member?.peerUrls, member?.host?.nextStart, sample.members.length],
    [listLocalAddresses(), host.text('/proc/1/mountinfo')],
  ]);

const hasPassed = ({ faults, apiServer, inspection }: Start, { client }: Setup): boolean =>
  inspection.isWorking &&
  faults.every(({ answer }) => answer === 'note') &&
  (!client || (apiServer !== undefined && !apiServer.error));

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
    unit: findStartingUnit(launch, distribution) ?? toEtcdUnit(findOwnUnit(host, query.pid)),
    kubeletLog:
      distribution === 'rke2' && toKubeletLogFile(getRancherRoot('rke2', launch?.server.settings['data-dir'])),
    unreadable: launch?.isComplete || visibility.kind !== 'host' ? [] : listUnreadableLaunches(host, query),
  };
}

const toEtcdUnit = (name: string | undefined) =>
  name === undefined ? undefined : { unit: name.replace(/\.service$/, ''), isEtcd: true };

function findStartingUnit(launch: Launch | undefined, distribution: DistributionId | undefined) {
  if (launch?.unit !== undefined) return toEtcdUnit(launch.unit.name);
  const unit = getDistributionProfile(distribution).startingUnit;
  return unit === undefined ? undefined : { unit };
}

/** The tag of the image, or else the running release, unless its executable or image can have changed. */
function findNextVersion(host: HostFiles, launch: Launch, { member, pid }: NodeQuery): string | undefined {
  if (launch.server.image !== undefined) return readImageVersion(launch);
  const isReplaced = launch.unit !== undefined && (!launch.program || findNewProgram(host, pid, launch.program));
  return isReplaced ? undefined : member?.status?.version;
}

/** The start time of a process is rounded, and etcd reads its files a moment later. */
const startupMs = 100;

function describeProcess(
  host: HostFiles,
  member: MemberSample,
  pid: number | undefined,
  { running }: NextStart,
  nextVersion: string | undefined,
): RunningEtcd {
  const { status, metrics } = member;
  const { sources, settings = {}, dataDir } = running?.server ?? {};
  const isSameRelease = nextVersion === (status?.version ?? nextVersion);
  const differences = member.host?.nextStart?.drift?.differences ?? [];
  return {
    pid,
    startedAt: readProcessStart(host, pid) + startupMs || (metrics && getStartTime(metrics.set)) || 0,
    given: isSameRelease ? { ...sources?.environment, ...sources?.flags } : {},
    differing: Object.fromEntries(
      differences.flatMap(({ name }) => (name in settings ? [[name, settings[name] ?? '']] : [])),
    ),
    dataDir,
    isWorking: (status !== undefined || isStatusDenied(member)) && seesLeader(member) === true,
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
    answer: 'no',
    fact: { kind: 'removed-member', dataDir: launch.server.settings['data-dir'] ?? '', memberId: member.id },
  } satisfies StartFault;
}

/** Some file systems round their times down to a second. */
const roundingMs = 1000;

/** Returns a test for whether one of the paths that exist now has been changed or removed after `since`. */
export async function trackFileChanges(paths: readonly string[], since: number): Promise<() => Promise<boolean>> {
  const times = new Map<string, number>();
  for (const path of new Set(paths)) {
    const time = await readChangeTime(path);
    if (time !== undefined) times.set(path, time);
  }
  return async () => {
    for (const [path, time] of times)
      if (time > since - roundingMs || (await readChangeTime(path)) !== time) return true;
    return false;
  };
}

const readChangeTime = async (path: string): Promise<number | undefined> =>
  (await callWithDeadline(path, (calls) => calls.stat(path)).catch(() => undefined))?.ctimeMs;

const maxIgnoredPeers = 8;

/**
 * Lists the other members in `--initial-cluster` if the running cluster was bootstrapped without them. etcd ignores
 * that flag once it has data.
 */
export function listIgnoredPeers(settings: EtcdSettings, { clusterId, members, unasked }: ClusterSample) {
  const [member, ...others] = [...members, ...(unasked ?? [])];
  if (!member || others.length > 0 || settings['initial-cluster-state'] === 'existing') return undefined;
  const names = new Set(settings['initial-cluster']?.split(',').map((entry) => entry.replace(/=.*/s, '').trim()));
  if (names.size < 2 || clusterId?.padStart(16, '0') !== deriveClusterId(member.id)) return undefined;
  return shortenAll([...names].filter((name) => name !== (settings.name ?? member.name)).slice(0, maxIgnoredPeers));
}

/** A cluster's ID is a hash of the IDs of its first members, and stays the same when members are removed. */
const deriveClusterId = (memberId: string): string =>
  createHash('sha1')
    .update(Buffer.from(memberId.padStart(16, '0'), 'hex'))
    .digest('hex')
    .slice(0, 16);
