import type { LabMember } from '../../lab/cluster/member.ts';
import { toMemberId } from '../../lab/samples/samples.ts';
import { createShape } from '../../src/model/sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../../src/model/sample/sample.ts';
import { getMaxRevision } from '../../src/model/view/revision.ts';

/**
 * Replaces the IDs and URLs of the synthetic members (a, b, c, ...) with those of real members, so that the commands
 * printed for the samples can be run. Shifts all revisions so that the last sample is at `revision`.
 */
export function retargetSamples(
  samples: readonly ClusterSample[],
  members: Readonly<Record<string, LabMember>>,
  revision: bigint,
): ClusterSample[] {
  const replacements = Object.entries(members).flatMap(([name, { id, clientUrl, peerUrl }]) => [
    [toMemberId(name), id] as const,
    [String(BigInt(`0x${toMemberId(name)}`)), String(BigInt(`0x${id}`))] as const,
    [`https://${name}:2379`, clientUrl] as const,
    [`https://${name}:2380`, peerUrl] as const,
  ]);
  const replaceIdentities = (text: string) =>
    replacements.reduce((result, [from, to]) => result.replaceAll(from, to), text);
  const last = samples.at(-1);
  const revisionShift = revision - ((last && getMaxRevision(last)) ?? 0n);
  const retargetMember = ({ metrics, status, ...member }: MemberSample): MemberSample => ({
    ...mapStrings(member, replaceIdentities),
    ...(status && {
      status: { ...mapStrings(status, replaceIdentities), revision: (status.revision ?? 0n) + revisionShift },
    }),
    ...(metrics && {
      metrics: {
        ...metrics,
        set: { ...metrics.set, shape: createShape(metrics.set.shape.keys.map(replaceIdentities)) },
      },
    }),
  });
  return samples.map((sample) => ({ ...sample, members: sample.members.map(retargetMember) }));
}

/** Returns a copy of `record` with `change` applied to its strings, including those in arrays. */
function mapStrings<T extends object>(record: T, change: (text: string) => string): T {
  const mapValue = (value: unknown): unknown =>
    typeof value === 'string' ? change(value) : Array.isArray(value) ? value.map(mapValue) : value;
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, mapValue(value)])) as T;
}
