import { hourMs } from '../../util/time.ts';
import { timings } from '../core/timings.ts';
import { bootReportMs, type NodeMaintenance } from '../history/node-maintenance.ts';
import type { MemberView } from '../view/view.ts';

/** Whether the node went down before etcdoc saw its cordon. That is normal after the reboot of etcdoc's own node. */
export const wasSeenLate = ({ seenAt, backAt = seenAt, wasAlreadyDown }: NodeMaintenance): boolean =>
  wasAlreadyDown === true || backAt < seenAt;

/** Returns a finished step for each reboot that etcdoc did not watch, oldest first. */
export function inferUnseenSteps(
  voters: readonly MemberView[],
  observed: readonly NodeMaintenance[],
): NodeMaintenance[] {
  const [first] = observed;
  const lateStep = first && wasSeenLate(first) ? first : undefined;
  const steps = voters.flatMap((member) => {
    const { id: memberId, label, unseenRestart: { rebootedAt, previousRebootAt, startedAt = 0 } = {} } = member;
    const last = rebootedAt ?? (lateStep && findRollingRestart(member, voters, lateStep));
    return [previousRebootAt, last].flatMap((at) => {
      if (at === undefined || observed.some((step) => step.memberId === memberId && covers(step, at))) return [];
      // The kubelet can report the boot before it starts etcd.
      const backAt = at === last ? Math.min(Math.max(at, startedAt), at + timings.rebootSeconds * 1000) : at;
      const hasRebooted = rebootedAt === undefined ? undefined : true;
      return { memberId, node: label, seenAt: at, backAt, uncordonedAt: backAt, hasRebooted };
    });
  });
  return steps.sort((a, b) => a.seenAt - b.seenAt);
}

/** Whether a restart at this time belongs to a maintenance whose cordon was seen. */
function covers(step: NodeMaintenance, at: number): boolean {
  const { seenAt, cordonedAt = wasSeenLate(step) ? -Infinity : seenAt, uncordonedAt = Infinity } = step;
  return at >= cordonedAt && at <= uncordonedAt + bootReportMs;
}

/** A start of etcd is weaker evidence than a reboot event, so it counts only if it fits a rolling maintenance. */
function findRollingRestart(member: MemberView, voters: readonly MemberView[], { seenAt, memberId }: NodeMaintenance) {
  if (member.id === memberId) return undefined;
  const { startedAt = seenAt } = member.unseenRestart ?? {};
  const others = voters.filter((other) => other !== member);
  // Members that start together were created or lost power. Each step of a maintenance waits for the previous one.
  const hasOwnTurn = others.every(
    ({ unseenRestart }) => Math.abs((unseenRestart?.startedAt ?? 0) - startedAt) > timings.minVoterUptimeSeconds * 1000,
  );
  // If other nodes have reboot events, a reboot of this one would have left an event too.
  const lacksEvent = startedAt > seenAt - hourMs && others.some(({ sample }) => sample.node?.rebootedAt !== undefined);
  return startedAt < seenAt && hasOwnTurn && !lacksEvent ? startedAt : undefined;
}
