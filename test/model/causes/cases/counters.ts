import { type MemberPlan, makePage, type Page, toMemberId } from '../../../../lab/samples/samples.ts';
import { type MemberPlans, makePeersPage, simulateSamples } from '../views.ts';

/** Plans healthy members, and adds these metrics to the page of the named one. */
export const withPage =
  (name: string, page: (at: number) => Page, plan: MemberPlan = {}): MemberPlans =>
  (at) => ({ [name]: { page: makePage(at, page(at)), ...plan } });

export const makeStalledFsyncs = (at: number, count: number): Page => ({
  etcd_disk_wal_fsync_duration_seconds: { 0.002: 100 * at, 2.048: 0, 4.096: 0, 8.192: count, Infinity: 0 },
});

export const toGrpcSeries = (method: string, code = 'OK') =>
  `grpc_server_handled_total{grpc_code="${code}",grpc_method="${method}"}`;

export const defragmenting = withPage(
  'a',
  () => ({
    etcd_disk_defrag_inflight: 1,
    etcd_server_proposals_pending: 3,
    etcd_server_proposals_committed_total: 1000,
  }),
  { status: false, error: 'timeout' },
);

export const withFailedSnapshots =
  (count: (at: number) => number, state: 'hung' | 'down'): MemberPlans =>
  (at) => ({
    a: { page: makePage(at, { [`etcd_network_snapshot_send_failures{To="${toMemberId('c')}"}`]: count(at) }) },
    c: state,
  });

const connected = simulateSamples(20, (at) => ({
  a: { page: makePeersPage(at, { c: 1 }) },
  b: { page: makePeersPage(at, { c: 1 }) },
  c: at === 0 ? 'down' : 'hung',
}));
const peerPort = { at: 0, url: 'https://c:2380', state: 'answers', clientState: 'silent' } as const;

export const counterCases = {
  defragmentation: [simulateSamples(20, defragmenting), simulateSamples(310, defragmenting)],
  'snapshot-failing': [
    simulateSamples(
      20,
      withFailedSnapshots((at) => at, 'hung'),
    ),
  ],
  'not-catching-up': [
    connected.map((sample) => ({
      ...sample,
      members: sample.members.map((member) => (member.status ? member : { ...member, peerPort })),
    })),
  ],
  'quota-differs': [
    simulateSamples(
      4,
      withPage('b', () => ({ etcd_server_quota_backend_bytes: 2 ** 28 })),
    ),
  ],
  'expensive-calls': [
    simulateSamples(
      20,
      withPage('b', (at) => ({ process_cpu_seconds_total: at, [toGrpcSeries('Authenticate')]: 12 * at })),
    ),
  ],
  'resource-leak': [
    simulateSamples(
      40,
      withPage('b', (at) => ({ etcd_debugging_mvcc_watcher_total: 50 * at })),
    ),
  ],
  'recent-stall': [
    simulateSamples(
      90,
      withPage('b', (at) => makeStalledFsyncs(at, at < 10 ? 0 : 1)),
    ),
  ],
  'earlier-stall': [
    simulateSamples(
      4,
      withPage('b', (at) => makeStalledFsyncs(at, 2)),
    ),
  ],
};
