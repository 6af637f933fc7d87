import { joinLabels } from '../../../util/format.ts';
import type { Commands } from '../../commands/commands.ts';
import { onHost } from '../../core/step.ts';
import { seesLeader } from '../../sample/access.ts';
import { findLeader } from '../../view/members.ts';
import { type CauseDefinition, detail } from '../cause-definition.ts';
import { getFindings, getSoleMember, listAffectedMembers } from '../evidence.ts';

/** `sort` makes the pipeline exit with 0 even if neither flag is set. */
const showFlags = "ps -o args= -C etcd | grep -oE '(heartbeat|election)-\\w+.[0-9]+' | sort";

/** The findings that come with each leader loss. Includes the restart, which would otherwise be blamed. */
const leaderLossChecks = ['no-leader', 'proposals-failed', 'slow-read-index', 'member-restarted'] as const;

/** Some members keep losing the leader because their election timeout is shorter than its heartbeat interval. */
export const timeoutsDiffer: CauseDefinition = {
  id: 'timeouts-differ',
  title: 'timeouts differ',
  outranks: ['partition'],
  diagnostic: 'network',
  inputs: "each member's flags and count of leader changes; the term",
  chart: 'round-trip',
  find: (context) => {
    const [flagFindings, losses] = [getFindings(context, ['election-timeout']), getFindings(context, ['leader-lost'])];
    const support = [...flagFindings, ...losses];
    const isCertain = flagFindings.length > 0;
    const losing = listAffectedMembers(context, support);
    const leader = findLeader(context.view.members);
    if (losing.length === 0 || leader === undefined) return [];
    const names = joinLabels(losing);
    const soleMember = getSoleMember(losing);
    const isLeaderless = losing.some(({ sample }) => seesLeader(sample) === false);
    return {
      about: soleMember,
      confidence: isCertain && losses.length > 0 ? 'high' : 'medium',
      headline: `${names} ${losses.length === 0 ? 'can lose' : soleMember ? 'keeps losing' : 'keep losing'} the leader: ${isCertain ? 'the timeouts differ' : 'the timeouts possibly differ'}.`,
      effect: `Reads and writes work. Requests through ${names} stall at each loss.`,
      support,
      consequences: [
        'leader-changes',
        ...(isLeaderless ? (['quorum-margin', 'split-view'] as const) : []),
        ...losing.flatMap(({ id }) => getFindings(context, leaderLossChecks, id)),
      ],
      evidence: [
        ...support.map(({ subjectName, text }) => `${subjectName} ${text}`),
        !isCertain && `its election timeout is possibly shorter than the heartbeat interval of ${leader.label}`,
        !isCertain && `or the network of ${names} drops packets`,
      ],
      against: losses.length === 0 ? undefined : `not an election: ${leader.label} is still the leader`,
      steps: [
        context.commands.locateFlags(
          'Set the same --heartbeat-interval and --election-timeout on all members, and restart them one at a time',
        ),
        ...suggestTimeoutChecks(context.commands),
        losses.length > 0 && `If they already match, check the network of ${names}`,
        detail(context.commands.etcdoc('diagnose network')),
      ],
    };
  },
};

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
