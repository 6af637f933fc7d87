import { describe, expect, test } from 'vitest';
import { makeSample, sampleCluster } from '../../../lab/samples/samples.ts';
import { makeClusterView } from '../../../lab/samples/views.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { getBadge } from '../../../src/model/summary/states.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { replayUntil } from '../../ui/replay/replay.ts';
import { scenarios } from '../../ui/scenarios.ts';

const getScenario = (name: string): ClusterView => scenarios[name] ?? makeClusterView([]);
const formatBadge = (view: ClusterView) => {
  const { label, level, reason } = getBadge(view);
  return [label, level, ...(reason === undefined ? [] : [reason])].join(', ');
};

describe('real clusters', () => {
  test.each([
    ['healthy-3', 19, 'HEALTHY, ok'],
    ['member-killed', 16, 'AT RISK, warning'],
    ['quorum-lost-and-regained', 18, 'NO WRITES, critical, no quorum'],
    ['nospace', 14, 'NO WRITES, critical, database full'],
  ])('%s after %i s: %s', async (recording, seconds, badge) => {
    const { latest } = await replayUntil(recording, seconds);
    expect(latest && formatBadge(latest)).toBe(badge);
  });
});

describe('shows the worst state', () => {
  const full = getScenario('nospace');
  const corrupt = full.alarms.map((alarm) => ({ ...alarm, type: 'CORRUPT' as const }));

  test.each<[string, ClusterView, string]>([
    ['one voter that is well', getScenario('healthy-1'), 'HEALTHY, ok'],
    ['a slow disk', getScenario('slow-disk'), 'DEGRADED, warning'],
    ['an alarm CORRUPT', { ...full, alarms: corrupt }, 'NO WRITES, critical, members disagree on data'],
    ['both alarms', { ...full, alarms: [...full.alarms, ...corrupt] }, 'NO WRITES, critical, members disagree on data'],
    [
      'a full database without quorum',
      { ...getScenario('quorum-lost'), alarms: full.alarms },
      'NO WRITES, critical, no quorum',
    ],
    [
      'nobody who answers',
      { ...full, members: full.members.map((one) => ({ ...one, access: 'down' })) },
      'NO ANSWER, critical',
    ],
  ])('%s', (_, view, badge) => expect(formatBadge(view)).toBe(badge));

  test('all members respond without a leader, before it counts as quorum loss', () => {
    const status = { leaderId: undefined, errors: ['etcdserver: no leader'] };
    const members = { a: { status }, b: { status }, c: { status } };
    const view = createMonitor({ windowSeconds: 60 }).push(makeSample({ seconds: 0, members }));
    expect(view.quorum.state).toBe('unknown');
    expect(formatBadge(view)).toBe('NO WRITES, critical, no leader');
    expect(getBadge({ ...view, clusterId: undefined }).label).not.toBe('NO WRITES');
  });
});

test('reports a member that just went down, even if two of five may fail', () => {
  const all = ['a', 'b', 'c', 'd', 'e'];
  const monitor = createMonitor({ windowSeconds: 60 });
  for (let at = 0; at <= 60; at += 2)
    monitor.push(
      sampleCluster(at, Object.fromEntries(all.map((name) => [name, name === 'e' && at > 50 ? 'down' : {}]))),
    );
  const { badge, headline, others, dont } = getDiagnosis(monitor.latest ?? makeClusterView([]));
  expect([badge.label, headline, others]).toEqual(['UNHEALTHY', 'e is unreachable.', []]);
  // The gate still allows one more voter.
  expect(dont).toBe('remove a member that still has its data');
});

test('never claims that writes work while less than a quorum responds', async () => {
  const { latest } = await replayUntil('quorum-lost-and-regained', 10);
  const { badge, headline, effect } = getDiagnosis(latest ?? makeClusterView([]));
  expect([latest?.quorum.state, badge.label]).toEqual(['unknown', 'AT RISK']);
  expect([headline, effect]).toEqual(['cp-1 and cp-2 are unreachable.', 'Whether writes work is unknown.']);
});

test('lists unresponsive members once, in a single sentence', () => {
  const all = ['a', 'b', 'c', 'd', 'e'];
  const monitor = createMonitor({ windowSeconds: 60 });
  for (let at = 0; at <= 60; at += 2)
    monitor.push(sampleCluster(at, Object.fromEntries(all.map((name) => [name, name > 'c' && at > 40 ? 'down' : {}]))));
  const { badge, headline, others } = getDiagnosis(monitor.latest ?? makeClusterView([]));
  expect([badge.label, headline, others]).toEqual(['AT RISK', 'd and e are unreachable.', []]);
});

test.each([
  ['of three', ['a', 'b', 'c']],
  ['of five', ['a', 'b', 'c', 'd', 'e']],
])('two members %s with certificate errors are not reported as unresponsive', (_, all) => {
  const error = { kind: 'tls', text: 'certificate has expired' } as const;
  const monitor = createMonitor({ windowSeconds: 60 });
  for (let at = 0; at <= 20; at += 2) {
    const sample = sampleCluster(
      at,
      Object.fromEntries(all.map((name) => [name, name < 'c' && at > 10 ? 'down' : {}])),
    );
    const members = sample.members.map((one) => (one.statusError ? { ...one, statusError: error } : one));
    monitor.push({ ...sample, members });
  }
  const { headline } = getDiagnosis(monitor.latest ?? makeClusterView([]));
  expect(monitor.latest?.causes.map(({ cause }) => cause)).toContain('certificate');
  expect(headline).toMatch(/TLS|certificate/);
});
