import { oneColumnEach } from '../../text/width.ts';
import stringWidth from './string-width.ts';

/** The lines of a text as they are drawn. */
export type TextBlock = {
  readonly lines: readonly { readonly text: string; readonly width: number }[];
  /** Nothing but characters that take a place of their own, and styles that end in the line where they begin. */
  readonly simple: boolean;
};

/** As many texts as a large screen has, and some more. */
const mostRecent = 200;
let recent = new Map<string, TextBlock>();
let earlier = new Map<string, TextBlock>();

/** Measures a text. Most texts repeat from frame to frame, so recent ones are cached. */
export function textBlock(text: string): TextBlock {
  let block = recent.get(text);
  if (block !== undefined) return block;
  block = earlier.get(text) ?? measure(text);
  if (recent.size >= mostRecent) {
    earlier = recent;
    recent = new Map();
  }
  recent.set(text, block);
  return block;
}

const introducer = '\u001b';
const style = new RegExp(`${introducer}\\[[\\d;]*m`, 'g');
const styleEnd = new RegExp(`${introducer}\\[(0|2[2-9]|[34]9)?m`, 'g');
const notSimple = /(?!\n)\p{Control}|\p{Default_Ignorable_Code_Point}|\p{Mark}/u;

function measure(text: string): TextBlock {
  const visible = text.includes(introducer) ? text.replace(style, '') : text;
  const rows = visible.split('\n');
  const usual = rows.every(oneColumnEach);
  const widths = rows.map(usual ? (line) => line.length : stringWidth);
  const lines = text.split('\n').map((line, index) => ({ text: line, width: widths[index] ?? 0 }));
  const simple = (usual || !notSimple.test(visible)) && (lines.length === 1 || lines.every(isClosed));
  return { lines, simple };
}

function isClosed({ text }: { readonly text: string }): boolean {
  const count = (pattern: RegExp) => text.match(pattern)?.length ?? 0;
  return !text.includes(introducer) || count(style) === 2 * count(styleEnd);
}
