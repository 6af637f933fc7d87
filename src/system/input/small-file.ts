import { readRegular } from '../regular-file.ts';
import { kindOf, kindText } from './file-kinds.ts';
import { InputError } from './input-error.ts';
import { decodeText, isText } from './text.ts';

/** The bytes of a config file, a certificate, a key or a token, at once. One that is packed or of another kind is refused, with what to do. */
export function readSmallFile(path: string): Buffer {
  const bytes = readRegular(path);
  const kind = kindOf(bytes);
  if (kind !== undefined) throw new InputError('refused', kindText(kind, path));
  return bytes;
}

/** The same as text, whatever its encoding and its line ends are. */
export function readSmallText(path: string): string {
  const bytes = readSmallFile(path);
  if (!isText(bytes)) throw new InputError('refused', 'it is no text file');
  return decodeText(bytes);
}
