import { Chalk } from 'chalk';
import type { Background, Display, Line, Tone } from './pane.ts';

type Styles = Readonly<Partial<Record<Tone, (text: string) => string>>>;

/** Returns the line with the escape sequences of its tones. */
export function paintLine(line: Line, { colors, background = 'dark', showsRed }: Display): string {
  const styles = colors === 'none' ? monochrome : themes[colors][background];
  let painted = '';
  for (const { text, tone } of line) {
    const shown = showsRed ? tone : (withoutRed[tone] ?? tone);
    painted += styles[shown]?.(text) ?? text;
  }
  return painted;
}

const withoutRed: Readonly<Partial<Record<Tone, Tone>>> = { critical: 'warning', 'badge-critical': 'badge-warning' };

// The color level is already decided, so chalk must not detect it again.
const basic = new Chalk({ level: 1 });
const extended = new Chalk({ level: 2 });

const monochrome: Styles = {
  bold: basic.bold,
  warning: basic.bold,
  critical: basic.bold,
  key: basic.bold,
  selected: basic.inverse,
  past: basic.inverse,
  'badge-ok': basic.inverse,
  'badge-caution': basic.inverse,
  'badge-warning': basic.inverse,
  'badge-critical': basic.inverse,
  'badge-unknown': basic.inverse,
  'badge-planned': basic.inverse,
};

/** The terminal's own palette. Labels stay plain, because the dim attribute halves their contrast. */
function createBasicTheme(warning: 'yellow' | 'magenta', accent: 'cyan' | 'blue'): Styles {
  return {
    bold: basic.bold,
    ok: basic.green,
    warning: basic.bold[warning],
    critical: basic.bold.red,
    accent: basic[accent],
    key: basic.bold[accent],
    selected: basic.inverse,
    past: basic.inverse[accent],
    'badge-ok': basic.inverse.green,
    'badge-caution': basic.inverse[warning],
    'badge-warning': basic.inverse[warning],
    'badge-critical': basic.inverse.red,
    'badge-unknown': basic.inverse,
    'badge-planned': basic.inverse[accent],
    normal: basic.green,
    series: basic[accent],
  };
}

type Palette = Readonly<
  Record<'dim' | 'ok' | 'warning' | 'critical' | 'accent' | 'normal' | 'spike' | 'series', number>
>;

/** Badges set both colors, so they are the same on every background. */
function createExtendedTheme(palette: Palette): Styles {
  const { bold } = extended;
  const badge = (foreground: number, background: number) => bold.ansi256(foreground).bgAnsi256(background);
  return {
    bold,
    dim: extended.ansi256(palette.dim),
    ok: extended.ansi256(palette.ok),
    warning: bold.ansi256(palette.warning),
    critical: bold.ansi256(palette.critical),
    accent: extended.ansi256(palette.accent),
    key: bold.ansi256(palette.accent),
    selected: extended.inverse,
    past: badge(231, 25),
    'badge-ok': badge(16, 78),
    'badge-caution': badge(16, 221),
    'badge-warning': badge(16, 208),
    'badge-critical': badge(231, 160),
    'badge-unknown': badge(16, 245),
    'badge-planned': badge(16, 75),
    normal: extended.ansi256(palette.normal),
    spike: extended.ansi256(palette.spike),
    series: extended.ansi256(palette.series),
  };
}

const palettes: Readonly<Record<Background, Palette>> = {
  dark: { dim: 246, ok: 78, warning: 215, critical: 203, accent: 75, normal: 65, spike: 242, series: 38 },
  light: { dim: 242, ok: 28, warning: 130, critical: 160, accent: 26, normal: 65, spike: 245, series: 31 },
  // Mid-tones are readable on any background. They slightly favor a dark one, which is more common.
  unknown: { dim: 244, ok: 65, warning: 166, critical: 197, accent: 32, normal: 65, spike: 243, series: 32 },
};

const themes: Readonly<Record<'16' | '256', Readonly<Record<Background, Styles>>>> = {
  '16': {
    dark: createBasicTheme('yellow', 'cyan'),
    // Yellow and cyan are unreadable on white in most palettes.
    light: createBasicTheme('magenta', 'blue'),
    unknown: createBasicTheme('yellow', 'cyan'),
  },
  '256': {
    dark: createExtendedTheme(palettes.dark),
    light: createExtendedTheme(palettes.light),
    unknown: createExtendedTheme(palettes.unknown),
  },
};
