import { describe, expect, test } from 'vitest';
import { sampleCluster } from '../../../lab/samples/samples.ts';
import { checks } from '../../../src/model/checks/checks.ts';
import { type CheckId, checkIds } from '../../../src/model/core/check-id.ts';
import { ruleSets } from '../../../src/model/rules/rule-sets.ts';
import { evaluateSamples, sampleEvery } from './check-findings.ts';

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
