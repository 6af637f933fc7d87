import { terminalThemes } from '../../lab/terminal/colors.ts';
import { openTerminal, type Terminal } from '../../lab/terminal/terminal.ts';
import { sleep } from '../../lab/wait.ts';
import { programFile } from '../build/fresh-build.ts';
import type { Appearance } from './canvas.ts';

export type Size = { readonly columns: number; readonly rows: number };

/** Opens `etcdoc top` from the bundle in a new terminal, with default settings. */
export function openTop(
  args: readonly string[],
  { columns, rows }: Size,
  theme: Appearance['theme'],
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
    background: terminalThemes[theme].background,
  });
}

/** Quits with `q`, and kills the program if it is still running after two seconds. */
export async function closeTop(terminal: Terminal): Promise<void> {
  terminal.send('q');
  await Promise.race([terminal.exited, sleep(2_000)]);
  await terminal.close();
}
