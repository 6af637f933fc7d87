/** A terminal's default colors and its 16 named ANSI colors. */
export type TerminalTheme = {
  readonly background: string;
  readonly foreground: string;
  readonly named: readonly string[];
};

export const terminalThemes = {
  dark: {
    background: '#14181f',
    foreground: '#d5dae2',
    named: [
      ...['#3b424d', '#ef6b73', '#8fc97a', '#e3b765', '#6fb1f2', '#c98ee0', '#5fc0c8', '#c6ccd6'],
      ...['#6b7482', '#ff8a91', '#a9e094', '#f5cf85', '#92c7ff', '#deabf2', '#82dbe2', '#ffffff'],
    ],
  },
  light: {
    background: '#ffffff',
    foreground: '#24292f',
    named: [
      ...['#24292f', '#c4313b', '#2c8a3e', '#a87900', '#0969da', '#8250df', '#12808a', '#8c959f'],
      ...['#6e7781', '#a40e26', '#1a7f37', '#8a5f00', '#0550ae', '#6639ba', '#0b6169', '#ffffff'],
    ],
  },
} as const satisfies Readonly<Record<string, TerminalTheme>>;

/** `code` is an index into the 256-color palette, or 0xRRGGBB if `isRgb` is set. */
export function resolveColor(theme: TerminalTheme, code: number, isRgb: boolean): string {
  if (isRgb) return toHexColor([code >> 16, (code >> 8) & 255, code & 255]);
  const named = theme.named[code];
  if (named !== undefined) return named;
  if (code >= 232) return toHexColor(Array(3).fill(8 + 10 * (code - 232)));
  const cube = code - 16;
  const steps = [Math.floor(cube / 36), Math.floor(cube / 6) % 6, cube % 6];
  return toHexColor(steps.map((step) => (step === 0 ? 0 : 55 + 40 * step)));
}

export function blendColors(color: string, opacity: number, background: string): string {
  const [above, below] = [color, background].map((hexColor) =>
    [1, 3, 5].map((index) => Number.parseInt(hexColor.slice(index, index + 2), 16)),
  );
  return toHexColor(
    (above ?? []).map((channel, index) => Math.round(channel * opacity + (below?.[index] ?? 0) * (1 - opacity))),
  );
}

function toHexColor(channels: readonly number[]): string {
  return `#${channels.map((channel) => channel.toString(16).padStart(2, '0')).join('')}`;
}
