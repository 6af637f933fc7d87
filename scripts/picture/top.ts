import { sleep } from '../../test/lab/wait.ts';
import { openTerminal, type Terminal } from '../../test/terminal/terminal.ts';
import { programFile } from '../fresh-build.ts';
import type { Look } from './canvas.ts';
import { grounds } from './colours.ts';

export type Size = { readonly columns: number; readonly rows: number };

/** The program that was built, on a terminal of its own, as one sees it who has set nothing. */
export function openTop(
  args: readonly string[],
  { columns, rows }: Size,
  ground: Look['ground'],
  variables: Readonly<Record<string, string>> = {},
): Terminal {
  const env = {
    HOME: '/nonexistent',
    XDG_CONFIG_HOME: '/nonexistent',
    COLORTERM: undefined,
    TZ: 'UTC',
    COLORFGBG: undefined,
    ...variables,
  };
  return openTerminal(process.execPath, [programFile, 'top', ...args], {
    columns,
    rows,
    env,
    background: grounds[ground].background,
  });
}

/** What line 1 says without what stands at its right end: the badge's word, a blank, the sentence. */
export function headlineOf(screen: string): string {
  const [line = ''] = screen.split('\n', 1);
  const [said = ''] = line.trim().split(/ {2,}(?:cluster \w{8}|\w{8} {2}|live|replay|no response|\d\d:\d\d:\d\d)/);
  return said.replaceAll(/ +/g, ' ');
}

/** Ends the program as a person does, and after two seconds by force. */
export async function closeTop(terminal: Terminal): Promise<void> {
  terminal.send('q');
  await Promise.race([terminal.exited, sleep(2_000)]);
  await terminal.close();
}
