import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { idOf, type MemberPlan, type Page, pageAfter } from '../../samples.ts';
import { samplesUntil } from '../views.ts';

export const refusing: MemberPlan = { status: false, page: false };

/** A member that has lost another so often, and is not connected to it. */
export function havingLost(seconds: number, name: string, times: number, over: Page = {}): MemberPlan {
  const labels = `{Local="x",Remote="${idOf(name)}"}`;
  const lost = { [`etcd_network_active_peers${labels}`]: 0, [`etcd_network_disconnected_peers_total${labels}`]: times };
  return { page: pageAfter(seconds, { ...lost, ...over }) };
}

/** A host with a disk of 100 GB. */
export const withFree = (bytes: number) => ({ upSeconds: 5000, diskBytes: 1e11, diskUsedBytes: 1e11 - bytes });

const endingAfter = (plan: (seconds: number) => MemberPlan) =>
  samplesUntil(40, (at) => ({ c: at < 10 ? plan(at) : 'down' }));

/** A learner that ends at each start, and members that end without room, file descriptors or memory. */
export const memberEnds: readonly (readonly ClusterSample[])[] = [
  samplesUntil(10, (at) => ({ a: havingLost(at, 'd', 1 + at / 2), d: { ...refusing, learner: true } })),
  samplesUntil(10, () => ({ c: { ...refusing, host: withFree(0) } })),
  endingAfter((at) => ({ page: pageAfter(at, { process_open_fds: 174, process_max_fds: 200 }) })),
  endingAfter((at) => ({ page: pageAfter(at), host: { upSeconds: 5000, memoryBytes: 100, memoryUsedBytes: 98 } })),
];
