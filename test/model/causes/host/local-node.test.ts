import { expect, test } from 'vitest';
import { startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import { isUnstarted } from '../../../../src/model/sample/access.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../../../src/model/summary/verdict.ts';
import { buildSamples } from '../../maintenance/member-states.ts';
import { causeCases } from '../cases/cases.ts';
import { makeView } from '../views.ts';

const memberId = toMemberId('c');
const refused = {
  endpoint: 'https://127.0.0.1:2379',
  error: { kind: 'refused', code: 'port-closed', text: 'connection refused' },
} as const;
const down = { clusterId: undefined, members: [], endpoints: [refused] };
const emptyKey = {
  effect: 'tls',
  answer: 'no',
  fact: { kind: 'pem-empty', file: '/pki/a.key', role: '--key-file', config: '/etcd.yaml' },
} as const;
const exited = (kind: string, fields = {}) => ({
  exits: [{ at: startTimeMs, kind, text: 'its own words', count: 1, hasRestarted: false, ...fields }],
});
const complaint = {
  text: 'RKE2 failed to join',
  brief: 'RKE2 failed to join',
  advice: 'Fix it.',
  lastAt: startTimeMs + 60_000,
  isOwnError: false,
};

function diagnose(changes: Partial<ClusterSample>, samples: readonly ClusterSample[] = buildSamples({})) {
  const view = makeView(
    samples.map((sample) => ({ ...sample, localEtcd: { memberId, restarts: {} }, localNode: {}, ...changes })),
    { distribution: 'kubeadm' },
  );
  const { headline, effect, why } = getDiagnosis(view);
  return `${assessCluster(view).verdict}: ${headline} ${effect} ${why.join('; ')}`;
}

test.each<[RegExp, Partial<ClusterSample>]>([
  [/^healthy/, { localNode: { apiServer: { endpoint: refused.endpoint } } }],
  [/^unhealthy: The API server cannot use etcd: connection refused/, { localNode: { apiServer: refused } }],
  [/^unhealthy: RKE2 failed to join/, { diagnostics: { complaint } }],
  [/^degraded: etcd started without data/, { diagnostics: { emptyStart: { at: startTimeMs, dataDir: '/data' } } }],
  [/^healthy/, { diagnostics: { emptyStart: { at: startTimeMs - 3_600_000, dataDir: '/data' } } }],
  [/^unknown: .* other members are unknown/, down],
  [/^unhealthy: The only member is not running. The cluster is down/, { ...down, diagnostics: { isOnlyMember: true } }],
  [/exited: its own words/, { ...down, diagnostics: exited('service-failed') }],
  [
    /exited: a.key \(--key-file\) is empty/,
    { ...down, localNode: { faults: [emptyKey] }, diagnostics: exited('bad-tls-file') },
  ],
  [
    /exited: OOM killed.*a.key .* is empty/,
    { ...down, localNode: { faults: [emptyKey] }, diagnostics: exited('out-of-memory') },
  ],
  [
    /is down: the kubelet is not running.*swap/,
    {
      ...down,
      localNode: { supervisor: { unit: 'kubelet', state: 'stopped', lastError: 'swap' } },
      diagnostics: exited('stopped'),
    },
  ],
  [/could not be read: too slow/, { ...down, diagnostics: { logError: 'too slow' } }],
])('says %s', (expected, changes) => {
  expect(diagnose(changes)).toMatch(expected);
});

test('whichever cause explains a member that is not running, its exit is shown', () => {
  const cases = Object.values(causeCases)
    .flat()
    .flatMap((samples) => {
      const stopped = samples
        .at(-1)
        ?.members.filter(
          (member) => (member.statusError?.code === 'port-closed' && !member.metrics) || isUnstarted(member),
        );
      return stopped?.length === 1 ? { samples, id: stopped[0]?.id } : [];
    });
  expect(cases.length).toBeGreaterThan(5);
  for (const { samples, id } of cases) {
    const changes = {
      endpoints: [refused],
      localEtcd: { memberId: id, restarts: {} },
      diagnostics: exited('fatal', { memberId: id }),
    };
    expect.soft(diagnose(changes, samples)).toMatch(/^(?!healthy).*its own words/);
  }
});
