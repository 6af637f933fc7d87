import { formatDuration, plural } from '../basics/format.ts';
import { timings } from '../basics/timings.ts';
import { awaySeconds, goesOn, type NodeSteps } from '../history/node-steps.ts';
import { pauseIn } from '../history/writes-pause.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** The maintenance of the members' nodes, one after the other. Times are wall ms. */
export type Maintenance = {
  readonly since: number;
  /** Set when all voters are done, or nobody has gone on for a while. */
  readonly endedAt?: number | undefined;
  /** The latest steps of each member that has any, by its id. */
  readonly steps: ReadonlyMap<string, NodeSteps>;
  /** The voters that were rebooted and uncordoned. */
  readonly done: readonly MemberView[];
  /** The voter that is best taken next. */
  readonly next?: MemberView | undefined;
};

/** After so long without a step a maintenance counts as ended, and for so long its end is told. A node that comes within the hour still belongs to it. */
const idleMs = 15 * 60_000;
const hourMs = 3_600_000;

/** The maintenance that goes on or has just ended. */
export function maintenanceOf(view: ClusterView): Maintenance | undefined {
  const voters = view.members.filter(isVoter);
  const steps = new Map<string, NodeSteps>();
  const doneOf = () => voters.filter(({ id }) => isDone(steps.get(id)));
  let [since, lastAt] = [0, Number.NEGATIVE_INFINITY];
  // A cordon that was taken back before anything happened is no step.
  for (const one of view.nodeSteps?.filter((any) => goesOn(any) || isDone(any)) ?? []) {
    if (one.seenAt - lastAt > hourMs || (one.seenAt > lastAt && doneOf().length === voters.length)) steps.clear();
    if (steps.size === 0) since = one.cordonedAt ?? one.seenAt;
    steps.set(one.memberId, one);
    lastAt = Math.max(lastAt, goesOn(one) ? view.at : Math.max(one.backAt ?? 0, one.uncordonedAt ?? 0));
  }
  const done = doneOf();
  const isWhole = done.length === voters.length && ![...steps.values()].some(goesOn);
  const overAt = isWhole ? lastAt : lastAt + idleMs;
  if (steps.size === 0 || view.at > overAt + idleMs) return undefined;
  // The node that runs etcdoc goes last, and the leader before it, so that leadership moves as little as possible.
  const rank = (member: MemberView) =>
    4 * Number(isOwnHost(view, member)) + 2 * Number(mayBeDone(member, since)) + Number(member.role === 'leader');
  const [next] = voters.filter(({ id }) => !steps.has(id)).toSorted((a, b) => rank(a) - rank(b));
  return { since, endedAt: view.at >= overAt ? lastAt : undefined, steps, done, next };
}

/** A member that started shortly before the first known step may have been done before etcdoc was started. */
export const mayBeDone = ({ startedAt = 0 }: MemberView, since: number): boolean => startedAt > since - hourMs;

/** Whether etcdoc runs on the host of this member, and of no other. */
export function isOwnHost({ members, writes }: ClusterView, { id }: MemberView): boolean {
  const local = members.filter(({ sample }) => sample.host !== undefined && !sample.metrics?.relay);
  return local.length <= 1 && (local[0]?.id ?? writes?.memberId) === id;
}

/** The same while it goes on. */
export function runningMaintenance(view: ClusterView): Maintenance | undefined {
  const maintenance = maintenanceOf(view);
  return maintenance?.endedAt === undefined ? maintenance : undefined;
}

const isDone = (steps: NodeSteps | undefined): boolean =>
  steps !== undefined && (steps.backAt !== undefined || steps.isUpgrade === true) && !goesOn(steps);

/** "3 nodes rebooted in 21m; writes never stopped." Undefined unless a maintenance has just ended. */
export function endedText(view: ClusterView): string | undefined {
  const maintenance = maintenanceOf(view);
  if (maintenance?.endedAt === undefined) return undefined;
  const { since, endedAt, steps } = maintenance;
  // It would read as if it were said of the time since, too.
  if (pauseIn(view.writesStates ?? [], endedAt, view.at).failedSeconds > 0) return undefined;
  if (view.members.some(({ startedAt = 0 }) => startedAt > endedAt)) return undefined;
  const seconds = Math.round((endedAt - since) / 1000);
  const took = seconds >= 600 && seconds < 3600 ? `${Math.round(seconds / 60)}m` : formatDuration(seconds);
  const what = `${plural(steps.size, '# node')} ${[...steps.values()].every((one) => one.isUpgrade) ? 'upgraded' : 'rebooted'} in ${took}`;
  const [only] = view.quorum.voters === 1 ? steps.values() : [];
  const away = only && awaySeconds(only);
  if (away !== undefined) return `${what}; etcd was down for ${formatDuration(Math.round(away))}.`;
  const { failedSeconds, unknownSeconds } = pauseIn(view.writesStates ?? [], since, endedAt);
  if (failedSeconds > 0) return `${what}; writes stopped for ${formatDuration(failedSeconds)}.`;
  const led = [...steps.values()].some((one) => one.led);
  if (unknownSeconds > (led ? timings.failoverSeconds : 0)) return `${what}; etcdoc did not see all of it.`;
  return `${what}; writes ${led ? 'paused only for leader elections' : 'never stopped'}.`;
}
