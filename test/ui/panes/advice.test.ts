import { describe, expect, test } from 'vitest';
import { onHost } from '../../../src/model/core/step.ts';
import type { Cause } from '../../../src/model/view/cause.ts';
import type { PaneContext } from '../../../src/ui/pane.ts';
import { countAdviceRows, drawAdvice, selectAdvice } from '../../../src/ui/panes/advice.ts';
import { makeCause } from '../../model/make-cause.ts';
import { listTones, makePaneContext, makePaneMember, makePaneView, makeSlowDiskView, toLineTexts } from './fixtures.ts';

const endpoints = [1, 2, 3].map((number) => `https://10.0.0.${number}:2379`).join(',');
const longCommand = `ETCDCTL_ENDPOINTS=${endpoints} etcdctl defrag`;
const findings = makeSlowDiskView().findings;
const cp3 = { label: 'cp-3' };

/** Builds a pane context whose only cause is a slow disk. */
function makeAdviceContext(cause: Partial<Cause>, columns = 80, rows = 20) {
  const slow = { cause: 'slow-disk', subject: 'd2034aa1', because: findings.map(({ check }) => check) } as const;
  const shown = makeSlowDiskView({ causes: [makeCause({ ...slow, explains: findings, ...cause })] });
  return makePaneContext({ view: shown, columns, rows });
}
const draw = (context: PaneContext) => drawAdvice(selectAdvice(context), context);
const renderText = (...given: Parameters<typeof makeAdviceContext>) =>
  toLineTexts(draw(makeAdviceContext(...given))).map((line) => line.trimEnd());

test('says why, what to do and what not to do', () => {
  const why = ['WAL fsync p99 38 ms, usually 4 ms', 'the others 4 ms'];
  const steps = [
    onHost(cp3, 'iostat -x 1', 'look at await and %util'),
    onHost(cp3, 'pidstat -d 1', 'who writes'),
    'Move it.',
  ];
  expect(renderText({ why, do: steps, dont: 'drain cp-1 or cp-2' })).toEqual([
    'why   WAL fsync p99 38 ms, usually 4 ms',
    '      the others 4 ms',
    'do    1. On cp-3:',
    '           iostat -x 1  # look at await and %util',
    '           pidstat -d 1  # who writes',
    '      2. Move it.',
    "don't drain cp-1 or cp-2",
  ]);
});

test('a first command stays in one row, with its host as the comment', () => {
  expect(renderText({ do: [onHost(cp3, 'iostat -x 1'), 'Do that.'] }, 80, 1)).toEqual([
    '      iostat -x 1  # On cp-3, Enter: 1 more step',
  ]);
});

test('highlights warnings and commands', () => {
  const [, first, second] = draw(makeAdviceContext({ do: [onHost(cp3, 'iostat -x 1')], dont: 'drain cp-1' }));
  expect(listTones(first)).toContain('bold:iostat -x 1');
  expect(listTones(second)[0]).toBe("warning:don't");
});

describe('a command', () => {
  test('is shown in full or referenced, never truncated, at any width', () => {
    const steps = [
      onHost(cp3, 'iostat -x 1', 'look at await and %util'),
      { command: longCommand, remark: 'would free space' },
    ];
    const whole = new Set<boolean>();
    for (let columns = 40; columns <= 160; columns++) {
      const text = renderText({ do: steps }, columns).join('\n');
      expect(text).toContain('iostat -x 1');
      expect(text).not.toContain('~');
      const fits = text.includes(longCommand);
      expect(text.includes('Enter shows the command')).toBe(!fits);
      expect(text.includes('ETCDCTL_')).toBe(fits);
      whole.add(fits);
    }
    expect(whole.size).toBe(2);
  });

  test('follows the shell exports it needs, and is never shown without them', () => {
    const disarm = { command: longCommand, short: 'etcdctl alarm disarm', needsExports: true };
    const steps = { do: ['Do this first.', disarm], exports: 'eval "$(etcdoc env)"' };
    expect(renderText(steps)).toEqual([
      'do    1. Do this first.',
      '      2. Run:',
      '           eval "$(etcdoc env)"  # once per shell',
      '           etcdctl alarm disarm',
    ]);
    expect(renderText(steps, 80, 3)).toEqual(['do    1. Do this first.', '      Enter: 1 more step']);
    expect(renderText({ ...steps, exports: longCommand })[1]).toBe(
      '      2. Run: Enter shows the exports to run first',
    );
  });
});

test('a small pane keeps the first reason, the first step and the warning', () => {
  const cause = { why: ['one', 'two'], do: ['Do this.', 'Do that.'], dont: 'do nothing' };
  const step = 'do    1. Do this.  (Enter: 1 more step)';
  expect(renderText(cause, 80, 3)).toEqual(['why   one', step, "don't do nothing"]);
  expect(renderText(cause, 80, 1)).toEqual([step]);
  expect(renderText(cause, 80, 2)).toEqual(['why   one', step]);
  expect(renderText(cause, 80, 0)).toEqual([]);
});

test('lists other problems', () => {
  const other = makeCause({
    cause: 'clock-drift',
    severity: 'warning',
    subject: 'a',
    headline: 'cp-1 is behind.',
  });
  const props = makeAdviceContext({ do: ['Do this.'] });
  const lines = draw(makePaneContext({ view: { ...props.view, causes: [...props.view.causes, other] }, rows: 9 }));
  expect(toLineTexts(lines).join('\n')).toMatch(/^also {2}cp-1 is behind *$/m);
});

test('never truncates a sentence or shows a step without the previous one', () => {
  const long = 'Stop every client that writes, unless it is the API server.';
  expect(renderText({ why: [long], do: ['Do this.'], dont: 'restart' }, 40, 2)).toEqual([
    'do    Do this.',
    "don't restart",
  ]);
  expect(renderText({ do: ['Do this.', long, 'Do that.'] }, 40, 2)).toEqual([
    'do    1. Do this.',
    '      Enter: 2 more steps',
  ]);
});

test('a long procedure uses all rows, and counts the steps that do not fit', () => {
  const cause = { do: [1, 2, 3, 4, 5, 6, 7].map((step) => `Step ${step}.`) };
  expect(renderText(cause, 80, 7).at(-1)).toBe('      7. Step 7.');
  expect(renderText(cause, 80, 6).slice(4)).toEqual(['      5. Step 5.', '      Enter: 2 more steps']);
});

test('a step that is cut says so', () => {
  const steps = ['Do this.', ...['uptime', 'free', 'df'].map((command) => onHost(cp3, command)), 'Do that.'];
  expect(renderText({ do: steps }, 80, 4).slice(2)).toEqual([
    '           uptime',
    '      Enter: the rest of step 2 and 1 more step',
  ]);
});

test('requests one row per line, and none for a healthy cluster', () => {
  const count = (context: PaneContext) => countAdviceRows(selectAdvice(context), context);
  expect(count(makeAdviceContext({ why: ['one'], do: ['Do this.'], dont: 'do nothing' }))).toEqual({
    first: 1,
    main: 3,
    all: 3,
  });
  const calm = makePaneContext({
    view: makePaneView([makePaneMember('a', 'cp-1'), makePaneMember('b', 'cp-2', { role: 'leader' })]),
  });
  expect(count(calm)).toEqual({ first: 0, main: 0, all: 0 });
});
