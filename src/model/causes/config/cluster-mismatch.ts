import { formatInteger } from '../../../util/format.ts';
import {
  type ForeignCluster,
  findForeignClusters,
  formatClusterSize,
  isAddressTakenOver,
  isIntendedCluster,
} from '../../checks/members/foreign-clusters.ts';
import { isLearner } from '../../sample/access.ts';
import { isNeverWritten } from '../../sample/intended-cluster.ts';
import type { OtherCluster } from '../../sample/sample.ts';
import type { Finding } from '../../view/finding.ts';
import { listUnavailableVoters } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import { type CauseContext, type CauseDefinition, detail, type PossibleCause } from '../cause-definition.ts';
import { getFindings, listDiagnosableMembers, pickLeaderOrVoter } from '../evidence.ts';
import { adviseMemberAdd, formatJoinFlags } from '../members/join-steps.ts';

/** Some endpoints belong to another cluster. The advice picks a side only if the intended cluster is certain. */
export const clusterMismatch: CauseDefinition = {
  id: 'cluster-mismatch',
  title: 'endpoint of another cluster',
  outranks: ['member-down', 'never-started', 'endpoints-unlisted'],
  explainsLog: ['cluster-mismatch'],
  find: (context) => {
    const others = findForeignClusters(context.view);
    const isCertain = isIntendedCluster(context.view, others);
    return [
      ...getFindings(context, ['cluster-mismatch']).map((finding) => {
        const other = others.find(({ endpoints: [first] }) => first.endpoint === finding.subject);
        return other === undefined
          ? explainMultipleClusters(finding)
          : explainForeignEndpoint(context, finding, other, isCertain);
      }),
      ...listDiagnosableMembers(context)
        .filter((member) => isAddressTakenOver(member) || findLoggedCluster(context, member) !== undefined)
        .map((member) => {
          const other = others.find(({ expectedMember }) => expectedMember?.id === member.id);
          return explainDisplacedMember(context, member, other, isCertain);
        }),
    ];
  },
};

/** A member that serves no clients of other hosts shows its cluster only to its peers, which log it. */
const findLoggedCluster = ({ moment }: CauseContext, { id, access, role }: MemberView): string | undefined =>
  access === 'down' && role !== 'unstarted'
    ? moment.sample.diagnostics?.warnings?.find(({ foreignPeer }) => foreignPeer?.id === id)?.foreignPeer?.clusterId
    : undefined;

const dontChangeAnything = 'remove a member or change a data directory until you know which cluster is in use';

function explainMultipleClusters(finding: Finding): PossibleCause {
  return {
    confidence: 'high',
    headline: `The endpoints belong to ${finding.value} different clusters.`,
    dont: dontChangeAnything,
    support: [finding],
    evidence: [finding.text],
    steps: [
      'Find out which cluster your clients use (for example, --etcd-servers of kube-apiserver)',
      'Pass only the endpoints of that cluster with --endpoints',
    ],
  };
}

/** Either the endpoint list is wrong, or this etcd should have joined the cluster. */
function explainForeignEndpoint(
  context: CauseContext,
  finding: Finding,
  { details, expectedMember }: ForeignCluster,
  isCertain: boolean,
): PossibleCause {
  const isEmpty = isCertain && details !== undefined && isNeverWritten(details);
  const voter = pickLeaderOrVoter(context.view);
  const showMembers = voter && context.commands.etcdctl(voter, 'member list');
  const isNamed = details?.name && !context.view.members.some(({ label }) => label === details.name);
  // A voter counts toward quorum as soon as it is added.
  const isOnlyMissingVoter =
    expectedMember && !isLearner(expectedMember.sample) && listUnavailableVoters(context.view).length === 1;
  return {
    about: { id: finding.subject, label: finding.subjectName },
    confidence: 'high',
    headline: expectedMember
      ? `${isNamed ? details.name : finding.subjectName} was added, but is running as a separate cluster.`
      : `${finding.subjectName} belongs to another cluster.`,
    dont: isCertain ? 'change anything on the members of this cluster' : dontChangeAnything,
    support: [finding],
    consequences: isOnlyMissingVoter ? ['quorum-margin', 'quorum-lost', 'no-leader', 'even-members'] : [],
    evidence: [
      expectedMember && 'this happens if it starts with --initial-cluster-state new',
      details && `the other cluster: ${formatClusterSize(details)}`,
      details ? detail(finding.text) : finding.text,
      expectedMember === undefined &&
        detail('either the endpoint is wrong, or a member was bootstrapped as a new cluster by mistake'),
    ],
    against: `not down: it responds ${details?.id === context.view.clusterId ? 'with another name or other data' : 'with a different cluster id'}`,
    steps: [
      expectedMember === undefined && 'Remove it from --endpoints if it is meant to be a separate cluster',
      ...(isEmpty
        ? listJoinSteps(context, finding.subject, details, expectedMember)
        : [
            showMembers && { ...showMembers, remark: 'shows whether it is a member of this cluster' },
            adviseKeepingData(details),
          ]),
    ],
  };
}

/** Another cluster responds at the address of a member that ran before. */
function explainDisplacedMember(
  context: CauseContext,
  member: MemberView,
  other: ForeignCluster | undefined,
  isCertain: boolean,
): PossibleCause {
  const { details } = other ?? {};
  const otherId = details?.id ?? findLoggedCluster(context, member);
  const { healthy, needed } = context.view.quorum;
  const isEmpty = isCertain && details !== undefined && isNeverWritten(details);
  return {
    about: member,
    confidence: 'high',
    headline: `A separate cluster responds at the address of ${member.label}.`,
    brief: `${member.label}: a separate cluster responds`,
    holdsVoters: true,
    support: getFindings(context, ['member-down'], member.id),
    consequences: ['cluster-mismatch', 'quorum-margin', 'peer-disconnected', 'address-unknown'],
    evidence: [
      `this cluster is ${context.view.clusterId}, and ${otherId === undefined ? member.sample.statusError?.text : `the one at that address is ${otherId}`}`,
      'this happens if a member is restored alone, or starts without its data directory',
      details && `the other cluster: ${formatClusterSize(details)}`,
    ],
    against: 'not down: it responds with a different cluster id',
    steps: [
      `Restart ${member.label} with its original data directory. Check --data-dir and whether the disk is mounted`,
      isEmpty && healthy >= needed
        ? context.commands.rescueMember('only if that data is permanently lost', member.label)
        : adviseKeepingData(details),
    ],
  };
}

/** Names the endpoint, because following this advice on another host would destroy data. */
const adviseWipe = (endpoint: string) =>
  `Stop etcd at ${endpoint} and empty its data directory. No key was ever written to it (revision 1)`;

/** Steps to join an etcd that was never written to. `listed` is its member list entry, if any. */
function listJoinSteps(
  context: CauseContext,
  endpoint: string,
  cluster: OtherCluster,
  listed: MemberView | undefined,
): PossibleCause['steps'] {
  const { name = '', peerUrls = [] } = cluster;
  if (listed === undefined || context.commands.addsMembers)
    return [
      adviseMemberAdd(context, 'if it should be a member of this cluster', name, listed?.sample.peerUrls ?? peerUrls),
    ];
  return [adviseWipe(endpoint), `Start it again with ${formatJoinFlags(context, listed, name)}`];
}

/** A cluster that has been written to can be in use, even if it was started by mistake. */
const adviseKeepingData = (cluster: OtherCluster | undefined): string =>
  cluster?.revision === undefined
    ? 'Keep its data directory: its contents are unknown'
    : `Keep its data directory and find out who writes to it: it has its own data (revision ${formatInteger(cluster.revision)})`;
