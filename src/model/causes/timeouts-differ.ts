import { namesOf } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { seesLeader } from '../sample/access.ts';
import { type CauseRow, detail } from './cause-row.ts';
import { findingsOf, onlyOne } from './evidence.ts';

/** `sort` ends well also where neither flag is given. */
const showFlags = "ps -o args= -C etcd | grep -oE '(heartbeat|election)-\\w+.[0-9]+' | sort";

/** What is found of a member at each loss. Its restart would else be taken for the reason. */
const ofLoss = ['no-leader', 'proposals-failed', 'slow-read-index', 'member-restarted'] as const;

/** Members that lose a leader which the others keep: they wait for a shorter time than there is between its heartbeats. */
export const timeoutsDiffer: CauseRow = {
  id: 'timeouts-differ',
  title: 'timeouts differ',
  diagnostic: 'network',
  reads:
    'leader changes counted by each member, compared with the term and the other members; the flags of each member',
  chart: 'round-trip',
  namedBy: ['leader-lost', 'election-timeout'],
  find: (context) => {
    const [byFlags, losses] = [findingsOf(context, ['election-timeout']), findingsOf(context, ['leader-lost'])];
    const support = [...byFlags, ...losses];
    const isSure = byFlags.length > 0;
    const { members } = context.view;
    const losing = members.filter(({ id }) => support.some(({ subject }) => subject === id));
    const leader = members.find(({ role }) => role === 'leader');
    if (losing.length === 0 || leader === undefined) return [];
    const names = namesOf(losing);
    const one = onlyOne(losing);
    const isWithout = losing.some(({ sample }) => seesLeader(sample) === false);
    return {
      about: one,
      confidence: isSure && losses.length > 0 ? 'high' : 'medium',
      headline: `${names} ${losses.length === 0 ? 'can lose' : one ? 'keeps losing' : 'keep losing'} the leader: ${isSure ? 'the timeouts differ' : 'the timeouts possibly differ'}.`,
      effect: `Reads and writes work. Requests through ${names} stall at each loss.`,
      support,
      consequences: [
        'leader-changes',
        ...(isWithout ? (['quorum-margin', 'split-view'] as const) : []),
        ...losing.flatMap(({ id }) => findingsOf(context, ofLoss, id)),
      ],
      evidence: [
        ...support.map(({ subjectName, text }) => `${subjectName} ${text}`),
        !isSure && `its election timeout is possibly shorter than the heartbeat interval of ${leader.label}`,
        !isSure && `or the network of ${names} drops packets`,
      ],
      against: losses.length === 0 ? undefined : `not an election: ${leader.label} is still the leader`,
      steps: [
        'Set the same --heartbeat-interval and --election-timeout on all members, and restart them one at a time',
        onHost('on each host', showFlags),
        detail(
          'If ps shows neither flag, check ETCD_HEARTBEAT_INTERVAL, ETCD_ELECTION_TIMEOUT and the config file. The defaults are 100 and 1000 ms',
        ),
        losses.length > 0 && `If they already match, check the network of ${names}`,
        detail(context.commands.etcdoc('diagnose network')),
      ],
    };
  },
};
