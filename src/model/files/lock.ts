/** A process has a file open for writing: a running etcd. Which one, only the lock of the database tells. */
export type FileLock = { readonly process?: number | undefined };

export const lockText = ({ process }: FileLock): string =>
  `${process === undefined ? 'A process' : `Process ${process}`} has it open and can write to it.`;
