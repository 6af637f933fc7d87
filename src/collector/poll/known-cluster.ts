import { toEndpointKey } from '../../etcd/transport/endpoint.ts';
import { toSampleError } from '../../etcd/transport/etcd-error.ts';
import type { ListedMember } from '../../etcd/transport/grpc/etcd-client.ts';
import type { Responder } from '../../etcd/transport/grpc/responder.ts';
import { listMemberAddresses } from '../../etcd/transport/member-addresses.ts';
import { isStatusDenied } from '../../model/sample/access.ts';
import { isLoopbackUrl } from '../../model/sample/client-urls.ts';
import { maxPolledMembers } from '../../model/sample/field-values.ts';
import {
  type ClusterCandidate,
  isLikelier,
  isNeverWritten,
  shouldSwitchCluster,
} from '../../model/sample/intended-cluster.ts';
import type {
  EndpointSample,
  MemberSample,
  OtherCluster,
  SampleError,
  UnpolledMember,
} from '../../model/sample/sample.ts';
import { shorten } from '../../util/shorten.ts';

/** Tracks the cluster's ID, members and endpoints. Members are identified by ID, never by URL. */
export type KnownCluster = {
  readonly clusterId: () => string | undefined;
  readonly members: () => ListedMember[];
  /** The members that are not polled without `expand`. They still count for quorum. */
  readonly listUnpolled: () => UnpolledMember[];
  readonly addresses: (member: ListedMember) => string[];
  /** The other member that has responded at a routable URL that only this member advertises. */
  readonly findResponder: (member: ListedMember) => string | undefined;
  readonly hasResponse: () => boolean;
  /** Whether a real member list is known. A learner's stands in for it until then, and has no voters. */
  readonly hasVoters: () => boolean;
  readonly hasMemberList: (id: string) => boolean;
  readonly recordMemberList: (from: string, list: readonly ListedMember[]) => void;
  /** Selects the cluster of the configured peers, although the local member is not in it. */
  readonly recordFallback: (id: string) => void;
  readonly isFallback: () => boolean;
  readonly recordResponse: (endpoint: string, from: Responder, revision?: bigint) => void;
  readonly recordFailure: (endpoint: string, error: unknown) => void;
  readonly listSameIdEndpoints: () => readonly string[];
  readonly recordComparison: (endpoint: string, other: OtherCluster | undefined) => void;
  /**
   * Selects the likeliest cluster among the configured endpoints, regardless of their order. After that, only a
   * clearly better candidate replaces it.
   */
  readonly selectCluster: () => void;
  readonly hasMultipleClusters: () => boolean;
  /** Whether a configured endpoint has neither responded nor failed yet, and is in no member list. */
  readonly hasPendingEndpoint: () => boolean;
  /** The configured endpoints whose member is unknown or in another cluster. */
  readonly listUnidentified: () => string[];
  /** The configured endpoints that belong to no member of this cluster, each with the reason. */
  readonly listUnassigned: () => EndpointSample[];
  readonly problem: () => string | undefined;
  /**
   * Whether all members are unreachable and another cluster responds in their place. An empty cluster must have
   * replaced every member, because one wiped member says nothing about the others.
   */
  readonly isReplaced: (polled: readonly MemberSample[]) => boolean;
  readonly reset: () => void;
};

/** Without `expand`, only the members at the configured endpoints are polled. */
export function createKnownCluster(configured: readonly string[], expand: boolean): KnownCluster {
  /** The last member that responded at each endpoint. */
  const responders = new Map<string, Responder>();
  const failures = new Map<string, EndpointSample>();
  /** The member list of each cluster that has responded, by cluster ID. */
  const lists = new Map<string, readonly ListedMember[]>();
  const revisions = new Map<string, bigint>();
  /** For each compared endpoint, the separate cluster at it, or undefined if it belongs to this cluster. */
  const comparisons = new Map<string, OtherCluster | undefined>();
  let clusterId: string | undefined;
  let isFallback = false;

  const listed = () => (clusterId === undefined ? undefined : lists.get(clusterId)) ?? [];
  const members = () => listed().slice(0, maxPolledMembers);
  const ids = () => new Set(members().map(({ id }) => id));
  const getClusterId = (endpoint: string) => responders.get(toEndpointKey(endpoint))?.clusterId;
  const isSeparate = (endpoint: string) => comparisons.get(toEndpointKey(endpoint)) !== undefined;
  const isCompared = (endpoint: string) => comparisons.has(toEndpointKey(endpoint)) && !isSeparate(endpoint);
  const isOtherCluster = (endpoint: string) =>
    isSeparate(endpoint) || (clusterId !== undefined && ![clusterId, undefined].includes(getClusterId(endpoint)));
  const findOwner = (endpoint: string): string | undefined => {
    const key = toEndpointKey(endpoint);
    const responder = responders.get(key);
    if (responder !== undefined && responder.clusterId === clusterId)
      return ids().has(responder.memberId) ? responder.memberId : undefined;
    const advertisers = members().filter((member) => advertises(member, key));
    return advertisers.length === 1 ? advertisers[0]?.id : undefined;
  };
  const isSpareProxy = (endpoint: string) =>
    clusterId !== undefined && failures.get(toEndpointKey(endpoint))?.error.code === 'grpc-proxy';
  const isPolled = ({ id }: ListedMember) => expand || configured.some((endpoint) => findOwner(endpoint) === id);
  const countVoters = (id: string) => lists.get(id)?.filter(({ learner }) => !learner).length || undefined;
  const weigh = (id: string): ClusterCandidate => ({
    endpoints: configured.filter((endpoint) => getClusterId(endpoint) === id).length,
    voters: countVoters(id),
    revision: revisions.get(id),
  });
  const describeOtherCluster = (endpoint: string): OtherCluster | undefined => {
    const responder = responders.get(toEndpointKey(endpoint));
    if (responder === undefined || responder.clusterId === clusterId) return comparisons.get(toEndpointKey(endpoint));
    const { clusterId: id, memberId } = responder;
    const member = lists.get(id)?.find((entry) => entry.id === memberId);
    return { id, voters: countVoters(id), revision: revisions.get(id), name: member?.name, peerUrls: member?.peerUrls };
  };
  /**
   * The IDs depend only on the peer URLs and the token, so default single-member clusters all share them.
   * Returns the configured endpoints that could be separate clusters. Those of the polled cluster come first.
   */
  const listSameIdEndpoints = (): readonly string[] => {
    const [only, second] = listed();
    if (configured.length < 2 || second || !only?.peerUrls.every(isLoopbackUrl)) return [];
    const endpoints = configured.filter((endpoint) => getClusterId(endpoint) === clusterId);
    return endpoints.length < 2 ? [] : endpoints.toSorted((a, b) => Number(isCompared(b)) - Number(isCompared(a)));
  };

  return {
    clusterId: () => clusterId,
    members: () => members().filter(isPolled),
    listUnpolled: (): UnpolledMember[] =>
      members().flatMap((member) =>
        isPolled(member) ? [] : { id: member.id, name: member.name, learner: member.learner },
      ),
    addresses: (member: ListedMember) => {
      const inCluster = [...responders].filter(([, responder]) => responder.clusterId === clusterId);
      const owners = new Map(inCluster.map(([key, { memberId }]) => [key, memberId]));
      return listMemberAddresses(member, {
        endpoints: configured.filter((one) => !isSeparate(one)),
        owners,
        ids: ids(),
      });
    },
    findResponder: (member: ListedMember): string | undefined => {
      const own = member.clientUrls.filter(
        (url) =>
          !isLoopbackUrl(url) &&
          !members().some((other) => other.id !== member.id && advertises(other, toEndpointKey(url))),
      );
      return own.map(findOwner).find((id) => id !== member.id && id !== undefined);
    },
    hasResponse: () => responders.size > 0,
    hasVoters: () => (clusterId === undefined ? [...lists.keys()] : [clusterId]).some(countVoters),
    hasMemberList: (id: string) => lists.has(id),
    recordMemberList: (from: string, list: readonly ListedMember[]) => {
      lists.set(from, list);
    },
    recordFallback: (id: string) => {
      clusterId ??= id;
      isFallback = true;
    },
    isFallback: () => isFallback,
    recordResponse: (endpoint: string, from: Responder, revision?: bigint) => {
      responders.set(toEndpointKey(endpoint), from);
      failures.delete(toEndpointKey(endpoint));
      if (revision !== undefined) revisions.set(from.clusterId, revision);
    },
    recordFailure: (endpoint: string, error: unknown) => {
      failures.set(toEndpointKey(endpoint), { endpoint, error: toSampleError(error) });
      // A member of this cluster stays the owner of its endpoint while it is down.
      if (!isOtherCluster(endpoint)) return;
      responders.delete(toEndpointKey(endpoint));
      comparisons.delete(toEndpointKey(endpoint));
    },
    listSameIdEndpoints,
    recordComparison: (endpoint: string, other: OtherCluster | undefined) => {
      comparisons.set(toEndpointKey(endpoint), other);
    },
    selectCluster: () => {
      const isBetter = clusterId === undefined ? isLikelier : shouldSwitchCluster;
      for (const id of new Set(configured.map(getClusterId)))
        if (id !== undefined && lists.has(id) && (clusterId === undefined || isBetter(weigh(id), weigh(clusterId))))
          clusterId = id;
    },
    hasMultipleClusters: () => new Set(configured.flatMap((endpoint) => getClusterId(endpoint) ?? [])).size > 1,
    hasPendingEndpoint: () => {
      const allMembers = [...lists.values()].flat();
      const isPending = (key: string) => !responders.has(key) && !failures.has(key);
      return configured
        .map(toEndpointKey)
        .some((key) => isPending(key) && !allMembers.some((member) => advertises(member, key)));
    },
    listUnidentified: () => {
      const uncompared = listSameIdEndpoints().filter((endpoint) => !isCompared(endpoint));
      return configured.filter(
        (one) => isOtherCluster(one) || findOwner(one) === undefined || uncompared.includes(one),
      );
    },
    listUnassigned: () =>
      configured
        .filter((endpoint) => !isSpareProxy(endpoint))
        .flatMap((endpoint): EndpointSample[] => {
          if (isOtherCluster(endpoint)) {
            const id = getClusterId(endpoint);
            const ids = id === clusterId ? 'it has the same default IDs' : `${id}, this one is ${clusterId}`;
            const text = `${endpoint} belongs to another cluster (${ids})`;
            const error: SampleError = { kind: 'cluster-mismatch', text: shorten(text) };
            return [{ endpoint, error, cluster: describeOtherCluster(endpoint) }];
          }
          if (findOwner(endpoint) !== undefined) return [];
          const failure = failures.get(toEndpointKey(endpoint));
          if (failure !== undefined || clusterId === undefined) return [failure ?? []].flat();
          const id = responders.get(toEndpointKey(endpoint))?.memberId;
          if (id === undefined) return [{ endpoint, error: { kind: 'timeout', text: 'has not responded yet' } }];
          return [{ endpoint, error: { kind: 'other', text: `responded as ${id}, which is not in the member list` } }];
        }),
    problem: () =>
      listed().length > maxPolledMembers
        ? `the member list has ${listed().length} members: only the first ${maxPolledMembers} are monitored`
        : undefined,
    isReplaced: (polled: readonly MemberSample[]) => {
      const replaced = polled.filter(({ statusError }) => statusError?.kind === 'cluster-mismatch');
      const isEmpty = ({ endpoint }: MemberSample) =>
        isNeverWritten({ revision: revisions.get(getClusterId(endpoint) ?? '') });
      return (
        polled.every((member) => member.status === undefined && !isStatusDenied(member)) &&
        (replaced.length === polled.length ? replaced.length > 0 : replaced.some((member) => !isEmpty(member)))
      );
    },
    reset: () => {
      clusterId = undefined;
      isFallback = false;
      responders.clear();
      lists.clear();
      revisions.clear();
      comparisons.clear();
    },
  };
}

const advertises = ({ clientUrls }: ListedMember, key: string): boolean =>
  clientUrls.some((url) => toEndpointKey(url) === key);
