import { parseArgs } from 'node:util';
import { findByName, type GalleryFault, galleryFaults } from '../faults/catalogue.ts';
import type { Appearance } from '../picture/canvas.ts';
import type { Size } from '../picture/top.ts';

export type GalleryOptions = {
  readonly faults: readonly GalleryFault[];
  readonly sizes: readonly Size[];
  readonly directory: string;
  readonly runs: number;
  readonly baselineSeconds: number;
  readonly theme: Appearance['theme'];
  readonly record: boolean;
};

/** Throws on an invalid argument, with a message that names the valid values. */
export function parseGalleryOptions(args: readonly string[]): GalleryOptions {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      sizes: { type: 'string', default: '60x12,80x24,120x40,200x50' },
      out: { type: 'string' },
      runs: { type: 'string', default: '1' },
      calm: { type: 'string', default: '60' },
      record: { type: 'boolean', default: false },
      light: { type: 'boolean', default: false },
    },
  });
  if (values.out === undefined) throw new Error('--out DIR says where the pictures go');
  // The files are named as on the command line, even if that is an alias.
  const requested = positionals.map((name) => ({ ...findByName(galleryFaults, name), name }));
  return {
    faults: requested.length === 0 ? galleryFaults : requested,
    sizes: values.sizes.split(',').map(parseSize),
    directory: values.out,
    runs: parseInteger('--runs', values.runs, 1),
    baselineSeconds: parseInteger('--calm', values.calm, 0),
    record: values.record,
    theme: values.light ? 'light' : 'dark',
  };
}

function parseSize(text: string): Size {
  const [, columns, rows] = /^(\d+)x(\d+)$/.exec(text) ?? [];
  if (!(Number(columns) > 0 && Number(rows) > 0)) throw new Error(`--sizes are COLUMNSxROWS,...: ${text} is none`);
  return { columns: Number(columns), rows: Number(rows) };
}

function parseInteger(option: string, text: string, min: number): number {
  const number = Number(text);
  if (!Number.isInteger(number) || number < min)
    throw new Error(`${option} is a number from ${min} on: ${text} is none`);
  return number;
}
