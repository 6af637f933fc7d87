import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { makePage } from '../../../../lab/samples/samples.ts';
import { createCommands } from '../../../../src/model/commands/commands.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import type { KeyspaceSample } from '../../../../src/model/sample/auto-diagnostics.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { makeView, simulateSamples } from '../views.ts';

const gibibyte = 2 ** 30;
const events: KeyspaceSample = {
  resource: 'events',
  prefix: '/registry/events/',
  namespace: 'spread',
  keys: 1_200_000,
  bytes: 1.2 * gibibyte,
  totalBytes: 1.45 * gibibyte,
  secrets: 100,
  inUseBytes: 2 * gibibyte,
};
const few = { ...events, keys: 1000, bytes: 2 ** 20, totalBytes: 2 ** 21 };

type State = { keyspace?: KeyspaceSample; hasFailed?: boolean; isDown?: boolean; quota?: number };

/** A full database that was compacted before. After a failed rescue, it has no old revision and was defragmented. */
function diagnose({ keyspace, hasFailed = false, isDown = false, quota = 2 * gibibyte }: State) {
  const series = {
    etcd_debugging_mvcc_compact_revision: hasFailed ? 9000 : 5000,
    etcd_debugging_mvcc_keys_total: 1_300_000,
    etcd_server_quota_backend_bytes: quota,
    etcd_disk_backend_defrag_duration_seconds_sum: hasFailed ? 30 : 0,
  };
  const status = { revision: 9000n, dbSizeBytes: quota, dbInUseBytes: quota, errors: ['memberID:1 alarm:NOSPACE'] };
  const samples = simulateSamples(20, (at) => {
    const member = { status, page: makePage(at, series) };
    return { a: member, b: member, c: isDown ? 'down' : member };
  });
  const {
    headline,
    why,
    do: steps,
  } = getDiagnosis(makeView(samples.map((s) => ({ ...s, diagnostics: { keyspace } }))));
  return { headline, why: why.join('\n'), steps: steps.map(formatStep) };
}

test('events are deleted in batches after a snapshot, and the rescue comes after that', () => {
  const { headline, why, steps } = diagnose({ keyspace: events });
  expect(headline).toBe('The database is full of events: etcd rejects all writes.');
  expect(why).toContain('events (1,200,000 keys, under 10% in any one namespace;');
  expect(steps).toEqual([
    expect.stringMatching(/^before you delete all events, .* etcdoc snapshot/),
    expect.stringMatching(/shows no past events.*p=\/registry\/events\/; .*--limit 10000 /),
    expect.stringMatching(/^only after the deletion.* rescue nospace/),
    expect.stringMatching(/^Or keep the keys.* one at a time.*--quota-backend-bytes=4294967296/),
    expect.stringContaining('etcdoc disarm'),
  ]);
});

test('large reports are deleted in small batches, and only in the namespace that has most of them', () => {
  const resource = 'ephemeralreports.reports.kyverno.io';
  const prefix = '/registry/reports.kyverno.io/ephemeralreports/';
  const keyspace = { ...events, resource, prefix, keys: 20_000, namespace: { name: 'ci', keys: 18_000 } };
  const { why, steps } = diagnose({ keyspace: { ...keyspace, bytes: 1.9 * gibibyte, totalBytes: 1.9 * gibibyte } });
  expect(why).toContain(`${resource} (20,000 keys, 90% in ci;`);
  expect(steps[1]).toMatch(new RegExp(`p=${prefix}ci/; .*--limit 160 `));
});

test.each([
  ['data that something depends on', { resource: 'configmaps', prefix: '/registry/configmaps/' }],
  ['a prefix that is not plain', { namespace: { name: 'a b;c', keys: 1_200_000 } }],
  ['a recording without the prefix', { prefix: undefined }],
])('no deletion is printed for %s', (_, change) => {
  const { steps } = diagnose({ keyspace: { ...events, ...change } });
  expect(steps[0]).toMatch(/^Raise the quota to 4.0G /);
  expect(steps.join()).not.toContain(' del ');
});

test('no restart is advised while a voter is down, and no quota above 8 GiB', () => {
  const huge = { ...events, keys: 4_800_000, bytes: 6 * gibibyte, totalBytes: 6 * gibibyte, inUseBytes: 8 * gibibyte };
  for (const state of [
    { keyspace: events, isDown: true },
    { keyspace: huge, quota: 8 * gibibyte },
  ]) {
    const steps = diagnose(state).steps.join();
    expect(steps).toContain(' del ');
    expect(steps).not.toContain('quota-backend-bytes');
  }
});

test.each([
  ['history fills it', { keyspace: few }, true],
  ['nothing is known', {}, true],
  ['the size in use is stale after a compaction', { keyspace: few, hasFailed: true }, true],
  ['a rescue has failed, without a sample', { hasFailed: true }, false],
  ['a rescue has failed, and Secrets can fill it', { keyspace: { ...few, secrets: 9000 }, hasFailed: true }, false],
])('if %s, whether the rescue comes first', (_, state, isFirst) => {
  expect(diagnose(state).steps[0]?.includes('rescue nospace')).toBe(isFirst);
});

test('after a failed rescue, the Secrets that were not read are named with their namespace', () => {
  const keyspace = { ...few, secrets: 9000, secretsNamespace: { name: 'ci', keys: 9000 } };
  expect(diagnose({ keyspace, hasFailed: true }).why).toContain('can be 9,000 Secrets (not sampled, all in ci)');
});

test.each(['', '    - --quota-backend-bytes=1\n'])('the edit of a kubeadm manifest leaves one quota: %j', (flag) => {
  const step = createCommands('kubeadm').setQuota('Raise it', [{ label: 'a' }], 42);
  const command = typeof step === 'string' ? '' : step.command.replace('-i ', '').replace(/\S+$/, '');
  const toManifest = (first: string, last: string) =>
    `  - command:\n    - etcd\n${first}    - --name=etcd\n${last}    name: etcd\n`;
  const edited = execFileSync('sh', ['-c', command], { input: toManifest('', flag), encoding: 'utf8' });
  expect(edited).toBe(toManifest('    - --quota-backend-bytes=42\n', ''));
});

test('the edit of a kubeadm manifest disables the quota variable, which conflicts with the flag', () => {
  const step = createCommands('kubeadm').setQuota('Raise it', [{ label: 'a' }], 42);
  const command = typeof step === 'string' ? '' : step.command.replace('-i ', '').replace(/\S+$/, '');
  const input = '    - etcd\n    env:\n    - name: ETCD_QUOTA_BACKEND_BYTES\n      value: "1"\n';
  const edited = execFileSync('sh', ['-c', command], { input, encoding: 'utf8' });
  expect([edited.includes('--quota-backend-bytes=42'), edited.includes('ETCD_')]).toEqual([true, false]);
});
