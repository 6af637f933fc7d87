import { formatInteger, plural } from '../../../util/format.ts';
import { type ClusterCandidate, isClearlyIntended, isNeverWritten } from '../../sample/intended-cluster.ts';
import type { EndpointSample, OtherCluster } from '../../sample/sample.ts';
import type { Facts } from '../../view/facts.ts';
import type { MemberView } from '../../view/view.ts';

/** Another cluster that responds at some of the endpoints. */
export type ForeignCluster = {
  /** In the order in which the user passed them. */
  readonly endpoints: readonly [EndpointSample, ...EndpointSample[]];
  readonly details?: OtherCluster | undefined;
  /** Our member that should run at these endpoints. It never started, or the other cluster has taken its address. */
  readonly expectedMember?: MemberView | undefined;
};

export function findForeignClusters({ endpoints, members, clusterId }: Facts): readonly ForeignCluster[] {
  const foreign = endpoints.filter(({ error }) => error.kind === 'cluster-mismatch');
  // Clusters with the default settings share their ID.
  const groups = Map.groupBy(foreign, ({ cluster, endpoint }) =>
    cluster && cluster.id !== clusterId ? cluster.id : endpoint,
  );
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const expectedMember = members.find((member) => isExpectedAt(member, [first, ...others]));
    return { endpoints: [first, ...others], details: first.cluster, expectedMember };
  });
}

/** Whether another cluster responds where this member should run. */
export const isInForeignCluster = (facts: Facts, { id }: MemberView): boolean =>
  findForeignClusters(facts).some(({ expectedMember }) => expectedMember?.id === id);

/** Whether another cluster responds at the address of a member that ran before. */
export const isAddressTakenOver = ({ access, sample }: MemberView): boolean =>
  access === 'down' && sample.statusError?.kind === 'cluster-mismatch';

function isExpectedAt(member: MemberView, endpoints: readonly EndpointSample[]): boolean {
  const { endpoint: polled, clientUrls, peerUrls } = member.sample;
  if (member.access !== 'down') return false;
  return endpoints.some(
    ({ endpoint, cluster }) =>
      endpoint === polled || clientUrls.includes(endpoint) || peerUrls.some((url) => cluster?.peerUrls?.includes(url)),
  );
}

/** Whether the user clearly means this cluster rather than one of the others. */
export function isIntendedCluster(facts: Facts, others: readonly ForeignCluster[]): boolean {
  const weight = weighThisCluster(facts);
  return others.every(({ endpoints, details }) =>
    isClearlyIntended(weight, { ...details, endpoints: endpoints.length }),
  );
}

const weighThisCluster = ({ explicitEndpoints, endpoints, quorum, revision }: Facts): ClusterCandidate => ({
  endpoints: explicitEndpoints && explicitEndpoints.length - endpoints.length,
  voters: quorum.voters,
  revision,
});

/** "3 voters, revision 812". */
export function formatClusterSize(cluster: ClusterCandidate): string {
  const { voters, revision } = cluster;
  const revisionText = revision === undefined ? 'its revision is unknown' : `revision ${formatInteger(revision)}`;
  const data = isNeverWritten(cluster) ? 'no key was ever written to it' : revisionText;
  return voters === undefined ? data : `${plural(voters, '# voter')}, ${data}`;
}

/** Describes this cluster and the others, each by id, size and endpoints. */
export const describeClusters = (facts: Facts, others: readonly ForeignCluster[]): readonly string[] => [
  `${facts.clusterId} (${[formatClusterSize(weighThisCluster(facts)), formatWorkingEndpoints(facts)].filter(Boolean).join(', at ')})`,
  ...others.map(
    ({ details, endpoints }) =>
      `${details?.id ?? 'another'} (${formatClusterSize(details ?? {})}, at ${endpoints.map(({ endpoint }) => endpoint).join(', ')})`,
  ),
];

const formatWorkingEndpoints = ({ explicitEndpoints = [], endpoints }: Facts): string =>
  explicitEndpoints.filter((url) => !endpoints.some(({ endpoint }) => endpoint === url)).join(', ');
