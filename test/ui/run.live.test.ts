import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { bundleTestProgram } from '../../lab/program/bundle.ts';
import { isFrameShown, isHelpShown, isSampleShown, readSelectedMember } from '../../lab/terminal/screen-queries.ts';
import { openTerminal, type Terminal, type TerminalOptions } from '../../lab/terminal/terminal.ts';

let directory: string;
let program: string;
let terminal: Terminal | undefined;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'etcdoc-screen-'));
  program = join(directory, 'screen.mjs');
  await bundleTestProgram({
    outfile: program,
    entryPoints: [fileURLToPath(new URL('run-program.ts', import.meta.url))],
  });
});

afterAll(() => rm(directory, { recursive: true }));

afterEach(async () => {
  await terminal?.close();
  terminal = undefined;
});

async function open(options: TerminalOptions = {}, args: readonly string[] = []): Promise<Terminal> {
  terminal = openTerminal(process.execPath, [program, ...args], options);
  await terminal.until(isSampleShown, 'the first frame');
  return terminal;
}

const findAltScreenExit = (output: string) => output.lastIndexOf('\u001b[?1049l');

describe('restores the terminal', () => {
  test.each([
    ['q', 'quit'],
    ['\u0003', 'quit'],
  ])('after %j', async (key, reason) => {
    const shown = await open();
    expect(shown.alternateScreen).toBe(true);
    shown.send(key);
    expect((await shown.exited).code).toBe(0);
    expect(shown.alternateScreen).toBe(false);
    expect(shown.cursorHidden).toBe(false);
    const output = shown.takeOutput();
    expect(output.slice(findAltScreenExit(output))).toContain(`left: ${reason}`);
    expect(output.lastIndexOf('\u001b[?7h')).toBeGreaterThan(output.lastIndexOf('\u001b[?7l'));
  });

  test.each(['SIGTERM', 'SIGHUP', 'SIGINT', 'SIGQUIT'] as const)('after %s', async (signal) => {
    const shown = await open();
    shown.kill(signal);
    await shown.exited;
    const output = shown.takeOutput();
    expect(findAltScreenExit(output)).toBeGreaterThan(0);
    expect(shown.cursorHidden).toBe(false);
    expect(output.lastIndexOf('\u001b[?7h')).toBeGreaterThan(output.lastIndexOf('\u001b[?7l'));
  });

  test.each([
    ['throw', 'thrown outside'],
    ['reject', 'rejected outside'],
  ])('after a %s, and then prints the error', async (key, text) => {
    const shown = await open({}, [key]);
    shown.send('r');
    expect((await shown.exited).code).not.toBe(0);
    const output = shown.takeOutput();
    expect(output.slice(findAltScreenExit(output))).toContain(text);
    expect(shown.cursorHidden).toBe(false);
  });
});

describe('on a terminal', () => {
  test('keys take effect immediately', async () => {
    const shown = await open();
    shown.send('jjj');
    await shown.until(() => readSelectedMember(shown) === 'cp-3', 'the third row selected');
    shown.send('?');
    await shown.until(isHelpShown, 'help');
    shown.send('\u001b');
    await shown.until(isFrameShown, 'the screen again');
  });

  test('a burst of resizes ends with a frame of the last size', async () => {
    const shown = await open();
    const first = shown.screen();
    for (const [columns, rows] of [
      [120, 40],
      [60, 20],
      [200, 50],
      [20, 5],
      [3, 2],
      [81, 25],
      [80, 24],
    ] as const) {
      await shown.resize(columns, rows);
      await new Promise((resolve) => setTimeout(resolve, 30));
    }
    await shown.until((screen) => screen === first, `the frame of 80x24 as it was at first:\n${first}\n`);
  });

  /** Starts the program from a shell with job control, and waits for the first frame. */
  const openInShell = async () => {
    const shown = openTerminal('bash', ['--norc', '--noprofile', '-i'], { env: { PS1: 'shell> ' } });
    terminal = shown;
    await shown.until((screen) => screen.includes('shell>'), 'the prompt');
    shown.send(`${process.execPath} ${program}\r`);
    await shown.until(isSampleShown, 'the first frame');
    return shown;
  };

  test('Ctrl-Z suspends to the shell, and fg restores the screen', async () => {
    const shown = await openInShell();
    shown.send('\u001a');
    await shown.until((screen) => screen.includes('Stopped') && !isSampleShown(screen), 'the shell');
    expect(shown.alternateScreen).toBe(false);
    shown.send('echo typed $((6 * 7))\r');
    await shown.until((screen) => screen.includes('typed 42'), 'a shell that reads lines');
    shown.send('fg\r');
    await shown.until(isFrameShown, 'the screen again');
    shown.send('q');
    await shown.until((screen) => screen.includes('left: quit'), 'the end');
  });

  test('a stop signal restores the terminal like Ctrl-Z', async () => {
    const shown = await openInShell();
    for (const round of ['once', 'again']) {
      process.kill(Number(readFileSync(`/proc/${shown.pid}/task/${shown.pid}/children`, 'utf8')), 'SIGTSTP');
      await shown.until((screen) => screen.includes('Stopped') && !isSampleShown(screen), `the shell, ${round}`);
      expect(shown.alternateScreen).toBe(false);
      expect(shown.autowrap).toBe(true);
      shown.send('clear; fg\r');
      await shown.until(isFrameShown, `the screen, ${round}`);
      expect(shown.alternateScreen).toBe(true);
    }
    shown.send('q');
    await shown.until((screen) => screen.includes('left: quit'), 'the end');
  });

  test('renders when stdin is not a terminal, and exits on Ctrl-C', async () => {
    terminal = openTerminal('sh', ['-c', `exec ${process.execPath} ${program} </dev/null`]);
    const shown = terminal;
    await shown.until(isSampleShown, 'the first frame');
    shown.send('\u0003');
    await shown.exited;
    expect(findAltScreenExit(shown.takeOutput())).toBeGreaterThan(0);
    expect(shown.cursorHidden).toBe(false);
  });

  test('CI in the environment does not blank it', async () => {
    const shown = await open({ env: { CI: 'true' } });
    expect(shown.alternateScreen).toBe(true);
  });

  test('NO_COLOR disables color and keeps the text', async () => {
    const shown = await open({ env: { NO_COLOR: '1' } });
    expect(shown.screen()).toContain('DEGRADED');
    // biome-ignore lint/suspicious/noControlCharactersInRegex: colours are control sequences
    expect(shown.takeOutput()).not.toMatch(/\u001b\[(3[0-7]|9[0-7]|38|4[0-8]|10[0-7])[;m]/);
  });

  test('below 40x6 shows the state, plus what still works if there is a second line', async () => {
    const shown = await open({ columns: 39, rows: 5 });
    expect(shown.lines()[0]).toMatch(/^ DEGRADED {2}cp-3 has a slow disk\./);
    expect(shown.lines()[1]).toMatch(/^Reads and writes work\./);
    expect(shown.screen()).not.toContain('MEMBER');
  });

  test('a failing pane shows its error without affecting the others', async () => {
    const shown = await open({}, ['broken-pane']);
    await shown.until((screen) => screen.includes('cannot be shown: no trend today'), 'the failure in its pane');
    expect(isFrameShown(shown.screen())).toBe(true);
    expect(shown.screen()).toMatch(/^do +On cp-3: *\n +iostat[\s\S]*^14:01 . cp-3 WAL fsync/m);
  });
});
