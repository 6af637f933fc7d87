import type { ConfiguredPeers } from '../../etcd/discovery/candidate.ts';
import { toEndpointKey } from '../../etcd/transport/endpoint.ts';
import { retryOnReset } from '../../etcd/transport/etcd-error.ts';
import type { EtcdClient, ListedMember } from '../../etcd/transport/grpc/etcd-client.ts';
import { isLearnerRefusal } from '../../etcd/transport/grpc/rpc-errors.ts';
import { sendToAny } from '../../etcd/transport/hedged-request.ts';
import { getRemainingMs, waitAtMost } from '../../system/deadline.ts';
import type { KnownCluster } from './known-cluster.ts';

/** Responses are recorded in `cluster`. The deadline is in monotonic ms. */
type Query = {
  readonly client: (endpoint: string) => EtcdClient;
  readonly cluster: KnownCluster;
  readonly deadlineAt: number;
  /** The name of the member at the endpoints, if its own settings are known. */
  readonly localName?: string | undefined;
};

/** How long the other endpoints have to respond after the first one, before a cluster is selected. */
const graceMs = 250;
/** The extra wait for an endpoint that is in no member list, because it could lead to the intended cluster. */
const longGraceMs = 1_000;

/**
 * Requests the member list from all endpoints and selects a cluster. If none has the list, as on a node whose etcd is a
 * learner or has not started yet, it comes from `peers`.
 */
export async function findCluster(endpoints: readonly string[], query: Query, peers?: ConfiguredPeers): Promise<void> {
  const { cluster } = query;
  const requests = endpoints.map((endpoint) => identify(endpoint, query));
  const allDone = Promise.all(requests);
  const first = waitForFirstResponse(requests);
  // A frozen member uses up the deadline, so the peers are queried before it has timed out.
  if (peers !== undefined) await waitAtMost(first, graceMs);
  const fromPeers = peers === undefined || cluster.hasVoters() ? undefined : queryPeers(peers, query);
  await first;
  const fallback = cluster.hasVoters() ? undefined : await fromPeers;
  // A learner has reported its own cluster, which the peers must not override.
  if (fallback !== undefined && (!cluster.hasResponse() || cluster.hasMemberList(fallback.from.clusterId))) {
    const { from, members, localId } = fallback;
    cluster.recordMemberList(from.clusterId, members);
    if (localId === undefined) cluster.recordFallback(from.clusterId);
    else if (!cluster.hasResponse())
      for (const endpoint of endpoints) cluster.recordResponse(endpoint, { ...from, memberId: localId });
  }
  await waitAtMost(allDone, graceMs);
  if (cluster.hasPendingEndpoint()) await waitAtMost(allDone, longGraceMs);
  if (cluster.hasMultipleClusters())
    await waitAtMost(Promise.all(endpoints.map((endpoint) => fetchRevision(endpoint, query))), graceMs);
  cluster.selectCluster();
  await compareSameIdEndpoints(query);
}

/** Finds the separate clusters among the endpoints that respond with the same IDs. */
async function compareSameIdEndpoints({ client, cluster, deadlineAt }: Query): Promise<void> {
  const [first, ...others] = cluster.listSameIdEndpoints();
  if (first === undefined || others.length === 0) return;
  const read = async (endpoint: string) => {
    const deadlineMs = Math.max(graceMs, getRemainingMs(deadlineAt));
    const [list, { status }] = await Promise.all([
      client(endpoint).memberList(deadlineMs),
      client(endpoint).status(deadlineMs),
    ]);
    return { ...list, ...status, member: list.members[0] };
  };
  const compare = async (endpoint: string) => {
    // A member's revision never decreases, so on the same member the second read lies between the other two.
    const [before, other, after] = [await read(first), await read(endpoint), await read(first)];
    const { name, peerUrls, clientUrls } = other.member ?? {};
    const isSame =
      name === after.member?.name &&
      `${clientUrls}` === `${after.member?.clientUrls}` &&
      (['revision', 'raftIndex'] as const).every(
        (field) => before[field] <= other[field] && other[field] <= after[field],
      );
    cluster.recordMemberList(after.from.clusterId, after.members);
    const separate = { id: other.from.clusterId, voters: 1, revision: other.revision, name, peerUrls };
    cluster.recordComparison(first, undefined);
    cluster.recordComparison(endpoint, isSame ? undefined : separate);
  };
  // If a read fails, the last result stays.
  await Promise.allSettled(others.map(compare));
}

/** Returns the first member list with a configured member. An old address can belong to another cluster by now. */
function queryPeers({ endpoints, localPeerUrl, members: configured }: ConfiguredPeers, { client, deadlineAt }: Query) {
  const hasUrl = ({ peerUrls }: ListedMember, url: string) => peerUrls.map(toEndpointKey).includes(toEndpointKey(url));
  const isConfigured = (member: ListedMember) =>
    configured.some(({ name, peerUrl }) => name === member.name && hasUrl(member, peerUrl));
  const lists = endpoints.map(async (endpoint) => {
    const { from, members } = await client(endpoint).memberList(getRemainingMs(deadlineAt));
    const local = members.find((member) => hasUrl(member, localPeerUrl));
    if (local === undefined && !members.some(isConfigured)) throw new Error('the member list has no configured member');
    return { from, members, localId: local?.id };
  });
  return Promise.any(lists).catch(() => undefined);
}

/** Finds out which member responds at each endpoint. */
export async function identifyEndpoints(endpoints: readonly string[], query: Query): Promise<void> {
  const requests = endpoints.map(async (endpoint) => {
    if ((await identify(endpoint, query)) && query.cluster.hasMultipleClusters()) await fetchRevision(endpoint, query);
  });
  await Promise.all(requests);
  if (endpoints.length > 0) await compareSameIdEndpoints(query);
}

/** Takes the member list from the first of `sources` that responds for this cluster. Returns whether one did. */
export async function refreshMemberList(
  sources: readonly EtcdClient[],
  { cluster, deadlineAt }: Query,
): Promise<boolean> {
  if (sources.length === 0) return false;
  const request = async (source: EtcdClient, deadlineMs: number) => {
    const { from, members } = await source.memberList(deadlineMs);
    if (from.clusterId === cluster.clusterId()) return { from, members };
    cluster.recordMemberList(from.clusterId, members);
    throw new Error('another cluster');
  };
  // If no source responds, the old list stays.
  const list = await sendToAny(sources, request, deadlineAt).catch(() => undefined);
  if (list !== undefined) cluster.recordMemberList(list.from.clusterId, list.members);
  return list !== undefined;
}

/** Records the member at the endpoint and its member list. Returns whether it responded. */
async function identify(endpoint: string, query: Query): Promise<boolean> {
  const { client, cluster, deadlineAt } = query;
  try {
    const { from, members } = await retryOnReset(() => client(endpoint).memberList(getRemainingMs(deadlineAt)));
    // The selected cluster's list comes only from polled members, because a removed member can serve an old one.
    if (from.clusterId !== cluster.clusterId()) cluster.recordMemberList(from.clusterId, members);
    cluster.recordResponse(endpoint, from);
    return true;
  } catch (error) {
    if (isLearnerRefusal(error) && (await identifyLearner(endpoint, query))) return true;
    cluster.recordFailure(endpoint, error);
    return false;
  }
}

/** A learner serves only Status, so it is the only known member until a voter returns a list. */
async function identifyLearner(endpoint: string, query: Query): Promise<boolean> {
  const { client, cluster, deadlineAt, localName = '' } = query;
  try {
    const { from } = await client(endpoint).status(getRemainingMs(deadlineAt));
    const learner = { id: from.memberId, name: localName, peerUrls: [], clientUrls: [endpoint], learner: true };
    if (!cluster.hasMemberList(from.clusterId)) cluster.recordMemberList(from.clusterId, [learner]);
    cluster.recordResponse(endpoint, from);
    return true;
  } catch {
    return false;
  }
}

/** On failure, the revision stays unknown. */
async function fetchRevision(endpoint: string, { client, cluster, deadlineAt }: Query): Promise<void> {
  try {
    const { from, status } = await client(endpoint).status(getRemainingMs(deadlineAt));
    cluster.recordResponse(endpoint, from, status.revision);
  } catch {}
}

/** Resolves when one request has succeeded or all have failed. */
const waitForFirstResponse = (requests: readonly Promise<boolean>[]): Promise<unknown> =>
  Promise.any(requests.map(async (request) => (await request) || Promise.reject())).catch(() => undefined);
