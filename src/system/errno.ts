export const createErrnoError = (code: string, message: string): NodeJS.ErrnoException =>
  Object.assign(new Error(message), { code });

/** Returns a code such as `ENOENT`, or '' if the error has none. */
export const getErrnoCode = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? '';
