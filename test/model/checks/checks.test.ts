import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster } from '../../../lab/samples/samples.ts';
import { checks } from '../../../src/model/checks/checks.ts';
import { type CheckId, checkIds } from '../../../src/model/core/check-id.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { ruleSets } from '../../../src/model/rules/rule-sets.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { evaluateSamples, listFindingsFor, makeSamples, sampleEvery } from './check-findings.ts';

/** Checks that need only Status, the member list or the history of responses. */
const withoutMetrics: readonly CheckId[] = [
  'member-down',
  'apply-lag',
  'address-unknown',
  'member-unstarted',
  'went-back',
  'peer-certificate',
  'disk-space',
  'file-system-hung',
  'backup-age',
  'same-name',
  'quorum-lost',
  'quorum-margin',
  'no-leader',
  'leader-changes',
  'split-view',
  'even-members',
  'too-many-members',
  'node-roles',
  'client-url-without-tls',
  'learner',
  'learner-stuck',
  'no-new-entry',
  'apply-backlog',
  'follower-lag',
  'revision-lag',
  'linearizable-read',
  'alarm-nospace',
  'alarm-corrupt',
  'alarm-unknown',
  'fragmentation',
  'version-skew',
  'downgrade-enabled',
  'version-advisory',
  'cert-expiry',
  'write-load',
  'unusual-writes',
  'metrics-unavailable',
  'cluster-mismatch',
  'endpoint-down',
  'access-denied',
  'unlisted-endpoint',
  'stale',
  'planned-reboot',
  'nodes-cordoned',
  'leases-stale',
  'repeated-failure',
];

describe('the table of checks', () => {
  test('has every check once', () => {
    const hint = 'a check needs its id in src/model/core/check-id.ts, and a registry entry or a row in checks.ts';
    expect(checks.map(({ id }) => id).sort(), hint).toEqual([...checkIds].sort());
  });
  test('describes each check and its inputs', () => {
    for (const { title, inputs } of checks) {
      expect(title).not.toBe('');
      expect(inputs).not.toBe('');
    }
  });
  test('reports a check as unmeasured if required metrics are missing', () => {
    const members = { a: { page: false }, b: { page: false }, c: { page: false } } as const;
    const view = evaluateSamples(sampleEvery(5, 5, () => members));
    const unmeasured = new Set(view.unmeasured?.map(({ check }) => check));
    // db-size applies only with a configured threshold, and Status reports the size.
    const needed = checkIds.filter((id) => !withoutMetrics.includes(id) && id !== 'db-size');
    const hint = 'a check that needs no metrics page belongs in withoutMetrics; any other must define `unmeasured`';
    expect(
      needed.filter((id) => !unmeasured.has(id)),
      hint,
    ).toEqual([]);
    for (const { text } of view.unmeasured ?? []) expect(text).not.toBe('');
  });
  test('cannot measure unreachable members', () => {
    const unmeasured = evaluateSamples([sampleCluster(0, { a: 'down', b: 'down', c: 'down' })]).unmeasured ?? [];
    expect(unmeasured.filter(({ text }) => text === 'the member is unreachable').length).toBeGreaterThan(30);
  });
});

test('every rule in every set maps to an existing check', () => {
  for (const { rules } of ruleSets) for (const { check } of rules) expect(checkIds).toContain(check);
});

test('a healthy cluster has no findings', () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (const sample of makeSamples(40, () => ({}))) monitor.push(sample);
  expect(monitor.latest?.findings).toEqual([]);
  expect(monitor.latest?.alerts).toEqual([]);
  expect(monitor.latest?.events.map(({ text }) => text)).toEqual(['etcdoc started: 3 members, interval 2s']);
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
