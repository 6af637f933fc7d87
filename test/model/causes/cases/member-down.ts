import { type MemberPlan, makePage, type Page, toMemberId } from '../../../../lab/samples/samples.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { simulateSamples } from '../views.ts';

export const refusingMember: MemberPlan = { status: false, page: false };

/** Plans a member that has lost its connection to the peer `name` `times` times, and is disconnected now. */
export function withLostPeer(seconds: number, name: string, times: number, overrides: Page = {}): MemberPlan {
  const labels = `{Local="x",Remote="${toMemberId(name)}"}`;
  const lost = { [`etcd_network_active_peers${labels}`]: 0, [`etcd_network_disconnected_peers_total${labels}`]: times };
  return { page: makePage(seconds, { ...lost, ...overrides }) };
}

/** Builds a host with `bytes` free on a 100 GB disk. */
export const withFreeDisk = (bytes: number) => ({ upSeconds: 5000, diskBytes: 1e11, diskUsedBytes: 1e11 - bytes });

const simulateExit = (plan: (seconds: number) => MemberPlan) =>
  simulateSamples(40, (at) => ({ c: at < 10 ? plan(at) : 'down' }));

/** A learner in a crash loop, and members that exit because they run out of disk space, file descriptors or memory. */
export const memberExits: readonly (readonly ClusterSample[])[] = [
  simulateSamples(10, (at) => ({ a: withLostPeer(at, 'd', 1 + at / 2), d: { ...refusingMember, learner: true } })),
  simulateSamples(10, () => ({ c: { ...refusingMember, host: withFreeDisk(0) } })),
  simulateExit((at) => ({ page: makePage(at, { process_open_fds: 174, process_max_fds: 200 }) })),
  simulateExit((at) => ({ page: makePage(at), host: { upSeconds: 5000, memoryBytes: 100, memoryUsedBytes: 98 } })),
];
