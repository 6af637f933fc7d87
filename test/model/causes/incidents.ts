import type { HostStats } from '../../../src/model/sample/host-sample.ts';
import type { ClusterSample, ErrorKind } from '../../../src/model/sample/sample.ts';
import type { CauseId } from '../../../src/model/view/cause.ts';
import {
  beginning,
  hostAfter,
  idOf,
  type MemberPlan,
  pageAfter,
  type SamplePlan,
  sampleOf,
  writesOf,
} from '../samples.ts';
import { addressUnknown } from './troubles/address-unknown.ts';
import { endpointsUnlisted } from './troubles/endpoints-unlisted.ts';
import { generalIncidents } from './troubles/general-rules.ts';
import { learnerNotPromoted } from './troubles/learner-not-promoted.ts';
import { leaseLeak } from './troubles/lease-leak.ts';
import { memberEnds } from './troubles/member-down.ts';
import { memberStarting } from './troubles/member-starting.ts';
import { neverStarted } from './troubles/never-started.ts';
import { peerCertificate } from './troubles/peer-certificate.ts';
import { proxySet } from './troubles/proxy-set.ts';
import { requestsRefused } from './troubles/requests-refused.ts';
import { sameName } from './troubles/same-name.ts';
import { timeoutsDiffer } from './troubles/timeouts-differ.ts';
import { wentBack } from './troubles/went-back.ts';
import { witnessIncidents } from './troubles/witnesses.ts';
import { all, type MemberPlans, peersPage, rttPage, samplesUntil, slowPage } from './views.ts';

type Incident = readonly ClusterSample[];

const incident = (seconds: number, course: MemberPlans, plan?: (seconds: number) => Partial<SamplePlan>): Incident =>
  samplesUntil(seconds, course, plan);

const refused: MemberPlan = { status: false, page: false, error: 'tls' };
const nospace = { errors: [`memberID:${BigInt(`0x${idOf('b')}`)} alarm:NOSPACE `] };
const blind = { leaderId: undefined, errors: ['etcdserver: no leader'] };
/** What each member runs; a star is for a downgrade that is enabled. */
const running =
  (...versions: readonly string[]): MemberPlans =>
  (at) =>
    Object.fromEntries(
      versions.map((said, index): [string, MemberPlan] => {
        const downgradeTo = said.endsWith('*') ? '3.5.0' : undefined;
        return ['abc'.charAt(index), { page: pageAfter(at), status: { version: said.replace('*', ''), downgradeTo } }];
      }),
    );
/** The leader, which sends 5,000 bytes a second to each of the others, and whose log is at this entry. */
const leading = (at: number, entry: number, pending = 0): MemberPlan => ({
  page: pageAfter(at, {
    [`etcd_network_peer_sent_bytes_total{To="${idOf('b')}"}`]: at * 5000,
    [`etcd_network_peer_sent_bytes_total{To="${idOf('c')}"}`]: at * 5000,
    etcd_server_proposals_pending: pending,
  }),
  status: { raftIndex: 1000n + BigInt(entry), appliedIndex: 1000n + BigInt(entry) },
});
/** A follower at which this share of it arrives. Without new entries no fsync ends. */
const following = (at: number, entry: number, share = 1): MemberPlan => ({
  page: pageAfter(at, {
    [`etcd_network_peer_received_bytes_total{From="${idOf('a')}"}`]: at * 5000 * share,
    etcd_disk_wal_fsync_duration_seconds: { 0.002: entry, Infinity: 0 },
  }),
  status: { raftIndex: 1000n + BigInt(entry), appliedIndex: 1000n + BigInt(entry) },
});
const quota = (bytes: number) => ({ etcd_server_quota_backend_bytes: bytes });
const writing = (perSecond: (seconds: number) => number): MemberPlans => {
  const revisionAt = (at: number): number => (at <= 0 ? 900 : revisionAt(at - 2) + 2 * perSecond(at));
  return all((at) => ({
    page: pageAfter(at, { etcd_network_client_grpc_received_bytes_total: 100 * revisionAt(at) }),
    status: { revision: BigInt(revisionAt(at)) },
  }));
};
const unlisted = (endpoint: string, kind: ErrorKind): Incident => [
  {
    ...sampleOf({ seconds: 0, members: {}, endpoints: [{ endpoint, error: { kind, text: kind } }] }),
    clusterId: undefined,
  },
];

/** The same with a log that is read: one client writes config maps of Kubernetes. */
const writtenBy = (writer: string, samples: Incident): Incident =>
  samples.map((sample) => ({
    ...sample,
    writes: writesOf([{ resource: 'configmaps', namespace: 'ci', writer, puts: 1600 }]),
  }));

/** Beside them an etcd called d answers as a cluster of its own with this revision. */
const besideOneOf = (revision: bigint) => (): Partial<SamplePlan> => {
  const [endpoint, peerUrl] = ['https://d:2379', 'https://d:2380'];
  const error = { kind: 'cluster-mismatch', text: `${endpoint} belongs to another cluster (5)` } as const;
  return {
    endpoints: [{ endpoint, error, cluster: { id: '5', voters: 1, revision, name: 'd', peerUrls: [peerUrl] } }],
  };
};

/** The leader applies slowly, on a host like this. */
const lateOn = (perSecond: HostStats, now: HostStats = {}): Incident =>
  incident(80, (at) => ({
    a: { page: pageAfter(at, { etcd_server_slow_apply_total: at }), host: hostAfter(at, perSecond, now) },
  }));

/** How each cause comes about in three members, in as many ways as it has steps to print. */
export const incidents: Readonly<Record<CauseId, readonly Incident[]>> = {
  ...generalIncidents,
  ...witnessIncidents,
  'address-unknown': addressUnknown,
  'member-starting': memberStarting,
  'peer-certificate': peerCertificate,
  'restart-risk': [
    incident(4, (at) => ({
      c: {
        page: pageAfter(at),
        host: hostAfter(at, {}, { startFiles: { volatileData: { storage: 'overlay', path: '/data' } } }),
      },
    })),
  ],
  'requests-refused': requestsRefused,
  'lease-leak': leaseLeak,
  'timeouts-differ': timeoutsDiffer,
  'learner-not-promoted': learnerNotPromoted,
  'never-started': neverStarted,
  'endpoints-unlisted': endpointsUnlisted,
  'proxy-set': proxySet,
  'went-back': wentBack,
  'same-name': sameName,
  'slow-disk': [
    incident(20, (at) => ({ a: { page: slowPage(at, 0.064, 0.128) } })),
    incident(
      20,
      all((at) => ({ page: slowPage(at, 0.064, 0.128) })),
    ),
    incident(20, (at) => {
      const upTo = (index: number) => ({ raftIndex: BigInt(index), appliedIndex: BigInt(index) });
      const well = { page: pageAfter(at), status: upTo(9000 + at) };
      return { a: well, b: well, c: { page: false, status: upTo(1000 + at) } };
    }),
  ],
  'busy-host': [
    lateOn({ busySeconds: 2, etcdWaitSeconds: 4 }),
    lateOn({ etcdWaitSeconds: 4, etcdThrottles: 9 }),
    lateOn({ swappedPages: 4000, etcdMajorFaults: 200 }, { etcdSwappedBytes: 3e8 }),
    lateOn({ stolenSeconds: 1 }),
  ],
  'planned-reboot': [
    incident(40, (at) => ({
      b: { ...(at < 10 ? { page: pageAfter(at) } : { status: false }), node: { cordoned: at > 2 } },
    })),
  ],
  'nodes-cordoned': [
    incident(10, (at) => ({
      b: { page: pageAfter(at), node: { cordoned: at > 2 } },
      c: { page: pageAfter(at), node: { cordoned: at > 6 } },
    })),
  ],
  'slow-network': [
    incident(70, (at) => ({
      a: { page: rttPage(at, ['c'], 0.2048) },
      b: { page: rttPage(at, ['c'], 0.2048) },
      c: { page: rttPage(at, ['a', 'b'], 0.2048) },
    })),
  ],
  partition: [
    incident(20, (at) => (at < 6 ? {} : { c: { page: pageAfter(at), status: blind } })),
    incident(60, (at) =>
      at < 10
        ? {}
        : { a: { page: peersPage(at, { b: 1, c: 1 }) }, b: { page: peersPage(at, { a: 1, c: 1 }) }, c: 'down' },
    ),
    incident(
      40,
      all((at) => ({ page: pageAfter(at), status: at < 6 ? {} : blind })),
    ),
    incident(60, (at) => ({
      a: { page: peersPage(at, { b: 1, c: 1 }) },
      b: { page: peersPage(at, { a: 1, c: at < 10 ? 1 : 0 }) },
      c: { page: peersPage(at, { a: 1, b: at < 10 ? 1 : 0 }) },
    })),
    incident(20, (at) => ({
      a: { page: peersPage(at, { b: 1, c: 0 }) },
      b: { page: peersPage(at, { a: 1, c: 0 }) },
      c: { page: peersPage(at, { a: 1, b: 1 }) },
    })),
  ],
  'member-down': [
    ...memberEnds,
    incident(40, (at) => (at < 10 ? {} : { c: 'down' })),
    incident(70, (at) => ({
      c: {
        page: pageAfter(at, {
          process_start_time_seconds: beginning / 1000 + Math.floor(at / 20) * 20,
          process_cpu_seconds_total: at % 20,
        }),
      },
    })),
  ],
  'member-flapping': [incident(70, (at) => (at % 30 >= 10 && at % 30 < 20 ? { c: 'hung' } : {}))],
  'member-hung': [incident(30, (at) => (at < 10 ? {} : { c: 'hung' }))],
  'no-answer': [
    incident(30, (at) => (at < 10 ? {} : { a: 'hung', b: 'hung', c: 'hung' })),
    unlisted('https://localhost:2379', 'dns'),
  ],
  'quorum-lost': [
    incident(30, (at) => (at < 10 ? {} : { a: 'down', b: 'down', c: { page: pageAfter(at), status: blind } })),
  ],
  'leader-flapping': [
    incident(
      40,
      all((at) => ({
        page: pageAfter(at, { etcd_server_heartbeat_send_failures_total: 0 }),
        status: { leaderId: idOf('abc'.charAt(Math.floor(at / 6) % 3)), term: BigInt(2 + Math.floor(at / 6)) },
      })),
    ),
  ],
  'quota-exhausted': [
    incident(
      4,
      all((at) => ({ page: pageAfter(at, quota(19e6)), status: nospace })),
    ),
    incident(
      4,
      all((at) => ({ page: pageAfter(at), status: nospace })),
    ),
  ],
  'data-differs': [
    incident(
      4,
      all((at) => ({ page: pageAfter(at), status: { errors: ['alarm:CORRUPT '] } })),
    ),
  ],
  'quota-soon': [
    incident(
      4,
      all((at) => ({ page: pageAfter(at, quota(22e6)) })),
    ),
    incident(
      4,
      all((at) => ({ page: pageAfter(at, quota(19e6)) })),
    ),
  ],
  fragmentation: [
    incident(
      4,
      all((at) => ({ page: pageAfter(at), status: { dbSizeBytes: 900e6, dbInUseBytes: 200e6 } })),
    ),
  ],
  'no-compaction': [
    incident(
      10,
      all((at) => ({
        page: pageAfter(at, { etcd_debugging_mvcc_compact_revision: -1 }),
        status: { revision: BigInt(100_000 + at * 10) },
      })),
    ),
  ],
  'runaway-writer': [
    incident(
      60,
      writing((at) => (at <= 40 ? 20 : 800)),
    ),
    writtenBy(
      'label-sync',
      incident(
        60,
        writing((at) => (at <= 40 ? 20 : 800)),
      ),
    ),
  ],
  overload: [
    incident(20, (at) => ({
      b: {
        page: pageAfter(at, {
          etcd_server_slow_apply_total: at * 2,
          etcd_network_client_grpc_sent_bytes_total: at * 4e7,
        }),
      },
    })),
    incident(20, (at) => ({
      a: { page: pageAfter(at, { etcd_server_slow_apply_total: at * 2, process_cpu_seconds_total: at * 1.9 }) },
    })),
  ],
  'entries-not-stored': [
    incident(30, (at) => ({ a: leading(at, at), b: following(at, at), c: following(at, 0, 0.05) })),
    incident(30, (at) => ({ a: leading(at, at), b: following(at, at), c: following(at, 0) })),
    incident(30, (at) => ({ a: leading(at, at), b: following(at, at), c: { ...following(at, 0), page: false } })),
    incident(30, (at) => ({ a: leading(at, 0, 1), b: following(at, 0, 0.05), c: following(at, 0, 0.05) })),
  ],
  'learner-stalled': [
    incident(40, (at) => {
      const status = { raftIndex: BigInt(1000 + at * 50), appliedIndex: BigInt(1000 + at * 50) };
      const member = { page: pageAfter(at), status };
      const d = { learner: true, page: pageAfter(at), status: { raftIndex: 900n, appliedIndex: 900n } };
      return { a: member, b: member, c: member, d };
    }),
  ],
  'clock-drift': [
    incident(2, (at) => {
      const clock = (offsetSeconds: number) => ({ page: pageAfter(at), clock: { offsetSeconds, errorSeconds: 0.5 } });
      return { a: clock(0), b: clock(0), c: clock(5) };
    }),
  ],
  certificate: [
    incident(2, () => ({ c: { ...refused, errorCode: 'server-cert-expired' } })),
    incident(2, () => ({ a: refused, b: refused, c: refused })),
  ],
  'upgrade-in-progress': [incident(10, running('3.5.30', '3.6.14', '3.5.30'))],
  'downgrade-in-progress': [incident(10, running('3.6.14*', '3.6.14*', '3.6.14*'))],
  'cluster-mismatch': [
    incident(
      4,
      () => ({}),
      () => ({ endpoints: [{ endpoint: 'http://x:2379', error: { kind: 'cluster-mismatch', text: 'of another' } }] }),
    ),
    // Empty, and in no list; added to this one; in the place of a member; and one that may be the cluster that is meant.
    incident(4, () => ({}), besideOneOf(1n)),
    incident(
      4,
      () => ({ d: { name: '', clientUrls: [], status: false, page: false, learner: true } }),
      besideOneOf(1n),
    ),
    incident(
      4,
      () => ({ d: { learner: true, status: false, page: false, error: 'cluster-mismatch' } }),
      besideOneOf(1n),
    ),
    incident(4, () => ({}), besideOneOf(90_000n)),
  ],
  restart: [
    incident(30, (at) => ({
      c: {
        page: pageAfter(
          at,
          at < 20 ? {} : { process_start_time_seconds: beginning / 1000 + 20, process_cpu_seconds_total: at - 20 },
        ),
      },
    })),
  ],
  'write-burst': [
    incident(
      60,
      writing((at) => (at <= 40 ? 2 : 60)),
    ),
  ],
  'read-burst': [
    incident(
      60,
      all((at) => ({
        page: pageAfter(at, {
          etcd_network_client_grpc_sent_bytes_total: at <= 40 ? at * 1e4 : 4e5 + (at - 40) * 2e6,
        }),
      })),
    ),
  ],
  'clients-gone': [
    incident(
      90,
      writing((at) => (at <= 50 ? 20 : 0)),
    ),
  ],
};
