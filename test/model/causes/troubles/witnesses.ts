import type { MemberlessNode } from '../../../../src/model/sample/kubernetes-sample.ts';
import type { UnresolvedNames } from '../../../../src/model/sample/peer-port-sample.ts';
import type { ClusterSample, MemberSample } from '../../../../src/model/sample/sample.ts';
import { beginning, pageAfter } from '../../samples.ts';
import { all, samplesUntil } from '../views.ts';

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
export const besideNode = (node: Partial<MemberlessNode> = {}): ClusterSample[] =>
  samplesUntil(
    4,
    all((at) => ({ page: pageAfter(at), node: {} })),
  ).map((sample) => {
    const memberless = [{ name: 'd', cordoned: false, since: beginning - 86_400_000, kubeletAt: beginning, ...node }];
    const roleNodes = { role: 'control-plane', names: ['a', 'b', 'c', 'd'], memberless };
    return { ...sample, controlPlane: { readAt: beginning, leases: [], roleNodes } };
  });

/** c accepts client connections without responding, and its peer port cannot be reached. */
export const withUnresolved = (unresolved: UnresolvedNames): ClusterSample[] =>
  changeMember(
    samplesUntil(20, () => ({ c: 'hung' })),
    'c',
    {
      peerPort: { at: beginning, url: 'https://c:2380', state: 'unreachable', clientState: 'silent', unresolved },
    },
  );

export const witnessIncidents = {
  'node-without-member': [besideNode(), besideNode({ etcdUrl: 'https://10.0.0.4:2380' })],
  'peer-name-unresolved': [
    // A test replaces the URLs of the members with real ones, and then runs the lookup of this name.
    changeMember(withUnresolved({ names: ['localhost'], isConclusive: true }), 'c', {
      peerUrls: ['https://localhost:2380'],
    }),
  ],
};
