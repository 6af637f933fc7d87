import { joinNames, plural } from '../../util/format.ts';
import { timings } from '../core/timings.ts';
import { findApiServerLease } from '../sample/kubernetes-sample.ts';
import type { Facts } from '../view/facts.ts';
import { describeShortfall, isOverdue } from '../view/node-return.ts';
import { findOpenMaintenance, findPlannedReboot, listCordonedVoters } from '../view/reboots.ts';
import type { MemberView } from '../view/view.ts';
import { waitAndRetry } from './cluster-problems.ts';
import { type Refusal, refusals } from './refusal.ts';

const { no, wait, pending } = refusals;

/** One node at a time: the nodes of the `others` must be uncordoned and back before `member` goes down. */
export function checkNodes(facts: Facts, member: MemberView, others: readonly MemberView[]): Refusal | undefined {
  const rebooting = others.find((other) => findPlannedReboot(facts, other) !== undefined);
  if (rebooting)
    return {
      ...wait('reboot', `${rebooting.label} is rebooting as planned`, waitAndRetry),
      brief: `${rebooting.label} is rebooting`,
    };
  // A reboot can be the cure for a broken node, so two of them must not block each other.
  const [shortfall] = isBroken(member) ? [] : others.flatMap((other) => checkShortfall(other) ?? []);
  if (shortfall) return shortfall;
  const cordoned = listCordonedVoters(facts).find(({ id }) => id !== member.id && !facts.waitingIds?.includes(id));
  if (cordoned) {
    const isBack = findOpenMaintenance(facts, cordoned)?.backAt !== undefined;
    const remedy = `finish the maintenance of ${cordoned.label} and uncordon its node`;
    if (isBack) return wait('still-cordoned', `${cordoned.label} is still cordoned`, remedy);
    return wait('cordoned', `${cordoned.label} is cordoned`, remedy);
  }
  const lacksLeases = facts.controlPlane === undefined && facts.isHistoryShort;
  const isPending = others.some(({ sample }) => sample.nodePending || (lacksLeases && sample.node?.kubeletAt));
  return isPending ? pending('nodes-pending', 'the nodes have not been read yet') : undefined;
}

/** A node that only lacks its first renewal is probably about to be back. */
const isBroken = ({ shortfall }: MemberView): boolean =>
  shortfall !== undefined && (!shortfall.isSinceRestart || isOverdue(shortfall));

function checkShortfall({ label, shortfall }: MemberView): Refusal | undefined {
  if (shortfall === undefined) return undefined;
  const reason = describeShortfall(shortfall, label);
  if (!isOverdue(shortfall)) return wait('node-not-ready', reason, 'wait until that node is back, then try again');
  const remedy = `check the ${joinNames(shortfall.programs) || 'kubelet'} on ${label}, or reboot that node`;
  return no('node-not-ready', reason, remedy, shortfall.seconds < timings.rebootSeconds);
}

/** Also counts the API servers on nodes without a member. A cluster that has only one is not blocked. */
export function checkLastApiServer({ controlPlane, members }: Facts, member: MemberView): Refusal | undefined {
  const leases = controlPlane?.components.filter(({ kind }) => kind === 'apiserver') ?? [];
  const own = findApiServerLease(leases, member.sample);
  const isMissing = ({ shortfall }: MemberView) => shortfall?.programs.includes('API server') === true;
  if (!own?.lives || isMissing(member)) return undefined;
  const missing = members.filter(isMissing);
  const others = leases.filter(
    (lease) => lease.host !== own.host && !missing.some(({ sample }) => findApiServerLease([lease], sample)),
  );
  const down = [...missing.map(({ label }) => label), ...others.flatMap(({ host }) => host ?? [])];
  if (down.length === 0 || others.some(({ lives }) => lives)) return undefined;
  const reason = `it runs the last API server: ${plural(down, 'the one', 'those')} on ${joinNames(down)} ${plural(down, 'is', 'are')} down`;
  return {
    ...no('last-api-server', reason, 'bring another API server back first', true),
    brief: `${member.label} runs the last API server`,
  };
}
