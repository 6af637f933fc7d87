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
  title: 'lease leak',
  diagnostic: 'clients',
  states: ['notice'],
  isTitleRedundant: true,
  reads: 'the lease-leak finding, and LeaseGrant calls per member',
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
      headline: `A client is leaking leases: ${pileText(pile)}.`,
      brief: 'A client is leaking leases',
      effect: 'Reads and writes work. Each lease uses memory on every member.',
      support,
      consequences: ['write-load', 'growth-forecast'],
      evidence: [
        `leases grow by ${formatPerSecond(pile.perSecond)} with a TTL of ${life}, typical of one lease per request`,
        `counted ${spanText(pile)}${asked.length > 0 ? `; requested from ${namesOf(asked)}` : ''}`,
        detail(
          `at this rate ${formatCount(pile.perSecond * pile.liveSeconds)} exist at once, or more if they are kept alive`,
        ),
      ],
      steps: [
        member && onHost(member, 'etcdoc diagnose clients', 'shows the connected clients'),
        'Change the client to share one lease among keys, or to revoke each lease after use',
        `Stop the client until then, if you can: its leases expire in ${life}`,
        detail('Avoid leader changes: a new leader resets every TTL unless lease checkpoints are enabled'),
      ],
      dont: revokeAll,
    };
  },
};

/** No more of them come, and they stay until they run out. */
const leftOver = (finding: Finding): PossibleCause => ({
  confidence: 'medium',
  headline: `${finding.text}.`,
  effect: 'The number of leases is not growing now. Each lease uses memory on every member.',
  support: [finding],
  evidence: ['this is typical of one lease per request, unless there are that many clients'],
  steps: ['Change the client to share one lease among keys. Leases that are not renewed expire on their own'],
  dont: revokeAll,
});

const revokeAll = 'revoke all leases: that deletes the keys and locks of other clients too';

const lastSeconds = 10;

/** The members at which most of the leases are asked for. */
function askedForLeases(members: readonly MemberView[], moment: Moment): readonly MemberView[] {
  const grants = ({ id }: MemberView) =>
    grownIn(pageSpanOf(moment, id, lastSeconds), handledCalls, { grpc_method: 'LeaseGrant', grpc_code: 'OK' });
  const most = Math.max(...members.map(grants));
  return members.filter((member) => grants(member) > most / 10);
}
