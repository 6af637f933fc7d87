import { describe, expect, test } from 'vitest';
import { makeClusterView, makeMemberView, makeReadings } from '../../../lab/samples/views.ts';
import type { MemberView } from '../../../src/model/view/view.ts';
import { countMaintenanceRows, drawMaintenance, selectMaintenance } from '../../../src/ui/panes/maintenance.tsx';
import { initialState } from '../../../src/ui/state.ts';
import { makePaneContext, makeSlowDiskView, toLineTexts } from './fixtures.ts';

const zoomedState = { ...initialState, focus: 'maintenance', zoomed: true } as const;
const draw = (given: Parameters<typeof makePaneContext>[0]) =>
  toLineTexts(drawMaintenance(selectMaintenance(makePaneContext(given))));
const long = { uptimeSeconds: 86_400 };
const healthy = ['cp-1', 'cp-2', 'cp-3'].map((name, index) =>
  makeMemberView(name, { role: index === 1 ? 'leader' : 'follower', readings: makeReadings(long) }),
);
const makeDownMember = (name: string) => makeMemberView(name, { access: 'down', health: 'DOWN', level: 'critical' });
/** Returns the text after the label `what`. */
const readLabeledLine = (what: string, members: readonly MemberView[], columns = 120) =>
  draw({ view: makeClusterView(members), columns, state: zoomedState })
    .find((line) => line.startsWith(what))
    ?.slice(8)
    .trimEnd();
const withReadings = (given: Parameters<typeof makeReadings>[0]) =>
  healthy.map((member) => ({ ...member, readings: makeReadings({ ...long, ...given }) }));

describe('whether a member is safe to stop', () => {
  test.each([
    [
      'any follower, and the leader after a move',
      healthy,
      'Safe to take down: cp-1 or cp-3. For cp-2, move the leader first. Next start not checked.',
    ],
    ['not the only one', healthy.slice(1, 2), 'Not safe to take a member down: etcd has only one voter.'],
    [
      'none beside one that is down',
      [...healthy.slice(0, 2), makeDownMember('cp-3')],
      'Not safe to take a member down: cp-3 is unreachable.',
    ],
    [
      'one more of five',
      [...healthy, makeMemberView('cp-4', { readings: makeReadings(long) }), makeDownMember('cp-5')],
      'Safe to take down: cp-1, cp-3 or cp-4. For cp-2, move the leader first. Next start not checked.',
    ],
    [
      'none that have just started',
      withReadings({ uptimeSeconds: 20 }),
      'Keep all members up for 40s: 3 voters just started.',
    ],
  ])('%s', (_, members, expected) => {
    expect(readLabeledLine('drain', members)).toBe(expected);
  });
});

describe('database headroom', () => {
  test.each([
    ['with what it grows by', {}, '26% of 8.0G used, growing 1.1M/h'],
    ['which is ignored where it is next to nothing', { dbGrowthBytesPerSecond: 0.1 }, '26% of 8.0G used'],
    ['where the quota is not known', { quotaBytes: undefined, dbGrowthBytesPerSecond: 0 }, '26% of the quota used'],
    ['and is not named where nobody knows its share', { quotaUsedRatio: undefined }, undefined],
  ])('%s', (_, given, expected) => {
    expect(readLabeledLine('quota', withReadings(given))).toBe(expected);
  });

  test('shows the size when no quota is set', () => {
    const none = { level: 'ok', unknown: { reason: 'no-quota' } } as const;
    const free = healthy.map((one) => ({
      ...one,
      readings: { ...one.readings, quotaBytes: none, quotaUsedRatio: none },
    }));
    expect(readLabeledLine('quota', free)).toBe('2.1G used, no quota is set, growing 1.1M/h');
  });

  test('uses the fullest member', () => {
    const [first, ...others] = healthy;
    const fuller = makeMemberView('cp-1', { ...first, readings: makeReadings({ ...long, quotaUsedRatio: 0.5 }) });
    expect(readLabeledLine('quota', [...others, fuller])).toMatch(/^50% /);
  });
});

describe('a defragmentation', () => {
  const gibi = 2 ** 30;
  test.each([
    ['is not due while most of the file is in use', {}, 'not needed: 61% of the file is in use'],
    [
      'says what it gives back, the leader last',
      { dbSizeBytes: 4 * gibi, dbInUseBytes: gibi, dbInUseRatio: 0.25 },
      'cp-1, cp-3 and cp-2: would free 9.0G',
    ],
    ['is not named where sizes are not known', { dbInUseBytes: undefined, dbInUseRatio: undefined }, undefined],
  ])('%s', (_, given, expected) => {
    expect(readLabeledLine('defrag', withReadings(given))).toBe(expected);
  });
});

test('next to other panes it appears only if something is due and nothing is wrong', () => {
  const rows = (view: ReturnType<typeof makeSlowDiskView>) => countMaintenanceRows(makePaneContext({ view }));
  const filling = makeClusterView(withReadings({ quotaUsedRatio: 0.6 }));
  expect([makeSlowDiskView(), makeClusterView([]), makeClusterView(healthy), filling].map(rows)).toEqual([0, 0, 0, 2]);
  expect(draw({ view: filling })[1]).toContain('60% of 8.0G used');
});
