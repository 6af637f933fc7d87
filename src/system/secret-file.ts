import { decodeText, isText } from './input/text.ts';
import { bytesIn, type NamedFile, wrongFile } from './named-file.ts';

/** The one line of a file with a password or a token, without the spaces around it. No error repeats any of it. */
export function readSecret(file: NamedFile, what: 'password' | 'token'): string {
  const bytes = bytesIn(file);
  const text = decodeText(bytes).trim();
  const refuse = (why: string, cure: string) => wrongFile(file, `contains no ${what}`, `${why}: ${cure}`);
  if (!isText(bytes) || /[^\P{Cc}\t\n]/u.test(text))
    throw refuse('it is not text', `pass a file with the ${what} on one line`);
  if (text === '') throw refuse('it is empty', `write the ${what} into it`);
  if (text.startsWith('-----BEGIN ')) throw refuse('it is a certificate or a key', `pass the file with the ${what}`);
  const lines = text.split('\n').filter((line) => line.trim() !== '').length;
  if (lines > 1) throw refuse(`it has ${lines} lines`, `keep only the ${what}, on one line`);
  if (text.length > mostCharacters) throw refuse(`it has ${text.length} characters`, `pass the file with the ${what}`);
  const odd = what === 'token' ? text.search(/[^ -~]/) : -1;
  if (odd >= 0) throw refuse(`character ${odd + 1} is not printable ASCII`, 'remove it, or copy the token again');
  return text;
}

const mostCharacters = 1 << 20;

/** The token that daemons of etcdoc ask for, which is one word. */
export function readDaemonToken(file: NamedFile): string {
  const token = readSecret(file, 'token');
  if (!token.includes(' ')) return token;
  const why = /^Bearer /i.test(token) ? 'it starts with the word Bearer' : 'it has several words';
  throw wrongFile(file, 'contains no token', `${why}: keep only the token`);
}
