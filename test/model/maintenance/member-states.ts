import {
  type MemberPlan,
  makePage,
  makeSample,
  type Page,
  startTimeMs,
  toMemberId,
  withRead,
} from '../../../lab/samples/samples.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import type { MonitorOptions } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { makeSlowPage, makeView } from '../causes/views.ts';

/** The `errors` of a Status response while the member has raised an alarm. */
export const makeAlarmErrors = (name: string, type: 'NOSPACE' | 'CORRUPT'): string[] => [
  `memberID:${BigInt(`0x${toMemberId(name)}`)} alarm:${type} `,
];

const withMetrics = (metrics: Page) => (seconds: number) => ({ page: makePage(seconds, metrics) });
const unreachable = { status: false, page: false } as const;

/** What a member reports in each state, as a function of the seconds since the first sample. */
export const memberStates = {
  healthy: () => ({}),
  learner: () => ({ learner: true }),
  cordoned: (seconds) => ({ node: { cordoned: seconds > 0 } }),
  nodeNotReady: () => ({ node: { ready: false } }),
  fragmented: () => ({ status: { dbSizeBytes: 40_000_000 } }),
  sendingSnapshot: withMetrics({ etcd_network_snapshot_send_inflights_total: 1 }),
  receivingSnapshot: withMetrics({ etcd_network_snapshot_receive_inflights_total: 1 }),
  justStarted: withMetrics({ process_start_time_seconds: startTimeMs / 1000 - 10 }),
  defragmenting: withMetrics({ etcd_disk_defrag_inflight: 1 }),
  slow: (seconds) => ({ page: makeSlowPage(seconds, 0.064, 0.128) }),
  lagging: (seconds) => ({ status: { appliedIndex: BigInt(Math.floor(seconds) + 200) } }),
  farBehind: (seconds) => ({ status: { appliedIndex: BigInt(Math.floor(seconds) - 500) } }),
  stalled: () => ({ status: { raftIndex: 1000n, appliedIndex: 1000n } }),
  leaderless: () => ({ status: { leaderId: undefined, errors: ['etcdserver: no leader'] } }),
  diverged: () => ({ status: { revision: 899n } }),
  stopping: (seconds) => (seconds > 4 ? { status: false } : {}),
  poweredOff: (seconds) => (seconds > 0 ? { ...unreachable, errorCode: 'no-route' } : {}),
  oldTerm: () => ({ status: { term: 1n } }),
  down: () => unreachable,
  crashed: (seconds) => (seconds > 0 ? unreachable : {}),
  hung: (seconds) => (seconds > 0 ? { ...unreachable, error: 'timeout' } : {}),
  rebooting: (seconds) => ({ node: { cordoned: seconds > 0 }, ...(seconds > 4 && unreachable) }),
  neverStarted: () => ({ ...unreachable, name: '', clientUrls: [] }),
  noAddress: () => ({ ...unreachable, error: 'address' }),
  accessDenied: () => ({ ...unreachable, error: 'auth' }),
} satisfies Record<string, (seconds: number) => MemberPlan>;

export type MemberState = keyof typeof memberStates;

/** Members by name. `a`, `b` and `c` are healthy unless listed, and `a` is the leader. */
export type Cluster = Readonly<Record<string, MemberState | ((seconds: number) => MemberPlan)>>;

/** Spread this into a cluster to give it five members. */
export const fiveMembers: Cluster = { d: 'healthy', e: 'healthy' };

export function buildSample(seconds: number, cluster: Cluster): ClusterSample {
  const all: Cluster = { a: 'healthy', b: 'healthy', c: 'healthy', ...cluster };
  const members = Object.entries(all).map(([name, state]) => {
    const plan = typeof state === 'string' ? memberStates[state] : state;
    return [name, { page: makePage(seconds), node: {}, ...plan(seconds) }];
  });
  return withRead(makeSample({ seconds, interval: 4, members: Object.fromEntries(members) }));
}

/** Three samples are the shortest history in which every state above is detected. */
export const buildSamples = (cluster: Cluster): ClusterSample[] =>
  [0, 4, 8].map((seconds) => buildSample(seconds, cluster));

export const buildView = (cluster: Cluster, options?: Partial<MonitorOptions>): ClusterView =>
  makeView(buildSamples(cluster), options);

/** The names of the members that are safe to take down, now or after moving the leader. */
export const listDrainable = (view: ClusterView): string[] =>
  assessDrains(view).flatMap(({ answer, label }) => (answer === 'yes' || answer === 'after' ? label : []));

export const getDrainAnswers = (view: ClusterView) =>
  Object.fromEntries(assessDrains(view).map(({ label, answer }) => [label, answer]));
