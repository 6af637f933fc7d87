import { createShape } from '../../src/model/sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../../src/model/sample/sample.ts';
import { getMaxRevision } from '../../src/model/view/revision.ts';
import type { LabMember } from '../lab/member.ts';
import { idOf } from '../model/samples.ts';

/**
 * The samples of members called a, b, c... as if they were of these real members, so that what is printed of them can
 * be run. The last sample has the latest revision of the real ones.
 */
export function asIfOf(
  samples: readonly ClusterSample[],
  members: Readonly<Record<string, LabMember>>,
  revision: bigint,
): ClusterSample[] {
  const replaced = Object.entries(members).flatMap(([name, { id, clientUrl, peerUrl }]) => [
    [idOf(name), id] as const,
    [String(BigInt(`0x${idOf(name)}`)), String(BigInt(`0x${id}`))] as const,
    [`https://${name}:2379`, clientUrl] as const,
    [`https://${name}:2380`, peerUrl] as const,
  ]);
  const real = (text: string) => replaced.reduce((said, [from, to]) => said.replaceAll(from, to), text);
  const last = samples.at(-1);
  const later = revision - ((last && getMaxRevision(last)) ?? 0n);
  const memberOf = ({ metrics, status, ...member }: MemberSample): MemberSample => ({
    ...withTexts(member, real),
    ...(status && { status: { ...withTexts(status, real), revision: (status.revision ?? 0n) + later } }),
    ...(metrics && {
      metrics: { ...metrics, set: { ...metrics.set, shape: createShape(metrics.set.shape.keys.map(real)) } },
    }),
  });
  return samples.map((sample) => ({ ...sample, members: sample.members.map(memberOf) }));
}

/** The same with other texts, also in lists. */
function withTexts<T extends object>(record: T, change: (text: string) => string): T {
  const changed = (value: unknown): unknown =>
    typeof value === 'string' ? change(value) : Array.isArray(value) ? value.map(changed) : value;
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, changed(value)])) as T;
}
