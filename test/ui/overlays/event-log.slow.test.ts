import { beforeAll, expect, test } from 'vitest';
import type { Monitor } from '../../../src/model/monitor.ts';
import { renderScreenText } from '../../../src/ui/dashboard.tsx';
import { replayFixture } from '../../model/timeline/replay-timeline.ts';
import { makeScreen } from '../make-screen.ts';

let monitor: Monitor;
beforeAll(async () => {
  monitor = await replayFixture('maintenance/node-maintenance');
});

/** Opens the event log, and returns a function that presses keys and returns the screen. */
function openEventLog(given: Parameters<typeof makeScreen>[0] = {}): (...keys: string[]) => string {
  const { screen, press } = makeScreen({ monitor, columns: 80, rows: 24, ...given });
  press('l');
  return (...keys) => {
    press(...keys);
    return renderScreenText(screen.frame());
  };
}

test.each([40, 60, 80, 120, 200])('at %i columns each entry has one untruncated line', (columns) => {
  const lines = openEventLog({ columns })().match(/^19:.*/gm);
  expect(lines).toHaveLength(5);
  expect(lines?.join()).not.toContain('~');
});

test("Enter expands an entry's events, and collapses them from any event", () => {
  const press = openEventLog();
  const closed = press('down', 'down');
  expect(press('enter')).toMatch(/etcd restarted on cp-2.*\n +19:05:55 {2}cp-2 cordoned\n/);
  expect(press('down', 'down', 'enter')).toBe(closed);
});

test('b jumps to the time of the selected row', () => {
  const screen = openEventLog()('j', 'j', 'enter', 'j', 'j', 'b');
  expect(screen.split('\n')[0]).toContain('19:06:04');
  expect(screen).toContain('v cp-2 rebooting as planned');
});

test('b reports when that time is no longer in history', () => {
  expect(openEventLog({ monitor: { ...monitor, oldest: 50 } })('G', 'b')).toContain('19:03:45 is outside the history');
});

test('stays open while typing a filter, which also matches individual events', () => {
  const press = openEventLog();
  expect(press('/', ...'uncord')).toMatch(/5 events {3}3 with uncord[\s\S]*filter: uncord_/);
  expect(press('enter')).toMatch(/3 with uncord[\s\S]*y copy/);
  expect(press('/', 'x', 'esc')).toMatch(/5 events +duration/);
});

test('the selected row stays visible', () => {
  const press = openEventLog({ rows: 12 });
  expect(press('enter')).toContain('more below');
  expect(press('G')).toContain('etcdoc started');
});
