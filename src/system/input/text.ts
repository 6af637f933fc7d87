import { isUtf8 } from 'node:buffer';
import { TextDecoder } from 'node:util';

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** By the mark at the beginning; without one, UTF-16 shows by a zero byte beside each of its first characters. */
function encodingOf(beginning: Buffer): Encoding {
  const [first, second] = beginning;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  const some = beginning.subarray(0, 16);
  const isZeroAt = (side: number) => some.length >= 4 && some.every((byte, at) => (byte === 0) === (at % 2 === side));
  if (isZeroAt(1)) return 'utf-16le';
  return isZeroAt(0) ? 'utf-16be' : 'utf-8';
}

/** Whether a file that begins so is text, in any of the encodings that are read. */
export const isText = (beginning: Buffer): boolean => encodingOf(beginning) !== 'utf-8' || !beginning.includes(0);

/** Whether a whole file is UTF-8 or UTF-16, so that its text is certain. */
export const isUnicode = (bytes: Buffer): boolean => encodingOf(bytes) !== 'utf-8' || isUtf8(bytes);

/** The text of a whole file: from UTF-8, UTF-16 or Windows-1252, without marks of the byte order, and each line ends with `\n` alone. */
export function decodeText(bytes: Buffer): string {
  const encoding = encodingOf(bytes);
  if (encoding !== 'utf-8' || isUtf8(bytes)) return plain(new TextDecoder(encoding).decode(bytes));
  // An editor of Windows may have written one line into a file that is UTF-8 otherwise.
  const lines = bytes.toString('latin1').split('\n');
  return plain(lines.map((line) => decodeLine(Buffer.from(line, 'latin1'))).join('\n'));
}

const decodeLine = (bytes: Buffer): string => new TextDecoder(isUtf8(bytes) ? 'utf-8' : 'windows-1252').decode(bytes);

/** The same of a stream in UTF-8 or UTF-16, piece by piece. Its first piece has the beginning of the file, as `contentsOf` gives it. */
export async function* textOf(bytes: AsyncIterable<Buffer>): AsyncGenerator<string, void> {
  let decoder: TextDecoder | undefined;
  // The next piece may begin with the rest of a line end.
  let held = '';
  for await (const piece of bytes) {
    decoder ??= new TextDecoder(encodingOf(piece));
    const text = held + decoder.decode(piece, { stream: true });
    held = /\r*$/.exec(text.slice(-2))?.[0] ?? '';
    yield plain(text.slice(0, text.length - held.length));
  }
  const rest = held + (decoder?.decode() ?? '');
  if (rest !== '') yield plain(rest);
}

/** A file that was converted twice has two `\r`. Files that were joined have a mark each. */
const plain = (text: string): string => text.replace(/\r\r\n|\r\n?/g, '\n').replaceAll('\ufeff', '');
