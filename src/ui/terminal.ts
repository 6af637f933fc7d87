import type { ColorChoice, GlyphChoice } from '../model/basics/screen-options.ts';
import type { Background, Look } from './pane.ts';

/** What is known of the terminal before anything is drawn. */
export type TerminalFacts = {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdoutIsTerminal: boolean;
  readonly stdinIsTerminal: boolean;
  readonly color?: ColorChoice | undefined;
  readonly glyphs?: GlyphChoice | undefined;
};

/** How `etcdoc top` shows itself: a screen or plain text, what it may draw with, and whether keys can be read. */
export type TerminalUse = {
  readonly mode: 'screen' | 'batch';
  readonly look: Look;
  readonly keys: boolean;
  /** Whether to ask the terminal for its background color. */
  readonly queriesBackground: boolean;
};

/** Decides once, from environment, flags and what the streams are. */
export function terminalUse(facts: TerminalFacts): TerminalUse {
  const drawable = facts.stdoutIsTerminal && facts.env.TERM !== 'dumb';
  const keys = drawable && facts.stdinIsTerminal;
  const look = { glyphs: glyphsOf(facts), colors: colorsOf(facts), background: guessBackground(facts) };
  const queriesBackground = keys && look.colors !== 'none' && !consoles.test(facts.env.TERM ?? '');
  return { mode: drawable ? 'screen' : 'batch', look, keys, queriesBackground };
}

/** `braille` is a released value, which now means the same as `block`. */
function glyphsOf({ env, glyphs = 'auto' }: TerminalFacts): Look['glyphs'] {
  if (glyphs !== 'auto') return glyphs === 'ascii' ? 'ascii' : 'block';
  return isUtf8(env) && !consoles.test(env.TERM ?? '') ? 'block' : 'ascii';
}

function colorsOf({ env, color = 'auto' }: TerminalFacts): Look['colors'] {
  if (color === '16' || color === '256') return color;
  if (color === 'never') return 'none';
  if (color === 'auto' && (env.NO_COLOR || withoutColor.test(env.TERM ?? ''))) return 'none';
  const has256 = env.COLORTERM || manyColors.test(env.TERM ?? '');
  return has256 ? '256' : '16';
}

/** The guess holds until the terminal reports its background. tmux before 3.4 and screen usually do not, whatever the terminal around them is. */
function guessBackground({ env }: TerminalFacts): Background {
  // COLORFGBG is "foreground;background", and 7 and 15 are white.
  const color = /;(\d+)$/.exec(env.COLORFGBG ?? '')?.[1];
  if (color !== undefined) return color === '7' || color === '15' ? 'light' : 'dark';
  return /^(tmux|screen)/.test(env.TERM ?? '') ? 'unknown' : 'dark';
}

const manyColors = /256|direct|kitty|ghostty|alacritty|wezterm|foot/;

/** The first of LC_ALL, LC_CTYPE, LANG that is set decides (POSIX); sudo and ssh often drop all three. */
function isUtf8(env: TerminalFacts['env']): boolean {
  return /utf-?8/i.test(env.LC_ALL || env.LC_CTYPE || env.LANG || '');
}

/** These have no partial block glyphs, and may print an OSC query instead of answering it. */
const consoles = /^(linux|dumb$|vt\d)/;
const withoutColor = /^(dumb$|vt\d|.*-m$|.*mono)/;
