import type { Refusal } from '../../../model/core/gate-result.ts';
import type { ProblemId } from '../../../model/maintenance/cluster-problems.ts';
import { listGateProblems } from '../../../model/maintenance/gates.ts';
import { findLargestGroup } from '../../../model/maintenance/peer-links.ts';
import { explainIneligibility } from '../../../model/maintenance/voter-problems.ts';
import { getQuorumSize, isUnobservable, lacksAddress } from '../../../model/sample/access.ts';
import { isLoopbackUrl } from '../../../model/sample/client-urls.ts';
import { hasConnectedPeer } from '../../../model/sample/peer-link-state.ts';
import type { MemberSample } from '../../../model/sample/sample.ts';
import { hasIssue } from '../../../model/view/members/member-state.ts';
import { explainNoMember } from '../../../model/view/members/members.ts';
import { isVoter } from '../../../model/view/quorum.ts';
import type { ClusterView, MemberView } from '../../../model/view/view.ts';
import { joinLabels } from '../../../util/format.ts';
import { capitalize } from '../../../util/strings.ts';
import type { HashComparison, RescueEvidence } from './evidence.ts';
import { type RescueGuide, stopRescue } from './guide.ts';
import type { ReplacementEvidence } from './member-subject.ts';
import { buildEtcdocCommand, findAccessDenial } from './shared-steps.ts';
import { sh } from './steps/shell.ts';

export const explainNoMemberList = (evidence: RescueEvidence, name: string): RescueGuide =>
  findAccessDenial(evidence, sh`rescue member ${name}`) ??
  stopRescue(
    'unknown',
    `${capitalize(explainNoMember(evidence.view, evidence.connection.endpoints ?? []))}.`,
    'Run this command on the host of a healthy member',
    {
      where: 'if there is none, or the cluster has only one member',
      command: buildEtcdocCommand(evidence, 'rescue quorum'),
    },
  );

/** Any membership change needs quorum and a complete member list. */
export function checkCluster(evidence: RescueEvidence & { readonly view: ClusterView }): RescueGuide | undefined {
  const problems = listGateProblems(evidence.view, 'membership');
  // Unqueried voters can make it seem that quorum is lost.
  const problem = problems.find(({ id }) => id === 'unqueried-voter') ?? problems[0];
  return problem && refuseForProblem(evidence, problem);
}

function refuseForProblem(evidence: RescueEvidence, { id, answer, reason, remedy }: Refusal<ProblemId>): RescueGuide {
  const suggest = (args: string) => ({ command: buildEtcdocCommand(evidence, args) });
  if (id === 'no-quorum')
    return stopRescue('refused', 'Quorum is lost, so no member can be removed or added.', suggest('rescue quorum'));
  if (id === 'no-leader')
    return stopRescue('unknown', 'It is unknown whether the cluster has quorum.', suggest('check'));
  if (id === 'lock') return stopRescue('refused', `Another maintenance is in progress: ${reason}.`, remedy);
  const step = typeof remedy === 'string' ? capitalize(remedy) : remedy;
  return stopRescue(answer === 'no' ? 'refused' : 'unknown', `The membership cannot be changed now: ${reason}.`, step);
}

/** A member that serves clients only on its own loopback counts if its peers are connected to it. */
export function isParticipating({ members }: ClusterView, member: MemberView): boolean {
  if (!lacksAddress(member.sample)) return explainIneligibility(member) === undefined;
  return hasConnectedPeer(
    members.map(({ sample }) => sample),
    member.id,
  );
}

/** The other voters that are healthy and can reach each other. */
export const listHealthyOthers = (view: ClusterView, member: MemberView | undefined): readonly MemberView[] =>
  findLargestGroup(
    view.members.filter((other) => other !== member && isVoter(other) && isParticipating(view, other)),
    view,
  );

/** Whether the other voters agree on a hash that this member does not have. */
export function isHashOutlier(hashes: HashComparison | undefined, { id }: MemberView): boolean {
  const own = hashes?.byMember.get(id);
  const others = new Set([...(hashes?.byMember ?? [])].flatMap(([member, hash]) => (member === id ? [] : hash)));
  return own !== undefined && others.size === 1 && !others.has(own);
}

export function checkRemoval(evidence: ReplacementEvidence, member: MemberView): RescueGuide | undefined {
  const { view } = evidence;
  const { label } = member;
  const check = { command: buildEtcdocCommand(evidence, 'check') };
  const others = view.members.filter((other) => other !== member && isVoter(other));
  if (others.length === 0) return adviseOnlyVoter(evidence, member);
  if (isUnobservable(member.sample) || hasIssue(member, 'defragmenting'))
    return stopRescue('unknown', `${explainIneligibility(member)}, so it is possibly healthy.`, check);
  const healthy = listHealthyOthers(view, member);
  const needed = getQuorumSize(others.length);
  if (isVoter(member) && healthy.length < needed) {
    const unhealthy = others.filter((other) => !healthy.includes(other));
    const guide = stopRescue(
      'refused',
      `Removing ${label} is not safe: ${healthy.length}/${others.length} remaining voters would be healthy, and quorum needs ${needed}.`,
      `Repair ${joinLabels(unhealthy)} first`,
      check,
      {
        where: `if that is impossible, stop etcd on ${joinLabels([member, ...unhealthy])}, and on a healthy member run`,
        command: 'etcdoc rescue quorum',
      },
    );
    const reasons = unhealthy.map((other) => explainIneligibility(other) ?? `${other.label} cannot reach its peers`);
    return { ...guide, evidence: reasons };
  }
  const [problem] = listGateProblems(view, 'removal', member.id);
  return problem && refuseForProblem(evidence, problem);
}

const adviseOnlyVoter = (evidence: RescueEvidence, { label }: MemberView): RescueGuide =>
  stopRescue(
    'refused',
    `${label} is the only voter, so no other member has its data.`,
    { where: 'save its data first', command: buildEtcdocCommand(evidence, 'snapshot backup.db') },
    {
      where: 'to restore a snapshot, on this host or a new one, stop etcd and run',
      command: buildEtcdocCommand(evidence, 'rescue quorum --from backup.db'),
    },
    'If this host belongs to a larger cluster, it has created a second one. Run this command on one of the other hosts',
  );

/** Refuses to add a member that could not reach this cluster, or would collide with another member. */
export function checkJoin(evidence: ReplacementEvidence, { peerUrls }: MemberSample): RescueGuide | undefined {
  const { members } = evidence.view;
  const owner = members.find(({ sample }) => sample.peerUrls.some((url) => peerUrls.includes(url)));
  if (owner)
    return stopRescue('refused', `${peerUrls.join()} is the peer URL of ${owner.label}.`, 'Pass another --peer-url', {
      where: 'or replace that member',
      command: buildEtcdocCommand(evidence, sh`rescue member ${owner.label}`),
    });
  const isLocal = (urls: readonly string[]) => urls.some(isLoopbackUrl);
  const other = members.find(({ sample }) => isLocal(sample.peerUrls) !== isLocal(peerUrls));
  return (
    other &&
    stopRescue(
      'refused',
      `${peerUrls.join()} and ${other.sample.peerUrls.join()} (${other.label}) cannot reach each other from separate hosts.`,
      'Use peer URLs that are not loopback addresses. To change that of a member, use etcdctl member update',
    )
  );
}
