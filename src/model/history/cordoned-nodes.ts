import { type MemberNode, nodeNamesOf } from '../sample/member-node.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';

/** A node that is cordoned. `since`, in wall ms, is not known of one that was so before anything was read of it. */
export type CordonedNode = { readonly name: string; readonly since?: number | undefined };

/** A node that was read of for the first time was cordoned just now when its object says so. */
const justNowMs = 60_000;
/** Kubernetes is made for 5,000 nodes. */
const mostSeen = 20_000;

/** Takes the samples one after the other, and tells the cordoned nodes after each, by name; the same list when nothing changed. */
export function createCordonedNodes(): (sample: ClusterSample) => readonly CordonedNode[] {
  const seen = new Set<string>();
  let now: readonly CordonedNode[] = [];
  return ({ at, writes }) => {
    for (const { name, state, cordonedAt } of writes?.nodes ?? []) {
      const others = now.filter((one) => one.name !== name);
      const isNew = state === 'cordoned' && others.length === now.length;
      const witnessed = seen.has(name) || (cordonedAt !== undefined && Math.abs(at - cordonedAt) <= justNowMs);
      if (isNew) now = [...now, { name, since: witnessed ? at : undefined }].sort(byName);
      else if (state !== 'cordoned' && others.length < now.length) now = others;
      if (seen.size < mostSeen) seen.add(name);
    }
    return now;
  };
}

const byName = (a: CordonedNode, b: CordonedNode) => a.name.localeCompare(b.name);

/** The node of a member. Recordings of earlier releases have only the cordons that the log showed. */
export function nodeOf(member: MemberSample, cordoned: readonly CordonedNode[]): MemberNode | undefined {
  if (member.node !== undefined || cordoned.length === 0) return member.node;
  const [found] = nodeNamesOf(member.name).flatMap((name) => cordoned.filter((one) => one.name === name));
  return found && { name: found.name, cordoned: true, cordonedAt: found.since };
}
