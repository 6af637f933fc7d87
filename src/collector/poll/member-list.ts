import { endsWithin, hasTime, timeLeft } from '../../system/deadline.ts';
import type { ConfiguredPeers } from '../discovery/candidate.ts';
import { againWhenClosed } from '../wire/another-try.ts';
import { endpointKey } from '../wire/endpoint.ts';
import type { EtcdClient } from '../wire/grpc/etcd-client.ts';
import { isLearnerRefusal } from '../wire/grpc/rpc-error-text.ts';
import type { KnownCluster } from './known-cluster.ts';

/** Whom to ask, until when (monotonic ms), and what learns from the answers. */
type Asking = {
  readonly client: (endpoint: string) => EtcdClient;
  readonly cluster: KnownCluster;
  readonly deadlineAt: number;
};

/** After the first answer, the other endpoints have so much time left to answer and decide which cluster is meant. */
const graceMs = 250;
/** The same while an endpoint is silent that no member list names: it may lead to the cluster that is meant. */
const longGraceMs = 1_000;

/**
 * Asks all given endpoints for their member list, and decides which cluster is meant. If none responds, as on a node
 * whose etcd has not started yet, the list comes from `peers`.
 */
export async function findCluster(
  endpoints: readonly string[],
  asking: Asking,
  peers?: ConfiguredPeers,
): Promise<void> {
  const { cluster } = asking;
  const asked = endpoints.map((endpoint) => identify(endpoint, asking));
  const all = Promise.all(asked);
  const first = firstAnswer(asked);
  // A frozen member uses up the deadline, so the peers are queried before it has timed out.
  if (peers !== undefined) await endsWithin(first, graceMs);
  const fromPeers = peers === undefined || cluster.hasAnswer() ? undefined : queryPeers(peers, asking);
  await first;
  const fallback = cluster.hasAnswer() ? undefined : await fromPeers;
  if (fallback !== undefined) {
    cluster.learnList(fallback.local.clusterId, fallback.members);
    for (const endpoint of endpoints) cluster.learnAnswer(endpoint, fallback.local);
  }
  await endsWithin(all, graceMs);
  if (cluster.isAnyUnknown()) await endsWithin(all, longGraceMs);
  if (cluster.areSeveral())
    await endsWithin(Promise.all(endpoints.map((endpoint) => learnRevision(endpoint, asking))), graceMs);
  cluster.decide();
}

/** Returns the first member list that contains the local member. An old address may belong to another cluster by now. */
function queryPeers({ endpoints, localPeerUrl }: ConfiguredPeers, { client, deadlineAt }: Asking) {
  const isLocal = (url: string) => endpointKey(url) === endpointKey(localPeerUrl);
  const lists = endpoints.map(async (endpoint) => {
    const { from, members } = await client(endpoint).memberList(timeLeft(deadlineAt));
    const local = members.find(({ peerUrls }) => peerUrls.some(isLocal));
    if (local === undefined) throw new Error('the member list does not contain the local member');
    return { members, local: { ...from, memberId: local.id } };
  });
  return Promise.any(lists).catch(() => undefined);
}

/** Asks these endpoints which member they belong to. */
export async function identifyEndpoints(endpoints: readonly string[], asking: Asking): Promise<void> {
  await Promise.all(
    endpoints.map(async (endpoint) => {
      if ((await identify(endpoint, asking)) && asking.cluster.areSeveral()) await learnRevision(endpoint, asking);
    }),
  );
}

/** Gets the member list from the first of `sources` that answers. */
export async function refreshList(sources: readonly EtcdClient[], { cluster, deadlineAt }: Asking): Promise<void> {
  for (const source of sources) {
    if (!hasTime(deadlineAt)) return;
    try {
      const { from, members } = await source.memberList(timeLeft(deadlineAt));
      cluster.learnList(from.clusterId, members);
      if (from.clusterId === cluster.clusterId()) return;
    } catch {
      // The next one is asked. When none answers, the old list stays.
    }
  }
}

/** Learns which member answers at the endpoint, and whom it knows. Returns whether one does. */
async function identify(endpoint: string, asking: Asking): Promise<boolean> {
  const { client, cluster, deadlineAt } = asking;
  try {
    const { from, members } = await againWhenClosed(() => client(endpoint).memberList(timeLeft(deadlineAt)));
    // That of this cluster comes from a member that is polled: one that was removed may still answer, with an old list.
    if (from.clusterId !== cluster.clusterId()) cluster.learnList(from.clusterId, members);
    cluster.learnAnswer(endpoint, from);
    return true;
  } catch (error) {
    if (isLearnerRefusal(error) && (await identifyLearner(endpoint, asking))) return true;
    cluster.learnFailure(endpoint, error);
    return false;
  }
}

/** A learner answers only Status: without a list of a voter it is the only known member. */
async function identifyLearner(endpoint: string, { client, cluster, deadlineAt }: Asking): Promise<boolean> {
  try {
    const { from } = await client(endpoint).status(timeLeft(deadlineAt));
    const itself = { id: from.memberId, name: '', peerUrls: [], clientUrls: [endpoint], learner: true };
    if (!cluster.isListed(from.clusterId)) cluster.learnList(from.clusterId, [itself]);
    cluster.learnAnswer(endpoint, from);
    return true;
  } catch {
    return false;
  }
}

/** Without an answer the revision stays unknown. */
async function learnRevision(endpoint: string, { client, cluster, deadlineAt }: Asking): Promise<void> {
  try {
    const { from, status } = await client(endpoint).status(timeLeft(deadlineAt));
    cluster.learnAnswer(endpoint, from, status.revision);
  } catch {}
}

/** Resolves when the first of them answers, or when none does. */
const firstAnswer = (asked: readonly Promise<boolean>[]): Promise<unknown> =>
  Promise.any(asked.map(async (one) => (await one) || Promise.reject())).catch(() => undefined);
