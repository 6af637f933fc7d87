import { isLoopback } from '../../model/basics/loopback.ts';
import type { MemberSample, SampleError, StatusSample } from '../../model/sample/sample.ts';
import { hasTime, timeLeft } from '../../system/deadline.ts';
import type { Scraper } from '../metrics/scrape.ts';
import type { PeerDaemonAccess } from '../peer-daemons/peer-daemons.ts';
import { createPeerMetrics } from '../peer-daemons/peer-metrics.ts';
import { EtcdError, sampleError } from '../wire/etcd-error.ts';
import type { EtcdClient, ListedMember } from '../wire/grpc/etcd-client.ts';
import { isDenied } from '../wire/grpc/rpc-error-text.ts';
import type { Answerer } from '../wire/grpc/sender.ts';
import { hostsOf } from '../wire/member-addresses.ts';
import { type GivenMetrics, usualPagesAt } from './given-metrics.ts';
import { createMetricsSource } from './metrics-source.ts';

type PollRequest = {
  readonly member: ListedMember;
  readonly clusterId: string;
  /** URLs where the member may answer, best first. */
  readonly addresses: readonly string[];
  readonly deadlineAt: number;
};

export type MemberPoll = ReturnType<typeof createMemberPoll>;

type MemberPollContext = {
  readonly client: (endpoint: string) => EtcdClient;
  /** Undefined reads no metrics: a sample then has neither metrics nor an error about them. */
  readonly scraper: Scraper | undefined;
  /** See `createMetricsSource`. */
  readonly metricsPauseMs?: number | undefined;
  readonly givenMetrics: GivenMetrics;
  readonly peerDaemons?: PeerDaemonAccess | undefined;
  /** Called with the member that answered at an endpoint, also when another one was expected. */
  readonly learnAnswer: (endpoint: string, from: Answerer, revision?: bigint) => void;
};

/** Polls one member again and again, and remembers where it answered. */
export function createMemberPoll(context: MemberPollContext) {
  const { client, scraper, givenMetrics, peerDaemons, learnAnswer } = context;
  const daemon = peerDaemons && createPeerMetrics(peerDaemons.pages);
  const source = scraper && createMetricsSource(scraper, daemon, context.metricsPauseMs);
  /** The endpoint that worked last; kept for some failures. */
  let preferred: string | undefined;
  let failures = 0;
  let answeringEndpoint: string | undefined;

  const askAt = async (endpoint: string, request: PollRequest): Promise<StatusSample> => {
    const { deadlineAt } = request;
    const asked = client(endpoint);
    try {
      const { from, status } = await asked.status(timeLeft(deadlineAt));
      expectMember(endpoint, from, request, status.revision);
      return status;
    } catch (error) {
      // Whoever refuses to tell its Status may still say who it is.
      if (isDenied(error) && hasTime(deadlineAt)) {
        const list = await asked.memberList(timeLeft(deadlineAt)).catch(() => undefined);
        if (list !== undefined) expectMember(endpoint, list.from, request);
      }
      throw error;
    }
  };

  const expectMember = (
    endpoint: string,
    from: Answerer,
    { member, clusterId }: PollRequest,
    revision?: bigint,
  ): void => {
    learnAnswer(endpoint, from, revision);
    if (from.clusterId !== clusterId) {
      throw new EtcdError('cluster-mismatch', `${endpoint} belongs to another cluster (${from.clusterId})`);
    }
    if (from.memberId !== member.id) throw new EtcdError('other', `${endpoint} is another member (${from.memberId})`);
  };

  const answersAt = (endpoint: string) => {
    preferred = endpoint;
    answeringEndpoint = endpoint;
    failures = 0;
  };

  const askStatus = async (request: PollRequest): Promise<{ status: StatusSample } | { statusError: SampleError }> => {
    const order = inOrder(request.addresses, preferred, failures);
    let failure: SampleError | undefined;
    for (const endpoint of order) {
      try {
        const status = await askAt(endpoint, request);
        answersAt(endpoint);
        return { status };
      } catch (error) {
        const thrown = sampleError(error);
        if (isDenied(error)) {
          answersAt(endpoint);
          return { statusError: thrown };
        }
        // The error at the best address explains more than those at addresses that were a guess.
        failure = failure === undefined || failure.kind === 'other' ? thrown : failure;
        if (!worthAnotherAddress.has(thrown.kind) || !hasTime(request.deadlineAt)) break;
      }
    }
    answeringEndpoint = undefined;
    failures += 1;
    if (failures >= mostFailures) preferred = undefined;
    return { statusError: failure ?? { kind: 'other', text: unknownAddress(request.member) } };
  };

  return {
    /** The endpoint where it answered last; undefined while it does not answer. */
    answeringAt: () => answeringEndpoint,
    poll: async (request: PollRequest): Promise<MemberSample> => {
      const { member, clusterId, addresses, deadlineAt } = request;
      const row = { id: member.id, name: member.name, peerUrls: member.peerUrls, clientUrls: member.clientUrls };
      if (member.name === '' && member.clientUrls.length === 0 && addresses.every((url) => url !== preferred)) {
        const statusError: SampleError = { kind: 'unstarted', text: 'added to the cluster but never started' };
        return { ...row, endpoint: '', learner: member.learner, statusError, metricsError: statusError };
      }
      const asking = askStatus(request);
      const ownUrls = () => {
        const at = preferred ?? addresses[0];
        const derived = at === undefined ? [] : [...usualPagesAt(at)];
        // On this machine the page may be on loopback, even if the member answered at another address.
        const local = addresses.map((url) => new URL(url).hostname).filter(isLoopback);
        derived.push(...local.map((name) => `http://${name}:2381/metrics`));
        const hosts = hostsOf(member, addresses);
        return [...new Set([...givenMetrics.urlsOf(member.id, hosts), ...derived, ...givenMetrics.unreadOn(hosts)])];
      };
      const daemonUrls = () =>
        peerDaemons?.urlsBeside(member, preferred ?? addresses[0], preferred !== undefined) ?? [];
      const memberAnswers = asking.then((answer) => 'status' in answer || answer.statusError.kind === 'auth');
      const wanted = { id: member.id, clusterId, ownUrls, daemonUrls, memberAnswers, deadlineAt };
      const [answer, read] = await Promise.all([asking, source?.read(wanted)]);
      const endpoint = preferred ?? addresses[0] ?? '';
      const learner = 'status' in answer ? answer.status.learner : member.learner;
      const certificate = endpoint === '' ? undefined : client(endpoint).servingCertNotAfter();
      // Where another cluster answers the API, the metrics page is that of its member.
      const isOther = read !== undefined && 'statusError' in answer && answer.statusError.kind === 'cluster-mismatch';
      const metrics = isOther ? { metricsError: answer.statusError } : read;
      const host = !isOther && read?.metrics && daemon?.hostWith(read.metrics);
      return {
        ...row,
        endpoint,
        learner,
        ...answer,
        ...metrics,
        ...(host && { host }),
        servingCertNotAfter: certificate,
      };
    },
  };
}

/** Errors after which another address is tried at once. */
const worthAnotherAddress = new Set<SampleError['kind']>(['refused', 'dns', 'other', 'cluster-mismatch']);

/** After so many failed polls in a row the address that worked is no longer preferred. */
const mostFailures = 3;

/** The preferred address first. Without one, each poll begins with another: an address without an answer uses up the whole deadline. */
function inOrder(addresses: readonly string[], preferred: string | undefined, failures: number): string[] {
  if (preferred !== undefined) return [preferred, ...addresses.filter((url) => url !== preferred)];
  const first = addresses.length === 0 ? 0 : failures % addresses.length;
  return [...addresses.slice(first), ...addresses.slice(0, first)];
}

function unknownAddress(member: ListedMember): string {
  const urls = member.clientUrls.join(', ');
  return urls === '' ? 'it advertises no client URL' : `it advertises ${urls}, where another member responds`;
}
