import { wantedFamilies } from '../../model/metrics/registry.ts';
import { seesLeader } from '../../model/sample/access.ts';
import type { ClusterSample, EndpointSample, MemberSample, Source } from '../../model/sample/sample.ts';
import { endsWithin, timeLeft } from '../../system/deadline.ts';
import { createScraper } from '../metrics/scrape.ts';
import { openPeerDaemons } from '../peer-daemons/peer-daemons.ts';
import { byUrlWithoutSecrets, parseEndpoint } from '../wire/endpoint.ts';
import type { EtcdClient } from '../wire/grpc/etcd-client.ts';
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
import { createLockReader } from './lock-reader.ts';
import { createMemberHosts } from './member-hosts.ts';
import { findCluster, identifyEndpoints, refreshList } from './member-list.ts';
import { createMemberPolls } from './member-polls.ts';
import { createMetricsOnly } from './metrics-source.ts';
import { createPeerPorts } from './peer-ports.ts';
import { createPeerTls } from './peer-tls.ts';
import { createRejectionExplainer } from './rejections.ts';
import { createStartFlags } from './start-flags.ts';
import { createUnknownAddresses } from './unknown-addresses.ts';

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
  /** Scans the pods once when the node of a member is cordoned, and then follows its drain. */
  readonly followsPods?: boolean | undefined;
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
  const metricsUrls = byUrlWithoutSecrets(connection.metricsUrls.map(metricsPageUrl));
  const wanted = new Set([...wantedFamilies, ...(connection.families ?? [])]);
  const openScraper = () => createScraper({ tls, dialTimeoutMs, wanted, urls: metricsUrls, signal: closing.signal });
  const scraper = openScraper();
  const peerDaemons = statusOnly ? undefined : openPeerDaemons(connection, closing.signal);
  const givenMetrics = createGivenMetrics(statusOnly ? [] : [...metricsUrls.keys()], scraper);
  const cluster = createKnownCluster(endpoints, connection.expand);
  const readMetricsOnly = createMetricsOnly(scraper);
  const certificates = watchCertificates(connection.certificateFiles ?? []);
  const linearizable = createLinearizableReads(
    options.linearizableEverySeconds ?? 30,
    commandTimeoutMs,
    closing.signal,
  );
  const readLock = createLockReader();
  const content = createClusterContent(connection, !statusOnly, options.followsPods);
  const withHosts = createMemberHosts(connection, peerDaemons);
  const withFlags = createStartFlags(scraper.text);
  const withPeerPorts = createPeerPorts(connection, closing.signal, statusOnly);
  const withPeerTls = statusOnly ? undefined : createPeerTls(connection, closing.signal);
  const explainRejections = createRejectionExplainer(connection, closing.signal);
  const withProbes = async (sample: ClusterSample) =>
    withHosts(await withPeerPorts(await explainRejections(sample, tls.current())));
  const clientContext = {
    dialTimeoutMs,
    tls,
    tokens,
    signal: closing.signal,
    onLost: () => {
      if (options.sampleAfterLoss) timer.runSoon();
    },
  };

  const polls = createMemberPolls({
    cluster,
    given: endpoints,
    clientContext,
    openScraper,
    scraper: statusOnly ? undefined : scraper,
    givenMetrics,
    peerDaemons,
  });
  const { client } = polls;
  const readPages = statusOnly ? { scraper, urls: [...metricsUrls.keys()] } : undefined;
  const withUnknownAddresses = createUnknownAddresses({ ...polls, readPages });

  const dropConnections = () => {
    scraper.drop();
    peerDaemons?.pages.drop();
    polls.drop();
  };

  const getsNoPassword = ({ endpoint }: EtcdClient) => tokens.whyNotSent(new URL(endpoint)) !== undefined;

  /** The ids of the members that saw no leader in the last sample. */
  let withoutLeader: ReadonlySet<string> = new Set();

  const listSources = () => {
    // One that sees no leader may have been removed without knowing it.
    const answering = readers()
      .toSorted((a, b) => Number(withoutLeader.has(a.id)) - Number(withoutLeader.has(b.id)))
      .map((reader) => reader.client);
    // Newer servers give the list only to clients with a token.
    const inOrder = answering.toSorted((a, b) => Number(getsNoPassword(a)) - Number(getsNoPassword(b)));
    return inOrder.length > 0 ? inOrder : endpoints.map(client);
  };

  const readers = (): Reader[] =>
    cluster.members().flatMap(({ id, learner }) => {
      const answering = learner ? undefined : polls.clientOf(id);
      return answering === undefined ? [] : [{ id, client: answering }];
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
      await Promise.all([identified, findCluster(endpoints, asking, connection.expand ? connection.peers : undefined)]);
      // However long finding the cluster took: a healthy member is not to be called hung for it.
      await polls.poll({ ...limits, deadlineAt: performance.now() + usualMs }, samples);
      if (cluster.clusterId() === undefined)
        return sampleWithoutCluster(at, mono, intervalSeconds, Math.max(deadlineAt, performance.now() + usualMs / 2));
    } else {
      await Promise.all([
        identifyEndpoints(cluster.withoutOwner(), asking),
        refreshList(listSources(), asking),
        identified.then(() => polls.poll(limits, samples)),
      ]);
      // Members that are new in the list.
      await polls.poll(limits, samples);
    }
    await polls.searchSharedAddresses(samples, usualMs);
    const polled = await withUnknownAddresses(cluster.members().flatMap(({ id }) => samples.get(id) ?? []));
    withoutLeader = new Set(polled.flatMap((one) => (seesLeader(one) === false ? one.id : [])));
    const answering = readers();
    if (!statusOnly) linearizable.readIfDue(answering);
    polls.closeUnused();
    const members = withFlags(polled).map(
      (one): MemberSample => ({ ...one, linearizable: linearizable.lastOf(one.id) }),
    );
    const unassigned = cluster.unassigned();
    const given = connection.endpointsGiven && unassigned.length > 0 ? endpoints : undefined;
    const unasked = cluster.unasked();
    const known = { clusterId: cluster.clusterId(), ...(unasked.length > 0 && { unasked }) };
    const read = { members, endpoints: unassigned, given, certificates: certificates.ends() };
    const sample = { at, mono, intervalSeconds, ...known, ...read };
    if (cluster.isGone(members)) cluster.reset();
    else cluster.decide();
    const lock = await readLock(sample, answering, usualMs);
    // Last, so that no answer of a member is timed while the log is read.
    const complete = await content.add(await withProbes(sample), answering);
    return {
      ...(withPeerTls?.(complete) ?? complete),
      ...lock,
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
    return withProbes({ at, mono, intervalSeconds, ...read, ...notices() });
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
