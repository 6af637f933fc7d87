import { endsWithin, hasTime, timeLeft } from '../../system/deadline.ts';
import type { ConfiguredPeers } from '../discovery/candidate.ts';
import { againWhenClosed } from '../wire/another-try.ts';
import { endpointKey } from '../wire/endpoint.ts';
import type { EtcdClient } from '../wire/grpc/etcd-client.ts';
import { isLearnerRefusal } from '../wire/grpc/rpc-error-text.ts';
import type { KnownCluster } from './known-cluster.ts';

/** Responses are recorded in `cluster`. The deadline is in monotonic ms. */
type Query = {
  readonly client: (endpoint: string) => EtcdClient;
  readonly cluster: KnownCluster;
  readonly deadlineAt: number;
};

/** How long the other endpoints have to respond after the first one, before a cluster is selected. */
const graceMs = 250;
/** The extra wait for an endpoint that is in no member list, because it could lead to the intended cluster. */
const longGraceMs = 1_000;

/**
 * Requests the member list from all endpoints and selects a cluster. If none responds, as on a node whose etcd has not
 * started yet, the list comes from `peers`.
 */
export async function findCluster(endpoints: readonly string[], query: Query, peers?: ConfiguredPeers): Promise<void> {
  const { cluster } = query;
  const requests = endpoints.map((endpoint) => identify(endpoint, query));
  const allDone = Promise.all(requests);
  const first = waitForFirstResponse(requests);
  // A frozen member uses up the deadline, so the peers are queried before it has timed out.
  if (peers !== undefined) await endsWithin(first, graceMs);
  const fromPeers = peers === undefined || cluster.hasAnswer() ? undefined : queryPeers(peers, query);
  await first;
  const fallback = cluster.hasAnswer() ? undefined : await fromPeers;
  if (fallback !== undefined) {
    cluster.learnList(fallback.local.clusterId, fallback.members);
    for (const endpoint of endpoints) cluster.learnAnswer(endpoint, fallback.local);
  }
  await endsWithin(allDone, graceMs);
  if (cluster.isAnyUnknown()) await endsWithin(allDone, longGraceMs);
  if (cluster.areSeveral())
    await endsWithin(Promise.all(endpoints.map((endpoint) => fetchRevision(endpoint, query))), graceMs);
  cluster.decide();
}

/** Returns the first member list with the local member. An old address can belong to another cluster by now. */
function queryPeers({ endpoints, localPeerUrl }: ConfiguredPeers, { client, deadlineAt }: Query) {
  const isLocal = (url: string) => endpointKey(url) === endpointKey(localPeerUrl);
  const lists = endpoints.map(async (endpoint) => {
    const { from, members } = await client(endpoint).memberList(timeLeft(deadlineAt));
    const local = members.find(({ peerUrls }) => peerUrls.some(isLocal));
    if (local === undefined) throw new Error('the member list does not contain the local member');
    return { members, local: { ...from, memberId: local.id } };
  });
  return Promise.any(lists).catch(() => undefined);
}

/** Finds out which member responds at each endpoint. */
export async function identifyEndpoints(endpoints: readonly string[], query: Query): Promise<void> {
  await Promise.all(
    endpoints.map(async (endpoint) => {
      if ((await identify(endpoint, query)) && query.cluster.areSeveral()) await fetchRevision(endpoint, query);
    }),
  );
}

/** Takes the member list from the first of `sources` that responds for this cluster. */
export async function refreshList(sources: readonly EtcdClient[], { cluster, deadlineAt }: Query): Promise<void> {
  for (const source of sources) {
    if (!hasTime(deadlineAt)) return;
    try {
      const { from, members } = await source.memberList(timeLeft(deadlineAt));
      cluster.learnList(from.clusterId, members);
      if (from.clusterId === cluster.clusterId()) return;
    } catch {
      // Try the next source. If none responds, the old list stays.
    }
  }
}

/** Records the member at the endpoint and its member list. Returns whether it responded. */
async function identify(endpoint: string, query: Query): Promise<boolean> {
  const { client, cluster, deadlineAt } = query;
  try {
    const { from, members } = await againWhenClosed(() => client(endpoint).memberList(timeLeft(deadlineAt)));
    // The selected cluster's list comes only from polled members, because a removed member can serve an old one.
    if (from.clusterId !== cluster.clusterId()) cluster.learnList(from.clusterId, members);
    cluster.learnAnswer(endpoint, from);
    return true;
  } catch (error) {
    if (isLearnerRefusal(error) && (await identifyLearner(endpoint, query))) return true;
    cluster.learnFailure(endpoint, error);
    return false;
  }
}

/** A learner serves only Status, so it is the only known member until a voter returns a list. */
async function identifyLearner(endpoint: string, { client, cluster, deadlineAt }: Query): Promise<boolean> {
  try {
    const { from } = await client(endpoint).status(timeLeft(deadlineAt));
    const learner = { id: from.memberId, name: '', peerUrls: [], clientUrls: [endpoint], learner: true };
    if (!cluster.isListed(from.clusterId)) cluster.learnList(from.clusterId, [learner]);
    cluster.learnAnswer(endpoint, from);
    return true;
  } catch {
    return false;
  }
}

/** On failure, the revision stays unknown. */
async function fetchRevision(endpoint: string, { client, cluster, deadlineAt }: Query): Promise<void> {
  try {
    const { from, status } = await client(endpoint).status(timeLeft(deadlineAt));
    cluster.learnAnswer(endpoint, from, status.revision);
  } catch {}
}

/** Resolves when one request has succeeded or all have failed. */
const waitForFirstResponse = (requests: readonly Promise<boolean>[]): Promise<unknown> =>
  Promise.any(requests.map(async (request) => (await request) || Promise.reject())).catch(() => undefined);
