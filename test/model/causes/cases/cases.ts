import {
  type MemberPlan,
  makeHostSample,
  makePage,
  makeSample,
  makeWrites,
  type SamplePlan,
  startTimeMs,
  toMemberId,
} from '../../../../lab/samples/samples.ts';
import type { HostStats } from '../../../../src/model/sample/host-sample.ts';
import type { ClusterSample, ErrorKind } from '../../../../src/model/sample/sample.ts';
import type { CauseId } from '../../../../src/model/view/cause.ts';
import { type MemberPlans, makePeersPage, makeRttPage, makeSlowPage, planAll, simulateSamples } from '../views.ts';
import { addressUnknown } from './address-unknown.ts';
import { counterCases } from './counters.ts';
import { endpointsUnlisted } from './endpoints-unlisted.ts';
import { learnerNotPromoted } from './learner-not-promoted.ts';
import { leaseLeak } from './lease-leak.ts';
import { memberExits } from './member-down.ts';
import { memberStarting } from './member-starting.ts';
import { neverStarted } from './never-started.ts';
import { peerCertificate } from './peer-certificate.ts';
import { proxySet } from './proxy-set.ts';
import { requestsRefused } from './requests-refused.ts';
import { rollbacks } from './rollbacks.ts';
import { sameName } from './same-name.ts';
import { timeoutsDiffer } from './timeouts-differ.ts';
import { witnessCases } from './witnesses.ts';

type Case = readonly ClusterSample[];

const tlsFailure: MemberPlan = { status: false, page: false, error: 'tls' };
const nospace = { errors: [`memberID:${BigInt(`0x${toMemberId('b')}`)} alarm:NOSPACE `] };
const leaderless = { leaderId: undefined, errors: ['etcdserver: no leader'] };
/** Gives each member an etcd version. A trailing `*` means that a downgrade is enabled. */
const withVersions =
  (...versions: readonly string[]): MemberPlans =>
  (at) =>
    Object.fromEntries(
      versions.map((version, index): [string, MemberPlan] => {
        const downgradeTo = version.endsWith('*') ? '3.5.0' : undefined;
        return [
          'abc'.charAt(index),
          { page: makePage(at), status: { version: version.replace('*', ''), downgradeTo } },
        ];
      }),
    );
/** Plans a leader that has appended `entry` entries, and sends 5,000 bytes per second to each follower. */
export const planLeader = (at: number, entry: number, pending = 0): MemberPlan => ({
  page: makePage(at, {
    [`etcd_network_peer_sent_bytes_total{To="${toMemberId('b')}"}`]: at * 5000,
    [`etcd_network_peer_sent_bytes_total{To="${toMemberId('c')}"}`]: at * 5000,
    etcd_server_proposals_pending: pending,
  }),
  status: { raftIndex: 1000n + BigInt(entry), appliedIndex: 1000n + BigInt(entry) },
});
/** Plans a follower that receives `share` of the leader's traffic. It completes one fsync for each new entry. */
export const planFollower = (at: number, entry: number, share = 1): MemberPlan => ({
  page: makePage(at, {
    [`etcd_network_peer_received_bytes_total{From="${toMemberId('a')}"}`]: at * 5000 * share,
    etcd_disk_wal_fsync_duration_seconds: { 0.002: entry, Infinity: 0 },
  }),
  status: { raftIndex: 1000n + BigInt(entry), appliedIndex: 1000n + BigInt(entry) },
});
const makeQuotaPage = (bytes: number) => ({ etcd_server_quota_backend_bytes: bytes });
const withWriteRate = (perSecond: (seconds: number) => number): MemberPlans => {
  const revisionAt = (at: number): number => (at <= 0 ? 900 : revisionAt(at - 2) + 2 * perSecond(at));
  return planAll((at) => ({
    page: makePage(at, { etcd_network_client_grpc_received_bytes_total: 100 * revisionAt(at) }),
    status: { revision: BigInt(revisionAt(at)) },
  }));
};
const makeFailedEndpoint = (endpoint: string, kind: ErrorKind): Case => [
  {
    ...makeSample({ seconds: 0, members: {}, endpoints: [{ endpoint, error: { kind, text: kind } }] }),
    clusterId: undefined,
  },
];

/** Adds WAL statistics in which one client writes Kubernetes ConfigMaps. */
const withWriter = (writer: string, samples: Case): Case =>
  samples.map((sample) => ({
    ...sample,
    writes: makeWrites([{ resource: 'configmaps', namespace: 'ci', writer, puts: 1600 }]),
  }));

/** Adds the endpoint d, which belongs to a separate one-member cluster at this revision. */
const withOtherCluster = (revision: bigint) => (): Partial<SamplePlan> => {
  const [endpoint, peerUrl] = ['https://d:2379', 'https://d:2380'];
  const error = { kind: 'cluster-mismatch', text: `${endpoint} belongs to another cluster (5)` } as const;
  return {
    endpoints: [{ endpoint, error, cluster: { id: '5', voters: 1, revision, name: 'd', peerUrls: [peerUrl] } }],
  };
};

/** Simulates slow applies on the leader, with these host statistics. */
const makeSlowApplies = (perSecond: HostStats, gauges: HostStats = {}): Case =>
  simulateSamples(80, (at) => ({
    a: { page: makePage(at, { etcd_server_slow_apply_total: at }), host: makeHostSample(at, perSecond, gauges) },
  }));

/** Sample sequences that produce each cause, with one sequence for each variant of its advice. */
export const causeCases: Readonly<Record<CauseId, readonly Case[]>> = {
  ...counterCases,
  ...witnessCases,
  'address-unknown': addressUnknown,
  'address-taken': [
    simulateSamples(20, (at) => (at < 6 ? {} : { c: { status: false, page: false } })).map((sample) => ({
      ...sample,
      members: sample.members.map((member) => (member.status ? member : { ...member, responderId: toMemberId('b') })),
    })),
  ],
  'member-starting': memberStarting,
  'peer-certificate': peerCertificate,
  'restart-risk': [
    simulateSamples(4, (at) => ({
      c: {
        page: makePage(at),
        host: makeHostSample(at, {}, { startFiles: { volatileFiles: [{ storage: 'overlay', path: '/data' }] } }),
      },
    })),
  ],
  'local-node': [
    simulateSamples(
      4,
      planAll((at) => ({ page: makePage(at) })),
    ).map((sample) => ({
      ...sample,
      localNode: {
        memberId: toMemberId('c'),
        apiServer: { endpoint: 'https://127.0.0.1:2379', error: { kind: 'refused', text: 'connection refused' } },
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
  'went-back': rollbacks,
  'same-name': sameName,
  'slow-disk': [
    simulateSamples(20, (at) => ({ a: { page: makeSlowPage(at, 0.064, 0.128) } })),
    simulateSamples(
      20,
      planAll((at) => ({ page: makeSlowPage(at, 0.128, 0.128) })),
    ),
    simulateSamples(20, (at) => {
      const makeStatus = (index: number) => ({ raftIndex: BigInt(index), appliedIndex: BigInt(index) });
      const healthy = { page: makePage(at), status: makeStatus(9000 + 5000 * at) };
      return { a: healthy, b: healthy, c: { page: false, status: makeStatus(1000 + 5000 * at) } };
    }),
  ],
  'busy-host': [
    makeSlowApplies({ busySeconds: 2, etcdWaitSeconds: 4 }),
    makeSlowApplies({ etcdWaitSeconds: 4, etcdThrottles: 9 }),
    makeSlowApplies({ swappedPages: 4000, etcdMajorFaults: 200 }, { etcdSwappedBytes: 3e8 }),
    makeSlowApplies({ stolenSeconds: 1 }),
  ],
  'planned-reboot': [
    simulateSamples(40, (at) => ({
      b: { ...(at < 10 ? { page: makePage(at) } : { status: false }), node: { cordoned: at > 2 } },
    })),
  ],
  'nodes-cordoned': [
    simulateSamples(10, (at) => ({
      b: { page: makePage(at), node: { cordoned: at > 2 } },
      c: { page: makePage(at), node: { cordoned: at > 6 } },
    })),
  ],
  'slow-network': [
    simulateSamples(70, (at) => ({
      a: { page: makeRttPage(at, ['c'], 0.2048) },
      b: { page: makeRttPage(at, ['c'], 0.2048) },
      c: { page: makeRttPage(at, ['a', 'b'], 0.2048) },
    })),
  ],
  partition: [
    simulateSamples(20, (at) => (at < 6 ? {} : { c: { page: makePage(at), status: leaderless } })),
    simulateSamples(60, (at) =>
      at < 10
        ? {}
        : { a: { page: makePeersPage(at, { b: 1, c: 1 }) }, b: { page: makePeersPage(at, { a: 1, c: 1 }) }, c: 'down' },
    ),
    simulateSamples(
      40,
      planAll((at) => ({ page: makePage(at), status: at < 6 ? {} : leaderless })),
    ),
    simulateSamples(60, (at) => ({
      a: { page: makePeersPage(at, { b: 1, c: 1 }) },
      b: { page: makePeersPage(at, { a: 1, c: at < 10 ? 1 : 0 }) },
      c: { page: makePeersPage(at, { a: 1, b: at < 10 ? 1 : 0 }) },
    })),
    simulateSamples(20, (at) => ({
      a: { page: makePeersPage(at, { b: 1, c: 0 }) },
      b: { page: makePeersPage(at, { a: 1, c: 0 }) },
      c: { page: makePeersPage(at, { a: 1, b: 1 }) },
    })),
  ],
  'member-down': [
    ...memberExits,
    simulateSamples(40, (at) => (at < 10 ? {} : { c: 'down' })),
    simulateSamples(70, (at) => ({
      c: {
        page: makePage(at, {
          process_start_time_seconds: startTimeMs / 1000 + Math.floor(at / 20) * 20,
          process_cpu_seconds_total: at % 20,
        }),
      },
    })),
  ],
  'member-flapping': [simulateSamples(66, (at) => (at % 30 >= 10 && at % 30 < 20 ? { c: 'hung' } : {}))],
  'member-hung': [simulateSamples(30, (at) => (at < 10 ? {} : { c: 'hung' }))],
  'no-answer': [
    simulateSamples(30, (at) => (at < 10 ? {} : { a: 'hung', b: 'hung', c: 'hung' })),
    makeFailedEndpoint('https://localhost:2379', 'dns'),
  ],
  'quorum-lost': [
    simulateSamples(30, (at) =>
      at < 10 ? {} : { a: 'down', b: 'down', c: { page: makePage(at), status: leaderless } },
    ),
  ],
  'leader-flapping': [
    simulateSamples(
      40,
      planAll((at) => ({
        page: makePage(at, { etcd_server_heartbeat_send_failures_total: 0 }),
        status: { leaderId: toMemberId('abc'.charAt(Math.floor(at / 6) % 3)), term: BigInt(2 + Math.floor(at / 6)) },
      })),
    ),
  ],
  'quota-exhausted': [
    simulateSamples(
      4,
      planAll((at) => ({ page: makePage(at, makeQuotaPage(19e6)), status: nospace })),
    ),
    simulateSamples(
      4,
      planAll((at) => ({ page: makePage(at), status: nospace })),
    ),
  ],
  'data-differs': [
    simulateSamples(
      4,
      planAll((at) => ({ page: makePage(at), status: { errors: ['alarm:CORRUPT '] } })),
    ),
  ],
  'quota-soon': [
    simulateSamples(
      4,
      planAll((at) => ({ page: makePage(at, makeQuotaPage(22e6)) })),
    ),
    simulateSamples(
      4,
      planAll((at) => ({ page: makePage(at, makeQuotaPage(19e6)) })),
    ),
  ],
  fragmentation: [
    simulateSamples(
      4,
      planAll((at) => ({ page: makePage(at), status: { dbSizeBytes: 900e6, dbInUseBytes: 200e6 } })),
    ),
  ],
  'no-compaction': [
    simulateSamples(
      10,
      planAll((at) => ({
        page: makePage(at, { etcd_debugging_mvcc_compact_revision: -1 }),
        status: { revision: BigInt(100_000 + at * 10) },
      })),
    ),
  ],
  'runaway-writer': [
    simulateSamples(
      60,
      withWriteRate((at) => (at <= 40 ? 20 : 800)),
    ),
    withWriter(
      'label-sync',
      simulateSamples(
        60,
        withWriteRate((at) => (at <= 40 ? 20 : 800)),
      ),
    ),
  ],
  overload: [
    simulateSamples(20, (at) => ({
      b: {
        page: makePage(at, {
          etcd_server_slow_apply_total: at * 2,
          etcd_network_client_grpc_sent_bytes_total: at * 4e7,
        }),
      },
    })),
    simulateSamples(20, (at) => ({
      a: { page: makePage(at, { etcd_server_slow_apply_total: at * 2, process_cpu_seconds_total: at * 1.9 }) },
    })),
  ],
  'entries-not-stored': [
    simulateSamples(30, (at) => ({ a: planLeader(at, at), b: planFollower(at, at), c: planFollower(at, 0, 0.05) })),
    simulateSamples(30, (at) => ({ a: planLeader(at, at), b: planFollower(at, at), c: planFollower(at, 0) })),
    simulateSamples(30, (at) => ({
      a: planLeader(at, at),
      b: planFollower(at, at),
      c: { ...planFollower(at, 0), page: false },
    })),
    simulateSamples(30, (at) => ({
      a: planLeader(at, 0, 1),
      b: planFollower(at, 0, 0.05),
      c: planFollower(at, 0, 0.05),
    })),
  ],
  'not-serving': [
    simulateSamples(10, () => ({ c: { status: { appliedIndex: 1000n } } })),
    simulateSamples(40, () => ({ a: { status: { appliedIndex: 1000n } } })),
    simulateSamples(10, (at) => ({ c: { page: false, linearizable: { at: startTimeMs + at * 1000, seconds: 0.9 } } })),
  ],
  'learner-stalled': [
    simulateSamples(40, (at) => {
      const status = { raftIndex: BigInt(1000 + at * 50), appliedIndex: BigInt(1000 + at * 50) };
      const member = { page: makePage(at), status };
      const d = { learner: true, page: makePage(at), status: { raftIndex: 900n, appliedIndex: 900n } };
      return { a: member, b: member, c: member, d };
    }),
  ],
  'clock-drift': [
    simulateSamples(2, (at) => {
      const withClockOffset = (offsetSeconds: number) => ({
        page: makePage(at),
        clock: { offsetSeconds, errorSeconds: 0.5 },
      });
      return { a: withClockOffset(0), b: withClockOffset(0), c: withClockOffset(5) };
    }),
  ],
  certificate: [
    simulateSamples(2, () => ({ c: { ...tlsFailure, errorCode: 'server-cert-expired' } })),
    simulateSamples(2, () => ({ a: tlsFailure, b: tlsFailure, c: tlsFailure })),
  ],
  'upgrade-in-progress': [simulateSamples(10, withVersions('3.5.30', '3.6.14', '3.5.30'))],
  'downgrade-in-progress': [simulateSamples(10, withVersions('3.6.14*', '3.6.14*', '3.6.14*'))],
  'cluster-mismatch': [
    simulateSamples(
      4,
      () => ({}),
      () => ({ endpoints: [{ endpoint: 'http://x:2379', error: { kind: 'cluster-mismatch', text: 'of another' } }] }),
    ),
    // The other cluster is: empty and not in the member list; empty and added as a member; empty and at a member's
    // address; full of data, so it could be the intended cluster.
    simulateSamples(4, () => ({}), withOtherCluster(1n)),
    simulateSamples(
      4,
      () => ({ d: { name: '', clientUrls: [], status: false, page: false, learner: true } }),
      withOtherCluster(1n),
    ),
    simulateSamples(
      4,
      () => ({ d: { learner: true, status: false, page: false, error: 'cluster-mismatch' } }),
      withOtherCluster(1n),
    ),
    simulateSamples(4, () => ({}), withOtherCluster(90_000n)),
  ],
  restart: [
    simulateSamples(30, (at) => ({
      c: {
        page: makePage(
          at,
          at < 20 ? {} : { process_start_time_seconds: startTimeMs / 1000 + 20, process_cpu_seconds_total: at - 20 },
        ),
      },
    })),
  ],
  'write-burst': [
    simulateSamples(
      60,
      withWriteRate((at) => (at <= 40 ? 2 : 60)),
    ),
  ],
  'read-burst': [
    simulateSamples(
      60,
      planAll((at) => ({
        page: makePage(at, {
          etcd_network_client_grpc_sent_bytes_total: at <= 40 ? at * 1e4 : 4e5 + (at - 40) * 2e6,
        }),
      })),
    ),
  ],
  'clients-gone': [
    simulateSamples(
      90,
      withWriteRate((at) => (at <= 50 ? 20 : 0)),
    ),
  ],
};
