import { createHash, timingSafeEqual } from 'node:crypto';
import { readDaemonToken } from '../../system/secret-file.ts';
import { type WatchedFiles, watchFiles } from '../../system/watched-files.ts';
import { asUsage } from '../../text/errors.ts';

/** The hash of the bearer token in a file; the token itself is not kept. */
export type Token = WatchedFiles<Buffer>;

/** Reads the token. Throws a UsageError when the file holds none: an empty token must not let anybody in. */
export function openToken(path: string, from?: string): Token {
  const make = (isFirst: boolean) => digest(readDaemonToken({ path, from: isFirst ? from : undefined }));
  return asUsage(() => watchFiles([path], make));
}

/** Whether an Authorization header holds the token. The time it takes does not depend on how much of the token is right. */
export function holdsToken(header: string | undefined, token: Token): boolean {
  const [, given] = /^Bearer +(\S+) *$/i.exec(header ?? '') ?? [];
  return timingSafeEqual(digest(given ?? ''), token.current());
}

function digest(token: string): Buffer {
  return createHash('sha256').update(token).digest();
}
