/** A file in an archive. Its bytes are read before the next one is asked for, or not at all. */
export type ArchiveEntry = {
  readonly name: string;
  /** Wall ms. */
  readonly changedAt: number | undefined;
  readonly bytes: AsyncIterable<Buffer>;
};
