import { formatCount, formatDuration, formatPerSecond, namesOf } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { pileOfLeases, pileText, spanText } from '../checks/lease-leak.ts';
import type { Moment } from '../history/moment.ts';
import { pageSpanOf } from '../history/page-span.ts';
import { grownIn } from '../history/spell.ts';
import { handledCalls } from '../sample/client-errors.ts';
import type { Finding } from '../view/finding.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseRow, detail, type PossibleCause } from './cause-row.ts';
import { findingsOf, leaderOrVoter } from './evidence.ts';

/** A client that takes new leases all the time and ends none. */
export const leaseLeak: CauseRow = {
  id: 'lease-leak',
  title: 'leases that nobody ends',
  reads: 'the finding lease-leak, and the calls of LeaseGrant at each member',
  namedBy: ['lease-leak'],
  find: (context) => {
    const { view, moment } = context;
    const support = findingsOf(context, ['lease-leak']);
    const pile = support.length === 0 ? undefined : pileOfLeases(view, moment);
    if (pile === undefined) return support.filter(({ severity }) => severity === 'info').map(leftOver);
    const asked = askedForLeases(view.members, moment);
    const member = asked[0] ?? leaderOrVoter(view);
    const life = formatDuration(Math.round(pile.liveSeconds));
    return {
      confidence: 'high',
      headline: `${pileText(pile)}: a client leaks them.`,
      effect: 'Reads and writes work. Each lease takes memory on every member.',
      support,
      consequences: ['write-load', 'growth-forecast'],
      evidence: [
        `${formatPerSecond(pile.perSecond)} more, each for ${life}: as with a new lease for each request`,
        `counted ${spanText(pile)}${asked.length > 0 ? `; asked for at ${namesOf(asked)}` : ''}`,
        detail(
          `at this rate ${formatCount(pile.perSecond * pile.liveSeconds)} are there at once, and more if they are kept alive`,
        ),
      ],
      steps: [
        member && onHost(member, 'etcdoc diagnose clients', 'who is connected there'),
        'have that client use one lease for many keys, or revoke each after use',
        `until then stop it, if you can: its leases run out by themselves in ${life}`,
        detail('a new leader gives every lease its whole time again, unless etcd has lease checkpoints'),
      ],
      dont: revokeAll,
    };
  },
};

/** No more of them come, and they stay until they run out. */
const leftOver = (finding: Finding): PossibleCause => ({
  confidence: 'medium',
  headline: `${finding.text}.`,
  effect: 'Their number does not grow now. Each lease takes memory on every member.',
  support: [finding],
  evidence: ['as when a client has taken a new lease for each request, unless there are as many clients'],
  steps: ['have that client use one lease for many keys; those that nobody renews run out by themselves'],
  dont: revokeAll,
});

const revokeAll = 'revoke all leases: the keys and locks of other clients go with theirs';

const lastSeconds = 10;

/** The members at which most of the leases are asked for. */
function askedForLeases(members: readonly MemberView[], moment: Moment): readonly MemberView[] {
  const grants = ({ id }: MemberView) =>
    grownIn(pageSpanOf(moment, id, lastSeconds), handledCalls, { grpc_method: 'LeaseGrant', grpc_code: 'OK' });
  const most = Math.max(...members.map(grants));
  return members.filter((member) => grants(member) > most / 10);
}
