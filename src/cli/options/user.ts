import { clean } from '../../text/clean.ts';
import { UsageError } from '../../text/errors.ts';
import type { Given } from './read-settings.ts';
import { doubtOf } from './typed-text.ts';

/** The user to log in as; without a password it is asked for on the terminal. */
export type User = {
  readonly name: string;
  readonly password?: string | undefined;
  readonly from: string;
  /** What may be wrong with how name or password were written. */
  readonly doubt?: string | undefined;
};

/** The user as etcdctl reads it: `name:password` in one, or the password on its own. */
export function userOf(user: Given | undefined, password: Given | undefined): User | undefined {
  if (user === undefined) {
    // A password in the environment without a user does nothing in etcdctl; on the command line it is a mistake.
    if (password?.from === '--password') throw new UsageError(password.from, 'no user was given', 'add --user NAME');
    return undefined;
  }
  const { value, from } = user;
  const colon = password === undefined ? value.indexOf(':') : -1;
  const [name, own] = colon < 0 ? [value] : [value.slice(0, colon), value.slice(colon + 1)];
  if (name === '') throw new UsageError(from, 'the user name is empty', 'use NAME or NAME:PASSWORD');
  return { name, password: password?.value ?? own, from, doubt: doubtIn(password) ?? doubtIn(user) };
}

function doubtIn(given: Given | undefined): string | undefined {
  const doubt = given && (doubtOf(given.value) ?? given.doubt);
  return doubt && `${given?.from} ${doubt}`;
}

/** Asks for a password on the terminal, without echo; the prompt goes to stderr so that stdout stays clean. */
export function askPassword(name: string, from: string): Promise<string> {
  const { stdin, stderr } = process;
  if (!stdin.isTTY) {
    throw new UsageError(
      from,
      `no password for ${name}`,
      'set ETCDCTL_PASSWORD, because there is no terminal to prompt on',
    );
  }
  // Before the prompt, so that the terminal never echoes what is typed at once.
  stdin.setRawMode(true);
  stderr.write(clean(`Password for ${name}: `));
  stdin.setEncoding('utf8').resume();
  return new Promise((resolve, reject) => {
    let typed = '';
    const done = (settle: () => void) => {
      stdin.setRawMode(false);
      stdin.pause();
      stdin.off('data', read);
      stderr.write('\n');
      settle();
    };
    const read = (keys: string) => {
      for (const key of keys) {
        if (key === '\r' || key === '\n' || key === '\x04') return done(() => resolve(typed));
        if (key === '\x03') return done(() => reject(new UsageError(from, 'no password was given')));
        if (key === '\x7f' || key === '\b') typed = typed.slice(0, -1);
        else if (key === '\x15') typed = '';
        else typed += key;
      }
    };
    stdin.on('data', read);
  });
}
