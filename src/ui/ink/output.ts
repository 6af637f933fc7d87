import InkOutput from '../../../node_modules/ink/build/output.js';
import { isSingleWidth } from '../../text/width.ts';
import stringWidth from './string-width.ts';

type Transformer = (line: string, index: number) => string;
type Clip = {
  readonly x1: number | undefined;
  readonly x2: number | undefined;
  readonly y1: number | undefined;
  readonly y2: number | undefined;
};
type Write = { readonly x: number; readonly y: number; readonly text: string; readonly transformers: Transformer[] };
type Piece = { readonly x: number; readonly end: number; readonly text: string };
type Size = { readonly width: number; readonly height: number };

/**
 * Replaces Ink's `Output` in the bundle. Ink splits every frame into an object per cell, whereas this class joins whole
 * lines. It falls back to Ink if lines overlap, are clipped horizontally or contain invisible characters.
 */
export default class Output {
  readonly width: number;
  readonly height: number;
  readonly #operations: (Write | Clip | undefined)[] = [];

  constructor({ width, height }: Size) {
    this.width = width;
    this.height = height;
  }

  write(x: number, y: number, text: string, { transformers }: { transformers: Transformer[] }): void {
    if (text !== '') this.#operations.push({ x, y, text, transformers });
  }

  clip(clip: Clip): void {
    this.#operations.push(clip);
  }

  unclip(): void {
    this.#operations.push(undefined);
  }

  get(): { output: string; height: number } {
    const rows = this.#layOutRows();
    return rows === undefined
      ? this.#renderWithInk()
      : { output: rows.map(joinPieces).join('\n'), height: this.height };
  }

  /** Returns the pieces of each row from left to right, or undefined if the frame needs the fallback. */
  #layOutRows(): Piece[][] | undefined {
    const rows = Array.from({ length: this.height }, (): Piece[] => []);
    const clips: Clip[] = [];
    for (const operation of this.#operations) {
      if (operation === undefined) clips.pop();
      else if (!('text' in operation)) clips.push(operation);
      else if (!placeText(rows, operation, clips)) return undefined;
    }
    return rows;
  }

  #renderWithInk(): { output: string; height: number } {
    const output = new InkOutput({ width: this.width, height: this.height });
    for (const operation of this.#operations) {
      if (operation === undefined) output.unclip();
      else if (!('text' in operation)) output.clip(operation);
      else output.write(operation.x, operation.y, operation.text, { transformers: operation.transformers });
    }
    return output.get();
  }
}

/** Returns false if the text needs the fallback. */
function placeText(rows: Piece[][], { x, y: top, text, transformers }: Write, clips: readonly Clip[]): boolean {
  const { lines, isSimple } = measureCached(text);
  if (!isSimple) return false;
  for (const [index, line] of lines.entries()) {
    const y = top + index;
    if (clips.some((clip) => y < (clip.y1 ?? y) || y >= (clip.y2 ?? y + 1))) continue;
    const styled = transformers.reduce((changed, transform) => transform(changed, index), line.text);
    const end = x + line.width;
    if (x < 0 || clips.some((clip) => x < (clip.x1 ?? x) || end > (clip.x2 ?? end))) return false;
    if (!insertPiece(rows[y], { x, end, text: styled })) return false;
  }
  return true;
}

/** Inserts a piece in column order, or returns false if it overlaps another. Off-screen pieces are dropped. */
function insertPiece(row: Piece[] | undefined, piece: Piece): boolean {
  if (row === undefined) return true;
  let index = row.length;
  while (index > 0 && (row[index - 1]?.x ?? 0) > piece.x) index -= 1;
  if ((row[index - 1]?.end ?? 0) > piece.x || piece.end > (row[index]?.x ?? Number.POSITIVE_INFINITY)) return false;
  row.splice(index, 0, piece);
  return true;
}

function joinPieces(row: readonly Piece[]): string {
  let line = '';
  let column = 0;
  for (const { x, end, text } of row) {
    line += ' '.repeat(x - column) + text;
    column = end;
  }
  return line.trimEnd();
}

export type TextBlock = {
  readonly lines: readonly { readonly text: string; readonly width: number }[];
  /** True if every character has a width and no style spans lines. */
  readonly isSimple: boolean;
};

/** Somewhat more than the number of texts on a large screen. */
const maxCachedTexts = 300;
let currentCache = new Map<string, TextBlock>();
let previousCache = new Map<string, TextBlock>();

/** Most texts repeat from frame to frame, so the last two generations are cached. */
export function measureCached(text: string): TextBlock {
  let block = currentCache.get(text);
  if (block !== undefined) return block;
  block = previousCache.get(text) ?? measure(text);
  if (currentCache.size >= maxCachedTexts) {
    previousCache = currentCache;
    currentCache = new Map();
  }
  currentCache.set(text, block);
  return block;
}

const esc = '\u001b';
const style = new RegExp(`${esc}\\[[\\d;]*m`, 'g');
const styleEnd = new RegExp(`${esc}\\[(0|2[2-9]|[34]9)?m`, 'g');
const notSimple = /(?!\n)\p{Control}|\p{Default_Ignorable_Code_Point}|\p{Mark}/u;

function measure(text: string): TextBlock {
  const visible = text.includes(esc) ? text.replace(style, '') : text;
  const rows = visible.split('\n');
  const isNarrow = rows.every(isSingleWidth);
  const widths = rows.map(isNarrow ? (line) => line.length : stringWidth);
  const lines = text.split('\n').map((line, index) => ({ text: line, width: widths[index] ?? 0 }));
  const isSimple = (isNarrow || !notSimple.test(visible)) && (lines.length === 1 || lines.every(hasBalancedStyles));
  return { lines, isSimple };
}

function hasBalancedStyles({ text }: { readonly text: string }): boolean {
  const count = (pattern: RegExp) => text.match(pattern)?.length ?? 0;
  return !text.includes(esc) || count(style) === 2 * count(styleEnd);
}
