import { formatInteger, plural } from '../basics/format.ts';
import { type ClusterWeight, isClearlyMeant, neverWritten } from '../sample/meant-cluster.ts';
import type { EndpointSample, OtherCluster } from '../sample/sample.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';

/** Another cluster at the endpoints. What it says of itself is missing in recordings of earlier releases. */
export type ForeignCluster = {
  /** Those that lead to it, in the order in which they were given. */
  readonly endpoints: readonly [EndpointSample, ...EndpointSample[]];
  readonly says?: OtherCluster | undefined;
  /** The member of this cluster that was to run there: one that never started, or in whose place the other answers. */
  readonly seat?: MemberView | undefined;
};

/** The other clusters that answer at the endpoints. */
export function foreignClustersOf({ endpoints, members }: Facts): readonly ForeignCluster[] {
  const foreign = endpoints.filter(({ error }) => error.kind === 'cluster-mismatch');
  const groups = Map.groupBy(foreign, ({ cluster, endpoint }) => cluster?.id ?? endpoint);
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const seat = members.find((member) => isSeatOf(member, [first, ...others]));
    return { endpoints: [first, ...others], says: first.cluster, seat };
  });
}

/** Whether another cluster answers where this member was to run. */
export const runsElsewhere = (facts: Facts, { id }: MemberView): boolean =>
  foreignClustersOf(facts).some(({ seat }) => seat?.id === id);

/** Whether another cluster answers in the place of a member that was started before. */
export const isDisplaced = ({ access, sample }: MemberView): boolean =>
  access === 'down' && sample.statusError?.kind === 'cluster-mismatch';

function isSeatOf(member: MemberView, places: readonly EndpointSample[]): boolean {
  const { endpoint: asked, clientUrls, peerUrls } = member.sample;
  if (member.access !== 'down') return false;
  return places.some(
    ({ endpoint, cluster }) =>
      endpoint === asked || clientUrls.includes(endpoint) || peerUrls.some((url) => cluster?.peerUrls?.includes(url)),
  );
}

/** Whether it is beyond doubt that this cluster is meant, and not one of the others. */
export function isThisClearlyMeant(facts: Facts, others: readonly ForeignCluster[]): boolean {
  const own = ownWeight(facts);
  return others.every(({ endpoints, says }) => isClearlyMeant(own, { ...says, endpoints: endpoints.length }));
}

/** This cluster, as it is compared with others. */
const ownWeight = ({ given, endpoints, quorum, revision }: Facts): ClusterWeight => ({
  endpoints: given && given.length - endpoints.length,
  voters: quorum.voters,
  revision,
});

/** "3 voters, revision 812". */
export function sizeText(cluster: ClusterWeight): string {
  const { voters, revision } = cluster;
  const data = neverWritten(cluster)
    ? 'no key was ever written to it'
    : revision === undefined
      ? 'its revision is unknown'
      : `revision ${formatInteger(revision)}`;
  return voters === undefined ? data : `${plural(voters, '# voter')}, ${data}`;
}

/** This cluster and the others, each with its id, its size and its endpoints. */
export const clusterTexts = (facts: Facts, others: readonly ForeignCluster[]): readonly string[] => [
  `${facts.clusterId} (${[sizeText(ownWeight(facts)), ownEndpoints(facts)].filter(Boolean).join(', at ')})`,
  ...others.map(
    ({ says, endpoints }) =>
      `${says?.id ?? 'another'} (${sizeText(says ?? {})}, at ${endpoints.map(({ endpoint }) => endpoint).join(', ')})`,
  ),
];

const ownEndpoints = ({ given = [], endpoints }: Facts): string =>
  given.filter((one) => !endpoints.some(({ endpoint }) => endpoint === one)).join(', ');
