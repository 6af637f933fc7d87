import { fileErrorMessages } from '../regular-file.ts';

/** The command that makes a file readable. `where` introduces it: "unpack it first". */
export type FileFix = { readonly where: string; readonly command: string; readonly remark?: string | undefined };

/**
 * Unreadable file content. The message is phrased to follow the file name. `refused` means that etcdoc cannot read it,
 * or that the cause is unknown. Only the other kinds prove damage.
 */
export class InputError extends Error {
  readonly kind: 'refused' | 'truncated' | 'corrupt';

  /** The message without the fix. */
  readonly reason: string;
  readonly fix: FileFix | undefined;
  /** The end of the message that can be pasted. */
  readonly command: string | undefined;

  constructor(kind: InputError['kind'], reason: string, fix?: FileFix) {
    const command = fix?.remark === undefined ? fix?.command : `${fix.command}  # ${fix.remark}`;
    super(fix === undefined ? reason : `${reason}: ${fix.where}: ${command}`);
    this.command = command;
    this.reason = reason;
    this.fix = fix;
    this.name = 'InputError';
    this.kind = kind;
  }
}

export const createTruncatedError = (format: string): InputError =>
  new InputError('truncated', `its ${format} data is truncated, or the file is still being written`);

export const createCorruptError = (format: string, detail: string): InputError =>
  new InputError('corrupt', `its ${format} data is corrupt (${detail})`);

export const createUnreadRestError = (format: string): InputError =>
  new InputError('corrupt', `its ${format} data is followed by other bytes, which were not read`);

export const missingTarget = 'it is a link whose target was not copied: use tar -h or cp -L';

export const createFailingStream = (error: unknown): AsyncIterable<Buffer> => ({
  [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(error) }),
});

/** The result is phrased to follow the file name. */
export function describeFileError(error: unknown): string {
  const { code = '', message = String(error) } = error as NodeJS.ErrnoException;
  return fileErrorMessages[code] ?? message;
}
