import { describe, expect, test } from 'vitest';
import { resolveColor, terminalThemes } from '../../lab/terminal/colors.ts';
import type { Background, Tone } from '../../src/ui/pane.ts';
import { paintLine } from '../../src/ui/theme.ts';
import { span } from '../../src/ui/widgets/row.ts';

const badges = ['ok', 'caution', 'warning', 'critical', 'unknown', 'planned'] as const;
const textTones: readonly Tone[] = [
  ...(['dim', 'ok', 'warning', 'critical', 'accent', 'key', 'past'] as const),
  ...badges.map((badge) => `badge-${badge}` as const),
];
const chartTones: readonly Tone[] = ['normal', 'spike', 'series'];

/** The relative luminance of WCAG 2. */
function computeLuminance(color: string): number {
  const [red = 0, green = 0, blue = 0] = [1, 3, 5]
    .map((at) => Number.parseInt(color.slice(at, at + 2), 16) / 255)
    .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

/** Returns the tones whose contrast on a terminal of this color is below the minimum. */
function listFaintTones(tones: readonly Tone[], background: Background, terminal: string, minimum: number) {
  return tones.flatMap((tone) => {
    const painted = paintLine([span('x', tone)], { glyphs: 'block', colors: '256', background, showsRed: true });
    const readColor = (pattern: RegExp) => {
      const number = pattern.exec(painted)?.[1];
      return number === undefined ? undefined : resolveColor(terminalThemes.dark, Number(number), false);
    };
    const [text, behind] = [readColor(/38;5;(\d+)/) ?? terminal, readColor(/48;5;(\d+)/) ?? terminal].map(
      computeLuminance,
    );
    const [darker = 0, lighter = 0] = [text ?? 0, behind ?? 0].toSorted((a, b) => a - b);
    const contrast = (lighter + 0.05) / (darker + 0.05);
    return contrast >= minimum ? [] : `${tone}: ${contrast.toFixed(2)}`;
  });
}

describe.each([
  ['dark', '#000000'],
  ['dark', terminalThemes.dark.background],
  ['dark', '#1e1e1e'],
  ['light', terminalThemes.light.background],
] as const)('the %s theme on %s', (background, terminal) => {
  test('has a contrast of 4.5 for text', () =>
    expect(listFaintTones(textTones, background, terminal, 4.5)).toEqual([]));
  test('has a contrast of 3 for charts', () => expect(listFaintTones(chartTones, background, terminal, 3)).toEqual([]));
});

test.each(['#000000', terminalThemes.dark.background, '#ffffff'])(
  'the theme for an unknown background is legible on %s',
  (terminal) => {
    expect(listFaintTones([...textTones, ...chartTones], 'unknown', terminal, 3.7)).toEqual([]);
  },
);

test('the dark theme would fail on white', () => {
  expect(listFaintTones(['warning'], 'dark', '#ffffff', 4.5)).toHaveLength(1);
});

test.each(['16', '256'] as const)('with %s colors, critical is orange unless clients are affected', (colors) => {
  const paint = (tone: Tone, showsRed: boolean) => paintLine([span('x', tone)], { glyphs: 'block', colors, showsRed });
  expect([paint('critical', false), paint('badge-critical', false)]).toEqual([
    paint('warning', false),
    paint('badge-warning', false),
  ]);
  expect(paint('critical', true)).not.toBe(paint('warning', true));
});
