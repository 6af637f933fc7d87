import { type BoltFile, readBoltFile } from './bolt-file.ts';

/** Runs a parser that needs only a few pages, without blocking. Returns undefined if the file is not a database. */
export async function parseBoltPages<T>(
  read: (buffer: Buffer, position: number) => Promise<number>,
  fileBytes: number,
  parse: (bolt: BoltFile) => T | Promise<T>,
): Promise<T | undefined> {
  const chunks = new Map<string, Buffer>();
  const readLoaded = (into: Buffer, length: number, offset: number): number => {
    const chunk = chunks.get(`${offset}+${length}`);
    if (chunk === undefined) throw new MissingChunk(offset, length);
    return chunk.copy(into);
  };
  // The parser reads synchronously, so it starts again after each chunk that it lacked.
  for (;;) {
    try {
      const bolt = readBoltFile(readLoaded, fileBytes);
      return bolt && (await parse(bolt));
    } catch (error) {
      if (!(error instanceof MissingChunk)) throw error;
      const chunk = Buffer.alloc(error.length);
      chunks.set(`${error.offset}+${error.length}`, chunk.subarray(0, await read(chunk, error.offset)));
    }
  }
}

class MissingChunk extends Error {
  readonly offset: number;
  readonly length: number;

  constructor(offset: number, length: number) {
    super('the chunk is not loaded');
    this.offset = offset;
    this.length = length;
  }
}
