import { readRegular } from '../regular-file.ts';
import { kindOf, rejectKind } from './file-kinds.ts';
import { InputError } from './input-error.ts';
import { decodeText, isText } from './text.ts';

/** The text of a config file at once, whatever its encoding and its line ends are. A file of another kind is refused, with what to do. */
export function readSmallText(path: string): string {
  const bytes = readRegular(path);
  const kind = kindOf(bytes);
  if (kind !== undefined) throw rejectKind(kind, path);
  if (!isText(bytes)) throw new InputError('refused', 'it is not a text file');
  return decodeText(bytes);
}
