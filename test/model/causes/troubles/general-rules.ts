import { idOf, type MemberPlan, type Page, pageAfter } from '../../samples.ts';
import { type MemberPlans, peersPage, samplesUntil } from '../views.ts';

/** Plans healthy members, and adds these metrics to the page of the named one. */
export const withPage =
  (name: string, page: (at: number) => Page, plan: MemberPlan = {}): MemberPlans =>
  (at) => ({ [name]: { page: pageAfter(at, page(at)), ...plan } });

export const stalledFsyncs = (at: number, count: number): Page => ({
  etcd_disk_wal_fsync_duration_seconds: { 0.002: 100 * at, 2.048: 0, 4.096: 0, 8.192: count, Infinity: 0 },
});

export const calls = (method: string, code = 'OK') =>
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

export const failedSnapshots =
  (count: (at: number) => number, state: 'hung' | 'down'): MemberPlans =>
  (at) => ({
    a: { page: pageAfter(at, { [`etcd_network_snapshot_send_failures{To="${idOf('c')}"}`]: count(at) }) },
    c: state,
  });

const connected = samplesUntil(20, (at) => ({
  a: { page: peersPage(at, { c: 1 }) },
  b: { page: peersPage(at, { c: 1 }) },
  c: 'hung',
}));
const peerPort = { at: 0, url: 'https://c:2380', state: 'answers', clientState: 'silent' } as const;

export const generalIncidents = {
  defragmentation: [samplesUntil(20, defragmenting), samplesUntil(310, defragmenting)],
  'snapshot-failing': [
    samplesUntil(
      20,
      failedSnapshots((at) => at, 'hung'),
    ),
  ],
  'not-catching-up': [
    connected.map((sample) => ({
      ...sample,
      members: sample.members.map((member) => (member.status ? member : { ...member, peerPort })),
    })),
  ],
  'quota-differs': [
    samplesUntil(
      4,
      withPage('b', () => ({ etcd_server_quota_backend_bytes: 2 ** 28 })),
    ),
  ],
  'expensive-calls': [
    samplesUntil(
      20,
      withPage('b', (at) => ({ process_cpu_seconds_total: at, [calls('Authenticate')]: 12 * at })),
    ),
  ],
  'resource-leak': [
    samplesUntil(
      40,
      withPage('b', (at) => ({ etcd_debugging_mvcc_watcher_total: 50 * at })),
    ),
  ],
  'recent-stall': [
    samplesUntil(
      90,
      withPage('b', (at) => stalledFsyncs(at, at < 10 ? 0 : 1)),
    ),
  ],
  'earlier-stall': [
    samplesUntil(
      4,
      withPage('b', (at) => stalledFsyncs(at, 2)),
    ),
  ],
};
