import { formatInteger } from '../basics/format.ts';
import type { Optional, Step } from '../basics/step.ts';
import {
  type ForeignCluster,
  foreignClustersOf,
  isDisplaced,
  isThisClearlyMeant,
  sizeText,
} from '../checks/other-clusters.ts';
import { isLearner } from '../sample/access.ts';
import { neverWritten } from '../sample/meant-cluster.ts';
import type { OtherCluster } from '../sample/sample.ts';
import type { Finding } from '../view/finding.ts';
import { awayVoters } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail, type PossibleCause } from './cause-row.ts';
import { findingsOf, leaderOrVoter } from './evidence.ts';
import { addSteps, joinAnew, joinFlags } from './join-steps.ts';

/** Endpoints that belong to another cluster. Which one is the wrong one is said only where that is beyond doubt. */
export const clusterMismatch: CauseRow = {
  id: 'cluster-mismatch',
  title: 'endpoint of another cluster',
  reads: 'cluster id of every endpoint, and voters and revision of each cluster',
  namedBy: ['cluster-mismatch'],
  find: (context) => {
    const others = foreignClustersOf(context.view);
    const isClear = isThisClearlyMeant(context.view, others);
    return [
      ...findingsOf(context, ['cluster-mismatch']).map((finding) => {
        const other = others.find(({ endpoints: [first] }) => first.endpoint === finding.subject);
        return other === undefined ? severalClusters(finding) : foreignEndpoint(context, finding, other, isClear);
      }),
      ...context.view.members.filter(isDisplaced).map((member) => {
        const other = others.find(({ seat }) => seat?.id === member.id);
        return displacedMember(context, member, other, isClear);
      }),
    ];
  },
};

const changeNothing = 'remove a member or change a data directory until you know which cluster is in use';

function severalClusters(finding: Finding): PossibleCause {
  return {
    confidence: 'high',
    headline: `The endpoints belong to ${finding.value} different clusters.`,
    dont: changeNothing,
    support: [finding],
    evidence: [finding.text],
    steps: [
      'Find out which cluster your clients use (for example, --etcd-servers of kube-apiserver)',
      'Pass only the endpoints of that cluster with --endpoints',
    ],
  };
}

/** An endpoint of another cluster: a wrong line in the list, or an etcd that should have joined this cluster. */
function foreignEndpoint(
  context: CauseContext,
  finding: Finding,
  { says, seat }: ForeignCluster,
  isClear: boolean,
): PossibleCause {
  const isEmpty = isClear && says !== undefined && neverWritten(says);
  const voter = leaderOrVoter(context.view);
  const isNamed = says?.name && !context.view.members.some(({ label }) => label === says.name);
  // A voter that was added counts from that moment on.
  const isWhatIsMissing = seat && !isLearner(seat.sample) && awayVoters(context.view).length === 1;
  return {
    about: { id: finding.subject, label: finding.subjectName },
    confidence: 'high',
    headline: seat
      ? `${isNamed ? says.name : finding.subjectName} was added, but is running as a separate cluster.`
      : `${finding.subjectName} belongs to another cluster.`,
    dont: isClear ? 'change anything on the members of this cluster' : changeNothing,
    support: [finding],
    consequences: isWhatIsMissing ? ['quorum-margin', 'quorum-lost', 'no-leader', 'even-members'] : [],
    evidence: [
      seat && 'it was started with --initial-cluster-state new',
      says && `the other cluster: ${sizeText(says)}`,
      says ? detail(finding.text) : finding.text,
      seat === undefined &&
        detail('either the endpoint is wrong, or a member was bootstrapped as a new cluster by mistake'),
    ],
    against: 'not down: it responds with a different cluster id',
    steps: [
      seat === undefined && 'Remove it from --endpoints if it is meant to be a separate cluster',
      ...(isEmpty
        ? joinSteps(context, finding.subject, says, seat)
        : [
            voter && {
              ...context.commands.etcdctl(voter, 'member list'),
              remark: 'shows whether it is a member of this cluster',
            },
            keepsData(says),
          ]),
    ],
  };
}

/** A member that was started before, and now answers as another cluster: its data directory is empty, or not the one it had. */
function displacedMember(
  context: CauseContext,
  member: MemberView,
  other: ForeignCluster | undefined,
  isClear: boolean,
): PossibleCause {
  const { says } = other ?? {};
  const { healthy, needed } = context.view.quorum;
  const isEmpty = isClear && says !== undefined && neverWritten(says);
  const voter = leaderOrVoter(context.view);
  return {
    about: member,
    confidence: 'high',
    headline: `${member.label} is running as a separate cluster.`,
    dont: 'take another voter down',
    support: findingsOf(context, ['member-down'], member.id),
    consequences: ['cluster-mismatch', 'quorum-margin', 'peer-disconnected'],
    evidence: [
      'it was started without its data directory',
      member.sample.statusError?.text,
      says && `the other cluster: ${sizeText(says)}`,
    ],
    against: 'not down: it responds with a different cluster id',
    steps: [
      `Restart ${member.label} with its original data directory. Check --data-dir and whether the disk is mounted`,
      ...(isEmpty && voter && healthy >= needed
        ? [
            'Only if that data is permanently lost, remove the member. The others keep quorum:',
            context.commands.etcdctl(voter, 'member remove', member.id),
            emptyingOf(member.sample.endpoint),
            ...addSteps(context, member.sample.name, member.sample.peerUrls),
          ]
        : [keepsData(says)]),
    ],
  };
}

/** It names the place: on another host the same words would cost the data. */
const emptyingOf = (endpoint: string) =>
  `Stop etcd at ${endpoint} and empty its data directory. No key was ever written to it (revision 1)`;

/** How an etcd to which nothing was ever written becomes a member: `seat` is its place in the member list, where it has one. */
function joinSteps(
  context: CauseContext,
  endpoint: string,
  says: OtherCluster,
  seat: MemberView | undefined,
): readonly Optional<Step>[] {
  const { name = '', peerUrls = [] } = says;
  const emptying = emptyingOf(endpoint);
  if (seat === undefined)
    return [`If it should be a member of this cluster: ${emptying}`, ...addSteps(context, name, peerUrls)];
  if (context.commands.addsMembers) return [emptying, ...joinAnew(context)];
  return [emptying, `Start it again with ${joinFlags(context, seat, name)}`];
}

/** Who has written to a cluster may need it, whatever it was started for. */
const keepsData = (says: OtherCluster | undefined): string =>
  says?.revision === undefined
    ? 'Keep its data directory: its contents are unknown'
    : `Keep its data directory and find out who writes to it: it has its own data (revision ${formatInteger(says.revision)})`;
