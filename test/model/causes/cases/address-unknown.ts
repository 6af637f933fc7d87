import { type MemberPlan, startTimeMs } from '../../../../lab/samples/samples.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { makePeersPage, simulateSamples } from '../views.ts';

/** Simulates a cluster in which only `a` is reachable, although it is connected to both peers. */
export function simulateOneReachable(plan: MemberPlan = {}): ClusterSample[] {
  const unknown: MemberPlan = { ...plan, status: false, page: false, error: 'address' };
  return simulateSamples(20, (at) => ({
    a: {
      ...plan,
      linearizable: { at: startTimeMs + at * 1000, seconds: 0.002 },
      page: makePeersPage(at, { b: 1, c: 1 }),
    },
    b: unknown,
    c: unknown,
  }));
}

export const onLocalhost: MemberPlan = { clientUrls: ['https://localhost:2379'] };

const behindOneAddress = simulateSamples(20, () => ({})).map((sample) => ({
  ...sample,
  members: sample.members.map((member) => ({ ...member, endpoint: 'https://etcd:2379' })),
}));

export const addressUnknown: readonly (readonly ClusterSample[])[] = [
  simulateOneReachable(onLocalhost),
  simulateOneReachable(),
  behindOneAddress,
];
