import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { refuseInUnitTier } from '../runtime.ts';

// Produces the compressed, archived and re-encoded files that users have, with the real tools.

type Bytes = Buffer | string;

export const compressors = ['gzip', 'zstd', 'xz', 'bzip2', 'lz4'] as const;

export function compressWith(program: (typeof compressors)[number], input: Bytes): Buffer {
  if (program !== 'gzip') refuseInUnitTier(program);
  return execFileSync(program, ['-c', '-1'], { input, maxBuffer: 1 << 30 });
}

/** `files` maps paths to contents. `flags` are passed to the archiver. */
export function createArchive(
  program: 'tar' | 'zip',
  files: Readonly<Record<string, Bytes>>,
  flags: readonly string[] = [],
): Buffer {
  if (program !== 'tar') refuseInUnitTier(program);
  const cwd = mkdtempSync(join(tmpdir(), 'etcdoc-archive-'));
  try {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), content);
    }
    execFileSync(program, [...flags, program === 'tar' ? '-cf' : '-q', 'all.out', ...Object.keys(files)], { cwd });
    return readFileSync(join(cwd, 'all.out'));
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

const toUtf16 = (text: string) => Buffer.from(text, 'utf16le');
const toCrlf = (text: string) => text.replaceAll('\n', '\r\n');

/** The encodings and line endings that editors and shells produce. */
export const textEncoders: Readonly<Record<string, (text: string) => Buffer>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-8 with a mark': (text) => Buffer.from(`\ufeff${text}`),
  'UTF-16 of PowerShell': (text) => toUtf16(`\ufeff${toCrlf(text)}`),
  'UTF-16, high byte first': (text) => toUtf16(`\ufeff${text}`).swap16(),
  CRLF: (text) => Buffer.from(toCrlf(text)),
  'CR alone': (text) => Buffer.from(text.replaceAll('\n', '\r')),
  'CRLF, converted twice': (text) => Buffer.from(toCrlf(toCrlf(text))),
};
