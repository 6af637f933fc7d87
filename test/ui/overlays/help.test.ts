import { expect, test } from 'vitest';
import { renderScreenText } from '../../../src/ui/dashboard.tsx';
import { listKeyHelp } from '../../../src/ui/keys/keymap.ts';
import { formatColumnHeader } from '../../../src/ui/members/cells.ts';
import { fitTableShape } from '../../../src/ui/members/columns.ts';
import { keymap } from '../../../src/ui/registry.ts';
import { makeScreen } from '../make-screen.ts';
import { makeSlowDiskView, toScreenText } from '../panes/fixtures.ts';
import { colorDisplay, hasTone, makeFrame, renderAnsiScreen } from '../render.ts';
import { drawOverlay } from './fixtures.ts';

const drawPage = (isSecondPage: boolean, columns: number, rows: number) =>
  toScreenText(drawOverlay({ kind: 'help', isSecondPage }, { columns, rows }));

test('the first page fits 80x24, even below the three header lines of a maintenance', () => {
  const text = drawPage(false, 80, 19);
  expect(text).not.toContain('more lines');
  expect(text).toMatch(/^Help .*Tab shows more/);
  expect(text).toMatch(/ O +save an HTML report/);
  expect(text).toMatch(/failed poll[\s\S]*log scale/);
});

test('all main keys are in sight at 100x15', () => {
  const text = drawPage(false, 100, 10);
  for (const { summary = '' } of listKeyHelp(keymap)) expect(text).toContain(summary);
});

test('the second page has the digits, the states, and the other keys except the rare ones', () => {
  const [first, second] = [drawPage(false, 99, 300), drawPage(true, 99, 300)];
  for (const { help, summary, isRare } of listKeyHelp(keymap)) {
    if (summary !== undefined) continue;
    expect(second.includes(`  ${help}`), help).toBe(!isRare);
    expect(first).not.toContain(`  ${help}`);
  }
  expect(second).toMatch(/2 members[\s\S]*AT RISK/);
});

test('the second page fits 120x40', () => {
  expect(drawPage(true, 120, 36)).not.toContain('more lines');
});

test.each([60, 66, 80, 116, 120, 174, 200])('describes each column once and cuts nothing at %i columns', (columns) => {
  const text = drawPage(false, columns, 300) + drawPage(true, columns, 300);
  expect(text).not.toContain('~');
  for (const column of fitTableShape(makeSlowDiskView(), columns, {}, { glyphs: 'ascii', colors: 'none' }).columns)
    expect(text.split(`\n  ${formatColumnHeader(column)}  `)).toHaveLength(2);
});

test('Tab turns the page and leaves the focus alone, and the help always opens on the first page', () => {
  const { press, screen: store } = makeScreen({ columns: 80, rows: 24 });
  const show = (...keys: string[]) => {
    press(...keys);
    return renderScreenText(store.frame());
  };
  expect(show('?')).toContain('page 1 of 2');
  expect(show('tab')).toContain('page 2 of 2');
  expect(show('G')).toContain('Member table');
  expect(show('left')).toContain('page 1 of 2');
  expect(press('tab', '?')).toMatchObject({ overlay: { kind: 'none' }, focus: 'members' });
  expect(show('?')).toContain('page 1 of 2');
});

test('the legend shows red although no client is affected', () => {
  const paint = (kind: 'help' | 'none') =>
    renderAnsiScreen(makeFrame(makeSlowDiskView(), { look: colorDisplay, state: { overlay: { kind } } }));
  expect([hasTone(paint('help'), 'critical'), hasTone(paint('none'), 'critical')]).toEqual([true, false]);
});
