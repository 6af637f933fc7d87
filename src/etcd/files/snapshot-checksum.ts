import { createHash } from 'node:crypto';

/** A snapshot ends with the SHA-256 of the preceding bytes. */
const checksumBytes = 32;

/** A database consists of whole sectors, so the file size reveals a trailing checksum. */
export const hasChecksum = (fileBytes: number): boolean => fileBytes % 512 === checksumBytes;

/** Verifies a snapshot's trailing checksum while it is streamed. */
export function createTrailingChecksum() {
  const content = createHash('sha256');
  let tail = Buffer.alloc(0);
  return {
    add: (bytes: Uint8Array): void => {
      // Copy only the bytes that could be the checksum.
      const tailStart = Math.max(0, bytes.length - checksumBytes);
      const pending = Buffer.concat([tail, bytes.subarray(tailStart)]);
      const contentBytes = Math.max(0, pending.length - checksumBytes);
      content.update(pending.subarray(0, contentBytes));
      content.update(bytes.subarray(0, tailStart));
      tail = pending.subarray(contentBytes);
    },
    /** `sha256` covers all bytes, including the trailing checksum. */
    verify: () => ({
      isValid: content.copy().digest().equals(tail),
      sha256: content.copy().update(tail).digest('hex'),
    }),
  };
}

/** Returns the file size without the checksum, if there is one. */
export const getDatabaseBytes = (fileBytes: number): number =>
  hasChecksum(fileBytes) ? fileBytes - checksumBytes : fileBytes;
