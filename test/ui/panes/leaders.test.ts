import { describe, expect, test } from 'vitest';
import type { LeaderSpan } from '../../../src/model/view/view.ts';
import type { Look } from '../../../src/ui/pane.ts';
import { leaderLines } from '../../../src/ui/panes/leaders.ts';
import { at } from '../../model/views.ts';
import { member, stage, textOf, tonesOf, view } from './stage.ts';

const coloured: Look = { glyphs: 'block', colors: '16' };
const members = [member('a', 'cp-1'), member('b', 'cp-2', { role: 'leader' }), member('c', 'cp-3')];

/** `[id, seconds ago]` of who led from then on, over the last five minutes in columns of ten seconds. */
function drawn(
  given: readonly (readonly [id: string | undefined, ago: number])[],
  look: Look = { glyphs: 'ascii', colors: 'none' },
) {
  const spans = given.map(([id, ago], index): LeaderSpan => {
    const next = given[index + 1]?.[1];
    return { fromAt: at - ago * 1000, toAt: next === undefined ? at : at - next * 1000, id, term: BigInt(index) };
  });
  const changes = spans.length - 1;
  const base = view(members).leader;
  const leader = { ...base, id: given.at(-1)?.[0], changes, changesSeconds: 300, spans };
  return leaderLines(stage({ view: view(members, { leader }), columns: 30, rows: 3, look }));
}
const text = (...given: Parameters<typeof drawn>) => textOf(drawn(...given)).map((line) => line.trimEnd());

describe('in ASCII', () => {
  test('a leader is its place in the table, named below, and an election a bar', () => {
    expect(
      text([
        ['a', 400],
        ['b', 105],
      ]),
    ).toEqual(['leaders, last 5m   1 change', '111111111111111111|22222222222', '1 cp-1   2 cp-2']);
  });

  test('nobody is a blank, and changes are counted', () => {
    const [title, line] = text([
      ['a', 300],
      [undefined, 201],
      ['b', 101],
      ['c', 51],
    ]);
    expect(title).toContain('3 changes');
    expect(line).toMatch(/^1+ {9,10}\|2+\|3+$/);
  });
});

test.each([
  { glyphs: 'ascii', colors: '16' },
  { glyphs: 'braille', colors: 'none' },
] as const)('leaders are told apart by digits with $glyphs glyphs and colours $colors', (look) => {
  expect(text([['b', 400]], look)[1]).toBe('2'.repeat(30));
});

describe('in colour', () => {
  test('each leader has its own, and the column of an election belongs to who won it', () => {
    const [, line, names] = drawn(
      [
        ['a', 400],
        ['b', 105],
      ],
      coloured,
    );
    expect(line?.map(({ text: run, tone }) => `${tone} ${run.length}`)).toEqual(['member-0 18', 'member-1 12']);
    expect(tonesOf(names).slice(0, 4)).toEqual(['member-0:■', 'dim:cp-1', 'member-1:■', 'dim:cp-2']);
  });

  test('who was elected just now has its colour and its name at once', () => {
    const [, line, names] = drawn(
      [
        ['a', 400],
        ['c', 0],
      ],
      coloured,
    );
    expect(line?.at(-1)).toEqual({ text: '▇', tone: 'member-2' });
    expect(tonesOf(names)).toContain('dim:cp-3');
  });

  test('one who is no member any more has none', () => {
    const [, line] = drawn(
      [
        ['gone', 400],
        ['b', 105],
      ],
      coloured,
    );
    expect(line?.[0]?.tone).toBe('others');
  });
});

test('an hour is shown once it was seen, with the columns that there are', () => {
  const leader = { ...view(members).leader, changesSeconds: 3600 };
  const [title = ''] = textOf(leaderLines(stage({ view: view(members, { leader }), columns: 60, rows: 3 })));
  expect(title.trimEnd()).toBe('leaders, last 1h   no change');
});

test('where no leader was seen, it does not say that there was no change', () => {
  const leader = { changes: 0, changesSeconds: 3600, spans: [] };
  const [title = ''] = textOf(leaderLines(stage({ view: view(members, { leader }) })));
  expect(title).not.toContain('change');
});

test('names without room are left out, never cut', () => {
  const long = ['a', 'b'].map((id) => member(id, `a-very-long-name-${id}`));
  const spans = ['a', 'b'].map((id, index) => ({
    fromAt: at - 200_000 + index * 100_000,
    toAt: at - 100_000 + index * 100_000,
    id,
  }));
  const shown = view(long, { leader: { ...view(long).leader, spans } });
  const [, , names] = textOf(leaderLines(stage({ view: shown, columns: 30, rows: 3 })));
  expect(names?.trimEnd()).toBe('1 a-very-long-name-a');
});
