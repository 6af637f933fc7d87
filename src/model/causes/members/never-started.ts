import { parseUrlHost } from '../../../util/address.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { isJustAdded } from '../../checks/members/membership.ts';
import { areAllOnUnstartedHosts } from '../../checks/network/endpoints.ts';
import type { DisruptiveStep, Step } from '../../core/step.ts';
import { isLearner } from '../../sample/access.ts';
import type { Finding } from '../../view/finding.ts';
import { findLeader } from '../../view/members/members.ts';
import { hasNoLeader, listUnavailableVoters } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  type Detailed,
  type PossibleCause,
  slowRequestChecks,
} from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';
import { blocksLearnersText, formatJoinFlags } from './join-steps.ts';

export const neverStarted: CauseDefinition = {
  id: 'never-started',
  acceptsLocalReason: true,
  title: 'member never started',
  find: (context) =>
    getFindings(context, ['member-unstarted']).flatMap((finding) => {
      const member = context.view.members.find(({ id }) => id === finding.subject);
      return member === undefined || finding.severity === 'info' ? [] : explainUnstarted(context, member, finding);
    }),
};

function explainUnstarted(context: CauseContext, member: MemberView, finding: Finding): PossibleCause {
  const { view, moment } = context;
  const { id, sample } = member;
  const isVoter = !isLearner(sample);
  const onlyUnstartedMissing = isVoter && listUnavailableVoters(view).every(({ role }) => role === 'unstarted');
  const stopsWrites = onlyUnstartedMissing && hasNoLeader(view);
  const isJoining = isJustAdded(moment, id) && !stopsWrites;
  return {
    about: member,
    confidence: 'high',
    severity: isJoining ? 'info' : undefined,
    headline: `${isVoter ? 'Voter' : 'Learner'} ${id} was added ${isJoining ? 'and has not started yet' : 'but never started'}.`,
    holdsVoters: isVoter && !stopsWrites,
    support: [finding],
    consequences: [
      ...(onlyUnstartedMissing ? (['quorum-margin', 'even-members'] as const) : []),
      ...(stopsWrites ? (['quorum-lost', 'no-leader', 'linearizable-read', ...slowRequestChecks] as const) : []),
      ...(areAllOnUnstartedHosts(view, moment) ? (['unlisted-endpoint'] as const) : []),
    ],
    evidence: listEvidence(context, member),
    steps: listSteps(context, member, { stopsWrites }),
  };
}

function listEvidence({ view }: CauseContext, { sample }: MemberView): readonly Detailed<string>[] {
  const { voters, needed } = view.quorum;
  const evidence: Detailed<string>[] = [
    isLearner(sample)
      ? blocksLearnersText
      : `it already counts toward quorum: ${needed} of ${voters} voters are needed`,
    { detail: `its peer URL in the member list is ${sample.peerUrls.join(',')}` },
  ];
  if (hasNoLeader(view)) evidence.push('members cannot be removed without quorum');
  return evidence;
}

function listSteps(
  context: CauseContext,
  member: MemberView,
  { stopsWrites }: { readonly stopsWrites: boolean },
): readonly Detailed<Step | DisruptiveStep>[] {
  const { view, commands } = context;
  const { id, sample } = member;
  const urls = sample.peerUrls.join(',');
  const steps: Detailed<Step | DisruptiveStep>[] = [
    commands.addsMembers
      ? `Let the host at ${urls} finish joining`
      : `Start etcd at ${urls} with --initial-cluster-state existing`,
  ];
  if (!stopsWrites && findLeader(view.members)) steps.push(commands.rescueMember('only if it is not needed', id));
  if (!commands.addsMembers) {
    const joinFlags = formatJoinFlags(context, member, 'NAME');
    const flagsStep = `Start it with --name NAME, --initial-advertise-peer-urls ${quoteShellArg(urls)}, ${joinFlags}`;
    steps.push(stopsWrites ? flagsStep : { detail: flagsStep });
  }
  if (stopsWrites) steps.push(commands.rescueQuorum('only if etcd cannot run at that URL'));
  const host = { label: parseUrlHost(sample.peerUrls[0] ?? '') ?? 'its host', sample };
  const logRemark = 'if etcd is running there, it is copying data, cannot reach its peers, or is a separate cluster';
  steps.push({ detail: commands.logs(host, logRemark) });
  return steps;
}
