import { quoteShellArg } from '../../util/strings.ts';
import { type FileFix, InputError } from './input-error.ts';
/** A file type that is recognized by its magic bytes. */
export type FileKind = {
  readonly id: string;
  /** Includes the article, as in `a gzip file`. */
  readonly name: string;
  /** Matched against the first bytes, decoded as Latin-1. */
  readonly signature: RegExp;
  /** How to make the file readable. FILE is a placeholder for its path, and PLAIN for the output path. */
  readonly remedy?: FileFix | string;
  /** True for compressed, archived and encrypted files. */
  readonly isContainer?: boolean;
  readonly isEncrypted?: boolean;
};

/** Enough to match every signature. */
export const signatureBytes = 512;

const compressed = (id: string, name: string, signature: RegExp, command: string): FileKind => ({
  id,
  name,
  signature,
  remedy: { where: 'unpack it first', command },
  isContainer: true,
});

const encrypted = (id: string, signature: RegExp, command: string, remark?: string): FileKind => ({
  id,
  name: `a file encrypted with ${id}`,
  signature,
  remedy: { where: 'decrypt it first', command, remark },
  isContainer: true,
  isEncrypted: true,
});

/** File types that users can pass, other than plain text and etcd databases. */
// biome-ignore-start lint/suspicious/noControlCharactersInRegex: file signatures contain control bytes.
const kinds: readonly FileKind[] = [
  compressed('gzip', 'a gzip file', /^\x1f\x8b\x08/, 'gzip -dc FILE > PLAIN'),
  compressed('zstd', 'a zstd file', /^(?:\x28\xb5\x2f\xfd|[\x50-\x5f]\x2a\x4d\x18)/, 'zstd -dc --long=31 FILE > PLAIN'),
  compressed('xz', 'an xz file', /^\xfd7zXZ\0/, 'xz -dc FILE > PLAIN'),
  compressed('bzip2', 'a bzip2 file', /^BZh[1-9](?:1AY&SY|\x17rE8P\x90)/, 'bzip2 -dc FILE > PLAIN'),
  compressed('lz4', 'an lz4 file', /^\x04\x22\x4d\x18/, 'lz4 -dc FILE > PLAIN'),
  compressed('zip', 'a zip archive', /^PK(?:\x03\x04|\x05\x06)/, 'unzip FILE'),
  compressed('tar', 'a tar archive', /^.{257}ustar(?:\x0000| {2}\0)/s, 'tar -xf FILE'),
  compressed('7z', 'a 7z archive', /^7z\xbc\xaf\x27\x1c/, '7z x FILE'),
  compressed('rar', 'a rar archive', /^Rar!\x1a\x07/, 'unrar x FILE'),
  encrypted(
    'gpg',
    /^(?:-----BEGIN PGP MESSAGE|[\x8c\xc3].[\x04-\x06]|(?:\x84.|\x85..|\xc1..?)\x03)/s,
    'gpg --output PLAIN --decrypt FILE',
  ),
  encrypted('age', /^(?:age-encryption\.org\/|-----BEGIN AGE )/, 'age --decrypt -i KEY -o PLAIN FILE'),
  encrypted('openssl', /^Salted__/, 'openssl enc -d -in FILE -out PLAIN', 'add the cipher that was used'),
  { id: 'sqlite', name: 'an SQLite database', signature: /^SQLite format 3\0/ },
  {
    id: 'journal',
    name: 'a systemd journal file',
    signature: /^LPKSHHRH/,
    remedy: { where: 'export it as text first', command: 'journalctl --file FILE -o short-iso > PLAIN' },
  },
  {
    id: 'utf-32',
    name: 'UTF-32 text',
    signature: /^(?:\xff\xfe\0\0|\0\0\xfe\xff)/,
    remedy: { where: 'convert it first', command: 'iconv -f UTF-32 -t UTF-8 FILE > PLAIN' },
  },
  {
    id: 'utf-16',
    name: 'UTF-16 text without a byte order mark',
    signature: /^\0?(?:[\t\n\r -~]\0){7}/,
    remedy: 'save it as UTF-8',
  },
  { id: 'rtf', name: 'an RTF document', signature: /^\{\\rtf/, remedy: 'save it as plain text' },
  { id: 'pdf', name: 'a PDF document', signature: /^%PDF-/, remedy: 'save it as plain text' },
  { id: 'picture', name: 'an image', signature: /^(?:\x89PNG\r\n|\xff\xd8\xff)/ },
];
// biome-ignore-end lint/suspicious/noControlCharactersInRegex: as above.

/** Returns undefined for text and unknown types. */
export function detectFileKind(head: Buffer): FileKind | undefined {
  const bytes = head.toString('latin1', 0, signatureBytes);
  return kinds.find(({ signature }) => signature.test(bytes));
}

/** Creates an error such as `it is a gzip file: unpack it first: gzip -dc FILE > PLAIN`, with `path` for FILE. */
export function createFileKindError({ name, remedy }: FileKind, path?: string): InputError {
  if (typeof remedy !== 'object')
    return new InputError('refused', `it is ${name}${remedy === undefined ? '' : `: ${remedy}`}`);
  const command = path === undefined ? remedy.command : remedy.command.replace('FILE', () => quoteShellArg(path));
  return new InputError('refused', `it is ${name}`, { ...remedy, command });
}
