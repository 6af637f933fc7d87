import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  makeBreach,
  makeClusterView,
  makeDownMember,
  makeMemberView,
  makeReadings,
  viewTimeMs,
} from '../../lab/samples/views.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { measureWidth } from '../../src/text/width.ts';
import type { Frame } from '../../src/ui/frame.ts';
import type { Display } from '../../src/ui/pane.ts';
import { paneList } from '../../src/ui/registry.ts';
import type { UiState } from '../../src/ui/state.ts';
import { makeCause } from '../model/make-cause.ts';
import { makeFrame, renderAnsiScreen } from './render.ts';

const ownStyles = new RegExp(`${'\u001b'}\\[(1|7|22|27)m`, 'g');

const hostile = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 40 }),
  fc.string({
    unit: fc.constantFrom('\u001b[2J', '\u202e', '\u200b', '\u0007', '漢', '🙂', 'e\u0301', '\n', '\ue004', 'a', ' '),
    maxLength: 20,
  }),
  fc.constantFrom('', 'x'.repeat(300), '👩‍👩‍👧', 'on a: b (c)'),
);
const number = fc.oneof(
  fc.double(),
  fc.constantFrom(undefined, Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, 0, -1, 0.01, 1e300),
);

const views: fc.Arbitrary<ClusterView> = fc
  .record({
    texts: fc.array(hostile, { minLength: 8, maxLength: 8 }),
    numbers: fc.array(number, { minLength: 5, maxLength: 5 }),
    members: fc.integer({ min: 0, max: 9 }),
    troubles: fc.integer({ min: 0, max: 3 }),
    when: fc.oneof(fc.integer({ min: viewTimeMs - 4e6, max: viewTimeMs }), fc.double()),
  })
  .map(({ texts, numbers, members, troubles, when }) => {
    const text = (index: number) => texts[index % texts.length] ?? '';
    const rows = Array.from({ length: members }, (_, index) =>
      index % 3 === 2
        ? makeDownMember(text(index), text(index + 1))
        : makeMemberView(text(index), {
            id: `${index}`,
            version: text(index + 2),
            role: index === 0 ? 'leader' : 'follower',
            readings: makeReadings({ walFsyncP99: numbers[index % 5], quotaUsedRatio: numbers[(index + 1) % 5] }),
            ...(index % 2 ? { problem: text(index + 3), access: 'api-only' } : {}),
          }),
    );
    const sick = rows.slice(0, troubles).map((member) => makeBreach(member, 'walFsyncP99', 20));
    return makeClusterView(rows, {
      clusterId: text(4),
      endpoints: [{ endpoint: text(5), error: { kind: 'tls', text: text(6) } }],
      events: [{ at: when, kind: 'WARN', subject: '0', subjectName: text(7), text: text(1) }],
      alarms: [{ memberId: '0', memberName: text(3), type: 'NOSPACE' }],
      findings: sick.map(({ finding }) => ({ ...finding, text: text(3), remedy: text(5), subjectName: text(2) })),
      alerts: sick.map(({ alert }) => ({ ...alert, raisedAt: when })),
      causes: sick.map((_, index) =>
        makeCause({
          ...{ headline: text(index), effect: text(index + 1), why: [text(index + 2)], do: [text(index + 3), text(0)] },
          ...{ dont: text(index + 4), evidence: [text(index + 5)], next: [text(index + 6)], exports: text(index + 7) },
        }),
      ),
      leader: {
        ...{ id: text(0), name: text(1), since: when, changes: 2, coveredSeconds: 3600 },
        spans: [{ fromAt: when, toAt: viewTimeMs, id: text(0), name: text(1) }],
      },
    });
  });

const overlays: readonly UiState['overlay'][] = [
  ...Array.from({ length: 6 }, () => ({ kind: 'none' }) as const),
  ...(['help', 'detail', 'advice', 'log', 'view'] as const).map((kind) => ({ kind })),
  { kind: 'columns', cursor: 3 },
  { kind: 'diagnostics', cursor: 0 },
  { kind: 'diagnostic', id: 'x', events: [], running: true, question: 'It writes \u001b[2J 10M. '.repeat(20) },
  { kind: 'diagnostic', id: 'x', events: [{ kind: 'progress', done: 1, total: 0, text: '\u001b[2J' }], running: true },
];

const frameInput = fc.record({
  view: views,
  columns: fc.integer({ min: 10, max: 220 }),
  rows: fc.integer({ min: 3, max: 60 }),
  overlay: fc.constantFrom(...overlays),
  focus: fc.constantFrom(...paneList.map(({ id }) => id)),
  prompt: fc.option(fc.constant({ purpose: 'mark', label: 'name: ', text: 'x' } as const), { nil: undefined, freq: 2 }),
  zoomed: fc.boolean(),
  filter: hostile,
  overlayScroll: fc.integer({ min: -5, max: 500 }),
  glyphs: fc.constantFrom<Display['glyphs']>('ascii', 'block'),
  message: fc.option(hostile),
});

type FrameInput = typeof frameInput extends fc.Arbitrary<infer T> ? T : never;

function buildTestFrame({ view, columns, rows, glyphs, message, ...state }: FrameInput): Frame {
  const messageState: Partial<UiState> = message === null ? {} : { message: { text: message, tone: 'warning' } };
  return makeFrame(view, { columns, rows, look: { glyphs, colors: 'none' }, state: { ...state, ...messageState } });
}

test('a frame fits its terminal, no pane fails, and untrusted text injects no control sequence', async () => {
  await fc.assert(
    fc.property(frameInput, (parts) => {
      const frame = buildTestFrame(parts);
      // Without colors, the screen's only sequences are bold and inverse.
      const lines = renderAnsiScreen(frame).replaceAll(ownStyles, '').split('\n');
      expect(lines).toHaveLength(frame.rows);
      for (const line of lines) {
        expect(line).not.toMatch(/[\p{C}\p{Zl}\p{Zp}]|cannot be shown:/u);
        expect(measureWidth(line)).toBeLessThanOrEqual(frame.columns);
        if (frame.display.glyphs === 'ascii') expect(line).toMatch(/^[\x20-\x7e]*$/);
      }
      if (frame.layout && parts.message === null && parts.overlay.kind === 'none' && !parts.prompt)
        expect(lines.at(-1)).toMatch(/^\? help/);
    }),
    { numRuns: 300 },
  );
});
