import { contentsOf } from './contents.ts';
import { InputError } from './input-error.ts';

/** All bytes of a file or of `-`, unpacked. An archive has to hold one file. More than so many mebibytes are refused with the code EFBIG. */
export async function readWhole(path: string, mostMebibytes: number, signal?: AbortSignal): Promise<Buffer> {
  const pieces: Buffer[] = [];
  let [length, files] = [0, 0];
  for await (const { bytes } of contentsOf(path, { signal })) {
    files += 1;
    if (files > 1) throw new InputError('refused', 'it contains several files: unpack it and pass one');
    for await (const piece of bytes) {
      length += piece.length;
      if (length > mostMebibytes * 2 ** 20) throw Object.assign(new Error('it is too large'), { code: 'EFBIG' });
      pieces.push(piece);
    }
  }
  return Buffer.concat(pieces);
}
