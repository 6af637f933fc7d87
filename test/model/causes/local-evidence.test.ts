import { describe, expect, test } from 'vitest';
import { type MemberPlan, makeHostSample, makePage, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { describeUnloggedReads } from '../../../src/diagnostics/cluster-notes.ts';
import { formatStep } from '../../../src/model/core/step.ts';
import type { AutoDiagnostics } from '../../../src/model/sample/auto-diagnostics.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { buildBrief } from '../../../src/report/check/brief.ts';
import { changeMember } from './troubles/witnesses.ts';
import { makeView, planAll, simulateSamples } from './views.ts';

function diagnose(samples: readonly ClusterSample[], diagnostics: (at: number) => AutoDiagnostics) {
  const diagnosis = getDiagnosis(
    makeView(samples.map((sample) => ({ ...sample, diagnostics: diagnostics(sample.at) }))),
  );
  return { ...diagnosis, why: diagnosis.why.join('\n'), steps: diagnosis.do.map(formatStep).join('\n') };
}

const withC = (c: MemberPlan, from = 0) => simulateSamples(from + 20, (at) => (at < from ? {} : { c }));
const refused: MemberPlan = { status: false, page: false, error: 'refused', errorCode: 'port-closed' };
const leaderless: MemberPlan = { status: { leaderId: undefined } };
const disconnected = (at: number) => ({
  page: makePage(at, { [`etcd_network_active_peers{Local="x",Remote="${toMemberId('b')}"}`]: 0 }),
});

describe('the local log', () => {
  const logged =
    (title: string | undefined, seconds = 5) =>
    (at: number): AutoDiagnostics => {
      const finding = {
        kind: 'peer-scheme',
        severity: 'warning',
        summary: 'the summary',
        periods: 9,
        firstAt: at - seconds * 1000,
        lastAt: at,
      } as const;
      return {
        warnings: [{ memberId: toMemberId('a'), count: 30, text: 'the line', title, advice: 'The fix.', finding }],
      };
    };
  const timeout = { kind: 'timeout', text: 'timed out' } as const;

  describe.each<[string, () => readonly ClusterSample[]]>([
    ['a member without a leader', () => withC(leaderless)],
    ['a member that times out', () => withC({ status: false, page: false, error: 'timeout' })],
    ['a lost link in a single check', () => simulateSamples(2, (at) => ({ c: disconnected(at) }))],
    [
      'a cluster without a leader',
      () =>
        simulateSamples(
          20,
          planAll(() => leaderless),
        ),
    ],
    [
      'an endpoint that times out',
      () =>
        withC({}).map((sample) => ({
          ...sample,
          clusterId: undefined,
          members: [],
          endpoints: [{ endpoint: 'http://127.0.0.1:2379', error: timeout }],
        })),
    ],
  ])('beside %s', (_, simulate) => {
    test('gives the headline and the advice if the reason is known, and keeps the state', () => {
      const { headline, steps, badge, others } = diagnose(simulate(), logged('the reason'));
      expect(headline).toMatch(/: the reason\.$/);
      expect({ steps, badge, others }).toEqual({
        steps: 'The fix.',
        badge: diagnose(simulate(), () => ({})).badge,
        others: [],
      });
    });

    test('is quoted if the line is unknown', () => {
      expect(diagnose(simulate(), logged(undefined)).why).toContain('30 times: the line');
    });

    test('is reported as unreadable', () => {
      expect(diagnose(simulate(), () => ({ logError: 'denied' })).why).toContain('could not be read: denied');
    });
  });

  test('does not explain a member that has exited', () => {
    expect(diagnose(withC(refused), logged('the reason')).headline).toBe('c is down.');
  });

  test('does not explain a partition with a line that a connected cluster already logged', () => {
    expect(diagnose(withC(leaderless, 30), logged('the reason', 50)).headline).toBe(
      'c is cut off from the other members.',
    );
  });
});

describe('a local member that refuses connections', () => {
  const listenOn = (...clients: string[]) =>
    diagnose(changeMember(withC(refused), 'c', { endpoint: 'http://10.0.0.3:2379' }), () => ({
      processes: [
        { pid: 7, startedAt: startTimeMs - 40_000, targets: [toMemberId('c')], listeners: { clients, peers: [] } },
      ],
    }));

  test.each([
    [['127.0.0.1:2379'], 'listens on 127.0.0.1:2379, not on 10.0.0.3:2379'],
    [['[::]:12379'], 'listens on [::]:12379, not on 10.0.0.3:2379'],
    [['[::]:2379'], '10.0.0.3:2379 refuses connections'],
    [[], 'serves no clients: it is probably starting or stopping'],
  ])('is neither started nor replaced if it runs with the listeners %j', (clients, state) => {
    const { headline, why, steps } = listenOn(...clients);
    expect(headline).toBe(`c is running, but ${state}.`);
    expect(why).toContain('running on this host for 1m00s (pid 7)');
    expect(steps).not.toMatch(/\bstart\b|rescue/i);
  });
});

test('settings that differ are a note during a restart, and a warning after it', () => {
  const drift = {
    changedAt: startTimeMs,
    differences: [{ name: 'max-wals', file: '/a', configured: '2', running: '1' }],
  };
  const report = (seconds: number) =>
    buildBrief(
      makeView(simulateSamples(seconds, (at) => ({ c: { host: { ...makeHostSample(at), nextStart: { drift } } } }))),
      { failOn: 'critical' },
    ).text;
  expect(report(50)).toMatch(/^HEALTHY.*note {2}--max-wals is 2 in \/a, but 1 in the process/s);
  expect(report(70)).toMatch(/^DEGRADED.*why {3}--max-wals is 2 in \/a, but 1 in the process/s);
});

test('a check with only one metrics page says that it measured no rates', () => {
  const report = (seconds: number) =>
    buildBrief(makeView(simulateSamples(seconds, () => ({}))), { failOn: 'critical' }).text;
  expect(report(0)).toMatch(/^HEALTHY: .* no latency or rate could be measured/);
  expect(report(2)).toMatch(/^HEALTHY: 3\/3 members up/);
});

test.each([
  ['was never compacted', -1, 1, /never compacted/, /Start etcd with --auto-compaction/],
  ['keeps its history too long', 10, 1, /keeps 8,990 revisions for 5 keys/, /shorter --auto-compaction-retention/],
  ['holds current keys', -1, 900, /largest sampled resource/, /owner of the \/a\/ keys delete/],
])('a full database says that it %s', (_, compacted, liveBytes, reason, advice) => {
  const series = {
    etcd_debugging_mvcc_compact_revision: compacted,
    etcd_debugging_mvcc_keys_total: 5,
    etcd_server_quota_backend_bytes: 1000,
  };
  const status = { revision: 9000n, dbSizeBytes: 1000, dbInUseBytes: 1000, errors: ['memberID:1 alarm:NOSPACE'] };
  const keyspace = { resource: '/a/', keys: 5, bytes: liveBytes, totalBytes: liveBytes, secrets: 0, inUseBytes: 1000 };
  const { why, steps } = diagnose(
    simulateSamples(
      4,
      planAll((at) => ({ status, page: makePage(at, series) })),
    ),
    () => ({ keyspace }),
  );
  expect(why).toMatch(reason);
  expect(steps).toMatch(advice);
});

test('lists that etcd does not log are counted from its metrics', () => {
  const describeCalls = (method: string) => {
    const series = { [`grpc_server_handled_total{grpc_code="OK",grpc_method="${method}"}`]: 7 };
    return describeUnloggedReads(makeView(simulateSamples(2, (at) => ({ c: { page: makePage(at, series) } }))));
  };
  expect(describeCalls('RangeStream')).toContain('7 RangeStream calls');
  expect(describeCalls('Range')).toBe(false);
});
