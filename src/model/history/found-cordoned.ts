import { answered, isHidden } from '../sample/access.ts';
import type { MemberNode } from '../sample/member-node.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import { localStartTime } from './process-start.ts';

/** Some clusters keep their control plane cordoned for good. A cordon that is this old is no maintenance. */
export const standingSeconds = 12 * 3600;

/** A kubelet renews its lease every ten seconds; after forty Kubernetes gives it up. */
const renewedMs = 10_000;
const expiredMs = 40_000;

/** A drain and a reboot are over in this time. */
const oneNodeMs = 30 * 60_000;

/** See `NodeSteps`. */
type Found = Readonly<
  Partial<Record<'cordonedAt' | 'downAt' | 'backAt', number | undefined> & Record<'foundDown' | 'unplanned', boolean>>
>;

/** How far the maintenance of a node is that was cordoned before the first look; undefined when it is none. */
export function foundCordoned(sample: ClusterSample, member: MemberSample, node: MemberNode): Found | undefined {
  const { at, members } = sample;
  const { cordonedAt } = node;
  if (cordonedAt === undefined && members.length > 1 && members.every((one) => one.node?.cordoned)) return undefined;
  if (answered(member) || isHidden(member)) {
    const started = localStartTime(member.metrics);
    const isBack = started !== undefined && cordonedAt !== undefined && started > cordonedAt;
    return { cordonedAt, backAt: isBack ? started : undefined };
  }
  const downAt = kubeletEndedAt(sample, node);
  if (downAt === undefined)
    return { cordonedAt, downAt: at, foundDown: true, unplanned: at - (cordonedAt ?? at) > oneNodeMs };
  return { cordonedAt, downAt, foundDown: true, unplanned: downAt + renewedMs < (cordonedAt ?? downAt) };
}

/** When the lease was due and not renewed. That tells something only while others renew theirs: else the API server is away, or a clock is wrong. */
function kubeletEndedAt({ at, members }: ClusterSample, { kubeletAt }: MemberNode): number | undefined {
  const othersRenew = members.some(({ node }) => Math.abs(at - (node?.kubeletAt ?? 0)) < expiredMs);
  return othersRenew && kubeletAt !== undefined && at - kubeletAt > 2 * renewedMs ? kubeletAt + renewedMs : undefined;
}
