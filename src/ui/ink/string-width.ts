import { stripVTControlCharacters } from 'node:util';
import { isSingleWidth, measureWidth } from '../../text/width.ts';

/** Replaces the `string-width` package in the bundle, so that Ink measures text as etcdoc's layout code does. */
export default function stringWidth(text: string): number {
  const visible = text.includes('\u001b') || text.includes('\u009b') ? stripVTControlCharacters(text) : text;
  return measureWidth(isSingleWidth(visible) ? visible : visible.replace(zeroWidth, ''));
}

const zeroWidth =
  /[\p{Default_Ignorable_Code_Point}\p{Control}\p{Format}\p{Nonspacing_Mark}\p{Enclosing_Mark}\p{Surrogate}]/gu;
