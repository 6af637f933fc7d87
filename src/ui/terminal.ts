import type { ColorChoice, GlyphChoice } from '../model/core/option-values.ts';
import type { Background, Display } from './pane.ts';

export type TerminalFacts = {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdoutIsTerminal: boolean;
  readonly stdinIsTerminal: boolean;
  readonly color?: ColorChoice | undefined;
  readonly glyphs?: GlyphChoice | undefined;
};

/** How `etcdoc top` uses the terminal. */
export type TerminalSetup = {
  readonly mode: 'screen' | 'batch';
  readonly display: Display;
  readonly readsKeys: boolean;
  readonly queriesBackground: boolean;
};

export function detectTerminal(facts: TerminalFacts): TerminalSetup {
  const drawable = facts.stdoutIsTerminal && facts.env.TERM !== 'dumb';
  const readsKeys = drawable && facts.stdinIsTerminal;
  const display = { glyphs: detectGlyphs(facts), colors: detectColors(facts), background: guessBackground(facts) };
  const queriesBackground = readsKeys && display.colors !== 'none' && !consoleTerms.test(facts.env.TERM ?? '');
  return { mode: drawable ? 'screen' : 'batch', display, readsKeys, queriesBackground };
}

/** `braille` is still accepted for compatibility, and means `block`. */
function detectGlyphs({ env, glyphs = 'auto' }: TerminalFacts): Display['glyphs'] {
  if (glyphs !== 'auto') return glyphs === 'ascii' ? 'ascii' : 'block';
  return isUtf8(env) && !consoleTerms.test(env.TERM ?? '') ? 'block' : 'ascii';
}

function detectColors({ env, color = 'auto' }: TerminalFacts): Display['colors'] {
  if (color === '16' || color === '256') return color;
  if (color === 'never') return 'none';
  if (color === 'auto' && (env.NO_COLOR || monochromeTerms.test(env.TERM ?? ''))) return 'none';
  const has256 = env.COLORTERM || extendedColorTerms.test(env.TERM ?? '');
  return has256 ? '256' : '16';
}

/** Used until the terminal reports its background, which screen and tmux before 3.4 usually never do. */
function guessBackground({ env }: TerminalFacts): Background {
  // COLORFGBG is "foreground;background", and 7 and 15 are white.
  const color = /;(\d+)$/.exec(env.COLORFGBG ?? '')?.[1];
  if (color !== undefined) return color === '7' || color === '15' ? 'light' : 'dark';
  return /^(tmux|screen)/.test(env.TERM ?? '') ? 'unknown' : 'dark';
}

const extendedColorTerms = /256|direct|kitty|ghostty|alacritty|wezterm|foot/;

/** The first of LC_ALL, LC_CTYPE, LANG that is set decides (POSIX); sudo and ssh often drop all three. */
function isUtf8(env: TerminalFacts['env']): boolean {
  return /utf-?8/i.test(env.LC_ALL || env.LC_CTYPE || env.LANG || '');
}

/** These terminals lack partial block glyphs, and can print an OSC query instead of answering it. */
const consoleTerms = /^(linux|dumb$|vt\d)/;
const monochromeTerms = /^(dumb$|vt\d|.*-m$|.*mono)/;
