import { expect, test } from 'vitest';
import { makeSample } from '../../../lab/samples/samples.ts';
import { makeClusterView } from '../../../lab/samples/views.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { formatStatusLine } from '../../../src/model/summary/status-line.ts';
import { scenarios } from '../../ui/scenarios.ts';

test.each([
  ['healthy-3', '9c1f2b71 3/3 OK L=cp-2 t42 fsync 4.4 quota 26%'],
  ['slow-disk', '9c1f2b71 3/3 OK L=cp-2 t42 fsync 38.2!cp-3 quota 26% 2 warn slow disk cp-3'],
  ['nospace', '9c1f2b71 3/3 OK L=cp-2 t42 NO-WRITES NOSPACE fsync 4.1 quota 100%!!cp-3 1 crit'],
  ['quorum-lost', '9c1f2b71 1/3 LOST no-leader t42 NO-WRITES fsync 4.1 quota 26% 1 crit'],
])('%s in one line', (name, expected) => {
  expect(formatStatusLine(scenarios[name] ?? makeClusterView([]))).toBe(expected);
});

test('an empty cluster has a line', () => {
  const quorum = { state: 'unknown', voters: 0, healthy: 0, needed: 0, canLose: 0 } as const;
  const view = makeClusterView([], { clusterId: undefined, term: undefined, quorum });
  expect(formatStatusLine(view)).toBe('etcd 0/0 ? L=?');
});

test('a metrics page alone shows that a leader exists, but not which one or the member count', () => {
  const makeLeaderView = (hasLeader: number) => {
    const sample = makeSample({ seconds: 0, members: { a: { page: { etcd_server_has_leader: hasLeader } } } });
    const members = sample.members.map((member) => ({ ...member, status: undefined }));
    return createMonitor({ windowSeconds: 60 }).push({ ...sample, clusterId: undefined, members });
  };
  expect(formatStatusLine(makeLeaderView(1))).toBe('etcd 1/? OK L=?');
  expect(makeLeaderView(1).members[0]).toMatchObject({ health: 'NOAPI', problem: 'only its metrics are queried' });
  expect(formatStatusLine(makeLeaderView(0))).toContain(' no-leader');
});

test('reports a lack of responses', () => {
  const stale = { ...(scenarios['quorum-lost'] ?? makeClusterView([])), freshness: { state: 'stale' } as const };
  expect(formatStatusLine(stale)).toContain('1/3 LOST STALE no-leader');
});

test('shows the likeliest cause and its subject unless the line already covers it', () => {
  const view = scenarios['slow-disk'] ?? makeClusterView([]);
  const [cause] = view.causes;
  if (!cause) throw new Error('the scenario has a cause');
  const formatWithCauses = (...causes: (typeof cause)[]) => formatStatusLine({ ...view, causes });
  expect(formatWithCauses({ ...cause, confidence: 'low' })).toMatch(/ slow disk\? cp-3$/);
  expect(formatWithCauses({ ...cause, cause: 'slow-network', subject: 'cluster', subjectName: 'cluster' })).toMatch(
    / 2 warn slow network$/,
  );
  expect(formatWithCauses({ ...cause, cause: 'quorum-lost' }, cause)).toMatch(/ 2 warn$/);
  expect(formatWithCauses({ ...cause, severity: 'info' })).toMatch(/ 2 warn$/);
});
