import { createHash } from 'node:crypto';

/** A snapshot ends in the SHA-256 of all that stands before it. */
const checksumBytes = 32;

/** Whether a file of this size ends in a checksum: databases are made of whole sectors. */
export const hasChecksum = (fileBytes: number): boolean => fileBytes % 512 === checksumBytes;

type Sums = {
  /** Whether the last 32 bytes are the SHA-256 of all before them. */
  readonly isRight: boolean;
  /** The SHA-256 of all bytes, in hex. */
  readonly sha256: string;
};

/** Takes the bytes of a snapshot as they come, and compares the checksum at its end with them. */
export function createTrailingChecksum() {
  const content = createHash('sha256');
  let end = Buffer.alloc(0);
  return {
    add: (bytes: Uint8Array): void => {
      // Only what may be the checksum is copied.
      const before = Math.max(0, bytes.length - checksumBytes);
      const held = Buffer.concat([end, bytes.subarray(before)]);
      const known = Math.max(0, held.length - checksumBytes);
      content.update(held.subarray(0, known));
      content.update(bytes.subarray(0, before));
      end = held.subarray(known);
    },
    sums: (): Sums => ({
      isRight: content.copy().digest().equals(end),
      sha256: content.copy().update(end).digest('hex'),
    }),
  };
}

/** The bytes of the database in a file of this length, which may be a snapshot. */
export const databaseBytes = (fileBytes: number): number =>
  hasChecksum(fileBytes) ? fileBytes - checksumBytes : fileBytes;
