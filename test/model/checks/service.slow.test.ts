import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, startTimeMs } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { evaluateSamples, listFindingsFor, listUnmeasuredFor, sampleEvery } from './check-findings.ts';

describe('linearizable-read', () => {
  const read = (linearizable: MemberPlan['linearizable'], more: MemberPlan = {}) =>
    [0, 2].map((at) =>
      sampleCluster(at, {
        a: { linearizable: { at: startTimeMs + at, seconds: 0.002 } },
        b: {
          page: makePage(at),
          ...more,
          ...(linearizable ? { linearizable: { ...linearizable, at: startTimeMs + at } } : {}),
        },
      }),
    );
  test('slow, slower, failed', () => {
    expect(listFindingsFor('linearizable-read', read({ at: startTimeMs, seconds: 0.8 }))).toMatchObject([
      { severity: 'warning', text: 'linearizable read took 800 ms > 500 ms' },
    ]);
    expect(listFindingsFor('linearizable-read', read({ at: startTimeMs, seconds: 3 }))).toMatchObject([
      { severity: 'critical' },
    ]);
    expect(listFindingsFor('linearizable-read', read({ at: startTimeMs, seconds: 0.02 }))).toEqual([]);
    const error = { kind: 'timeout', text: 'request timed out' } as const;
    expect(listFindingsFor('linearizable-read', read({ at: startTimeMs, error }))).toMatchObject([
      { severity: 'critical', text: 'linearizable read failed: request timed out' },
    ]);
  });
  test('permission denied counts as a response, and a learner refuses by design', () => {
    expect(
      listFindingsFor('linearizable-read', read({ at: startTimeMs, error: { kind: 'auth', text: 'no' } })),
    ).toEqual([]);
    const error = { kind: 'rpc', text: 'rpc not supported for learner' } as const;
    expect(listFindingsFor('linearizable-read', read({ at: startTimeMs, error }, { learner: true }))).toEqual([]);
  });
  test('a member that went down while its reads were slow is not reported as recovered', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const error = { kind: 'refused', text: 'connection refused' } as const;
    for (let at = 0; at <= 40; at += 2) {
      const slow: MemberPlan = { page: makePage(at), linearizable: { at: startTimeMs + at * 1000, seconds: 0.8 } };
      const down: MemberPlan = { status: false, page: false, linearizable: { at: startTimeMs + at * 1000, error } };
      monitor.push(sampleCluster(at, { b: at < 10 ? slow : down }));
    }
    const { events = [], alerts = [] } = monitor.latest ?? {};
    expect(events.filter(({ kind, text }) => kind === 'OK' && text.includes('linearizable'))).toEqual([]);
    expect(alerts.find(({ check }) => check === 'linearizable-read')?.clearedAt).toBeUndefined();
  });
  test('does not pass before the first read', () => {
    const samples = read(undefined).map((sample) => ({
      ...sample,
      members: sample.members.map((member) => (member.name === 'b' ? { ...member, linearizable: undefined } : member)),
    }));
    expect(listUnmeasuredFor('linearizable-read', samples)).toContainEqual(
      expect.objectContaining({ subjectName: 'b', text: 'not queried yet' }),
    );
  });
});

describe('write-load', () => {
  const writes = (perSecond: number) =>
    sampleEvery(2, 20, (at) => {
      const member = {
        status: {
          revision: BigInt(at * perSecond),
          raftIndex: BigInt(at * perSecond),
          appliedIndex: BigInt(at * perSecond),
        },
        page: makePage(at, { etcd_server_proposals_committed_total: 1000 + at * perSecond }),
      };
      return { a: member, b: member, c: member };
    });
  test('medium load is noted, and heavy load is a warning', () => {
    expect(listFindingsFor('write-load', writes(300))).toEqual([]);
    expect(listFindingsFor('write-load', writes(2000))).toMatchObject([
      { severity: 'info', text: 'write rate 2k/s >= 1k/s' },
    ]);
    expect(listFindingsFor('write-load', writes(9000))).toMatchObject([{ severity: 'warning' }]);
  });
});

describe('unusual-writes', () => {
  /** Twenty writes per second, plus `perSecond` between the seconds `from` and `to`. */
  const burst = (perSecond: number, from: number, to: number, seconds: number) =>
    sampleEvery(2, seconds, (at) => {
      const revision = BigInt(900 + at * 20 + Math.max(0, Math.min(at, to) - from) * perSecond);
      const member: MemberPlan = { page: false, status: { revision } };
      return { a: member, b: member, c: member };
    });

  test('are reported with the baseline', () => {
    expect(listFindingsFor('unusual-writes', burst(800, 60, 90, 80))).toMatchObject([
      { severity: 'warning', text: 'write rate 820/s, usually 20/s' },
    ]);
    expect(listFindingsFor('unusual-writes', burst(60, 60, 90, 80))).toEqual([]);
  });

  test('report that there is no baseline yet', () => {
    expect(listUnmeasuredFor('unusual-writes', burst(0, 0, 0, 10))).toMatchObject([{ secondsLeft: 20 }]);
    expect(listUnmeasuredFor('unusual-writes', burst(0, 0, 0, 30))).toEqual([]);
  });

  test.each([
    ['the database was full', { errors: ['memberID:1 alarm:NOSPACE '] }],
    ['there was no leader', { leaderId: undefined }],
  ])('are not reported when clients resume after %s', (_, outage) => {
    const sampleResumedWrites = (seconds: number) =>
      sampleEvery(2, seconds, (at) => {
        const revision = BigInt(900 + Math.max(0, at - 60) * 800);
        const member: MemberPlan = { page: false, status: { revision, ...(at < 60 ? outage : {}) } };
        return { a: member, b: member, c: member };
      });
    for (const seconds of [72, 84, 100, 160])
      expect(listFindingsFor('unusual-writes', sampleResumedWrites(seconds))).toEqual([]);
    expect(listUnmeasuredFor('unusual-writes', sampleResumedWrites(70))).toMatchObject([{ secondsLeft: 20 }]);
    expect(listUnmeasuredFor('unusual-writes', sampleResumedWrites(100))).toEqual([]);
  });

  test('log their start and end', () => {
    const { events } = evaluateSamples(burst(800, 60, 120, 180));
    const lines = events.map(({ kind, text }) => `${kind} ${text}`).reverse();
    expect(lines.filter((line) => /write rate/.test(line))).toEqual([
      expect.stringMatching(/^WARN write rate \d+\/s, usually 20\/s$/),
      'OK write rate is back to normal (max 820/s)',
    ]);
  });
});

describe('revision-lag', () => {
  const sampleLag = (revisions: bigint, applied: bigint) =>
    sampleEvery(2, 4, (at) => ({
      a: { status: { revision: 800_000n, raftIndex: 900_000n, appliedIndex: 900_000n }, page: makePage(at) },
      b: { status: { revision: 800_000n, raftIndex: 900_000n, appliedIndex: 900_000n }, page: makePage(at) },
      c: {
        status: { revision: 800_000n - revisions, raftIndex: 900_000n, appliedIndex: 900_000n - applied },
        page: makePage(at),
      },
    }));
  test('the same log with different revisions means that the data diverged', () =>
    expect(listFindingsFor('revision-lag', sampleLag(700_000n, 0n))).toMatchObject([
      { severity: 'critical', subjectName: 'c', text: expect.stringContaining('its data differs') },
    ]));
  test('a follower that applies later is only lagging, and small lag is ignored', () => {
    expect(listFindingsFor('revision-lag', sampleLag(3000n, 3100n))).toMatchObject([{ severity: 'warning' }]);
    expect(listFindingsFor('revision-lag', sampleLag(400n, 400n))).toEqual([]);
  });
});

describe('known real-world false positives do not fire', () => {
  /** All findings above info, from sample `first` on. */
  const findings = (samples: readonly ClusterSample[], first = 0) => {
    const monitor = createMonitor({ windowSeconds: 60 });
    return samples
      .map((sample) => monitor.push(sample).findings)
      .slice(first)
      .flatMap((sampleFindings) => sampleFindings.filter(({ severity }) => severity !== 'info'));
  };

  test('indexes and revisions read a moment apart under load', () => {
    const loaded = sampleEvery(2, 60, (at) => {
      const read = (late: number): MemberPlan => {
        const index = BigInt(100_000 + at * 4000 + late);
        return {
          status: { raftIndex: index, appliedIndex: index - 20n, revision: index, rttSeconds: 0.02 },
          page: makePage(at),
        };
      };
      return { a: read(0), b: read(-110), c: read(-150) };
    });
    expect(findings(loaded)).toEqual([]);
  });
  test('followers that commit behind the leader under load', () => {
    const loaded = sampleEvery(2, 60, (at) => {
      const read = (sampleLag: bigint): MemberPlan => ({
        status: {
          raftIndex: 100_000n + BigInt(at) * 500n - sampleLag,
          appliedIndex: 100_000n + BigInt(at) * 500n - sampleLag,
        },
        page: makePage(at),
      });
      return { a: read(0n), b: read(300n), c: read(450n) };
    });
    expect(findings(loaded)).toEqual([]);
  });
  test('one election at the start', () => {
    const started = sampleEvery(2, 60, (at) => {
      const member: MemberPlan = {
        status: at < 4 ? { leaderId: undefined, errors: ['etcdserver: no leader'] } : {},
        page: makePage(at, {
          etcd_server_leader_changes_seen_total: at < 4 ? 0 : 1,
          etcd_server_proposals_failed_total: 2,
        }),
      };
      return { a: member, b: member, c: member };
    });
    expect(findings(started).map(({ check }) => check)).toContain('no-leader');
    expect(findings(started, 2)).toEqual([]);
  });
  test('calls that failed while a now-recovered member was hung', () => {
    const calls = (failed: number) => ({
      'grpc_server_handled_total{grpc_code="OK",grpc_type="unary"}': 1000 + failed,
      'grpc_server_handled_total{grpc_code="Unavailable",grpc_type="unary"}': failed,
    });
    const hung = sampleEvery(2, 180, (at) => ({
      b: at >= 80 && at < 90 ? { status: false, page: false } : { page: makePage(at, calls(at < 90 ? 0 : 200)) },
    }));
    expect(findings(hung, 45)).toEqual([]);
    expect(listFindingsFor('grpc-failed', hung.slice(0, 46))).toMatchObject([
      { severity: 'info', text: expect.stringMatching(/; b was down until 1s ago$/) },
    ]);
  });
  test('a small fragmented database', () =>
    expect(
      findings([
        sampleCluster(0, { c: { status: { dbSizeBytes: 90_000_000, dbInUseBytes: 9_000_000 }, page: makePage(0) } }),
      ]),
    ).toEqual([]));
  test('one slow write among few', () => {
    const few = sampleEvery(2, 20, (at) => ({
      c: {
        page: makePage(at, {
          etcd_disk_wal_fsync_duration_seconds: { 0.004: at / 2, 0.128: at >= 10 ? 1 : 0, Infinity: 0 },
        }),
      },
    }));
    expect(findings(few)).toEqual([]);
  });
  test('a learner that catches up', () => {
    const learning = sampleEvery(2, 60, (at) => ({
      a: { status: { raftIndex: 90_000n, appliedIndex: 90_000n, revision: 80_000n }, page: makePage(at) },
      b: { status: { raftIndex: 90_000n, appliedIndex: 90_000n, revision: 80_000n }, page: makePage(at) },
      c: { status: { raftIndex: 90_000n, appliedIndex: 90_000n, revision: 80_000n }, page: makePage(at) },
      d: {
        learner: true,
        status: { raftIndex: BigInt(at * 100), appliedIndex: BigInt(at * 100), revision: BigInt(at * 90) },
        page: makePage(at),
      },
    }));
    expect(findings(learning)).toEqual([]);
  });
});
