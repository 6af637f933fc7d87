import { type DistributionId, getDistributionProfile } from '../commands/distributions.ts';
import { sumSeries } from '../sample/series-index.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { getDistributionUpgrade } from './upgrade-facts.ts';

type Membership = Pick<ClusterView, 'members' | 'quorum'>;
type ClusterInfo = Membership & { readonly distribution: DistributionId | undefined };

type ConditionDefinition = {
  /** Shown to the user when the condition cannot be evaluated. */
  readonly description: string;
  /** Returns undefined if unknown. */
  readonly isMet: (cluster: ClusterInfo) => boolean | undefined;
};

/** For conditions that depend on etcd's flags or clients. They cannot be observed, but no distribution meets them. */
const ruleOutIfManaged = ({ distribution }: ClusterInfo): boolean | undefined =>
  getDistributionProfile(distribution).bundlesEtcd ? false : undefined;

/** The preconditions that a known bug or an upgrade step can have. */
const definitions = {
  users: { description: 'authentication is enabled', isMet: hasUsers },
  leases: { description: 'clients use leases', isMet: hasLeases },
  several: {
    description: 'the cluster has several members',
    isMet: ({ quorum: { voters } }) => (voters === 0 ? undefined : voters > 1),
  },
  single: {
    description: 'the cluster has one member',
    isMet: ({ quorum: { voters } }) => (voters === 0 ? undefined : voters === 1),
  },
  learner: {
    description: 'the cluster has a learner',
    isMet: ({ members }) => (members.length === 0 ? undefined : members.some(({ role }) => role === 'learner')),
  },
  tls: { description: 'clients use TLS', isMet: usesTls },
  revokedCertificates: {
    description: '--client-crl-file and --listen-client-http-urls are set',
    isMet: (cluster) => (usesTls(cluster) === false ? false : ruleOutIfManaged(cluster)),
  },
  otherClients: { description: 'clients other than Kubernetes write to the cluster', isMet: ruleOutIfManaged },
  v2: {
    description: 'etcd was ever started with --enable-v2, ETCD_ENABLE_V2 or --proxy*',
    isMet: ({ distribution }) => (getDistributionUpgrade(distribution).lacksV2 ? false : undefined),
  },
  experimental: { description: 'any experimental setting is in use', isMet: hasExperimentalSettings },
} as const satisfies Readonly<Record<string, ConditionDefinition>>;

export type ClusterCondition = keyof typeof definitions;

/** In display order. */
export const conditionNames = Object.keys(definitions) as readonly ClusterCondition[];

export const describeCondition = (condition: ClusterCondition): string => definitions[condition].description;

/** Which conditions a cluster meets. Undefined means unknown. */
export type ClusterConditions = Readonly<Partial<Record<ClusterCondition, boolean | undefined>>>;

export const evaluateConditions = ({ members, quorum }: Membership, distribution?: DistributionId): ClusterConditions =>
  Object.fromEntries(conditionNames.map((name) => [name, definitions[name].isMet({ members, quorum, distribution })]));

/** Whether every condition is true or unknown. */
export const canConditionsApply = (when: readonly ClusterCondition[] = [], conditions: ClusterConditions = {}) =>
  when.every((name) => conditions[name] !== false);

/** The auth revision is 1 until the first user or role is created. It is the same on all members. */
function hasUsers({ members }: ClusterInfo): boolean | undefined {
  if (members.some(({ sample }) => sample.statusError?.kind === 'auth')) return true;
  const revisions = members.flatMap((member) => readTotal(member, 'etcd_debugging_auth_revision') ?? []);
  return revisions.length === 0 ? undefined : Math.max(...revisions) > 1;
}

/** Every member counts grants, but only the leader counts renewals. Both counters reset on restart. */
function hasLeases({ members }: ClusterInfo): boolean | undefined {
  const counts = members.map((member) => {
    const granted = readTotal(member, 'etcd_debugging_lease_granted_total');
    const renewed = readTotal(member, 'etcd_debugging_lease_renewed_total');
    return granted === undefined || renewed === undefined ? undefined : granted + renewed;
  });
  if (counts.some((count) => count !== undefined && count > 0)) return true;
  const hasEnoughUptime = members.every(({ readings }) => (readings.uptimeSeconds.value ?? 0) >= maxLeaseIdleSeconds);
  return members.length > 0 && hasEnoughUptime && !counts.includes(undefined) ? false : undefined;
}

/** A lease that is in use is assumed to be renewed or granted again within this time. */
const maxLeaseIdleSeconds = 3600;

/** Variables and config files are not visible, so only a distribution that uses flags alone can be ruled out. */
function hasExperimentalSettings({ members, distribution }: ClusterInfo): boolean | undefined {
  const answers = members.map(({ sample }) => sample.flags?.hasExperimental);
  if (answers.includes(true)) return true;
  const usesFlags = getDistributionUpgrade(distribution).userFlags !== undefined;
  return usesFlags && answers.length > 0 && !answers.includes(undefined) ? false : undefined;
}

function usesTls({ members }: ClusterInfo): boolean | undefined {
  const urls = members.flatMap(({ sample }) => [sample.endpoint, ...sample.clientUrls]).filter((url) => url !== '');
  return urls.length === 0 ? undefined : urls.some((url) => url.startsWith('https:'));
}

const readTotal = ({ sample: { metrics } }: MemberView, family: string): number | undefined =>
  metrics && sumSeries(metrics.set, family);
