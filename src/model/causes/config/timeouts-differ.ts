import { joinLabels, plural } from '../../../util/format.ts';
import type { Commands } from '../../commands/commands.ts';
import { disruptive, onHost } from '../../core/step.ts';
import { seesLeader } from '../../sample/access.ts';
import type { MemberSample } from '../../sample/sample.ts';
import type { Finding } from '../../view/finding.ts';
import { findLeader } from '../../view/members/members.ts';
import type { MemberView } from '../../view/view.ts';
import { type CauseContext, type CauseDefinition, detail, type PossibleCause } from '../cause-definition.ts';
import { getFindings, getSoleMember, listAffectedMembers } from '../evidence.ts';

/** `sort` makes the pipeline exit with 0 even if neither flag is set. */
const showFlags = "ps -o args= -C etcd | grep -oE '(heartbeat|election)-\\w+.[0-9]+' | sort";

/** The findings that come with each leader loss. Includes the restart, which would otherwise be blamed. */
const leaderLossChecks = ['no-leader', 'proposals-failed', 'slow-read-index', 'member-restarted'] as const;

/** Some members keep losing the leader because their election timeout is shorter than its heartbeat interval. */
export const timeoutsDiffer: CauseDefinition = {
  id: 'timeouts-differ',
  title: 'timeouts differ',
  alertRemedy: 'Use the same --heartbeat-interval and --election-timeout on all members.',
  outranks: ['partition'],
  diagnostic: 'network',
  chart: 'round-trip',
  find: (context) => {
    const [flagFindings, losses] = [getFindings(context, ['election-timeout']), getFindings(context, ['leader-lost'])];
    const leader = findLeader(context.view.members);
    if (leader === undefined) return [];
    const suspects = losses.filter(({ subject }) => !hasSameTimeouts(context.moment.member(subject), leader.sample));
    if (flagFindings.length > 0) return describeLosses(context, leader, flagFindings, losses);
    return suspects.length === 0 ? [] : describeLosses(context, leader, [], suspects);
  },
};

/** Equal command lines withdraw the guess, although a variable could still set a flag that both lack. */
const hasSameTimeouts = (member: MemberSample | undefined, { flags }: MemberSample): boolean =>
  member?.flags !== undefined &&
  flags !== undefined &&
  member.flags.heartbeatMs === flags.heartbeatMs &&
  member.flags.electionMs === flags.electionMs;

function describeLosses(
  context: CauseContext,
  leader: MemberView,
  flagFindings: readonly Finding[],
  losses: readonly Finding[],
): PossibleCause {
  const { commands } = context;
  const support = [...flagFindings, ...losses];
  const isCertain = flagFindings.length > 0;
  const losing = listAffectedMembers(context, support);
  const names = joinLabels(losing);
  const isLeaderless = losing.some(({ sample }) => seesLeader(sample) === false);
  const brief = `${names} ${losses.length === 0 ? 'can lose' : plural(losing, 'keeps losing', 'keep losing')} the leader`;
  return {
    about: getSoleMember(losing),
    confidence: isCertain ? 'high' : 'low',
    title: isCertain ? undefined : 'network or timeouts',
    headline: `${brief}${isCertain ? ': the timeouts differ' : ''}.`,
    effect: `Reads and writes work. Requests through ${names} stall at each loss.`,
    support,
    consequences: [
      'leader-changes',
      ...(isLeaderless ? (['quorum-margin', 'split-view'] as const) : []),
      ...losing.flatMap(({ id }) => getFindings(context, leaderLossChecks, id)),
    ],
    evidence: [
      ...support.map(({ subjectName, text }) => `${subjectName} ${text}`),
      !isCertain && `an election timeout below the heartbeat interval of ${leader.label} looks like lost packets`,
    ],
    against: losses.length === 0 ? undefined : `not an election: ${leader.label} is still the leader`,
    steps: [
      disruptive(
        commands.locateFlags(
          'Set the same --heartbeat-interval and --election-timeout on all members, and restart them one at a time',
        ),
      ),
      ...suggestTimeoutChecks(commands),
      losses.length > 0 && `If the timeouts match, check the network of ${names}`,
      detail(commands.etcdoc('diagnose network')),
    ],
  };
}

function suggestTimeoutChecks({ findSetting }: Commands) {
  const where = 'on each host';
  const inConfig = findSetting(where, 'heartbeat|election', 'the defaults are 500 and 5000 ms');
  if (inConfig) return [inConfig];
  return [
    onHost(where, showFlags),
    detail(
      'If ps shows neither flag, check ETCD_HEARTBEAT_INTERVAL, ETCD_ELECTION_TIMEOUT and the config file. The defaults are 100 and 1000 ms',
    ),
  ];
}
