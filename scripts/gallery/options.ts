import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findByName, type GalleryFault, galleryFaults, listNames } from '../../lab/faults/catalogue.ts';
import type { Appearance } from '../picture/canvas.ts';
import type { Size } from '../picture/top.ts';

export type Look = { readonly size: Size; readonly theme: Appearance['theme'] };

export type GalleryOptions = {
  readonly faults: readonly GalleryFault[];
  /** With `--replay`, the recordings to draw. `faults` is then empty. */
  readonly recordings: readonly string[];
  readonly looks: readonly Look[];
  readonly directory: string;
  readonly runs: number;
  readonly baselineSeconds: number;
  readonly record: boolean;
};

/** Throws on an invalid argument, with a message that names the valid values. */
export function parseGalleryOptions(args: readonly string[]): GalleryOptions {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      sizes: { type: 'string', default: '80x24,100x15,120x40,200x50' },
      out: { type: 'string' },
      runs: { type: 'string', default: '1' },
      calm: { type: 'string', default: '60' },
      record: { type: 'boolean', default: false },
      themes: { type: 'string', default: 'dark,light' },
      replay: { type: 'boolean', default: false },
    },
  });
  if (values.out === undefined) throw new Error('--out DIR says where the pictures go');
  const [sizes, themes] = [values.sizes.split(',').map(parseSize), values.themes.split(',').map(parseTheme)];
  return {
    faults: values.replay ? [] : selectFaults(positionals),
    recordings: values.replay ? selectRecordings(positionals) : [],
    looks: sizes.flatMap((size) => themes.map((theme) => ({ size, theme }))),
    directory: values.out,
    runs: parseInteger('--runs', values.runs, 1),
    baselineSeconds: parseInteger('--calm', values.calm, 0),
    record: values.record,
  };
}

export function formatPictureName(state: string, { size, theme }: Look): string {
  return `${state}-${size.columns}x${size.rows}-${theme}.svg`;
}

function selectFaults(names: readonly string[]): readonly GalleryFault[] {
  // The files are named as on the command line, even if that is an alias.
  return names.length === 0 ? galleryFaults : names.map((name) => ({ ...findByName(galleryFaults, name), name }));
}

function selectRecordings(names: readonly string[]): string[] {
  const all = [...galleryFaults.map(({ name }) => name), 'node-maintenance', 'long-reboot'];
  return (names.length === 0 ? all : names).map(findRecording);
}

/** Resolves the name of a fault or of a Kubernetes recording. Any other name must be a path. */
function findRecording(nameOrPath: string): string {
  const name = galleryFaults.find((fault) => listNames(fault).includes(nameOrPath))?.name ?? nameOrPath;
  const fixtures = ['faults', 'maintenance'].map((folder) =>
    join(import.meta.dirname, '../../test/fixtures/recordings', folder, `${name}.ndjson.gz`),
  );
  const file = [...fixtures, nameOrPath].find((path) => existsSync(path));
  if (file === undefined) throw new Error(`no recording is named "${nameOrPath}"; use the name of a fault, or a path`);
  return file;
}

function parseTheme(text: string): Look['theme'] {
  if (text !== 'dark' && text !== 'light') throw new Error(`invalid theme "${text}"; use dark, light or dark,light`);
  return text;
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
