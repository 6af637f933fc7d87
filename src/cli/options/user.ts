import { clean } from '../../text/clean.ts';
import { UsageError } from '../../text/errors.ts';
import { noteSecrets, redactSecrets } from '../../text/secrets.ts';
import type { RawSetting } from './read-settings.ts';
import { findCredentialPitfall } from './user-input.ts';

export type UserSetting = {
  readonly name: string;
  readonly password?: string | undefined;
  readonly from: string;
  /** A likely typing mistake in the name or password. */
  readonly pitfall?: string | undefined;
};

/** Like etcdctl, accepts `name:password` or a separate password. */
export function parseUser(user: RawSetting | undefined, password: RawSetting | undefined): UserSetting | undefined {
  if (user === undefined) {
    // Like etcdctl, ignore a password variable without a user. As a flag, it is a mistake.
    if (password?.from === '--password') throw new UsageError(password.from, 'no user was given', 'add --user NAME');
    return undefined;
  }
  const { value, from } = user;
  const colon = password === undefined ? value.indexOf(':') : -1;
  const [name, inline] = colon < 0 ? [value] : [value.slice(0, colon), value.slice(colon + 1)];
  if (name === '') throw new UsageError(from, 'the user name is empty', 'use NAME or NAME:PASSWORD');
  // The password can follow the wrong separator, or be given twice.
  noteSecrets(/[\s:;,=/|](.+)/s.exec(name)?.slice(1) ?? []);
  return {
    name,
    password: password?.value ?? inline,
    from,
    pitfall: describePitfall(password) ?? describePitfall(user),
  };
}

function describePitfall(setting: RawSetting | undefined): string | undefined {
  const pitfall = setting && (findCredentialPitfall(setting.value) ?? setting.pitfall);
  return pitfall && `${setting?.from} ${pitfall}`;
}

/** Prompts without echo, on stderr so that stdout stays clean. */
export function promptForPassword(name: string, from: string): Promise<string> {
  const { stdin, stderr } = process;
  if (!stdin.isTTY) {
    const hint = 'set ETCDCTL_PASSWORD, because there is no terminal to prompt on';
    throw new UsageError(from, `no password for ${name}`, hint);
  }
  // Disable echo before the prompt, in case the user types immediately.
  stdin.setRawMode(true);
  stderr.write(clean(`Password for ${redactSecrets(name)}: `));
  stdin.setEncoding('utf8').resume();
  return new Promise((resolve, reject) => {
    let typed = '';
    const finish = (settle: () => void) => {
      stdin.setRawMode(false);
      stdin.pause();
      stdin.off('data', onKeys);
      stderr.write('\n');
      settle();
    };
    const onKeys = (keys: string) => {
      for (const key of keys) {
        if (key === '\r' || key === '\n' || key === '\x04') return finish(() => resolve(typed));
        if (key === '\x03') return finish(() => reject(new UsageError(from, 'no password was given')));
        typed = editLine(typed, key);
      }
    };
    stdin.on('data', onKeys);
  });
}

/** Handles Backspace and Ctrl-U. */
function editLine(line: string, key: string): string {
  if (key === '\x7f' || key === '\b') return line.slice(0, -1);
  return key === '\x15' ? '' : line + key;
}
