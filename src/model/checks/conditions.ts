import { total } from '../sample/series-index.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** What is looked at: the cluster, and whether a distribution of Kubernetes runs this etcd, for itself alone. */
type Looked = Pick<ClusterView, 'members' | 'quorum'> & { readonly ofDistribution: boolean };

type Row = {
  /** How it is said where nobody can know it. */
  readonly words: string;
  /** Undefined where nobody can know. */
  readonly holds: (cluster: Looked) => boolean | undefined;
};

/** What only the flags of etcd and its clients tell: a distribution sets none of it. */
const notOfDistribution = ({ ofDistribution }: Looked): boolean | undefined => (ofDistribution ? false : undefined);

/** ★ What a fault or an advice needs of a cluster. */
const rows = {
  users: { words: 'authentication is enabled', holds: hasUsers },
  leases: { words: 'clients use leases', holds: hasLeases },
  several: {
    words: 'the cluster has several members',
    holds: ({ quorum: { voters } }) => (voters === 0 ? undefined : voters > 1),
  },
  single: {
    words: 'the cluster has one member',
    holds: ({ quorum: { voters } }) => (voters === 0 ? undefined : voters === 1),
  },
  learner: {
    words: 'the cluster has a learner',
    holds: ({ members }) => (members.length === 0 ? undefined : members.some(({ role }) => role === 'learner')),
  },
  tls: { words: 'clients use TLS', holds: usesTls },
  revokedCertificates: {
    words: '--client-crl-file and --listen-client-http-urls are set',
    holds: (cluster) => (usesTls(cluster) === false ? false : notOfDistribution(cluster)),
  },
  otherClients: { words: 'clients other than Kubernetes write to the cluster', holds: notOfDistribution },
  v2: { words: 'etcd was ever started with --enable-v2 or --proxy*', holds: notOfDistribution },
} as const satisfies Readonly<Record<string, Row>>;

export type Condition = keyof typeof rows;

/** In the order in which they are told. */
export const conditionNames = Object.keys(rows) as readonly Condition[];

export const conditionWords = (condition: Condition): string => rows[condition].words;

/** Which conditions a cluster meets; undefined where nobody can know. */
export type Conditions = Readonly<Partial<Record<Condition, boolean | undefined>>>;

/** What a view tells of a cluster. */
export const conditionsOf = (
  { members, quorum }: Pick<ClusterView, 'members' | 'quorum'>,
  ofDistribution = false,
): Conditions =>
  Object.fromEntries(conditionNames.map((one) => [one, rows[one].holds({ members, quorum, ofDistribution })]));

/** Whether none of these conditions is known to be missing. */
export const mayHold = (when: readonly Condition[] = [], conditions: Conditions = {}): boolean =>
  when.every((one) => conditions[one] !== false);

/** The revision of users and roles is 1 until the first one is made. All members have the same. */
function hasUsers({ members }: Looked): boolean | undefined {
  if (members.some(({ sample }) => sample.statusError?.kind === 'auth')) return true;
  const revisions = members.flatMap((member) => counted(member, 'etcd_debugging_auth_revision') ?? []);
  return revisions.length === 0 ? undefined : Math.max(...revisions) > 1;
}

/** Each member counts the leases that are granted, the leader those that are renewed, since its start. */
function hasLeases({ members }: Looked): boolean | undefined {
  const counts = members.map((member) => {
    const granted = counted(member, 'etcd_debugging_lease_granted_total');
    const renewed = counted(member, 'etcd_debugging_lease_renewed_total');
    return granted === undefined || renewed === undefined ? undefined : granted + renewed;
  });
  if (counts.some((count) => count !== undefined && count > 0)) return true;
  const isLongEnough = members.every(({ readings }) => (readings.uptimeSeconds.value ?? 0) >= leaseSeconds);
  return members.length > 0 && isLongEnough && !counts.includes(undefined) ? false : undefined;
}

/** Within this time a lease that is in use is renewed or granted anew. */
const leaseSeconds = 3600;

function usesTls({ members }: Looked): boolean | undefined {
  const urls = members.flatMap(({ sample }) => [sample.endpoint, ...sample.clientUrls]).filter((url) => url !== '');
  return urls.length === 0 ? undefined : urls.some((url) => url.startsWith('https:'));
}

const counted = ({ sample: { metrics } }: MemberView, family: string): number | undefined =>
  metrics && total(metrics.set, family);
