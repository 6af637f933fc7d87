import type { ConfiguredPeers } from '../../etcd/discovery/candidate.ts';
import { createLocalHosts } from '../../etcd/host/local-hosts.ts';
import { createRetransmissionCounter } from '../../etcd/host/retransmissions.ts';
import { createScraper } from '../../etcd/metrics/scrape.ts';
import { indexByRedactedUrl, parseEndpoint } from '../../etcd/transport/endpoint.ts';
import { createPasswordRule, createTokenCache } from '../../etcd/transport/grpc/credentials.ts';
import type { EtcdClient } from '../../etcd/transport/grpc/etcd-client.ts';
import { openTlsStore } from '../../etcd/transport/tls-store.ts';
import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import { getDistributionProfile } from '../../model/commands/distributions.ts';
import { timings } from '../../model/core/timings.ts';
import { createWitnessTracker } from '../../model/history/witness-tracker.ts';
import { collectedFamilies } from '../../model/metrics/registry.ts';
import { seesLeader } from '../../model/sample/access.ts';
import type { ClusterSample, EndpointSample, MemberSample, Source } from '../../model/sample/sample.ts';
import { getRemainingMs, waitAtMost } from '../../system/deadline.ts';
import { isMonitoring } from '../../system/guarded-fs/deferred-fs.ts';
import { isDue } from '../../util/time.ts';
import { watchLocalNode } from '../local-node/watch-node.ts';
import { createPeerHosts, openPeerDaemons } from '../peer-daemons/peer-daemons.ts';
import { createRejectionExplainer } from './cert-rejections.ts';
import { watchCertificates } from './certificate-expiry.ts';
import { createClusterContent } from './cluster-content.ts';
import { createHealthAlarms } from './health-alarms.ts';
import { createIntervalTimer } from './interval-timer.ts';
import { createKnownCluster } from './known-cluster.ts';
import { findCluster, identifyEndpoints, refreshMemberList } from './member-list.ts';
import { createMemberListSchedule } from './member-list-schedule.ts';
import { createMemberPolls } from './member-polls.ts';
import { createMemberReads, type VoterClient } from './member-reads.ts';
import { createMetricsOnlyReader } from './metrics-source.ts';
import { createMetricsUrls, toMetricsUrl } from './metrics-urls.ts';
import { createPeerPorts } from './peer-ports.ts';
import { createPeerTls } from './peer-tls.ts';
import { createPrivatePorts } from './private-ports.ts';
import { createStartFlags } from './start-flags.ts';
import { createTunnelMetrics } from './tunnel-metrics.ts';
import { createAddressChecker } from './unknown-addresses.ts';

export type PollerOptions = {
  readonly intervalSeconds: number;
  /** Minimum deadline of a sample, however short the interval is. */
  readonly minDeadlineMs?: number | undefined;
  /** There is only one sample, so it waits until each read has completed or counts as stalled. */
  readonly waitsForReads?: boolean | undefined;
  /**
   * Requests no metrics. The first response can take up to the command timeout, and the remaining members then get
   * `minDeadlineMs`.
   */
  readonly statusOnly?: boolean | undefined;
  /** Takes a sample early when a connection is lost, so that a member's exit is seen immediately. */
  readonly sampleOnDisconnect?: boolean | undefined;
  /** Scans the pods once when the node of a member is cordoned, and then follows its drain. */
  readonly followsPods?: boolean | undefined;
  /** How long the first sample waits for port-forwards to open. Only for callers that show nothing until later. */
  readonly tunnelWaitMs?: number | undefined;
};

/** The live source. It yields one sample per interval, with failures as data, and can be iterated once. */
export type Poller = Source & {
  readonly setInterval: (seconds: number) => void;
  readonly sampleNow: () => void;
  /** Ends the iteration and closes every connection. */
  readonly close: () => void;
};

/** A healthy member can take this long to respond on a busy machine. */
export const defaultMinDeadlineMs = 1500;

/** Connects on first iteration. Throws an EtcdError if an endpoint or a TLS file is unusable. */
export function createPoller(connection: LocalConnection, options: PollerOptions): Poller {
  const closing = new AbortController();
  const context = createContext(connection, options, closing.signal, () => {
    if (options.sampleOnDisconnect) timer.runSoon();
  });
  const timer = createIntervalTimer((seconds) => takeSample(context, seconds), options.intervalSeconds);
  return {
    setInterval: timer.setInterval,
    sampleNow: () => {
      context.content.forceNextRead();
      timer.runNow();
    },
    close: () => {
      closing.abort();
      timer.stop();
      context.content.close();
      dropConnections(context);
    },
    [Symbol.asyncIterator]: timer.results,
  };
}

async function takeSample(context: PollContext, intervalSeconds: number): Promise<ClusterSample> {
  const { cluster, reads } = context;
  await reloadTlsFiles(context, intervalSeconds);
  const round = startRound(context, intervalSeconds);
  if (context.kubernetesOnly !== undefined) return (await context.kubernetesOnly)(intervalSeconds, round.timeoutMs);
  context.tunnels?.start(intervalSeconds);
  if (cluster.clusterId() === undefined) await pollNewCluster(context, round);
  else await pollKnownCluster(context, round);
  if (cluster.clusterId() === undefined) return sampleWithoutCluster(context, round);

  const members = await locateUnreachableMembers(context, round);
  context.leaderlessIds = new Set(members.flatMap((member) => (seesLeader(member) === false ? member.id : [])));
  context.learnerEndpoints = new Set(members.flatMap(({ status, endpoint }) => (status?.learner ? endpoint : [])));
  if (members.some(({ statusError }) => statusError?.kind === 'tls')) context.tlsCheckedMono = undefined;
  const voters = listReachableVoters(context);
  context.polls.closeUnused();

  let sample = assembleSample(context, round, members);
  const polled = await reads.addResults(sample, voters);
  if (cluster.isReplaced(polled)) cluster.reset();
  else cluster.selectCluster();
  const lock = await reads.readLock(sample, voters);
  sample = await addProbes(context, { ...sample, members: polled, ...lock });
  // The WAL is read after the timed requests, so that parsing it cannot inflate their latency.
  sample = await context.content.add(sample, voters);
  sample = context.addPeerTls?.(sample) ?? sample;
  const unusedUrls = context.connection.hasExplicitMetricsUrls ? context.metricsUrls.describeUnused(polled) : [];
  const notices = collectNotices(context, [unusedUrls, context.connection.discoveryWarning ?? []].flat());
  return { ...sample, ...notices };
}

/** The deadlines and partial results of one sample. */
type Round = ReturnType<typeof startRound>;

/** Requests share one deadline: 90% of the interval, at least `minDeadlineMs` and at most the command timeout. */
const getRoundTimeoutMs = (intervalSeconds: number, commandTimeoutMs: number, minMs = defaultMinDeadlineMs): number =>
  Math.min(Math.max(intervalSeconds * 900, minMs), commandTimeoutMs);

/** A poll can restart its deadline for the member list, for new members and for shared addresses. */
const maxRounds = 4;
/** The reads and probes after those rounds have deadlines of their own, of a second or two each. */
const maxProbeSeconds = 10;

/** How long a poll can take if nothing responds. */
export const getMaxPollSeconds = (intervalSeconds: number, commandTimeoutMs: number): number =>
  (maxRounds * getRoundTimeoutMs(intervalSeconds, commandTimeoutMs)) / 1000 + maxProbeSeconds;

function startRound({ connection, options, cluster, polls }: PollContext, intervalSeconds: number) {
  const { commandTimeoutMs } = connection;
  const time = { at: Date.now(), mono: performance.now(), intervalSeconds };
  const timeoutMs = getRoundTimeoutMs(intervalSeconds, commandTimeoutMs, options.minDeadlineMs);
  const deadlineAt = time.mono + (options.statusOnly ? commandTimeoutMs : timeoutMs);
  const deadlines = { deadlineAt, shortDeadlineAt: time.mono + Math.max(150, intervalSeconds * 250) };
  const query = { client: polls.client, cluster, deadlineAt, localName: connection.member?.name };
  return { time, timeoutMs, deadlines, query, samples: new Map<string, MemberSample>() };
}

/** The files are also checked after a TLS error. A poll waits at most `waitMs` for the check. */
const tlsCheck = { everySeconds: 10, waitMs: 200 };

async function reloadTlsFiles(context: PollContext, intervalSeconds: number): Promise<void> {
  const { tlsStores, certificates } = context;
  const now = performance.now();
  if (!isDue(now, context.tlsCheckedMono, tlsCheck.everySeconds, intervalSeconds)) return;
  context.tlsCheckedMono = context.cluster.clusterId() === undefined ? undefined : now;
  await waitAtMost(Promise.all(tlsStores.map(({ refresh }) => refresh())), tlsCheck.waitMs);
  const loaded = tlsStores.map(({ current }) => current());
  if (loaded.some((material) => !context.tlsInUse.includes(material))) {
    context.tlsInUse = loaded;
    dropConnections(context);
    certificates.invalidate();
  }
  // A one-shot command has no later poll.
  await (isMonitoring() ? waitAtMost(certificates.refresh(), tlsCheck.waitMs) : certificates.refresh());
}

async function pollNewCluster(context: PollContext, round: Round): Promise<void> {
  const { endpoints, metricsUrls } = context;
  const { deadlineAt } = round.deadlines;
  await Promise.all([
    waitAtMost(metricsUrls.identify(deadlineAt, { retryNow: true }), getRemainingMs(deadlineAt) / 2),
    findCluster(endpoints, round.query, getPeers(context)),
  ]);
  await pollNewMembers(context, round);
}

/** An address that is still unidentified is probably unresponsive, so a slow result goes into a later sample. */
async function pollKnownCluster(context: PollContext, round: Round): Promise<void> {
  const { cluster, polls, metricsUrls } = context;
  const { deadlineAt, shortDeadlineAt } = round.deadlines;
  const identified = Promise.all([
    metricsUrls.identify(deadlineAt),
    identifyEndpoints(cluster.listUnidentified(), round.query),
  ]);
  const poll = () => polls.poll(round.deadlines, round.samples).then(() => [...round.samples.values()]);
  const refresh = () =>
    refreshMemberList(rankMemberListSources(context), {
      ...round.query,
      deadlineAt: performance.now() + round.timeoutMs,
    });
  await Promise.all([waitAtMost(identified, getRemainingMs(shortDeadlineAt)), context.pollWithList(poll, refresh)]);
  await pollNewMembers(context, round);
}

/** The deadline restarts, so that time spent waiting for one member cannot make another look hung. */
async function pollNewMembers({ polls, privatePorts }: PollContext, { deadlines, timeoutMs, samples }: Round) {
  await privatePorts.testLocalMember(polls.client);
  await polls.poll({ ...deadlines, deadlineAt: performance.now() + timeoutMs }, samples);
}

/** Tries load balancers and tunnels, then marks members without a working address. Returns them in list order. */
async function locateUnreachableMembers(context: PollContext, { samples, timeoutMs }: Round) {
  await context.polls.searchSharedAddresses(samples, timeoutMs);
  const members = context.cluster.members().flatMap(({ id }) => samples.get(id) ?? []);
  const tunneled = (await context.tunnels?.add(members)) ?? members;
  return context.markUnknownAddresses(context.witnesses.listen(tunneled, context.privatePorts.isPrivate));
}

function assembleSample(context: PollContext, { time }: Round, members: readonly MemberSample[]): ClusterSample {
  const { cluster } = context;
  const unassigned = cluster.listUnassigned();
  const unpolled = cluster.listUnpolled();
  return {
    ...time,
    clusterId: cluster.clusterId(),
    ...(unpolled.length > 0 && { unasked: unpolled }),
    members: context.addFlags(members),
    endpoints: unassigned,
    given:
      (context.connection.hasExplicitEndpoints || context.cluster.isFallback()) && unassigned.length > 0
        ? context.endpoints
        : undefined,
    certificates: context.certificates.getExpiries(),
  };
}

/** Samples only the configured metrics URLs, for when no endpoint returns a member list. */
async function sampleWithoutCluster(
  context: PollContext,
  { time, deadlines, timeoutMs }: Round,
): Promise<ClusterSample> {
  const { connection, cluster, metricsUrls, certificates, readMetricsOnly } = context;
  // The pages are the only source now, so a slow one gets the rest of the time.
  await metricsUrls.waitForIdentification();
  const deadlineAt = Math.max(deadlines.deadlineAt, performance.now() + timeoutMs / 2);
  const pages = metricsUrls.listIdentified();
  const unassigned = cluster.listUnassigned();
  const { fallbackReason, origin } = connection;
  const isClosed = pages.length === 0 && unassigned.every(({ error }) => error.code === 'port-closed');
  const isEtcdAbsent = connection.isEtcdAbsent && isClosed;
  const failures = unassigned.map((failure) =>
    isEtcdAbsent || fallbackReason ? failure : appendOrigin(failure, origin),
  );
  const members = await Promise.all(pages.map((page) => readMetricsOnly(page, failures[0]?.error, deadlineAt)));
  // Without endpoints only the metrics pages can fail.
  const endpoints = context.endpoints.length > 0 ? failures : metricsUrls.listFailed();
  const sample = { ...time, certificates: certificates.getExpiries(), members, endpoints, ...collectNotices(context) };
  return addProbes(context, {
    ...sample,
    ...(fallbackReason && { fallbackReason }),
    ...(isEtcdAbsent && { isEtcdAbsent }),
  });
}

async function addProbes(context: PollContext, polled: ClusterSample): Promise<ClusterSample> {
  let sample = await context.healthAlarms.add(polled);
  sample = await context.explainRejections(sample, context.tls.current());
  sample = context.witnesses.judge(await context.addPeerPorts(sample));
  sample = await context.addLocalHosts(sample);
  sample = await context.addRetransmissions(sample);
  return context.addPeerHosts?.(sample) ?? sample;
}

function collectNotices({ cluster, tls, certificates }: PollContext, extra: readonly string[] = []) {
  const notices = [cluster.problem() ?? [], tls.problem() ?? [], certificates.problems(), extra].flat();
  return notices.length === 0 ? {} : { notices };
}

function rankMemberListSources(context: PollContext): EtcdClient[] {
  const { leaderlessIds, learnerEndpoints, tokens, endpoints, cluster, polls } = context;
  const isAnonymous = ({ endpoint }: EtcdClient) => tokens.getWithholdReason(new URL(endpoint)) !== undefined;
  const clients = listReachableVoters(context)
    // A member without a leader may have been removed without knowing it.
    .toSorted((a, b) => Number(leaderlessIds.has(a.id)) - Number(leaderlessIds.has(b.id)))
    .map(({ client }) => client)
    // Newer servers return the list only to clients with a token.
    .toSorted((a, b) => Number(isAnonymous(a)) - Number(isAnonymous(b)));
  if (clients.length > 0) return clients;
  // A learner refuses the call, and counts it as a failed request.
  const candidates = endpoints.filter((endpoint) => !learnerEndpoints.has(endpoint));
  const peers = cluster.hasVoters() ? undefined : getPeers(context);
  return [...candidates, ...(peers?.endpoints ?? [])].map(polls.client);
}

const getPeers = ({ connection }: PollContext): ConfiguredPeers | undefined =>
  connection.expand ? connection.peers : undefined;

const listReachableVoters = ({ cluster, polls }: PollContext): VoterClient[] =>
  cluster.members().flatMap(({ id, learner }) => {
    const client = learner ? undefined : polls.findClient(id);
    return client === undefined ? [] : [{ id, client }];
  });

function appendOrigin({ endpoint, error }: EndpointSample, origin: string | undefined): EndpointSample {
  return { endpoint, error: origin === undefined ? error : { ...error, text: `${error.text} (from ${origin})` } };
}

function dropConnections({ scraper, healthAlarms, peerDaemons, polls }: PollContext): void {
  scraper.drop();
  healthAlarms.drop();
  peerDaemons?.pages.drop();
  polls.drop();
}

/** The connections and state that last from one sample to the next. */
type PollContext = ReturnType<typeof createContext>;

function createContext(
  connection: LocalConnection,
  options: PollerOptions,
  signal: AbortSignal,
  onDisconnect: () => void,
) {
  const endpoints = connection.endpoints.map((endpoint) => parseEndpoint(endpoint).origin);
  const { dialTimeoutMs, commandTimeoutMs } = connection;
  const { statusOnly = false } = options;
  const tls = openTlsStore(connection.tls);
  const tokens = createTokenCache(connection.user, createPasswordRule(connection));
  const urls = indexByRedactedUrl(connection.metricsUrls.map(toMetricsUrl));
  const families = new Set([...collectedFamilies, ...(connection.families ?? [])]);
  const openScraper = () => createScraper({ tls, dialTimeoutMs, families, urls, signal });
  const scraper = openScraper();
  const peerDaemons = statusOnly ? undefined : openPeerDaemons(connection, signal);
  const tlsStores = peerDaemons ? [tls, peerDaemons.tls] : [tls];
  const metricsUrls = createMetricsUrls(statusOnly ? [] : [...urls.keys()], scraper);
  const cluster = createKnownCluster(endpoints, connection.expand);
  const { waitsForReads: waitsForResult = false } = options;
  const deadlineMs = Math.min(
    commandTimeoutMs,
    waitsForResult ? timings.stallSeconds * 1000 : Number.POSITIVE_INFINITY,
  );
  const reads = createMemberReads({ deadlineMs, waitsForResult, signal });
  const privatePorts = createPrivatePorts(
    cluster,
    getDistributionProfile(connection.distribution).hasPrivatePorts === true,
  );
  const polls = createMemberPolls({
    cluster,
    privatePorts,
    endpoints,
    clientContext: { dialTimeoutMs, tls, tokens, signal, onDisconnect },
    openScraper,
    scraper: statusOnly ? undefined : scraper,
    metricsUrls,
    peerDaemons,
    onPolled: reads.start,
  });
  const pageSources = statusOnly ? { scraper, urls: [...urls.keys()] } : undefined;
  const access = statusOnly ? undefined : connection.kubernetes;
  const kubernetes = access && { ...connection, access, families, signal };
  return {
    connection,
    options,
    endpoints,
    tls,
    tlsStores,
    /** The files with which the open connections were made. */
    tlsInUse: tlsStores.map(({ current }) => current()),
    tlsCheckedMono: undefined as number | undefined,
    tokens,
    scraper,
    peerDaemons,
    metricsUrls,
    cluster,
    polls,
    pollWithList: createMemberListSchedule(),
    privatePorts,
    witnesses: createWitnessTracker(),
    tunnels: kubernetes && createTunnelMetrics(kubernetes, options.tunnelWaitMs ?? 0),
    kubernetesOnly: kubernetes?.access.isOnlySource
      ? import('./kubernetes-members.ts').then(({ createKubernetesSampler }) => createKubernetesSampler(kubernetes))
      : undefined,
    /** The members that had no leader in the last sample. */
    leaderlessIds: new Set<string>(),
    /** The endpoints at which a learner responded in the last sample. */
    learnerEndpoints: new Set<string>(),
    readMetricsOnly: createMetricsOnlyReader(scraper),
    healthAlarms: createHealthAlarms({ tls, dialTimeoutMs, urls, signal }),
    certificates: watchCertificates(connection.certificateFiles ?? []),
    reads,
    content: createClusterContent(connection, !statusOnly, options.followsPods),
    addLocalHosts: createLocalHosts(connection, statusOnly ? undefined : watchLocalNode(connection, signal)),
    addRetransmissions: createRetransmissionCounter(),
    addPeerHosts: peerDaemons && createPeerHosts(peerDaemons),
    addFlags: createStartFlags(scraper.readText),
    addPeerPorts: createPeerPorts(connection, signal, statusOnly),
    addPeerTls: statusOnly ? undefined : createPeerTls(connection, signal),
    explainRejections: createRejectionExplainer(connection, signal),
    markUnknownAddresses: createAddressChecker({ ...polls, pageSources }),
  };
}
