import { describe, expect, test } from 'vitest';
import { viewTimeMs } from '../../../lab/samples/views.ts';
import type { PaneContext } from '../../../src/ui/pane.ts';
import { drawMemberEvent, listMemberEvents } from '../../../src/ui/widgets/member-events.ts';
import { makeCause } from '../../model/make-cause.ts';
import {
  defaultUiState,
  listTones,
  makeEvent,
  makePaneContext,
  makePaneMember,
  makePaneView,
  makeSlowDiskView,
  toLineTexts,
} from '../panes/fixtures.ts';

function drawLines(given: Partial<PaneContext> = {}) {
  const props = makePaneContext({ view: makeSlowDiskView(), rows: 8, columns: 100, ...given });
  return listMemberEvents(props, 'd2034aa1').flatMap((entry) => drawMemberEvent(entry(), props.columns, props.display));
}
const renderText = (given: Partial<PaneContext> = {}) => toLineTexts(drawLines(given)).map((line) => line.trimEnd());

describe('an alert in the member detail view', () => {
  test('shows duration and severity', () => {
    const [first, second] = renderText();
    expect(first).toMatch(/^14:01:48 ! cp-3 WAL fsync p99 38\.2 ms > 10 ms +23s, ongoing, worst 71\.4 ms$/);
    expect(second).toMatch(/^14:01:50 ! cp-3 backend commit p99 .* 21s, ongoing, worst 118 ms$/);
  });

  test('names its cause', () => {
    const findings = makeSlowDiskView().findings;
    const because = findings.map(({ check }) => check);
    const causes = [makeCause({ cause: 'slow-disk', because, explains: findings })];
    expect(renderText({ view: makeSlowDiskView({ causes }) })[0]).toContain('> 10 ms (slow disk) ');
  });

  test('lists consequences last', () => {
    const { findings } = makeSlowDiskView();
    const causes = [makeCause({ cause: 'slow-disk', because: ['backend-commit-p99'], explains: findings })];
    const [first, second] = renderText({ view: makeSlowDiskView({ causes }) });
    expect(first).toMatch(/ commit p99/);
    expect(second).toMatch(/ fsync p99/);
  });

  test('is distinguished from one that is about to resolve', () => {
    const { findings } = makeSlowDiskView();
    const [first, second] = drawLines({ view: makeSlowDiskView({ findings: findings.slice(1) }) });
    expect(toLineTexts([first ?? []])[0]).toMatch(/backend commit .* 21s, ongoing/);
    expect(toLineTexts([second ?? []])[0]).toMatch(/WAL fsync .* just resolved/);
    expect(listTones(second).join()).not.toContain('warning');
  });

  test('is dim once it is acknowledged', () => {
    const [first, second] = drawLines({ state: { ...defaultUiState, acknowledged: ['wal-fsync-p99 d2034aa1'] } });
    expect(listTones(first).map((one) => one.split(':')[0])).toEqual(['dim']);
    expect(listTones(second)).toContain('warning:!');
  });
});

describe('a line', () => {
  test.each([
    [40, 'cp-3 fsync p99 38.2 ms', '23s, ongoing, worst 71.4 ms'],
    [58, 'cp-3 fsync p99 38.2 ms > 10 ms', '23s, ongoing'],
    [62, 'cp-3 fsync p99 38.2 ms', '23s, ongoing, worst 71.4 ms'],
    [80, 'cp-3 WAL fsync p99 38.2 ms > 10 ms', '23s, ongoing, worst 71.4 ms'],
  ])('of %i columns shows the problem, duration and severity', (columns, what, how) => {
    const text = renderText({ columns }).join(' ').replace(/\s+/g, ' ');
    expect(text).toContain(`! ${what} ${how}`);
  });

  test.each([
    ['word '.repeat(3), ['14:02:11 o word word word']],
    ['x'.repeat(50), [`14:02:11 o ${'x'.repeat(28)}~`]],
    ['word '.repeat(8), ['14:02:11 o word word word word word word', '           word word']],
    ['word '.repeat(30), ['14:02:11 o word word word word word word', '           word word word word word~']],
  ])('about "%s" wraps to at most two lines in a small area, and marks truncation', (text, expected) => {
    const shown = makePaneView([makePaneMember('a', 'cp-1')], {
      events: [{ ...makeEvent('OK', viewTimeMs, undefined, text.trim()), subject: 'd2034aa1' }],
    });
    expect(renderText({ view: shown, columns: 40 })).toEqual(expected);
  });
});
