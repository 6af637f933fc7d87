import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { wantedFamilies } from '../../model/metrics/registry.ts';
import type { ClusterSample, EndpointSample, MemberSample, Source } from '../../model/sample/sample.ts';
import { endsWithin, timeLeft } from '../../system/deadline.ts';
import { createScraper } from '../metrics/scrape.ts';
import { openPeerDaemons } from '../peer-daemons/peer-daemons.ts';
import { byUrlWithoutSecrets, endpointKey, parseEndpoint } from '../wire/endpoint.ts';
import { createEtcdClient, type EtcdClient } from '../wire/grpc/etcd-client.ts';
import { passwordRuleFor } from '../wire/grpc/password-rule.ts';
import { createTokens } from '../wire/grpc/tokens.ts';
import { openTlsStore } from '../wire/tls-store.ts';
import type { ConnectionHere } from '../write-log/connection-here.ts';
import { watchCertificates } from './certificate-ends.ts';
import { createClusterContent } from './cluster-content.ts';
import { createGivenMetrics, metricsPageUrl } from './given-metrics.ts';
import { createIntervalTimer } from './interval-timer.ts';
import { createKnownCluster } from './known-cluster.ts';
import { createLinearizableReads, type Reader } from './linearizable-reads.ts';
import { createMemberHosts } from './member-hosts.ts';
import { findCluster, identifyEndpoints, refreshList } from './member-list.ts';
import { createMemberPoll, type MemberPoll } from './member-poll.ts';
import { createMetricsOnly } from './metrics-source.ts';
import { createPeerPorts } from './peer-ports.ts';
import { createPollRounds, type RoundLimits } from './poll-rounds.ts';

export type PollerOptions = {
  readonly intervalSeconds: number;
  /** The least time that a sample may take, also when the interval is shorter (1500). */
  readonly leastDeadlineMs?: number | undefined;
  /** Seconds between linearizable reads (30); each goes to one member, in turn. */
  readonly linearizableEverySeconds?: number | undefined;
  /**
   * Asks for nothing but the member list, Status and the nodes. Until somebody answers there is time up to the command timeout; from then on the members
   * that are silent get `leastDeadlineMs`.
   */
  readonly statusOnly?: boolean | undefined;
  /** Takes a sample before its time when a connection to a member is lost, so that its end is seen at once. */
  readonly sampleAfterLoss?: boolean | undefined;
};

/** The live source: one sample per interval, in which failures are data. It can be iterated once. */
export type Poller = Source & {
  readonly setInterval: (seconds: number) => void;
  /** Takes the next sample at once. */
  readonly sampleNow: () => void;
  /** Ends the iteration and closes every connection. */
  readonly close: () => void;
};

/** On a busy machine a healthy member may need so long to answer. */
export const usualLeastDeadlineMs = 1500;

/**
 * A poller for a cluster. Throws an EtcdError when an endpoint or a TLS file cannot be used. It connects when it is iterated.
 * All requests for one sample share a deadline: 90% of the interval or `leastDeadlineMs`, but never more than the command timeout.
 */
export function createPoller(connection: ConnectionHere, options: PollerOptions): Poller {
  const endpoints = connection.endpoints.map((endpoint) => parseEndpoint(endpoint).origin);
  const { dialTimeoutMs, commandTimeoutMs } = connection;
  const { statusOnly = false, leastDeadlineMs = usualLeastDeadlineMs } = options;
  const tls = openTlsStore(connection.tls);
  const closing = new AbortController();
  const tokens = createTokens(connection.user, passwordRuleFor(connection));
  const metricsUrls = byUrlWithoutSecrets(statusOnly ? [] : connection.metricsUrls.map(metricsPageUrl));
  const scraper = createScraper({
    tls,
    dialTimeoutMs,
    wanted: new Set([...wantedFamilies, ...(connection.families ?? [])]),
    urls: metricsUrls,
    signal: closing.signal,
  });
  const peerDaemons = statusOnly ? undefined : openPeerDaemons(connection, closing.signal);
  const givenMetrics = createGivenMetrics([...metricsUrls.keys()], scraper);
  const cluster = createKnownCluster(endpoints, connection.expand);
  const readMetricsOnly = createMetricsOnly(scraper);
  const certificates = watchCertificates(connection.certificateFiles ?? []);
  const linearizable = createLinearizableReads(
    options.linearizableEverySeconds ?? 30,
    commandTimeoutMs,
    closing.signal,
  );
  const content = createClusterContent(connection, !statusOnly);
  const withHosts = createMemberHosts(connection, peerDaemons);
  const withPeerPorts = createPeerPorts(connection, closing.signal);
  const clients = new Map<string, EtcdClient>();
  const polls = new Map<string, MemberPoll>();
  /** The keys of the clients that were used for the present sample. */
  const used = new Set<string>();

  const clientContext = {
    dialTimeoutMs,
    tls,
    tokens,
    signal: closing.signal,
    onLost: () => {
      if (options.sampleAfterLoss) timer.runSoon();
    },
  };

  const client = (endpoint: string): EtcdClient => {
    const key = endpointKey(endpoint);
    used.add(key);
    return getOrCreate(clients, key, () => createEtcdClient(endpoint, clientContext));
  };

  const dropConnections = () => {
    scraper.drop();
    peerDaemons?.pages.drop();
    for (const one of clients.values()) one.close();
  };

  const rounds = createPollRounds((member, deadlineAt) => {
    const asked = { client, scraper: statusOnly ? undefined : scraper, givenMetrics, peerDaemons };
    const one = getOrCreate(polls, member.id, () => createMemberPoll({ ...asked, learnAnswer: cluster.learnAnswer }));
    return one.poll({ member, clusterId: cluster.clusterId() ?? '', addresses: cluster.addresses(member), deadlineAt });
  });

  const pollMembers = async (limits: RoundLimits, samples: Map<string, MemberSample>) => {
    const members = cluster.members().filter(({ id }) => !samples.has(id));
    for (const sample of await rounds.poll(members, limits)) samples.set(sample.id, sample);
  };

  /** Forgets members that are gone, and closes the clients that were not used for this sample. */
  const closeUnused = () => {
    const ids = new Set(cluster.members().map(({ id }) => id));
    for (const id of polls.keys()) if (!ids.has(id)) polls.delete(id);
    rounds.forget((id) => ids.has(id));
    if (rounds.carriesOver()) return;
    for (const [key, one] of clients) {
      if (used.has(key)) continue;
      one.close();
      clients.delete(key);
    }
    used.clear();
  };

  const getsNoPassword = (endpoint: string) => tokens.whyNotSent(new URL(endpoint)) !== undefined;

  const listSources = () => {
    const answering = cluster
      .members()
      .flatMap(({ id, learner }) => (learner ? [] : (polls.get(id)?.answeringAt() ?? [])));
    // Newer servers give the list only to clients with a token.
    const inOrder = answering.toSorted((a, b) => Number(getsNoPassword(a)) - Number(getsNoPassword(b)));
    return inOrder.length > 0 ? inOrder : endpoints;
  };

  const readers = (): Reader[] =>
    cluster.members().flatMap(({ id, learner }) => {
      const endpoint = polls.get(id)?.answeringAt();
      return learner || endpoint === undefined ? [] : [{ id, client: client(endpoint) }];
    });

  const takeSample = async (intervalSeconds: number): Promise<ClusterSample> => {
    const at = Date.now();
    const mono = performance.now();
    const usualMs = Math.min(Math.max(intervalSeconds * 900, leastDeadlineMs), commandTimeoutMs);
    const deadlineAt = mono + (statusOnly ? commandTimeoutMs : usualMs);
    const limits = { deadlineAt, lateMembersAt: mono + Math.max(150, intervalSeconds * 250) };
    if (tls.refresh()) {
      dropConnections();
      certificates.readAgain();
    }
    peerDaemons?.refresh();
    const samples = new Map<string, MemberSample>();
    const asking = { client, cluster, deadlineAt };
    // A slow metrics page may use half of the time. The other half is for polling the members.
    const identified = endsWithin(
      givenMetrics.identify(deadlineAt, cluster.clusterId() === undefined),
      timeLeft((mono + deadlineAt) / 2),
    );
    if (cluster.clusterId() === undefined) {
      await Promise.all([identified, findCluster(endpoints, asking)]);
      // However long finding the cluster took: a healthy member is not to be called hung for it.
      await pollMembers({ ...limits, deadlineAt: performance.now() + usualMs }, samples);
      if (cluster.clusterId() === undefined) return sampleWithoutCluster(at, mono, intervalSeconds, deadlineAt);
    } else {
      await Promise.all([
        identifyEndpoints(cluster.withoutOwner(), asking),
        refreshList(listSources(), asking),
        identified.then(() => pollMembers(limits, samples)),
      ]);
      // Members that are new in the list.
      await pollMembers(limits, samples);
    }
    const answering = readers();
    if (!statusOnly) linearizable.readIfDue(answering);
    closeUnused();
    const members = cluster.members().flatMap(({ id }): MemberSample[] => {
      const sample = samples.get(id);
      return sample === undefined ? [] : [{ ...sample, linearizable: linearizable.lastOf(id) }];
    });
    const unassigned = cluster.unassigned();
    const given = connection.endpointsGiven && unassigned.length > 0 ? endpoints : undefined;
    const known = { clusterId: cluster.clusterId(), reservation: linearizable.reservation() };
    const read = { members, endpoints: unassigned, given, certificates: certificates.ends() };
    const sample = { at, mono, intervalSeconds, ...known, ...read };
    if (cluster.isGone(members)) cluster.reset();
    else cluster.decide();
    // Last, so that no answer of a member is timed while the log is read.
    return {
      ...(await content.add(await withHosts(await withPeerPorts(sample)), answering)),
      ...notices(connection.metricsUrlsGiven ? givenMetrics.unused(members) : []),
    };
  };

  /** The sample when no endpoint gives a member list. */
  const sampleWithoutCluster = async (at: number, mono: number, intervalSeconds: number, deadlineAt: number) => {
    const failures = cluster.unassigned().map((one) => withOrigin(one, connection.origin));
    const known = givenMetrics.identified();
    const members = await Promise.all(known.map((one) => readMetricsOnly(one, failures[0]?.error, deadlineAt)));
    // Without endpoints only the metrics pages can fail.
    const failed = endpoints.length > 0 ? failures : givenMetrics.failed();
    const read = { certificates: certificates.ends(), members, endpoints: failed };
    return withHosts(await withPeerPorts({ at, mono, intervalSeconds, ...read, ...notices() }));
  };

  const notices = (more: readonly string[] = []): Pick<ClusterSample, 'notices'> => {
    const problems = [cluster.problem() ?? [], tls.problem() ?? [], certificates.problems(), more].flat();
    return problems.length === 0 ? {} : { notices: problems };
  };

  const timer = createIntervalTimer(takeSample, options.intervalSeconds);
  return {
    setInterval: timer.setInterval,
    sampleNow: () => {
      content.readNext();
      timer.runNow();
    },
    close: () => {
      closing.abort();
      timer.stop();
      content.close();
      dropConnections();
    },
    [Symbol.asyncIterator]: timer.results,
  };
}

/** Adds to the error where the endpoint comes from, when no person gave it. */
function withOrigin({ endpoint, error }: EndpointSample, origin: string | undefined): EndpointSample {
  return { endpoint, error: origin === undefined ? error : { ...error, text: `${error.text} (from ${origin})` } };
}
