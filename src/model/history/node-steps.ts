import { isHidden, refusesStatus, seesLeader } from '../sample/access.ts';
import type { MemberNode } from '../sample/member-node.ts';
import type { ClusterSample, ErrorKind, MemberSample } from '../sample/sample.ts';
import { type CordonedNode, nodeOf } from './cordoned-nodes.ts';
import { foundCordoned, standingSeconds } from './found-cordoned.ts';

/** One maintenance of the node of one member: when each step was seen, in wall ms. A step without a time has not come, or was not seen. */
export type NodeSteps = {
  readonly memberId: string;
  readonly node: string;
  /** The first sample with the cordon. With `memberId` it tells one maintenance from another. */
  readonly seenAt: number;
  readonly cordonedAt?: number | undefined;
  readonly drainedAt?: number | undefined;
  readonly downAt?: number | undefined;
  /** The member was down at the first look, and may have been so for long before `downAt`. */
  readonly foundDown?: boolean | undefined;
  /** The member did not go down for this maintenance, as far as can be told: it had failed before. */
  readonly unplanned?: boolean | undefined;
  /** Whether the member led when it went down. */
  readonly led?: boolean | undefined;
  readonly backAt?: number | undefined;
  readonly uncordonedAt?: number | undefined;
  /** The kubelet version at the cordon. */
  readonly kubeletVersion?: string | undefined;
  /** The node was cordoned for an upgrade, which may neither drain it nor restart etcd. */
  readonly isUpgrade?: boolean | undefined;
};

export const isDown = ({ downAt, backAt }: NodeSteps): boolean => downAt !== undefined && backAt === undefined;

/** Whether the node is still cordoned, or its member still down. */
export const goesOn = (steps: NodeSteps): boolean => steps.uncordonedAt === undefined || isDown(steps);

/** For how long the member was away; undefined unless both its going and its return were seen. */
export const awaySeconds = ({ downAt, backAt, foundDown }: NodeSteps): number | undefined =>
  downAt === undefined || backAt === undefined || foundDown ? undefined : Math.max(0, backAt - downAt) / 1000;

/** What a sample brings beside itself. */
type News = { readonly cordoned: readonly CordonedNode[]; readonly restarted: ReadonlySet<string> };

/** What the last sample said of a member. */
type Last = {
  readonly at: number;
  readonly cordoned: boolean | undefined;
  readonly awaySince: number | undefined;
  readonly hadStatus: boolean;
  readonly led: boolean;
};

const mostKept = 100;

/** Takes the samples one after the other, and tells each maintenance of a member's node so far, oldest first; the same list when nothing changed. */
export function createNodeSteps(): (sample: ClusterSample, news: News) => readonly NodeSteps[] {
  let all: readonly NodeSteps[] = [];
  let last = new Map<string, Last>();
  return (sample, { cordoned, restarted }) => {
    if (sample.clusterId === undefined) return all;
    const seen = new Map<string, Last>();
    for (const member of sample.members) {
      const [node, before] = [nodeOf(member, cordoned), last.get(member.id)];
      if (node === undefined && member.nodeProblem !== undefined) continue;
      const now = lookAt(sample, member, node, before);
      const open = all.findLast((one) => one.memberId === member.id && goesOn(one));
      const steps = open ?? (node?.cordoned && !before?.cordoned ? begun(sample, member, node, before) : undefined);
      const next = steps && advanced(steps, { member, node, now, before, restarted: restarted.has(member.id) });
      if (next && !open) all = [...all, next].slice(-mostKept);
      else if (next && next !== open) all = all.map((one) => (one === open ? next : one));
      seen.set(member.id, now);
    }
    last = seen;
    // No maintenance is told of a member that was removed, a node that is no longer known, and one that stays cordoned for good.
    const holds = (one: NodeSteps) =>
      !goesOn(one) || (seen.has(one.memberId) && sample.at - (one.cordonedAt ?? one.seenAt) < standingSeconds * 1000);
    if (!all.every(holds)) all = all.filter(holds);
    return all;
  };
}

/** Whether a member is there, and is set up wrongly: no reboot explains that. */
export const isSetUpWrongly = ({ statusError }: MemberSample): boolean => wrongSetUps.has(statusError?.kind);

const wrongSetUps: ReadonlySet<ErrorKind | undefined> = new Set(['tls', 'cluster-mismatch', 'unstarted'] as const);

function lookAt({ at }: ClusterSample, member: MemberSample, node?: MemberNode, before?: Last): Last {
  const { status, statusError, metrics } = member;
  const hadStatus = status !== undefined || before?.hadStatus === true;
  const isSilent = statusError !== undefined && !isSetUpWrongly(member) && !refusesStatus(member) && !isHidden(member);
  // While etcd stops or starts, its metrics page answers and its API does not.
  const isAway = isSilent && (metrics === undefined || hadStatus);
  const awaySince = isAway ? (before?.awaySince ?? at) : undefined;
  const led = status ? status.leaderId === member.id : before?.led === true;
  return { at, cordoned: node?.cordoned, awaySince, hadStatus, led };
}

/** The news of a cordon can come this much later than the end of the member. */
const lateNewsMs = 5000;

function begun(sample: ClusterSample, member: MemberSample, node: MemberNode, before?: Last): NodeSteps | undefined {
  const { at } = sample;
  const steps = {
    memberId: member.id,
    node: node.name,
    seenAt: at,
    ...(node.kubeletVersion && { kubeletVersion: node.kubeletVersion }),
  };
  const isWitnessed = before?.cordoned === false || node.cordonedAt === at;
  if (!isWitnessed) {
    const found = foundCordoned(sample, member, node);
    return found && { ...steps, ...found };
  }
  const downAt = before?.awaySince;
  return { ...steps, cordonedAt: at, downAt, unplanned: downAt !== undefined && at - downAt > lateNewsMs };
}

type Look = {
  readonly member: MemberSample;
  readonly node: MemberNode | undefined;
  readonly now: Last;
  readonly before: Last | undefined;
  readonly restarted: boolean;
};

/** The steps after one more look; the same object when nothing changed. */
function advanced(steps: NodeSteps, look: Look): NodeSteps {
  const uncordonedAt = look.node?.cordoned ? undefined : (steps.uncordonedAt ?? look.now.at);
  const { isUpgrading, kubeletVersion = steps.kubeletVersion } = look.node ?? {};
  const isUpgrade = isUpgrading || (steps.kubeletVersion !== undefined && kubeletVersion !== steps.kubeletVersion);
  const changed = {
    drainedAt: drainedAt(steps, look),
    ...absence(steps, look),
    uncordonedAt,
    ...(isUpgrade && { isUpgrade }),
  };
  const isSame = Object.entries(changed).every(([name, value]) => steps[name as keyof NodeSteps] === value);
  return isSame ? steps : { ...steps, ...changed };
}

/** A node is drained only when all its pods are known, and all are gone. */
function drainedAt(steps: NodeSteps, { node, now }: Look): number | undefined {
  const isDrained = steps.downAt === undefined && node?.hasAllPods && node.podsLeft === 0;
  return steps.drainedAt ?? (isDrained ? (node.evictedAt ?? now.at) : undefined);
}

/** A member that ends again so soon was not really back: one that keeps ending becomes late like one that stays down. */
const shortRunMs = 60_000;

function absence(steps: NodeSteps, { member, now, before, restarted }: Look): Partial<NodeSteps> {
  const { downAt, backAt } = steps;
  if (isDown(steps)) return now.awaySince === undefined && seesLeader(member) ? { backAt: now.at } : {};
  const wasShort = downAt !== undefined && backAt !== undefined && now.at - backAt < shortRunMs;
  const gone = { foundDown: false, unplanned: false, led: before?.led };
  if (now.awaySince !== undefined) return { ...(!wasShort && { ...gone, downAt: now.at }), backAt: undefined };
  // It went and came back between two samples.
  return restarted && backAt === undefined ? { ...gone, downAt: before?.at, backAt: now.at } : {};
}
