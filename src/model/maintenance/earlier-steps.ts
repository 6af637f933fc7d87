import { hourMs } from '../../util/time.ts';
import { timings } from '../core/timings.ts';
import type { NodeMaintenance } from '../history/node-maintenance.ts';
import type { MemberView } from '../view/view.ts';

/** Whether the node went down before etcdoc saw its cordon. That is normal after the reboot of etcdoc's own node. */
export const wasSeenLate = ({ seenAt, backAt = seenAt, wasAlreadyDown }: NodeMaintenance): boolean =>
  wasAlreadyDown === true || backAt < seenAt;

/** Returns a finished step for each voter that was maintained before etcdoc started, oldest first. */
export function inferEarlierSteps(
  voters: readonly MemberView[],
  first: NodeMaintenance | undefined,
): NodeMaintenance[] {
  const lateStep = first && wasSeenLate(first) ? first : undefined;
  const steps = voters.flatMap((member) => {
    const { id: memberId, label, firstRun: { rebootedAt, startedAt = 0 } = {} } = member;
    const at = rebootedAt ?? (lateStep && findRollingRestart(member, voters, lateStep));
    if (at === undefined || memberId === lateStep?.memberId) return [];
    // The kubelet can report the boot before it starts etcd.
    const backAt = Math.min(Math.max(at, startedAt), at + timings.rebootSeconds * 1000);
    const hasRebooted = rebootedAt === undefined ? undefined : true;
    return { memberId, node: label, seenAt: at, backAt, uncordonedAt: backAt, hasRebooted };
  });
  return steps.sort((a, b) => a.seenAt - b.seenAt);
}

/** A start of etcd is weaker evidence than a reboot event, so it counts only if it fits a rolling maintenance. */
function findRollingRestart(member: MemberView, voters: readonly MemberView[], { seenAt }: NodeMaintenance) {
  const { startedAt = seenAt } = member.firstRun ?? {};
  const others = voters.filter((other) => other !== member);
  // Members that start together were created or lost power. Each step of a maintenance waits for the previous one.
  const hasOwnTurn = others.every(
    ({ firstRun }) => Math.abs((firstRun?.startedAt ?? 0) - startedAt) > timings.minVoterUptimeSeconds * 1000,
  );
  // If other nodes have reboot events, a reboot of this one would have left an event too.
  const lacksEvent = startedAt > seenAt - hourMs && others.some(({ sample }) => sample.node?.rebootedAt !== undefined);
  return startedAt < seenAt && hasOwnTurn && !lacksEvent ? startedAt : undefined;
}
