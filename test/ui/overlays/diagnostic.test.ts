import { describe, expect, test } from 'vitest';
import type { DiagnosticEvent, DiagnosticResult } from '../../../src/model/core/diagnostic.ts';
import { severityLabels } from '../../../src/model/core/severity.ts';
import { listTones, toLineTexts, toScreenText } from '../panes/fixtures.ts';
import { drawOverlay } from './fixtures.ts';

const result: DiagnosticResult = {
  id: 'hashkv',
  level: 'critical',
  headline:
    'The members do not hold the same content: cp-3 differs from the others at revision 8412771, and that does not mend itself.',
  table: {
    columns: ['member', 'revision', 'hash'],
    rows: [
      ['cp-1', '8412771', '1fe3a9'],
      ['cp-2\x1b[2J', '8412771', '1fe3a9'],
      ['cp-3', '8412771', '77c0b2'],
    ],
  },
  steps: ['Take a snapshot of cp-1 before anything else.'],
  data: {},
};

const renderLines = (events: readonly DiagnosticEvent[], running: boolean) =>
  drawOverlay({ kind: 'diagnostic', id: 'hashkv', events, running });
const makeProgress = (done: number, total: number, text: string): DiagnosticEvent => ({
  kind: 'progress',
  done,
  total,
  text,
});

describe('a running diagnostic', () => {
  test('shows progress, its requests and how to cancel', () => {
    const text = toScreenText(
      renderLines([makeProgress(0, 4, 'asking cp-1'), makeProgress(2, 4, 'asking cp-2')], true),
    );
    expect(text).toMatch(/^Diagnostic: compare content .*Esc cancels$/m);
    expect(text).toMatch(/^\[############\.{12}\] 2\/4\n {2}asking cp-1\n {2}asking cp-2$/m);
  });

  test('lists a long-running step once', () => {
    const text = toScreenText(
      renderLines([makeProgress(1, 60, 'reading the WAL'), makeProgress(2, 60, 'reading the WAL')], true),
    );
    expect(text).toMatch(/2\/60\n {2}reading the WAL$/m);
    expect(text.match(/reading the WAL/g)).toHaveLength(1);
  });

  test.each([
    [true, 'starting'],
    [false, 'finished without a result'],
  ])('running %s without a response: %s', (running, expected) => {
    expect(toLineTexts(renderLines([], running))[1]?.trim()).toBe(expected);
  });

  test.each([
    [9, 0, /^\[\.{24}\] 9\/0$/],
    [9, 3, /^\[#{24}\] 9\/3$/],
  ])('clamps the progress bar at %i of %i', (done, total, expected) => {
    expect(toLineTexts(renderLines([makeProgress(done, total, '')], true))[1]?.trim()).toMatch(expected);
  });
});

test('a prompt is shown alone with its keys', () => {
  const overlay = { kind: 'diagnostic', id: 'hashkv', events: [], running: true, question: 'It writes 10M.' } as const;
  const text = toScreenText(drawOverlay(overlay));
  expect(text).toMatch(/^Diagnostic: compare content\nIt writes 10M\.\n\nEnter runs it {3}Esc cancels/m);
  expect(text).not.toContain('running');
});

describe('its result', () => {
  test.each([
    ['ok', 'ok'],
    ['warning', 'warning'],
    ['critical', 'critical'],
    ['unknown', 'warning'],
  ] as const)('shows the verdict %s as text with the tone %s', (level, tone) => {
    const [, first] = renderLines([{ kind: 'result', result: { ...result, level } }], false);
    expect(listTones(first)[0]).toBe(`${tone}:${severityLabels[level]}`);
  });

  test('is shown in full, with aligned evidence and notes', () => {
    const text = toScreenText(renderLines([makeProgress(1, 1, 'asking cp-1'), { kind: 'result', result }], false));
    expect(text.replace(/\s+/g, ' ')).toContain(result.headline);
    expect(text).toContain('member       revision  hash\ncp-1         8412771   1fe3a9\ncp-2\\x1b[2J  8412771');
    expect(text).toContain('- Take a snapshot of cp-1');
    expect(text).not.toContain('asking');
  });
});
