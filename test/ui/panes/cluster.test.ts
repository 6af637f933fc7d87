import { createElement } from 'react';
import { describe, expect, test } from 'vitest';
import { type MemberPlan, makeSample, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { Cluster, listClusterFigures } from '../../../src/ui/panes/cluster.tsx';
import { renderPaneLines } from '../render.ts';
import { makePaneContext } from './fixtures.ts';

const [hour, day] = [3600, 86_400];

/** A member that started `uptime` seconds before the first sample, and has counted this many leader changes. */
const makeStartedMember = (uptime: number, changes: number, page = {}): MemberPlan => ({
  page: {
    process_start_time_seconds: startTimeMs / 1000 - uptime,
    etcd_server_leader_changes_seen_total: changes,
    ...page,
  },
});

/** Returns the view after two minutes of these samples. The first member is the leader. */
function buildView(members: (seconds: number) => Record<string, MemberPlan>, more: Partial<ClusterSample> = {}) {
  const monitor = createMonitor({ windowSeconds: 60 });
  const push = (seconds: number) =>
    monitor.push({ ...makeSample({ seconds, interval: 10, members: members(seconds) }), ...more });
  for (let seconds = 0; seconds < 120; seconds += 10) push(seconds);
  return push(120);
}

const getFigures = (...args: Parameters<typeof buildView>) =>
  Object.fromEntries(listClusterFigures(buildView(...args)).map(({ label, value }) => [label, value]));

const counts = {
  etcd_debugging_mvcc_keys_total: 18_204,
  etcd_debugging_mvcc_watcher_total: 400,
  etcd_debugging_lease_granted_total: 50,
  etcd_debugging_lease_revoked_total: 4,
  etcd_debugging_lease_ttl_total_sum: 3000,
};
const makeFullCluster = () => ({
  a: makeStartedMember(3 * day, 1, counts),
  b: makeStartedMember(3 * day, 1, counts),
  c: makeStartedMember(hour, 1, counts),
});
const files = {
  certificates: [{ what: 'client', notAfter: startTimeMs + 211.5 * day * 1000 }],
  diagnostics: { snapshotFileAt: startTimeMs - 4 * hour * 1000 },
};

function draw(columns: number, rows: number): string[] {
  const view = buildView(makeFullCluster, files);
  const props = { area: makePaneContext({ view, columns, rows }), figures: listClusterFigures(view) };
  return renderPaneLines(createElement(Cluster, props), columns);
}

test('next to the charts, each figure has a row', () => {
  expect(draw(40, 8).map((line) => line.replace(/ {2,}/, ': ').replace(/term \d+/, 'term N'))).toEqual([
    'Cluster',
    'keys: 18,204',
    expect.stringMatching(/^revision: [\d,]+$/),
    'watchers: 1,200',
    'leases: at least 46',
    'leader for: about 3d or more (term N)',
    'first cert expires: in 211d',
    'newest backup: 4h02m ago (local file)',
  ]);
});

test('a single line keeps the most important figures whole', () => {
  expect(draw(60, 1)[0]).toMatch(/^Cluster {3}keys 18,204 {3}leader for about 3d or more \(term \d+\)$/);
});

test('unknown figures are left out, and a partial count is a lower bound', () => {
  expect(Object.keys(getFigures(() => ({ a: {}, b: {}, c: {} })))).toEqual(['revision', 'leader for']);
  expect(getFigures(() => ({ ...makeFullCluster(), c: {} })).watchers).toBe('at least 800');
  const unwatched = makeStartedMember(hour, 1, { etcd_debugging_mvcc_watcher_total: 0 });
  expect(getFigures(() => ({ a: unwatched, b: {}, c: {} })).watchers).toBeUndefined();
});

test('the first certificate to expire can be a file or one that a member serves', () => {
  const expiringIn = (days: number) => () => ({ a: { servingCertNotAfter: startTimeMs + days * day * 1000 } });
  expect(getFigures(expiringIn(40.5), files)['first cert expires']).toBe('in 40d');
  expect(getFigures(expiringIn(900), files)['first cert expires']).toBe('in 211d');
  expect(getFigures(expiringIn(-2), files)['first cert expired']).toBe('2d ago');
});

describe("the leader's tenure", () => {
  const getTenure = (members: Parameters<typeof buildView>[0]) =>
    getFigures(members)['leader for']?.replace(/ \(.*/, '');

  test('is exact after an observed election', () => {
    const elect = (seconds: number) => ({ status: { leaderId: toMemberId(seconds < 60 ? 'a' : 'b') } });
    expect(getTenure((seconds) => ({ a: elect(seconds), b: elect(seconds), c: elect(seconds) }))).toBe('1m');
  });

  test.each([
    ['every member has known other leaders', [day, 2], [day, 3], [day, 2], 'at least 2m'],
    [
      'one member, which can have been cut off, has known only this leader',
      [day, 2],
      [day, 3],
      [hour, 1],
      'at least 2m',
    ],
    ['one member had to wait for a quorum', [hour, 1], [hour, 1], [day, 1], 'about 1h01m or more'],
    ['the leader started last', [hour, 1], [day, 1], [day, 1], 'about 1h01m or more'],
  ] as const)('when %s', (_, a, b, c, expected) => {
    expect(
      getTenure(() => ({
        a: makeStartedMember(a[0], a[1]),
        b: makeStartedMember(b[0], b[1]),
        c: makeStartedMember(c[0], c[1]),
      })),
    ).toBe(expected);
  });
});
