import type { ClusterSample, MemberSample } from '../../src/model/sample/sample.ts';

/** Keeps the metrics of the members that `isKept` selects, as if the others did not expose theirs. */
export function removeMetrics(sample: ClusterSample, isKept: (member: MemberSample) => boolean): ClusterSample {
  const metricsError = { kind: 'refused', text: 'connection refused' } as const;
  const hide = (member: MemberSample) => ({ ...member, metrics: undefined, host: undefined, metricsError });
  return { ...sample, members: sample.members.map((member) => (isKept(member) ? member : hide(member))) };
}

/** Without etcd's API, a member is known only by its metrics page. */
export function removeMemberList({ at, mono, intervalSeconds, members }: ClusterSample): ClusterSample {
  const pages = members.map(({ id, endpoint, learner, metrics, metricsError }) => {
    return { id, name: '', endpoint, peerUrls: [], clientUrls: [], learner, metrics, metricsError };
  });
  return { at, mono, intervalSeconds, members: pages, endpoints: [] };
}

export function removeNodes(sample: ClusterSample): ClusterSample {
  const hide = (member: MemberSample) => ({ ...member, node: undefined, nodeProblem: 'permission denied' });
  const members = sample.members.map((member) => (member.node ? hide(member) : member));
  return { ...sample, members, controlPlane: undefined };
}

/** Drops the samples before `from` (epoch ms), and the earlier reads that later samples repeat. */
export function startLater(samples: readonly ClusterSample[], from: number): readonly ClusterSample[] {
  const forget = (member: MemberSample) =>
    (member.linearizable?.at ?? from) < from ? { ...member, linearizable: undefined } : member;
  return samples.filter(({ at }) => at >= from).map((sample) => ({ ...sample, members: sample.members.map(forget) }));
}
