import { makePage, startTimeMs } from '../../../../lab/samples/samples.ts';
import type { MemberlessNode } from '../../../../src/model/sample/kubernetes-sample.ts';
import type { UnresolvedNames } from '../../../../src/model/sample/peer-port-sample.ts';
import type { ClusterSample, MemberSample } from '../../../../src/model/sample/sample.ts';
import { planAll, simulateSamples } from '../views.ts';

export const changeMember = (
  samples: readonly ClusterSample[],
  name: string,
  change: Partial<MemberSample>,
): ClusterSample[] =>
  samples.map((sample) => ({
    ...sample,
    members: sample.members.map((member) => (member.name === name ? { ...member, ...change } : member)),
  }));

/** Simulates three healthy members and the day-old control-plane node d, which renews its lease but has no member. */
export const simulateMemberlessNode = (node: Partial<MemberlessNode> = {}): ClusterSample[] =>
  simulateSamples(
    4,
    planAll((at) => ({ page: makePage(at), node: {} })),
  ).map((sample) => {
    const memberless = [
      { name: 'd', cordoned: false, since: startTimeMs - 86_400_000, kubeletAt: startTimeMs, ...node },
    ];
    const roleNodes = { role: 'control-plane', names: ['a', 'b', 'c', 'd'], memberless };
    return { ...sample, controlPlane: { readAt: startTimeMs, leases: [], roleNodes } };
  });

/** c accepts client connections without responding, and its peer port cannot be reached. */
export const simulateUnresolvedNames = (unresolved: UnresolvedNames): ClusterSample[] =>
  changeMember(
    simulateSamples(20, () => ({ c: 'hung' })),
    'c',
    {
      peerPort: { at: startTimeMs, url: 'https://c:2380', state: 'unreachable', clientState: 'silent', unresolved },
    },
  );

export const witnessCases = {
  'node-without-member': [simulateMemberlessNode(), simulateMemberlessNode({ etcdUrl: 'https://10.0.0.4:2380' })],
  'peer-name-unresolved': [
    // A test replaces the URLs of the members with real ones, and then runs the lookup of this name.
    changeMember(simulateUnresolvedNames({ names: ['localhost'], isConclusive: true }), 'c', {
      peerUrls: ['https://localhost:2380'],
    }),
  ],
};
