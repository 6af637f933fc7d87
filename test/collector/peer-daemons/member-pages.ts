import { parseMetrics } from '../../../src/etcd/metrics/parse-metrics.ts';
import { collectedFamilies } from '../../../src/model/metrics/registry.ts';
import { findPageMemberId } from '../../../src/model/sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../../../src/model/sample/sample.ts';
import { fixturePages } from '../../etcd/metrics/fixture-pages.ts';

export const clusterId = 'cdf818194e3a8c32';
export const leaderMetricSet = parseMetrics(Buffer.from(fixturePages.get('3.5.30-leader') ?? ''), collectedFamilies);
/** The ID of the member that served the page. */
export const memberId = findPageMemberId(leaderMetricSet) ?? '';

/**
 * Builds a sample of three members, as the first member's daemon takes it at its monotonic time `mono`. `overrides`
 * applies to all members, but the other two keep their IDs.
 */
export function makeDaemonSample(mono: number, overrides: Partial<MemberSample> = {}): ClusterSample {
  const member: MemberSample = {
    id: memberId,
    name: 'cp-1',
    endpoint: 'https://10.0.0.11:2379',
    peerUrls: ['https://10.0.0.11:2380'],
    clientUrls: ['https://10.0.0.11:2379'],
    learner: false,
    metrics: {
      from: 'http://127.0.0.1:2381/metrics',
      seconds: 0.004,
      bytes: 190_000,
      mono: mono + 5,
      set: leaderMetricSet,
    },
    ...overrides,
  };
  return {
    at: 1_763_733_600_000 + mono,
    mono,
    intervalSeconds: 15,
    clusterId,
    members: [member, { ...member, id: '2' }, { ...member, id: '3' }],
    endpoints: [{ endpoint: 'https://10.0.0.19:2379', error: { kind: 'refused', text: 'connection refused' } }],
    notices: ['TLS files changed but cannot be used yet: /etc/etcd/client.key'],
    certificates: [{ what: 'CA /etc/etcd/ca.crt', notAfter: 1_800_000_000_000 }],
    marks: [{ at: 1, text: 'a note of a person' }],
  };
}
