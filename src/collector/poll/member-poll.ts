import type { Scraper } from '../../etcd/metrics/scrape.ts';
import { EtcdError, toSampleError } from '../../etcd/transport/etcd-error.ts';
import type { EtcdClient, ListedMember } from '../../etcd/transport/grpc/etcd-client.ts';
import type { Responder } from '../../etcd/transport/grpc/responder.ts';
import { isDenied } from '../../etcd/transport/grpc/rpc-errors.ts';
import { collectMemberHosts } from '../../etcd/transport/member-addresses.ts';
import { isRefusal } from '../../model/sample/access.ts';
import type { MemberSample, SampleError, StatusSample } from '../../model/sample/sample.ts';
import { getRemainingMs, hasTimeLeft } from '../../system/deadline.ts';
import { isLoopback } from '../../util/address.ts';
import type { PeerDaemonAccess } from '../peer-daemons/peer-daemons.ts';
import { createPeerMetrics } from '../peer-daemons/peer-metrics.ts';
import { createMetricsSource } from './metrics-source.ts';
import { listDefaultMetricsUrls, type MetricsUrls } from './metrics-urls.ts';

type PollRequest = {
  readonly member: ListedMember;
  readonly clusterId: string;
  /** Candidate URLs, best first. */
  readonly addresses: readonly string[];
  readonly deadlineAt: number;
  /** The member is expected to serve no clients at these addresses. */
  readonly isPrivate?: boolean | undefined;
};

type StatusResult = { status: StatusSample } | { statusError: SampleError };

/** Polls one member, and remembers which endpoint works. */
export type MemberPoll = {
  /** Undefined while the member is unreachable. */
  readonly activeEndpoint: () => string | undefined;
  readonly poll: (request: PollRequest) => Promise<MemberSample>;
};

type MemberPollContext = {
  readonly client: (endpoint: string) => EtcdClient;
  /** If undefined, the sample has neither metrics nor a metrics error. */
  readonly scraper: Scraper | undefined;
  /** See `createMetricsSource`. */
  readonly metricsPauseMs?: number | undefined;
  readonly metricsUrls: MetricsUrls;
  readonly peerDaemons?: PeerDaemonAccess | undefined;
  /** Called with the member that responded at an endpoint, even if another one was expected. */
  readonly recordResponse: (endpoint: string, from: Responder, revision?: bigint) => void;
};

export function createMemberPoll(context: MemberPollContext): MemberPoll {
  const { client, scraper, metricsUrls, peerDaemons, recordResponse } = context;
  const daemon = peerDaemons && createPeerMetrics(peerDaemons.pages);
  const source = scraper && createMetricsSource(scraper, daemon, context.metricsPauseMs);
  /** The endpoint that worked last. It is kept until `maxFailures` polls in a row have failed. */
  let preferred: string | undefined;
  let failures = 0;
  let activeEndpoint: string | undefined;
  let lastFailure: { readonly mono: number; readonly statusError: SampleError } | undefined;

  const requestStatus = async (endpoint: string, request: PollRequest): Promise<StatusSample> => {
    const { deadlineAt } = request;
    const etcd = client(endpoint);
    try {
      const { from, status } = await etcd.status(getRemainingMs(deadlineAt));
      expectMember(endpoint, from, request, status.revision);
      return status;
    } catch (error) {
      // A server that denies Status can still identify itself through MemberList.
      if (isDenied(error) && hasTimeLeft(deadlineAt)) {
        const list = await etcd.memberList(getRemainingMs(deadlineAt)).catch(() => undefined);
        if (list !== undefined) expectMember(endpoint, list.from, request);
      }
      throw error;
    }
  };

  const expectMember = (endpoint: string, from: Responder, { member, clusterId }: PollRequest, revision?: bigint) => {
    recordResponse(endpoint, from, revision);
    if (from.clusterId !== clusterId) {
      throw new EtcdError('cluster-mismatch', `${endpoint} belongs to another cluster (${from.clusterId})`);
    }
    if (from.memberId !== member.id) throw new EtcdError('other', `${endpoint} is another member (${from.memberId})`);
  };

  const markReachable = (endpoint: string) => {
    preferred = endpoint;
    activeEndpoint = endpoint;
    failures = 0;
  };

  const pollStatus = async (request: PollRequest): Promise<StatusResult> => {
    if (request.isPrivate && lastFailure && performance.now() - lastFailure.mono < privateRetryMs)
      return { statusError: lastFailure.statusError };
    const order = orderAddresses(request.addresses, preferred, failures);
    let failure: SampleError | undefined;
    for (const endpoint of order) {
      try {
        const status = await requestStatus(endpoint, request);
        markReachable(endpoint);
        return { status };
      } catch (error) {
        const sampleError = toSampleError(error);
        if (isDenied(error)) {
          markReachable(endpoint);
          return { statusError: sampleError };
        }
        failure = pickError(failure, sampleError);
        if (!failoverErrors.has(sampleError.kind) || !hasTimeLeft(request.deadlineAt)) break;
      }
    }
    activeEndpoint = undefined;
    failures += 1;
    if (failures >= maxFailures) preferred = undefined;
    const statusError = failure ?? { kind: 'other', text: describeMissingAddress(request.member) };
    lastFailure = { mono: performance.now(), statusError };
    return { statusError };
  };

  return {
    activeEndpoint: () => activeEndpoint,
    poll: async (request: PollRequest): Promise<MemberSample> => {
      const { member, clusterId, addresses, deadlineAt } = request;
      const identity = { id: member.id, name: member.name, peerUrls: member.peerUrls, clientUrls: member.clientUrls };
      if (member.name === '' && member.clientUrls.length === 0 && addresses.every((url) => url !== preferred)) {
        const statusError: SampleError = { kind: 'unstarted', text: 'added to the cluster but never started' };
        return { ...identity, endpoint: '', learner: member.learner, statusError, metricsError: statusError };
      }
      const pendingStatus = pollStatus(request);
      const directUrls = () => {
        const best = preferred ?? addresses[0];
        const derived = best === undefined ? [] : [...listDefaultMetricsUrls(best), ...metricsUrls.listLikeFirst(best)];
        // A local member can serve metrics on loopback even if its API responded at another address.
        const local = addresses.map((url) => new URL(url).hostname).filter(isLoopback);
        derived.push(...local.map((name) => `http://${name}:2381/metrics`));
        const hosts = collectMemberHosts(member, addresses);
        const configured = metricsUrls.listForMember(member.id, hosts);
        const urls = [...new Set([...configured, ...derived, ...metricsUrls.listUnread(hosts)])];
        return request.isPrivate ? urls.filter((url) => !addresses.includes(new URL(url).origin)) : urls;
      };
      const daemonUrls = () =>
        peerDaemons?.listUrls(member, preferred ?? addresses[0], { isReachable: preferred !== undefined }) ?? [];
      // A private port says nothing about the member, so its other pages and its daemon are tried.
      const isUp = pendingStatus.then(
        (result) => request.isPrivate || 'status' in result || isRefusal(result.statusError),
      );
      const getEndpoint = () => preferred ?? addresses[0];
      const metricsRequest = { id: member.id, clusterId, directUrls, daemonUrls, isUp, getEndpoint, deadlineAt };
      const [result, scraped] = await Promise.all([pendingStatus, source?.read(metricsRequest)]);
      const endpoint = preferred ?? addresses[0] ?? '';
      const learner = 'status' in result ? result.status.learner : member.learner;
      const used = endpoint === '' ? undefined : client(endpoint);
      const certificate = {
        servingCertNotAfter: used?.servingCertNotAfter(),
        servingCertName: used?.servingCertName(),
      };
      // If another cluster serves the API, the metrics page is that cluster's too.
      const isOtherCluster =
        scraped !== undefined && 'statusError' in result && result.statusError.kind === 'cluster-mismatch';
      const metrics = isOtherCluster ? { metricsError: result.statusError } : scraped;
      const host = !isOtherCluster && scraped?.metrics && daemon?.getHost(scraped.metrics);
      return { ...identity, endpoint, learner, ...result, ...metrics, ...(host && { host }), ...certificate };
    },
  };
}

/** Errors after which the next address is tried immediately. */
const failoverErrors = new Set<SampleError['kind']>(['refused', 'dns', 'other', 'cluster-mismatch']);

const maxFailures = 3;
/** A private port is retried at this interval, in case it has been opened. */
const privateRetryMs = 30_000;

/** Without a preferred address the order rotates, because one unresponsive address uses up the whole deadline. */
function orderAddresses(addresses: readonly string[], preferred: string | undefined, failures: number): string[] {
  if (preferred !== undefined) return [preferred, ...addresses.filter((url) => url !== preferred)];
  const first = addresses.length === 0 ? 0 : failures % addresses.length;
  return [...addresses.slice(first), ...addresses.slice(0, first)];
}

/** The error at the best address explains more than errors at guessed ones, unless the member itself responded. */
const pickError = (earlier: SampleError | undefined, later: SampleError): SampleError =>
  earlier === undefined || earlier.kind === 'other' || isRefusal(later) ? later : earlier;

function describeMissingAddress(member: ListedMember): string {
  const urls = member.clientUrls.join(', ');
  return urls === '' ? 'it advertises no client URL' : `it advertises ${urls}, where another member responds`;
}
