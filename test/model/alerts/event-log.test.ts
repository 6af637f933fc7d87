import { expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, startTimeMs } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';

const simulateEventLog = (
  steps: readonly Parameters<typeof sampleCluster>[1][],
  plan: Parameters<typeof sampleCluster>[2] = {},
) => {
  const monitor = createMonitor({ windowSeconds: 60 });
  steps.forEach((over, i) => {
    monitor.push(sampleCluster(i * 2, over, i === steps.length - 1 ? plan : {}));
  });
  return (monitor.latest?.events ?? [])
    .map(({ kind, subjectName, text }) => [kind, subjectName, text].filter(Boolean).join(' '))
    .reverse()
    .slice(1);
};
const makeRestartedMember = (version: string): MemberPlan => ({
  page: makePage(1, { process_start_time_seconds: startTimeMs / 1000 + 3, process_cpu_seconds_total: 0.2 }),
  status: { version },
});

test('a member goes down and recovers', () =>
  expect(simulateEventLog([{}, { c: 'down' }, { c: 'down' }, {}])).toEqual([
    'CRIT c unreachable: connect ECONNREFUSED 10.0.0.1:2379',
    'WARN one more failure stops all writes: 2 of 3 voters healthy',
    'OK c reachable again after 4s',
    'OK fault tolerance restored after 4s',
  ]));

test('a member removed while down is not reported as reachable', () =>
  expect(simulateEventLog([{}, { c: 'down' }, { c: 'gone' }]).filter((line) => / c /.test(line))).toEqual([
    'CRIT c unreachable: connect ECONNREFUSED 10.0.0.1:2379',
    'INFO c was removed from the cluster',
    'OK c is no longer a member',
  ]));

test('each recovery of a flapping member reports the failure count and period', () => {
  const ends = simulateEventLog([{}, { c: 'down' }, {}, { c: 'down' }, { c: 'down' }, {}]).filter((line) =>
    line.includes('reachable'),
  );
  expect(ends.filter((line) => line.startsWith('OK'))).toEqual([
    'OK c reachable again after 2s',
    'OK c reachable again after 4s; fired 2 times in 8s',
  ]);
});

test('a member restarted, with a newer version', () => {
  expect(simulateEventLog([{}, {}, { c: makeRestartedMember('3.5.17') }])).toContain(
    'INFO c restarted (3.5.16 -> 3.5.17)',
  );
  expect(simulateEventLog([{}, {}, { c: makeRestartedMember('3.5.16') }])).toContain('INFO c restarted');
  expect(
    simulateEventLog([{}, { c: 'down' }, { c: makeRestartedMember('3.5.16') }]).filter((line) =>
      line.includes('restarted'),
    ),
  ).toHaveLength(1);
});

test('a member replaced by a newer version without metrics', () =>
  expect(simulateEventLog([{ c: { page: false } }, { c: { page: false, status: { version: '3.6.1' } } }])).toContain(
    'INFO c restarted (3.5.16 -> 3.6.1)',
  ));

test('members added, started, promoted, renamed and removed', () => {
  const fresh: MemberPlan = { name: '', clientUrls: [], status: false, page: false, learner: true };
  const learner: MemberPlan = { learner: true };
  const lines = simulateEventLog([{}, { d: fresh }, { d: learner }, { d: {} }, { d: { name: 'dora' } }, {}]);
  expect(
    lines.filter((line) => !line.includes('learner, 1k') && !line.includes('caught up') && !line.includes('voters')),
  ).toEqual([
    'INFO 8e9e05c5 was added to the cluster as a learner, not started yet',
    'INFO d started as d',
    'INFO d was promoted from learner to voter',
    'INFO dora was renamed from d',
    'INFO dora was removed from the cluster',
  ]);
});

test('marks', () =>
  expect(simulateEventLog([{}, {}], { marks: [{ at: startTimeMs, text: 'drain c' }] })).toEqual(['MARK drain c']));

test('a sample without a member list removes no members', () => {
  const gone = { a: 'gone', b: 'gone', c: 'gone' } as const;
  expect(simulateEventLog([{}, gone, {}]).filter((line) => /added|removed/.test(line))).toEqual([]);
});

test("an alert line adds its cause and the other member's name, unless already in its text", () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (const seconds of [0, 2, 4, 6, 8, 10, 12, 14])
    monitor.push(sampleCluster(seconds, seconds > 0 ? { c: 'down' } : {}));
  const events = monitor.latest?.events ?? [];
  const findEvent = (check: string) => events.find(({ alertKey }) => alertKey?.startsWith(`${check} `));
  expect(findEvent('member-down')).toMatchObject({ kind: 'CRIT', subjectName: 'c', cause: undefined });
  expect(findEvent('quorum-margin')).toMatchObject({ kind: 'WARN', cause: expect.stringMatching(/^c: member down/) });
  expect(events.filter(({ kind }) => kind === 'INFO' || kind === 'OK').filter(({ cause }) => cause)).toEqual([]);
});
