import { type Optional, type Step, saidBefore } from '../basics/step.ts';
import { isJustAdded } from '../checks/member-unstarted.ts';
import { areAllAwaited } from '../checks/unlisted-endpoints.ts';
import { shellWord } from '../commands/command-line.ts';
import { hostIn } from '../commands/endpoint.ts';
import { isLearner } from '../sample/access.ts';
import type { Finding } from '../view/finding.ts';
import { awayVoters, hasNoLeader } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail, type PossibleCause, slowRequests } from './cause-row.ts';
import { findingsOf, leaderOrVoter } from './evidence.ts';
import { joinFlags, noOtherLearner } from './join-steps.ts';

export const neverStarted: CauseRow = {
  id: 'never-started',
  title: 'member never started',
  reads: 'member list',
  namedBy: ['member-unstarted'],
  find: (context) =>
    findingsOf(context, ['member-unstarted']).flatMap((finding) => {
      const member = context.view.members.find(({ id }) => id === finding.subject);
      return member === undefined || finding.severity === 'info' ? [] : explainUnstarted(context, member, finding);
    }),
};

function explainUnstarted(context: CauseContext, member: MemberView, finding: Finding): PossibleCause {
  const { view, moment, commands } = context;
  const { id, sample } = member;
  const isVoter = !isLearner(sample);
  const onlyUnstartedMissing = isVoter && awayVoters(view).every(({ role }) => role === 'unstarted');
  const stopsWrites = onlyUnstartedMissing && hasNoLeader(view);
  const isJoining = isJustAdded(moment, id) && !stopsWrites;
  const { voters, needed } = view.quorum;
  const urls = sample.peerUrls.join(',');
  const flags =
    !commands.addsMembers &&
    `Start it with --name NAME, --initial-advertise-peer-urls ${shellWord(urls)}, ${joinFlags(context, member, 'NAME')}`;
  const host = { label: hostIn(sample.peerUrls[0] ?? '') ?? 'its host', sample };
  return {
    about: member,
    confidence: 'high',
    severity: isJoining ? 'info' : undefined,
    headline: `${isVoter ? 'Voter' : 'Learner'} ${id} was added ${isJoining ? 'and has not started yet' : 'but never started'}.`,
    dont: isVoter && !stopsWrites ? 'take another voter down' : undefined,
    support: [finding],
    consequences: [
      ...(onlyUnstartedMissing ? (['quorum-margin', 'even-members'] as const) : []),
      ...(stopsWrites ? (['quorum-lost', 'no-leader', 'linearizable-read', ...slowRequests] as const) : []),
      ...(areAllAwaited(view, moment) ? (['unlisted-endpoint'] as const) : []),
    ],
    evidence: [
      isVoter ? `it already counts toward quorum: ${needed} of ${voters} voters are needed` : noOtherLearner,
      detail(`its peer URL in the member list is ${urls}`),
      hasNoLeader(view) && 'members cannot be removed without quorum',
    ],
    steps: [
      commands.addsMembers
        ? `Let the host at ${urls} finish joining`
        : `Start etcd at ${urls} with --initial-cluster-state existing`,
      ...(stopsWrites ? [flags, ...listNewClusterSteps(context)] : [adviseRemoval(context, member), detail(flags)]),
      detail(
        commands.logs(
          host,
          'if etcd is running there, it is copying data, cannot reach its peers, or is a separate cluster',
        ),
      ),
    ],
  };
}

function adviseRemoval({ view, commands }: CauseContext, { id }: MemberView): Optional<Step> {
  const leader = view.members.find(({ role }) => role === 'leader');
  return leader && saidBefore('or, only if that member is not needed', commands.etcdctl(leader, 'member remove', id));
}

/** If only one voter has ever run, it has all the data and can continue alone. */
function listNewClusterSteps({ view, commands }: CauseContext): readonly Optional<Step>[] {
  const voter = leaderOrVoter(view);
  const started = view.members.filter(({ role }) => role !== 'unstarted' && role !== 'learner');
  if (voter === undefined || started.length > 1) return [];
  return [
    `Only if etcd cannot run at that URL, back up the data and let ${voter.label} continue alone`,
    commands.etcdoc('snapshot backup.db', undefined, voter),
    ...(commands.newCluster(voter)?.steps ?? [
      `Start ${voter.label} once with --force-new-cluster, then remove the flag and restart it. It keeps its data`,
    ]),
  ];
}
