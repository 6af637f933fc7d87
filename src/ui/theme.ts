import { Chalk, type ChalkInstance } from 'chalk';
import type { PrintableText } from '../text/clean.ts';
import { type Line, type Look, memberTone, places, type Shade, type Tone } from './pane.ts';

type Style = (text: string) => string;
type Styles = Readonly<Partial<Record<Tone, Style>>>;

/** A line as its tones are drawn. */
export const paintLine = (line: Line, look: Look): string =>
  line.reduce((painted, { text, tone }) => painted + paint(text, tone, look), '');

function paint(text: PrintableText, tone: Tone, look: Look): string {
  const style = styles[look.colors][tone];
  return style === undefined || text === '' ? text : style(text);
}

// The terminal was judged already: chalk is not to judge it again.
const few = new Chalk({ level: 1 });
const many = new Chalk({ level: 2 });

const shades = (name: 'reads' | 'writes', styleOf: (shade: Shade) => Style): Styles =>
  Object.fromEntries(([0, 1, 2, 3, 4] as const).map((shade) => [`${name}-${shade}`, styleOf(shade)]));

/** None of them is the colour of a warning or an alarm. */
const members = (styles: readonly Style[]): Styles =>
  Object.fromEntries(places.map((place) => [memberTone(place), styles[place]]));

/** Colours by number, dark at the base line of a chart and bright at its top. */
const ramps = { reads: [24, 31, 38, 74, 117], writes: [23, 29, 36, 79, 122] } as const;

const number = (code: number, on: ChalkInstance = many): ChalkInstance => on.ansi256(code);

/** Without colours only bold and inverse tell tones apart. */
const withoutColour: Styles = {
  bold: few.bold,
  warning: few.bold,
  critical: few.bold,
  key: few.bold,
  selected: few.inverse,
  past: few.inverse,
  'badge-ok': few.inverse,
  'badge-warning': few.inverse,
  'badge-critical': few.inverse,
  'badge-unknown': few.inverse,
  'badge-planned': few.inverse,
};

/** The palette that the user chose. Yellow and cyan of the bright half cannot be read on white, blue not on black: the dark half is used. */
const sixteen: Styles = {
  bold: few.bold,
  dim: few.dim,
  faint: few.dim,
  ok: few.green,
  warning: few.bold.yellow,
  critical: few.bold.red,
  accent: few.cyan,
  key: few.bold.cyan,
  selected: few.inverse,
  past: few.bold.white.bgBlue,
  'badge-ok': few.black.bgGreen,
  'badge-warning': few.black.bgYellow,
  'badge-critical': few.bold.white.bgRed,
  'badge-unknown': few.inverse,
  'badge-planned': few.black.bgCyan,
  calm: few.green,
  others: few.dim,
  filling: few.yellow,
  ...shades('reads', () => few.blue),
  ...shades('writes', () => few.green),
  ...members([few.magenta, few.blue, few.cyan, few.green, few.dim, few.magentaBright, few.blueBright]),
};

const styles: Readonly<Record<Look['colors'], Styles>> = {
  none: withoutColour,
  '16': sixteen,
  '256': {
    bold: many.bold,
    dim: number(245),
    faint: number(240),
    ok: number(78),
    warning: number(215, many.bold),
    critical: number(203, many.bold),
    accent: number(75),
    key: number(75, many.bold),
    selected: many.inverse,
    past: number(231, many.bold).bgAnsi256(25),
    'badge-ok': number(16, many.bold).bgAnsi256(78),
    'badge-warning': number(16, many.bold).bgAnsi256(215),
    'badge-critical': number(231, many.bold).bgAnsi256(160),
    'badge-unknown': number(16, many.bold).bgAnsi256(245),
    'badge-planned': number(16, many.bold).bgAnsi256(75),
    calm: number(65),
    others: number(242),
    filling: number(185),
    ...shades('reads', (shade) => number(ramps.reads[shade])),
    ...shades('writes', (shade) => number(ramps.writes[shade])),
    ...members([140, 68, 72, 175, 144, 116, 250].map((code) => number(code))),
  },
};
