import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { idOf, type MemberPlan, type Page, pageAfter } from '../../samples.ts';
import { samplesUntil } from '../views.ts';

export const refusing: MemberPlan = { status: false, page: false };

/** Plans a member that has lost its connection to the peer `name` `times` times, and is disconnected now. */
export function havingLost(seconds: number, name: string, times: number, overrides: Page = {}): MemberPlan {
  const labels = `{Local="x",Remote="${idOf(name)}"}`;
  const lost = { [`etcd_network_active_peers${labels}`]: 0, [`etcd_network_disconnected_peers_total${labels}`]: times };
  return { page: pageAfter(seconds, { ...lost, ...overrides }) };
}

/** Builds a host with `bytes` free on a 100 GB disk. */
export const withFree = (bytes: number) => ({ upSeconds: 5000, diskBytes: 1e11, diskUsedBytes: 1e11 - bytes });

const simulateExit = (plan: (seconds: number) => MemberPlan) =>
  samplesUntil(40, (at) => ({ c: at < 10 ? plan(at) : 'down' }));

/** A learner in a crash loop, and members that exit because they run out of disk space, file descriptors or memory. */
export const memberEnds: readonly (readonly ClusterSample[])[] = [
  samplesUntil(10, (at) => ({ a: havingLost(at, 'd', 1 + at / 2), d: { ...refusing, learner: true } })),
  samplesUntil(10, () => ({ c: { ...refusing, host: withFree(0) } })),
  simulateExit((at) => ({ page: pageAfter(at, { process_open_fds: 174, process_max_fds: 200 }) })),
  simulateExit((at) => ({ page: pageAfter(at), host: { upSeconds: 5000, memoryBytes: 100, memoryUsedBytes: 98 } })),
];
