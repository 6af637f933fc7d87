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

/** Makes etcdoc's own clock wrong by `ms` until it is corrected at the time `until`. */
export function skewClock(sample: ClusterSample, ms: number, until: number): ClusterSample {
  const skew = (at: number) => (at < until ? at + ms : at);
  const skewAt = <T extends { at: number }>(value: T | undefined) => value && { ...value, at: skew(value.at) };
  const members = sample.members.map((member) => {
    const { metrics, linearizable, peerPort, peerTls, node } = member;
    const clock = metrics?.clock && {
      ...metrics.clock,
      offsetSeconds: metrics.clock.offsetSeconds - (skew(sample.at) - sample.at) / 1000,
    };
    return {
      ...member,
      metrics: metrics && { ...metrics, clock },
      linearizable: skewAt(linearizable),
      peerPort: skewAt(peerPort),
      peerTls: skewAt(peerTls),
      node: node && { ...node, evictedAt: node.evictedAt && skew(node.evictedAt) },
    };
  });
  const { controlPlane: read } = sample;
  const leases = read?.leases.map((lease) => ({
    ...lease,
    renewedAt: lease.renewedAt + skew(read.readAt) - read.readAt,
  }));
  const controlPlane = read && leases && { ...read, readAt: skew(read.readAt), leases };
  return {
    ...sample,
    at: skew(sample.at),
    members,
    controlPlane,
    marks: sample.marks?.map((mark) => ({ ...mark, at: skew(mark.at) })),
  };
}
