import { findCauseDefinition } from '../causes/causes.ts';
import { diskChecks } from '../causes/storage/slow-disk.ts';
import type { ClusterStateId } from '../core/traits.ts';
import type { Cause } from '../view/cause.ts';
import { getCurrentState } from '../view/member-state.ts';
import { countsTowardsQuorum, isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** The states that a stall of a few seconds leads to. */
const stallStates: ReadonlySet<ClusterStateId | undefined> = new Set([
  'unreachable',
  'no-leader',
  'too-few-voters',
  'no-tolerance',
] as const);

/** etcd's default heartbeat interval. Many disks are slower than the thresholds and still never stall. */
const minLatencySeconds = 0.1;

/**
 * Whether the voters that are missing right now are probably waiting for disks that are known to be very slow. That
 * ends when one of them stays away for long enough to get a cause of its own.
 */
export function isStalledByDisks(view: ClusterView, state: ClusterStateId | undefined): boolean {
  if (!stallStates.has(state) || !view.causes.some(({ cause }) => cause === 'slow-disk')) return false;
  if (view.causes.some((cause) => isOtherExplanation(cause, state))) return false;
  const missing = view.members.filter((member) => isVoter(member) && !countsTowardsQuorum(member));
  return missing.length > 0 && missing.every((member) => couldWaitForDisk(view, member));
}

/** `no-answer` only repeats the state. */
function isOtherExplanation(cause: Cause, state: ClusterStateId | undefined): boolean {
  if (cause.severity === 'info' || cause.cause === 'no-answer') return false;
  const definition = findCauseDefinition(cause);
  return definition?.reportsDowntime === true || (definition?.states?.some((id) => id === state) ?? false);
}

const couldWaitForDisk = ({ findings }: ClusterView, member: MemberView): boolean =>
  ['hung', 'degraded'].includes(getCurrentState(member).kind) &&
  findings.some(
    ({ check, subject, value = 0 }) =>
      subject === member.id && diskChecks.includes(check) && value >= minLatencySeconds,
  );
