import { parseUrlHost } from '../../../util/address.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { isJustAdded } from '../../checks/members/membership.ts';
import { areAllOnUnstartedHosts } from '../../checks/network/endpoints.ts';
import { isLearner } from '../../sample/access.ts';
import type { Finding } from '../../view/finding.ts';
import { findLeader } from '../../view/members/members.ts';
import { hasNoLeader, listUnavailableVoters } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  type PossibleCause,
  slowRequestChecks,
} from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';
import { blocksLearnersText, formatJoinFlags } from './join-steps.ts';

export const neverStarted: CauseDefinition = {
  id: 'never-started',
  lacksReason: true,
  title: 'member never started',
  find: (context) =>
    getFindings(context, ['member-unstarted']).flatMap((finding) => {
      const member = context.view.members.find(({ id }) => id === finding.subject);
      return member === undefined || finding.severity === 'info' ? [] : explainUnstarted(context, member, finding);
    }),
};

function explainUnstarted(context: CauseContext, member: MemberView, finding: Finding): PossibleCause {
  const { view, moment, commands } = context;
  const { id, sample } = member;
  const isVoter = !isLearner(sample);
  const onlyUnstartedMissing = isVoter && listUnavailableVoters(view).every(({ role }) => role === 'unstarted');
  const stopsWrites = onlyUnstartedMissing && hasNoLeader(view);
  const isJoining = isJustAdded(moment, id) && !stopsWrites;
  const { voters, needed } = view.quorum;
  const urls = sample.peerUrls.join(',');
  const flags =
    !commands.addsMembers &&
    `Start it with --name NAME, --initial-advertise-peer-urls ${quoteShellArg(urls)}, ${formatJoinFlags(context, member, 'NAME')}`;
  const host = { label: parseUrlHost(sample.peerUrls[0] ?? '') ?? 'its host', sample };
  const logRemark = 'if etcd is running there, it is copying data, cannot reach its peers, or is a separate cluster';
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
    evidence: [
      isVoter ? `it already counts toward quorum: ${needed} of ${voters} voters are needed` : blocksLearnersText,
      detail(`its peer URL in the member list is ${urls}`),
      hasNoLeader(view) && 'members cannot be removed without quorum',
    ],
    steps: [
      commands.addsMembers
        ? `Let the host at ${urls} finish joining`
        : `Start etcd at ${urls} with --initial-cluster-state existing`,
      ...(stopsWrites
        ? [flags, commands.rescueQuorum('only if etcd cannot run at that URL')]
        : [findLeader(view.members) && commands.rescueMember('only if it is not needed', id), detail(flags)]),
      detail(commands.logs(host, logRemark)),
    ],
  };
}
