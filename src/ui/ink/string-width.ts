import { stripVTControlCharacters } from 'node:util';
import { oneColumnEach, width } from '../../text/width.ts';

/** Replaces the package `string-width` in the bundle. Ink then measures text in the same way as the code that fits it to the screen. */
export default function stringWidth(text: string): number {
  const visible = text.includes('\u001b') || text.includes('\u009b') ? stripVTControlCharacters(text) : text;
  return width(oneColumnEach(visible) ? visible : visible.replace(zeroWidth, ''));
}

const zeroWidth =
  /[\p{Default_Ignorable_Code_Point}\p{Control}\p{Format}\p{Nonspacing_Mark}\p{Enclosing_Mark}\p{Surrogate}]/gu;
