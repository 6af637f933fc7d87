import type { Scraper } from '../../etcd/metrics/scrape.ts';
import { toEndpointKey } from '../../etcd/transport/endpoint.ts';
import { retryOnReset } from '../../etcd/transport/etcd-error.ts';
import type { EtcdClient } from '../../etcd/transport/grpc/etcd-client.ts';
import { isDenied } from '../../etcd/transport/grpc/rpc-errors.ts';
import { listExclusiveAddresses } from '../../etcd/transport/member-addresses.ts';
import { timings } from '../../model/core/timings.ts';
import { getAccess, getQuorumSize, hasNoData, hasResponded, isLearner, seesLeader } from '../../model/sample/access.ts';
import { advertisesLoopback } from '../../model/sample/client-urls.ts';
import { findPageMemberId, type MetricSet } from '../../model/sample/metric-set.ts';
import {
  getPeerLinkState,
  hasNewSendFailures,
  listMetricSets,
  type PeerLinkState,
} from '../../model/sample/peer-link-state.ts';
import type { ErrorKind, MemberSample, SampleError } from '../../model/sample/sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { dropUnlistedIds } from '../../util/collections.ts';
import { listDefaultMetricsUrls } from './metrics-urls.ts';

type Clients = {
  readonly client: (endpoint: string) => EtcdClient;
  readonly findClient: (id: string) => EtcdClient | undefined;
};

type PageSources = { readonly scraper: Scraper; readonly urls: readonly string[] };

type Context = Clients & {
  readonly wasShared: (id: string) => boolean;
  /** Set if the polls read no metrics. One page is then read when a member is unreachable. */
  readonly pageSources: PageSources | undefined;
};

/** A member's state since its last response. */
type Outage = {
  /** The endpoint and time (monotonic ms) of that response, or undefined if there never was one. */
  readonly last?: { readonly endpoint: string; readonly mono: number };
  /** The endpoint of the last response from its API, as opposed to its metrics. */
  readonly apiEndpoint?: string | undefined;
  firstError?: SampleError | undefined;
  /** Whether the member's addresses are confirmed as the cause. This holds until the member responds. */
  isConfirmed?: boolean;
  triedMono?: number;
  /** When its peers last had no connection to it. */
  lostMono?: number;
  /** When a peer last failed to send to it, and the members of the previous sample. */
  sendFailedMono?: number;
  previousMembers?: readonly MemberSample[];
};

const retryMs = 10_000;
/** A working read is fast. A slower result goes into the next sample. */
const readWaitMs = 200;

/**
 * Distinguishes members without a working address from members that are down, and gives them an `address` error. A
 * member that its peers have lost, or that has responded at its own address, never gets one. Sends no requests while
 * all members respond.
 */
export function createAddressChecker(context: Context) {
  const outages = new Map<string, Outage>();

  /** Whether the member's last response came through an address that also leads to other members. */
  const hasLostAddress = (id: string, members: readonly MemberSample[]): boolean =>
    context.wasShared(id) ||
    members.some((other) => other.status && other.endpoint === outages.get(id)?.last?.endpoint);

  /** Whether the member has responded at an address that is still its own. */
  const hasProvenAddress = ({ id, endpoint, clientUrls }: MemberSample, members: readonly MemberSample[]): boolean => {
    const proven = outages.get(id)?.apiEndpoint;
    if (proven === undefined || hasLostAddress(id, members)) return false;
    return [endpoint, ...clientUrls].some((url) => toEndpointKey(url) === toEndpointKey(proven));
  };

  const checkAddresses = async (
    member: MemberSample,
    members: readonly MemberSample[],
    checkQuorum: () => Promise<boolean>,
  ) => {
    const outage = outages.getOrInsertComputed(member.id, (): Outage => ({}));
    outage.firstError ??= member.statusError;
    const now = performance.now();
    if (hasNewSendFailures(member.id, outage.previousMembers ?? [], members)) outage.sendFailedMono = now;
    outage.previousMembers = members;
    if (outage.isConfirmed || (outage.last && isRecent(outage)) || now - (outage.triedMono ?? -retryMs) < retryMs)
      return;
    outage.triedMono = now;
    const confirmIf = async (check: Promise<boolean>) => {
      if (await check) outage.isConfirmed = true;
    };
    await Promise.all([
      waitAtMost(confirmIf(checkQuorum()), readWaitMs),
      outage.last ?? confirmIf(isMemberListUnusable(member, members, context)),
    ]);
  };

  const classifyError = (id: string, error: SampleError, link: PeerLinkState, members: readonly MemberSample[]) => {
    const outage = outages.get(id) ?? {};
    const { firstError = error, isConfirmed } = outage;
    const hasMoved = hasLostAddress(id, members);
    if (link === 'lost') {
      outage.lostMono = performance.now();
      return isConfirmed || hasMoved ? lostByPeers : error;
    }
    if (isConfirmed) return toAddressError(error);
    // The failure of the connection that used to reach the member says more than its other addresses do.
    if (hasMoved && (firstError.kind === 'timeout' || link === 'unknown')) return firstError;
    // Peers can still send to a frozen or powered-off member, but not to one whose port is closed.
    const isClosed = error.code === 'port-closed' && !isRecent(outage) && !areSendsFailing(outage);
    return link === 'connected' && (hasMoved || isClosed) ? toAddressError(error) : error;
  };

  return async (members: readonly MemberSample[]): Promise<readonly MemberSample[]> => {
    dropUnlistedIds(outages, members);
    const mono = performance.now();
    for (const member of members.filter(hasResponded)) {
      const { id, endpoint } = member;
      const apiEndpoint = getAccess(member) === 'metrics-only' ? outages.get(id)?.apiEndpoint : endpoint;
      outages.set(id, { last: { endpoint, mono }, apiEndpoint });
    }
    const unreachable = members.filter((member) => canBeAddressProblem(member) && !hasProvenAddress(member, members));
    if (unreachable.length === 0) return members;
    let quorumCheck: Promise<boolean> | undefined;
    const checkQuorumOnce = () => {
      quorumCheck ??= hasHiddenQuorum(members, context);
      return quorumCheck;
    };
    const [pages] = await Promise.all([
      context.pageSources ? readAnyPage(members, context.pageSources) : listMetricSets(members),
      ...unreachable.map((member) => checkAddresses(member, members, checkQuorumOnce)),
    ]);
    return members.map((member) => {
      const { id, statusError } = member;
      if (statusError === undefined || !unreachable.includes(member)) return member;
      return { ...member, statusError: classifyError(id, statusError, getPeerLinkState(id, pages), members) };
    });
  };
}

const networkErrors = new Set<ErrorKind | undefined>(['refused', 'dns', 'timeout', 'reset', 'other']);

/** Includes TLS errors, because a certificate need not be valid for a guessed address. */
const canBeAddressProblem = (member: MemberSample): boolean =>
  !hasResponded(member) &&
  member.witness === undefined &&
  (networkErrors.has(member.statusError?.kind) || (member.statusError?.kind === 'tls' && advertisesLoopback(member)));

/** A member that is stopping or starting is connected to its peers while its client port is closed. */
const isRecent = ({ last, lostMono = Number.NEGATIVE_INFINITY }: Outage): boolean =>
  performance.now() - Math.max(last?.mono ?? lostMono, lostMono) < timings.failoverSeconds * 1000;

/** Without a leader, peers send only once per election. */
const areSendsFailing = ({ sendFailedMono = Number.NEGATIVE_INFINITY }: Outage): boolean =>
  performance.now() - sendFailedMono < timings.failoverSeconds * 1000;

const toAddressError = ({ text }: SampleError): SampleError => ({ kind: 'address', text });

const lostByPeers: SampleError = { kind: 'other', text: 'the reachable members have no connection to it' };

const probeTimeoutMs = 1_000;

/** A linearizable read that succeeds without a reachable quorum proves that unreachable members are running. */
async function hasHiddenQuorum(members: readonly MemberSample[], { findClient }: Clients): Promise<boolean> {
  const voters = members.filter((member) => !isLearner(member));
  if (voters.filter((member) => !hasNoData(member)).length >= getQuorumSize(voters.length)) return false;
  const [reader] = voters.flatMap((member) => (seesLeader(member) === true ? (findClient(member.id) ?? []) : []));
  // etcd checks permissions after confirming leadership, so a denial counts as success.
  return (await reader?.read('linearizable', probeTimeoutMs).then(() => true, isDenied)) ?? false;
}

/** If even reachable members fail at their advertised addresses, a failure there says nothing about `target`. */
async function isMemberListUnusable(
  target: MemberSample,
  members: readonly MemberSample[],
  { client }: Clients,
): Promise<boolean> {
  const reachable = members.filter(({ status }) => status !== undefined);
  if (reachable.length === 0) return false;
  if (listExclusiveAddresses(target, members).length === 0) return true;
  const comparable = advertisesLoopback(target) ? reachable.filter(advertisesLoopback) : reachable;
  const advertised = comparable.flatMap((member) =>
    listExclusiveAddresses(member, members).map((address) => ({ member, address })),
  );
  if (advertised.some(({ member, address }) => toEndpointKey(address) === toEndpointKey(member.endpoint))) return false;
  const attempts = advertised.map(async ({ member, address }) => {
    if ((await client(address).status(probeTimeoutMs)).from.memberId !== member.id) throw new Error('another member');
  });
  return Promise.any(attempts).then(
    () => false,
    () => true,
  );
}

/** Returns the first readable metrics page of any of these members, or an empty list. */
function readAnyPage(members: readonly MemberSample[], { scraper, urls }: PageSources): Promise<MetricSet[]> {
  const defaults = members.flatMap(({ status, endpoint }) => (status ? listDefaultMetricsUrls(endpoint) : []));
  const reads = [...new Set([...urls, ...defaults])].map(async (url) => {
    const { set } = await retryOnReset(() => scraper.scrape(url, probeTimeoutMs));
    if (!members.some(({ id, status }) => status && id === findPageMemberId(set))) throw new Error('another member');
    return [set];
  });
  return Promise.any(reads).catch(() => []);
}
