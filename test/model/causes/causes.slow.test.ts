import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { causeDefinitions } from '../../../src/model/causes/causes.ts';
import type { DistributionId } from '../../../src/model/commands/distributions.ts';
import { checkIds } from '../../../src/model/core/check-id.ts';
import { findSuggestedAction } from '../../../src/model/core/step.ts';
import type { StatusSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { causeIds } from '../../../src/model/view/cause.ts';
import { toStepTexts } from '../steps.ts';
import {
  listSeriousCauses,
  type MemberPlans,
  makePeersPage,
  makeRttPage,
  makeSlowPage,
  planAll,
  simulateView,
  summarizeCauses,
} from './views.ts';

const makeStatus = (over: Partial<StatusSample>): Partial<StatusSample> => over;
const nospace = makeStatus({ errors: [`memberID:${BigInt(`0x${toMemberId('b')}`)} alarm:NOSPACE `] });

describe("an incident's cause comes first, with nothing else above info", () => {
  test.each<[string, number, MemberPlans, string]>([
    ['the slow disk of a follower', 20, (at) => ({ c: { page: makeSlowPage(at, 0.064, 0.128) } }), 'slow-disk c high'],
    ['the slow disk of the leader', 20, (at) => ({ a: { page: makeSlowPage(at, 0.064, 0.128) } }), 'slow-disk a high'],
    [
      'a disk slow only for the log',
      20,
      (at) => ({ c: { page: makeSlowPage(at, 0.064, 0.004) } }),
      'slow-disk c medium',
    ],
    [
      'all disks slow at once',
      20,
      planAll((at) => ({ page: makeSlowPage(at, 0.128, 0.128) })),
      'slow-disk cluster medium',
    ],
    [
      'slow links of one member',
      70,
      (at) => ({
        a: { page: makeRttPage(at, ['c'], 0.2048) },
        b: { page: makeRttPage(at, ['c'], 0.2048) },
        c: { page: makeRttPage(at, ['a', 'b'], 0.2048) },
      }),
      'slow-network c high',
    ],
    [
      'a slow link between two members',
      70,
      (at) => ({
        a: { page: makeRttPage(at, ['c'], 0.2048) },
        b: { page: makeRttPage(at, [], 0.2048) },
        c: { page: makeRttPage(at, ['a'], 0.2048) },
      }),
      'slow-network cluster high',
    ],
    [
      'a member that responds and sees no leader',
      20,
      (at) =>
        at < 6 ? {} : { c: { page: makePage(at), status: { leaderId: undefined, errors: ['etcdserver: no leader'] } } },
      'partition c high',
    ],
    ['a crash', 40, (at) => (at < 10 ? {} : { c: 'down' }), 'member-down c medium'],
    [
      'a crash that its peers notice',
      40,
      (at) =>
        at < 10
          ? {}
          : {
              a: { page: makePeersPage(at, { b: 1, c: 0 }) },
              b: { page: makePeersPage(at, { a: 1, c: 0 }) },
              c: 'down',
            },
      'member-down c high',
    ],
    ['a member never seen alive', 4, () => ({ c: 'down' }), 'member-down c medium'],
    ['a hang', 30, (at) => (at < 10 ? {} : { c: 'hung' }), 'member-hung c medium'],
    [
      'a hang while its peers stay connected',
      30,
      (at) =>
        at < 10
          ? {}
          : {
              a: { page: makePeersPage(at, { b: 1, c: 1 }) },
              b: { page: makePeersPage(at, { a: 1, c: 1 }) },
              c: 'hung',
            },
      'member-hung c high',
    ],
    [
      'a client port that only we cannot reach',
      60,
      (at) =>
        at < 10
          ? {}
          : {
              a: { page: makePeersPage(at, { b: 1, c: 1 }) },
              b: { page: makePeersPage(at, { a: 1, c: 1 }) },
              c: 'down',
            },
      'partition c medium',
    ],
    [
      'quorum',
      30,
      (at) =>
        at < 10
          ? {}
          : {
              a: 'down',
              b: 'down',
              c: {
                page: makePage(at, { etcd_server_has_leader: 0 }),
                status: { leaderId: undefined, errors: ['etcdserver: no leader'] },
              },
            },
      'quorum-lost cluster high',
    ],
    [
      'silence of all, each host refusing',
      30,
      (at) => (at < 10 ? {} : { a: 'down', b: 'down', c: 'down' }),
      'no-answer cluster medium',
    ],
    [
      'silence of all, nothing refusing',
      30,
      (at) => (at < 10 ? {} : { a: 'hung', b: 'hung', c: 'hung' }),
      'no-answer cluster low',
    ],
    ['silence of all from the start', 2, () => ({ a: 'down', b: 'hung', c: 'down' }), 'no-answer cluster low'],
    [
      'voters that answer and elect nobody',
      40,
      planAll((at) => ({
        page: makePage(at),
        status: at < 6 ? {} : { leaderId: undefined, errors: ['etcdserver: no leader'] },
      })),
      'partition cluster medium',
    ],
    [
      'a leader that changes and changes',
      40,
      planAll((at) => ({
        page: makePage(at),
        status: { leaderId: toMemberId('abc'.charAt(Math.floor(at / 6) % 3)), term: BigInt(2 + Math.floor(at / 6)) },
      })),
      'leader-flapping cluster medium',
    ],
    [
      'NOSPACE',
      4,
      planAll((at) => ({ page: makePage(at, { etcd_server_quota_backend_bytes: 19e6 }), status: nospace })),
      'quota-exhausted cluster high',
    ],
    [
      'a quota nearly used',
      4,
      planAll((at) => ({ page: makePage(at, { etcd_server_quota_backend_bytes: 22e6 }) })),
      'quota-soon cluster high',
    ],
    [
      'fragmentation',
      4,
      planAll((at) => ({ page: makePage(at), status: { dbSizeBytes: 900e6, dbInUseBytes: 200e6 } })),
      'fragmentation cluster high',
    ],
    [
      'a client that writes furiously, seen without metrics too',
      60,
      planAll((at) => ({
        page: false,
        status: { revision: BigInt(900 + (at < 40 ? at * 20 : 800 + (at - 40) * 800)) },
      })),
      'runaway-writer cluster medium',
    ],
    [
      'large reads',
      20,
      (at) => ({
        b: {
          page: makePage(at, {
            etcd_server_slow_apply_total: at * 2,
            etcd_network_client_grpc_sent_bytes_total: at * 40e6,
          }),
        },
      }),
      'overload b high',
    ],
    [
      'reads that fill a link before anything is slow',
      20,
      (at) => ({ b: { page: makePage(at, { etcd_network_client_grpc_sent_bytes_total: at * 400e6 }) } }),
      'overload b medium',
    ],
    [
      'a leader with more to do than it can, while its disk and its links are well',
      20,
      (at) => ({
        a: { page: makePage(at, { etcd_server_slow_apply_total: at * 2, process_cpu_seconds_total: at * 1.9 }) },
      }),
      'overload a medium',
    ],
    [
      'a learner that stands still while the others go on',
      40,
      (at) => ({
        ...planAll((now) => ({
          page: makePage(now),
          status: { raftIndex: BigInt(1000 + now * 50), appliedIndex: BigInt(1000 + now * 50) },
        }))(at),
        d: { learner: true, page: makePage(at), status: { raftIndex: 900n, appliedIndex: 900n } },
      }),
      'learner-stalled d medium',
    ],
  ])('%s', (_, seconds, course, wanted) => {
    const view = simulateView(seconds, course);
    expect(summarizeCauses(listSeriousCauses(view))[0]).toBe(wanted);
    expect(new Set(listSeriousCauses(view).map(({ cause }) => cause)).size).toBe(1);
  });

  test('rejected certificates', () => {
    const text = 'the certificate of the server expired on 2026-11-20';
    const view = simulateView(
      20,
      () => ({ c: { status: false, page: false, error: 'tls' } }),
      () => ({ endpoints: [{ endpoint: 'https://d:2379', error: { kind: 'tls', text } }] }),
    );
    expect(summarizeCauses(listSeriousCauses(view))).toEqual(['certificate c high']);
    expect(view.causes[0]?.evidence.join()).toContain(text);
    expect(toStepTexts(view.causes[0]?.next)[0]).toContain('etcdoc diagnose logs');
  });

  test('a reason that blocks requests to several members appears once in the evidence', () => {
    const error = { kind: 'tls', text: 'the client certificate c.crt expired on 2026-11-20: renew it' } as const;
    const endpoints = ['https://d:2379', 'https://e:2379'].map((endpoint) => ({ endpoint, error }));
    const view = simulateView(
      4,
      () => ({}),
      () => ({ endpoints }),
    );
    expect(view.causes[0]?.evidence).toEqual([`d:2379, e:2379: ${error.text}`]);
  });

  test("a handshake that fails everywhere gives no advice to renew others' certificates", () => {
    const refused: MemberPlan = { status: false, page: false, error: 'tls' };
    const next = toStepTexts(simulateView(2, () => ({ a: refused, b: refused, c: refused })).causes[0]?.next);
    expect(next[0]).toContain('etcdoc diagnose logs');
    expect(next.join()).not.toContain('for each file of --cert-file');
  });

  test('an endpoint of another cluster', () => {
    const error = { kind: 'cluster-mismatch', text: 'http://x:2379 belongs to another cluster' } as const;
    const view = simulateView(
      4,
      () => ({}),
      () => ({ endpoints: [{ endpoint: 'http://x:2379', error }] }),
    );
    expect(summarizeCauses(listSeriousCauses(view))).toEqual(['cluster-mismatch http://x:2379 high']);
    expect(view.findings.map(({ subjectName, text }) => `${subjectName} ${text}`)).toEqual([
      `${error.text} (this one is ${view.clusterId})`,
    ]);
  });
});

describe('a non-incident has no cause above info', () => {
  const makeRestartedPage = (at: number, from: number) =>
    makePage(
      at,
      at < from ? {} : { process_start_time_seconds: startTimeMs / 1000 + from, process_cpu_seconds_total: at - from },
    );
  const planOutage =
    (name: string, from: number, until: number): MemberPlans =>
    (at) =>
      at >= from && at < until ? { [name]: 'down' as const } : { [name]: { page: makeRestartedPage(at, until) } };
  test.each<[string, number, MemberPlans]>([
    [
      'idle',
      60,
      planAll((at) => ({
        page: makePage(at, {
          etcd_mvcc_put_total: 5,
          etcd_disk_wal_fsync_duration_seconds: { 0.001: 3, Infinity: 0 },
        }),
      })),
    ],
    [
      'busy',
      60,
      planAll((at) => ({
        page: makePage(at, { etcd_mvcc_put_total: at * 400 }),
        status: {
          revision: BigInt(900 + at * 400),
          raftIndex: BigInt(1000 + at * 400),
          appliedIndex: BigInt(1000 + at * 400),
        },
      })),
    ],
    [
      'a rolling restart done right',
      90,
      (at) => ({ ...planOutage('b', 10, 16)(at), ...planOutage('c', 40, 48)(at), ...planOutage('a', 70, 76)(at) }),
    ],
    [
      'a leader moved on purpose',
      40,
      planAll((at) => ({
        page: makePage(at),
        status: { leaderId: toMemberId(at < 20 ? 'a' : 'b'), term: at < 20 ? 2n : 3n },
      })),
    ],
    [
      'a snapshot taken',
      40,
      (at) => ({ b: { page: makePage(at, { etcd_network_client_grpc_sent_bytes_total: at < 20 ? 0 : 20e6 }) } }),
    ],

    [
      'a learner that is catching up',
      40,
      (at) => ({ d: { learner: true, page: makePage(at), status: { raftIndex: BigInt(at * 20) } } }),
    ],
    ['a member added', 40, (at) => (at < 20 ? {} : { d: { page: makePage(at) }, e: { page: makePage(at) } })],
    [
      'members that are a few entries apart',
      20,
      (at) => {
        const behind = (entries: number) => ({
          page: makePage(at),
          status: { raftIndex: BigInt(1000 - entries + at) },
        });
        return { a: behind(0), b: behind(0), c: behind(40) };
      },
    ],
    ['metrics that were never there', 20, planAll(() => ({ page: false }))],
  ])('%s', (_, seconds, course) => {
    for (let until = 0; until <= seconds; until += 10)
      expect(summarizeCauses(listSeriousCauses(simulateView(until, course)))).toEqual([]);
  });
});

describe('causes', () => {
  test('account for their resulting findings without duplicates', () => {
    const view = simulateView(20, (at) => ({
      c: {
        page: makeSlowPage(at, 0.064, 0.128, { etcd_server_slow_apply_total: at }),
        status: { appliedIndex: 0n },
      },
    }));
    const [cause] = view.causes;
    expect(cause?.because).toEqual(expect.arrayContaining(['wal-fsync-p99', 'backend-commit-p99']));
    expect(cause?.explains.map(({ check }) => check)).toContain('apply-backlog');
    expect(summarizeCauses(listSeriousCauses(view))).toEqual(['slow-disk c high']);
  });
  test('rank first a disk that is far slower than other slow disks', () => {
    const view = simulateView(20, (at) => ({
      a: { page: makeSlowPage(at, 0.128, 0.256) },
      b: { page: makeSlowPage(at, 0.128, 0.256) },
      c: { page: makeSlowPage(at, 1.024, 2.048) },
    }));
    expect(summarizeCauses(listSeriousCauses(view))).toEqual([
      'slow-disk c high',
      'slow-disk a high',
      'slow-disk b high',
    ]);
  });
  test("suggest a caught-up follower as the next leader if the leader's disk is slow", () => {
    const nextWhenBehind = (...behind: string[]) => {
      const status = (name: string, at: number) => {
        const raftIndex = BigInt((behind.includes(name) ? 3000 : 9000) + 4000 * at);
        return { raftIndex, appliedIndex: raftIndex };
      };
      const [cause] = simulateView(20, (at) => ({
        a: { page: makeSlowPage(at, 0.064, 0.128), status: status('a', at) },
        b: { page: makePage(at), status: status('b', at) },
        c: { page: makePage(at), status: status('c', at) },
      })).causes;
      expect(cause).toMatchObject({ cause: 'slow-disk', subjectName: 'a' });
      return cause?.do.flatMap((step) => (typeof step === 'object' && step.action?.member) || [])[0];
    };
    expect(nextWhenBehind()).toBe(toMemberId('b'));
    expect(nextWhenBehind('a')).toBe(toMemberId('b'));
    expect(nextWhenBehind('b')).toBe(toMemberId('c'));
    expect(nextWhenBehind('b', 'c')).toBeUndefined();
  });
  test('never move the leader to a slow disk, and warn that writes wait if quorum needs one', () => {
    const slow = (at: number) => ({ page: makeSlowPage(at, 0.128, 0.256) });
    const [ofLeader] = simulateView(20, (at) => ({ a: slow(at), b: slow(at), c: { page: makePage(at) } })).causes;
    expect(toStepTexts(ofLeader?.next).join()).toContain('etcdoc move-leader c  # keeps heartbeats off a slow disk');
    const [ofFollower] = simulateView(20, (at) => ({ a: { page: makePage(at) }, b: slow(at), c: slow(at) })).causes;
    expect(ofFollower?.effect).toBe('Reads and writes work, but every write is slow.');
  });
  test('account for the slow reads of that member', () => {
    const view = simulateView(20, (at) => ({
      c: { page: makeSlowPage(at, 0.064, 0.128), linearizable: { at: startTimeMs + at * 1000, seconds: 0.6 } },
    }));
    expect(view.findings.map(({ check }) => check)).toContain('linearizable-read');
    expect(getDiagnosis(view)).toMatchObject({ headline: 'c has a slow disk.', others: [] });
  });
  test('make no unsupported claims about a disk without metrics', () => {
    const upTo = (index: number) => ({ raftIndex: BigInt(index), appliedIndex: BigInt(index) });
    const view = simulateView(20, (at) => ({
      a: { page: makePage(at), status: upTo(9000 + 5000 * at) },
      b: { page: makePage(at), status: upTo(9000 + 5000 * at) },
      c: { page: false, status: upTo(1000 + 5000 * at) },
    }));
    expect(view.causes[0]).toMatchObject({
      cause: 'slow-disk',
      confidence: 'low',
      why: expect.arrayContaining([expect.stringContaining('unknown')]),
    });
  });
  test('are only a guess after a handful of writes', () => {
    const page = (at: number) =>
      makePage(at, { etcd_disk_wal_fsync_duration_seconds: { 0.032: 0, 0.064: Math.floor(at / 6), Infinity: 0 } });
    expect(simulateView(20, (at) => ({ c: { page: page(at) } })).causes).toMatchObject([
      { cause: 'slow-disk', headline: 'c possibly has a slow disk.', confidence: 'low' },
    ]);
  });
  test('are delayed for a member that may be restarting, but not for one that never responded', () => {
    const young = simulateView(14, (at) => (at < 10 ? {} : { c: 'down' })).causes[0];
    expect(young).toMatchObject({ cause: 'member-down', severity: 'info', confidence: 'low' });
    expect(simulateView(2, () => ({ c: 'down' })).causes[0]).toMatchObject({ severity: 'critical' });
  });
  test('treat a newly added member as joining, not hung', () => {
    const simulateAddedMember = (seconds: number) =>
      simulateView(seconds, (at) =>
        at < 10 ? {} : { d: { learner: true, status: false, page: false, error: 'timeout' } },
      );
    expect(simulateAddedMember(40).causes).toMatchObject([
      {
        cause: 'member-hung',
        severity: 'info',
        confidence: 'low',
        headline: 'd was just added and does not serve clients yet.',
      },
    ]);
    expect(simulateAddedMember(40).findings.filter(({ severity }) => severity !== 'info')).toEqual([]);
    expect(simulateAddedMember(90).causes[0]).toMatchObject({ cause: 'member-hung', severity: 'warning' });
  });
  test('take their start time from the alert', () => {
    expect(simulateView(40, (at) => (at < 10 ? {} : { c: 'down' })).causes[0]?.since).toBe(startTimeMs + 10_000);
  });
  test('count only exits shortly after startup as crashes', () => {
    const simulateRestarts = (life: number) =>
      simulateView(3.5 * life, (at) => ({
        c: {
          page: makePage(at, {
            process_start_time_seconds: startTimeMs / 1000 + Math.floor(at / life) * life,
            process_cpu_seconds_total: at % life,
          }),
        },
      })).causes;
    expect(summarizeCauses(simulateRestarts(20))).toEqual(['member-down c high']);
    expect(simulateRestarts(20)[0]?.why[0]).toBe('its process exited 3 times in the last 52s');
    expect(simulateRestarts(120)).toMatchObject([
      { cause: 'restart', severity: 'info', headline: 'c restarted and is back.' },
    ]);
  });
  test('claim no unobserved reason for leader changes', () => {
    const simulateLeaderMove = (late: number, awayUntil = 0) =>
      simulateView(20, (at) => {
        const page = makePage(at, { etcd_server_heartbeat_send_failures_total: at > 10 ? late : 0 });
        const status = {
          leaderId: toMemberId('ab'.charAt(Math.floor(at / 4) % 2)),
          term: BigInt(2 + Math.floor(at / 4)),
        };
        return { a: { page, status }, b: { page, status }, c: at < awayUntil ? 'down' : { page, status } };
      }).causes[0];
    expect(simulateLeaderMove(0)).toMatchObject({
      confidence: 'low',
      headline: 'The leader changed 5 times for no visible reason.',
    });
    const flapping = { confidence: 'medium', headline: 'The leader keeps changing.' };
    expect(simulateLeaderMove(3)).toMatchObject(flapping);
    expect(simulateLeaderMove(3)?.evidence).toContain(
      'in the same period: a sent 3 late heartbeats, b sent 3 late heartbeats, c sent 3 late heartbeats',
    );
    expect(simulateLeaderMove(0, 4)).toMatchObject(flapping);
    expect(simulateLeaderMove(0, 4)?.evidence).toContain('in the same period: c was temporarily unreachable');
  });
  test('count a pause of the same process as part of its run', () => {
    const away = (at: number) => (at >= 20 && at < 26) || (at >= 60 && at < 66);
    const makeStartTime = (at: number) =>
      at < 66 ? {} : { process_start_time_seconds: startTimeMs / 1000 + 66, process_cpu_seconds_total: at - 66 };
    const [cause] = simulateView(70, (at) => ({
      c: away(at) ? 'down' : { page: makePage(at, makeStartTime(at)) },
    })).causes;
    expect(cause?.evidence).toEqual(['restarted 4s ago', 'before that it ran for 58s']);
  });
  test('detect that space was freed and only the alarm remains', () => {
    const [cause] = simulateView(
      4,
      planAll((at) => ({ page: makePage(at), status: nospace })),
    ).causes;
    expect(toStepTexts(cause?.next)).toEqual([
      'ETCDCTL_ENDPOINTS=https://a:2379 etcdoc disarm  # restores writes',
      'by hand: ETCDCTL_ENDPOINTS=https://a:2379 etcdctl alarm disarm  # disarms all alarms, so check that no other is active',
      'Keep watching the database size',
    ]);
  });
  test('do not forecast exhaustion of an exhausted quota, and disarm any alarm', () => {
    const [cause] = simulateView(
      4,
      planAll((at) => ({ page: makePage(at, { etcd_server_quota_backend_bytes: 19e6 }), status: {} })),
    ).causes;
    expect(cause).toMatchObject({ cause: 'quota-soon', severity: 'critical' });
    expect(cause?.headline).toBe('The database has reached its quota.');
    expect(findSuggestedAction(cause?.do ?? [])).toEqual({ id: 'rescue' });
  });
  test('treat no member as full without a quota', () => {
    const without = { etcd_server_quota_backend_bytes: -1 };
    const [cause] = simulateView(
      4,
      planAll((at) => ({ page: makePage(at, without), status: nospace })),
    ).causes;
    expect(cause?.headline).toBe('The database has space again, but etcd still rejects writes.');
  });
  test('fix a full database with one command, or manually with the leader last and then the alarm', () => {
    const full = { ...nospace, dbSizeBytes: 2_147_483_648, dbInUseBytes: 2_000_000_000 };
    const [cause] = simulateView(
      4,
      planAll((at) => ({ page: makePage(at), status: full })),
    ).causes;
    expect(findSuggestedAction(cause?.do ?? [])).toEqual({ id: 'rescue' });
    const long = 'ETCDCTL_COMMAND_TIMEOUT=10m';
    expect(toStepTexts(cause?.next).filter((step) => step.includes('etcdctl'))).toEqual([
      `by hand: ETCDCTL_ENDPOINTS=https://a:2379 ${long} etcdctl compaction --physical 900`,
      `by hand: ETCDCTL_ENDPOINTS=https://b:2379,https://c:2379,https://a:2379 ${long} etcdctl defrag`,
      'by hand: ETCDCTL_ENDPOINTS=https://a:2379 etcdctl alarm disarm  # disarms all alarms, so check that no other is active',
    ]);
  });
  test("use the distribution's commands", () => {
    const next = (distribution?: DistributionId) =>
      toStepTexts(
        simulateView(40, (at) => (at < 10 ? {} : { c: 'down' }), undefined, { distribution }).causes[0]?.next,
      ).join();
    expect(next()).toContain('journalctl _COMM=etcd');
    expect(next('k3s')).toContain('journalctl -u k3s');
    expect(next('rke2')).toContain('rke2-server');
  });
});

test('every cause has a definition that lists its inputs', () => {
  expect(causeDefinitions.map(({ id }) => id).sort()).toEqual([...causeIds].sort());
  for (const { title, inputs } of causeDefinitions) expect(title.length * inputs.length).toBeGreaterThan(0);
  expect(checkIds.length).toBeGreaterThan(0);
});
