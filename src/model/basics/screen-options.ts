/** ★ The values of --color. `16` uses the terminal's own palette. */
export const colorChoices = ['auto', 'always', 'never', '16', '256'] as const;
export type ColorChoice = (typeof colorChoices)[number];

/** ★ What --glyphs may say: what charts are drawn with. */
export const glyphChoices = ['auto', 'ascii', 'block', 'braille'] as const;
export type GlyphChoice = (typeof glyphChoices)[number];

/** Seconds between samples where nothing else is said. */
export const usualInterval = 2;

/** Seconds of history behind rates and percentiles where nothing else is said. */
export const usualWindow = 60;
