import { refusesStatus } from '../../model/sample/access.ts';
import { type ClusterWeight, isLikelier, neverWritten, takesPlaceOf } from '../../model/sample/meant-cluster.ts';
import {
  type EndpointSample,
  type MemberSample,
  mostMembers,
  type OtherCluster,
  type UnaskedMember,
} from '../../model/sample/sample.ts';
import { shorten } from '../../text/shorten.ts';
import { endpointKey } from '../wire/endpoint.ts';
import { sampleError } from '../wire/etcd-error.ts';
import type { ListedMember } from '../wire/grpc/etcd-client.ts';
import type { Answerer } from '../wire/grpc/sender.ts';
import { memberAddressesOf } from '../wire/member-addresses.ts';

export type KnownCluster = ReturnType<typeof createKnownCluster>;

/**
 * What is known about the cluster: its id, its members and their endpoints. A member is identified by its id, never by a URL. Without
 * `expand` only the members at the given endpoints are polled.
 */
export function createKnownCluster(given: readonly string[], expand: boolean) {
  /** Who answered last at an address. */
  const answers = new Map<string, Answerer>();
  const failures = new Map<string, EndpointSample>();
  /** What each cluster that answered says of itself, by its id. */
  const lists = new Map<string, readonly ListedMember[]>();
  const revisions = new Map<string, bigint>();
  let clusterId: string | undefined;

  const listed = () => (clusterId === undefined ? undefined : lists.get(clusterId)) ?? [];
  const members = () => listed().slice(0, mostMembers);
  const ids = () => new Set(members().map(({ id }) => id));
  const clusterAt = (endpoint: string) => answers.get(endpointKey(endpoint))?.clusterId;
  /** Whether another cluster answers at the endpoint. */
  const isElsewhere = (endpoint: string) =>
    clusterId !== undefined && ![clusterId, undefined].includes(clusterAt(endpoint));
  const ownerOf = (endpoint: string): string | undefined => {
    const key = endpointKey(endpoint);
    const answer = answers.get(key);
    if (answer !== undefined && answer.clusterId === clusterId)
      return ids().has(answer.memberId) ? answer.memberId : undefined;
    const advertisers = members().filter((member) => advertises(member, key));
    return advertisers.length === 1 ? advertisers[0]?.id : undefined;
  };
  const isAsked = ({ id }: ListedMember) => expand || given.some((endpoint) => ownerOf(endpoint) === id);
  const votersOf = (id: string) => lists.get(id)?.filter(({ learner }) => !learner).length || undefined;
  const weightOf = (id: string): ClusterWeight => ({
    endpoints: given.filter((endpoint) => clusterAt(endpoint) === id).length,
    voters: votersOf(id),
    revision: revisions.get(id),
  });
  const otherAt = (endpoint: string): OtherCluster | undefined => {
    const answer = answers.get(endpointKey(endpoint));
    if (answer === undefined) return undefined;
    const { clusterId: id, memberId } = answer;
    const member = lists.get(id)?.find((one) => one.id === memberId);
    return { id, voters: votersOf(id), revision: revisions.get(id), name: member?.name, peerUrls: member?.peerUrls };
  };

  return {
    clusterId: () => clusterId,
    members: () => members().filter(isAsked),
    /** The members that are left out without `expand`. The quorum still depends on them. */
    unasked: (): UnaskedMember[] =>
      members().flatMap((member) =>
        isAsked(member) ? [] : { id: member.id, name: member.name, learner: member.learner },
      ),
    addresses: (member: ListedMember) => {
      const own = [...answers].filter(([, answer]) => answer.clusterId === clusterId);
      const owners = new Map(own.map(([key, { memberId }]) => [key, memberId]));
      return memberAddressesOf(member, { given, owners, ids: ids() });
    },
    hasAnswer: () => answers.size > 0,
    isListed: (id: string) => lists.has(id),
    learnList: (from: string, list: readonly ListedMember[]) => {
      lists.set(from, list);
    },
    learnAnswer: (endpoint: string, from: Answerer, revision?: bigint) => {
      answers.set(endpointKey(endpoint), from);
      failures.delete(endpointKey(endpoint));
      if (revision !== undefined) revisions.set(from.clusterId, revision);
    },
    learnFailure: (endpoint: string, error: unknown) => {
      failures.set(endpointKey(endpoint), { endpoint, error: sampleError(error) });
      // A member of this cluster stays the owner of its endpoint while it is down.
      if (isElsewhere(endpoint)) answers.delete(endpointKey(endpoint));
    },
    /**
     * Decides which cluster is meant: of those that answer at the given endpoints the one for which most speaks, wherever it stands among
     * them. Once that is decided, only one that is clearly meant takes its place.
     */
    decide: () => {
      const isBetter = clusterId === undefined ? isLikelier : takesPlaceOf;
      for (const id of new Set(given.map(clusterAt)))
        if (
          id !== undefined &&
          lists.has(id) &&
          (clusterId === undefined || isBetter(weightOf(id), weightOf(clusterId)))
        )
          clusterId = id;
    },
    /** Whether several clusters answer at the given endpoints. */
    areSeveral: () => new Set(given.flatMap((endpoint) => clusterAt(endpoint) ?? [])).size > 1,
    /** Whether nothing is known of a given endpoint: it is silent, and no member list names it. */
    isAnyUnknown: () => {
      const all = [...lists.values()].flat();
      const isSilent = (key: string) => !answers.has(key) && !failures.has(key);
      return given.map(endpointKey).some((key) => isSilent(key) && !all.some((member) => advertises(member, key)));
    },
    /** The given endpoints whose member is unknown, or is of another cluster. */
    withoutOwner: () => given.filter((endpoint) => isElsewhere(endpoint) || ownerOf(endpoint) === undefined),
    /** The given endpoints that belong to no member of this cluster, and why. */
    unassigned: () =>
      given.flatMap((endpoint): EndpointSample[] => {
        if (isElsewhere(endpoint)) {
          const text = `${endpoint} belongs to another cluster (${clusterAt(endpoint)}, this one is ${clusterId})`;
          return [{ endpoint, error: { kind: 'cluster-mismatch', text: shorten(text) }, cluster: otherAt(endpoint) }];
        }
        if (ownerOf(endpoint) !== undefined) return [];
        const failure = failures.get(endpointKey(endpoint));
        if (failure !== undefined || clusterId === undefined) return [failure ?? []].flat();
        const id = answers.get(endpointKey(endpoint))?.memberId;
        if (id === undefined) return [{ endpoint, error: { kind: 'timeout', text: 'has not responded yet' } }];
        return [{ endpoint, error: { kind: 'other', text: `responded as ${id}, which is not in the member list` } }];
      }),
    /** One sentence when the cluster has more members than are polled. */
    problem: () =>
      listed().length > mostMembers
        ? `the member list has ${listed().length} members: only the first ${mostMembers} are monitored`
        : undefined,
    /**
     * Whether no member answers any more, and another cluster answers in their place. One without data has to have every place: a member that
     * was emptied does not stand for those that are down.
     */
    isGone: (polled: readonly MemberSample[]) => {
      const lost = polled.filter(({ statusError }) => statusError?.kind === 'cluster-mismatch');
      const isEmpty = ({ endpoint }: MemberSample) =>
        neverWritten({ revision: revisions.get(clusterAt(endpoint) ?? '') });
      return (
        polled.every((member) => member.status === undefined && !refusesStatus(member)) &&
        (lost.length === polled.length ? lost.length > 0 : lost.some((member) => !isEmpty(member)))
      );
    },
    /** Forgets everything, when another cluster has taken the place of this one. */
    reset: () => {
      clusterId = undefined;
      answers.clear();
      lists.clear();
      revisions.clear();
    },
  };
}

const advertises = ({ clientUrls }: ListedMember, key: string): boolean =>
  clientUrls.some((url) => endpointKey(url) === key);
