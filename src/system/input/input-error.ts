import { fileWords } from '../regular-file.ts';

/** The command that makes a file readable. `where` introduces it: "unpack it first". */
export type FileFix = { readonly where: string; readonly command: string; readonly remark?: string | undefined };

/**
 * Why the content of a file cannot be read, as it follows the name of the file: `NAME: MESSAGE`. `refused`: it is of a kind that is not opened
 * here, and may be sound. `cut`: it ends too early. `broken`: its bytes are not what its format demands.
 */
export class InputError extends Error {
  readonly fault: 'refused' | 'cut' | 'broken';

  /** The message without the fix. */
  readonly reason: string;
  readonly fix: FileFix | undefined;

  constructor(fault: InputError['fault'], reason: string, fix?: FileFix) {
    super(
      fix === undefined ? reason : `${reason}: ${fix.where}: ${fix.command}${fix.remark ? ` (${fix.remark})` : ''}`,
    );
    this.reason = reason;
    this.fix = fix;
    this.name = 'InputError';
    this.fault = fault;
  }
}

export const cutOff = (format: string): InputError =>
  new InputError('cut', `its ${format} data is truncated, or the file is still being written`);

export const broken = (format: string, why: string): InputError =>
  new InputError('broken', `its ${format} data is corrupt (${why})`);

/** Why a file could not be read, in words that follow its name. */
export function whyUnread(error: unknown): string {
  const { code = '', message = String(error) } = error as NodeJS.ErrnoException;
  return fileWords[code] ?? message;
}
