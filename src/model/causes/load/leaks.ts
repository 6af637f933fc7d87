import { formatCount, formatDuration, formatPerSecond, joinLabels } from '../../../util/format.ts';
import { describeLeaseBacklog, findLeaseBacklog, formatBacklogPeriod } from '../../checks/load/lease-leak.ts';
import { findLeaks } from '../../checks/load/steady-growth.ts';
import { onHost } from '../../core/step.ts';
import type { Moment } from '../../history/moment.ts';
import { getPageSpan, sumIncrease } from '../../history/page-span.ts';
import { metricRegistry } from '../../metrics/registry.ts';
import { handledCallsFamily } from '../../sample/client-errors.ts';
import type { Finding } from '../../view/finding.ts';
import type { MemberView } from '../../view/view.ts';
import { type CauseDefinition, detail, type PossibleCause } from '../cause-definition.ts';
import { getFindings, getSoleMember, listAffectedMembers, pickLeaderOrVoter, suggestClientCheck } from '../evidence.ts';

/** A client keeps requesting leases and never revokes them. */
export const leaseLeak: CauseDefinition = {
  id: 'lease-leak',
  title: 'lease leak',
  outranks: ['quota-soon', 'resource-leak'],
  diagnostic: 'clients',
  states: ['notice'],
  isTitleRedundant: true,
  find: (context) => {
    const { view, moment } = context;
    const support = getFindings(context, ['lease-leak']);
    const leak = support.length === 0 ? undefined : findLeaseBacklog(view, moment);
    if (leak === undefined) return support.filter(({ severity }) => severity === 'info').map(explainRemainingLeases);
    const grantors = findGrantors(view.members, moment);
    const member = grantors[0] ?? pickLeaderOrVoter(view);
    const steadyCount = formatCount(leak.perSecond * leak.ttlSeconds);
    const ttl = formatDuration(Math.round(leak.ttlSeconds));
    return {
      confidence: 'high',
      headline: `A client is leaking leases: ${describeLeaseBacklog(leak)}.`,
      brief: 'A client is leaking leases',
      effect: 'Reads and writes work. Each lease uses memory on every member.',
      support,
      consequences: ['write-load', 'growth-forecast'],
      evidence: [
        `leases grow by ${formatPerSecond(leak.perSecond)} with a TTL of ${ttl}, typical of one lease per request`,
        `counted ${formatBacklogPeriod(leak)}${grantors.length > 0 ? `; requested from ${joinLabels(grantors)}` : ''}`,
        detail(`at this rate ${steadyCount} exist at once, or more if they are kept alive`),
      ],
      steps: [
        member && suggestClientCheck(member),
        'Change the client to share one lease among keys, or to revoke each lease after use',
        `Stop the client until then, if you can: its leases expire in ${ttl}`,
        detail('Avoid leader changes: a new leader resets every TTL unless lease checkpoints are enabled'),
      ],
      dont: dontRevokeAll,
    };
  },
};

/** The count has stopped growing, but the leases remain until they expire. */
const explainRemainingLeases = (finding: Finding): PossibleCause => ({
  confidence: 'medium',
  headline: `${finding.text}.`,
  effect: 'The number of leases is not growing now. Each lease uses memory on every member.',
  support: [finding],
  evidence: ['this is typical of one lease per request, unless there are that many clients'],
  steps: ['Change the client to share one lease among keys. Leases that are not renewed expire on their own'],
  dont: dontRevokeAll,
});

const dontRevokeAll = 'revoke all leases: that deletes the keys and locks of other clients too';

const grantWindowSeconds = 10;
const grantCalls = { grpc_method: 'LeaseGrant', grpc_code: 'OK' };

/** The members that handle most LeaseGrant calls. */
function findGrantors(members: readonly MemberView[], moment: Moment): readonly MemberView[] {
  const countGrants = ({ id }: MemberView) =>
    sumIncrease(getPageSpan(moment, id, grantWindowSeconds), handledCallsFamily, grantCalls);
  const maxGrants = Math.max(...members.map(countGrants));
  return members.filter((member) => countGrants(member) > maxGrants / 10);
}

export const resourceLeak: CauseDefinition = {
  id: 'resource-leak',
  title: 'possible leak',
  diagnostic: 'clients',
  states: ['notice'],
  isTitleRedundant: true,
  find: (context) => {
    const support = getFindings(context, ['steady-growth']);
    const leaks = listAffectedMembers(context, support).flatMap((member) =>
      findLeaks(context.moment, member, context.view.members).map((leak) => ({ ...leak, member })),
    );
    const [first] = leaks;
    if (first === undefined) return [];
    const members = leaks.filter(({ metric }) => metric === first.metric).map(({ member }) => member);
    const brief = `Steady growth of ${metricRegistry[first.metric].title} on ${joinLabels(members)}`;
    return {
      about: getSoleMember(members),
      confidence: 'medium',
      headline: `${brief}.`,
      effect: 'Reads and writes work for now.',
      support,
      ownConsequences: ['many-watchers', 'member-differs'],
      evidence: [
        ...leaks.map(({ member, text }) => `${member.label}: ${text}`),
        `this happens if ${first.likelyCause}`,
      ],
      steps: [onHost(first.member, `etcdoc diagnose ${first.diagnostic}`, 'helps to find the client'), first.remedy],
    };
  },
};
