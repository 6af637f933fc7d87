import pty from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { labIgnoreEnv } from '../cluster/ignored-reasons.ts';
import { pickRetryDelayMs, sleep } from '../wait.ts';
import { drainBeforeClose } from './drain-before-close.ts';

/** A program in its own pseudo-terminal, with an emulator that renders the screen. */
export type Terminal = {
  /** The screen's rows without trailing spaces. */
  lines(): string[];
  screen(): string;
  /** Returns the program's raw output since the last call. */
  takeOutput(): string;
  send(keys: string): void;
  resize(columns: number, rows: number): Promise<void>;
  /** Waits until a complete frame satisfies `predicate`. The timeout error includes the screen. */
  until(predicate: (screen: string) => boolean, label: string, timeoutMs?: number): Promise<string>;
  readonly alternateScreen: boolean;
  readonly cursorHidden: boolean;
  /** Whether long lines wrap to the next row (DECAWM). */
  readonly autowrap: boolean;
  /** The window title. Empty until the program sets it. */
  readonly title: string;
  /** The number of times that the screen has scrolled. */
  readonly scrolls: number;
  readonly pid: number;
  kill(signal: NodeJS.Signals): void;
  readonly exited: Promise<{ code: number; signal: number | undefined }>;
  /** `row` and `column` are 0-based. */
  cell(row: number, column: number): Cell;
  close(): Promise<void>;
};

/**
 * Colors are palette indexes, or 0xRRGGBB if `rgb` or `backgroundRgb` is set. Ignore `foreground` if `defaultColor`.
 */
export type Cell = {
  readonly text: string;
  readonly columns: number;
  readonly bold: boolean;
  readonly dim: boolean;
  readonly underlined: boolean;
  readonly inverse: boolean;
  readonly foreground: number;
  readonly defaultColor: boolean;
  readonly rgb: boolean;
  readonly background: number | undefined;
  readonly backgroundRgb: boolean;
};

export type TerminalOptions = {
  readonly columns?: number;
  readonly rows?: number;
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly cwd?: string;
  /** The terminal answers OSC 11 with this color, such as `#ffffff`. Without it, no query is answered. */
  readonly background?: string;
};

/** Starts a program in a terminal, 80x24 by default, with a UTF-8 locale and no inherited CI or color variables. */
export function openTerminal(file: string, args: readonly string[], options: TerminalOptions = {}): Terminal {
  const { columns = 80, rows = 24 } = options;
  const emulator = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true, scrollback: 200 });
  const env = buildTerminalEnv(options.env ?? {});
  const child = pty.spawn(file, [...args], {
    name: env.TERM,
    cols: columns,
    rows,
    cwd: options.cwd ?? process.cwd(),
    env,
  });
  drainBeforeClose(child);
  const { background } = options;
  if (background !== undefined) {
    emulator.onData((reply) => child.write(reply));
    emulator.parser.registerOscHandler(11, () => {
      child.write(`\x1b]11;rgb:${background.slice(1).match(/../g)?.join('/')}\x1b\\`);
      return true;
    });
  }
  let output = '';
  let previousTail = '';
  let cursorHidden = false;
  let title = '';
  let scrolls = 0;
  emulator.onTitleChange((changed) => {
    title = changed;
  });
  emulator.onScroll(() => {
    scrolls += 1;
  });
  // The emulator also reports a switch between the main and alternate screens as a scroll.
  emulator.buffer.onBufferChange(() => {
    scrolls -= 1;
  });
  let writing: Promise<void> = Promise.resolve();
  child.onData((data) => {
    output += data;
    // Include the end of the previous chunk, because an escape sequence can span two chunks.
    const recent = previousTail + data;
    previousTail = recent.slice(-5);
    const shown = recent.lastIndexOf('\x1b[?25h');
    const hidden = recent.lastIndexOf('\x1b[?25l');
    if (shown >= 0 || hidden >= 0) cursorHidden = hidden > shown;
    writing = new Promise((resolve) => emulator.write(data, resolve));
  });
  let isRunning = true;
  const exited = new Promise<{ code: number; signal: number | undefined }>((resolve) => {
    child.onExit(({ exitCode, signal }) => {
      isRunning = false;
      // Wait until the emulator has rendered all of the program's output.
      void writing.then(() => resolve({ code: exitCode, signal }));
    });
  });

  const lines = () => {
    const buffer = emulator.buffer.active;
    return Array.from({ length: emulator.rows }, (_, row) =>
      (buffer.getLine(buffer.baseY + row)?.translateToString(true) ?? '').trimEnd(),
    );
  };
  const screen = () => lines().join('\n');

  return {
    lines,
    screen,
    takeOutput() {
      const taken = output;
      output = '';
      return taken;
    },
    send: (keys) => child.write(keys),
    async resize(newColumns, newRows) {
      child.resize(newColumns, newRows);
      emulator.resize(newColumns, newRows);
      await writing;
    },
    async until(predicate, label, timeoutMs = 90_000) {
      const startedAt = Date.now();
      while (Date.now() - startedAt < timeoutMs) {
        await writing;
        const seen = screen();
        // A frame arrives in several chunks, and parts of the previous frame remain until the last one.
        if (!emulator.modes.synchronizedOutputMode && predicate(seen)) return seen;
        await sleep(pickRetryDelayMs(Date.now() - startedAt));
      }
      throw new Error(`timed out waiting for the screen to show: ${label}\n${screen()}`);
    },
    get alternateScreen() {
      return emulator.buffer.active.type === 'alternate';
    },
    get cursorHidden() {
      return cursorHidden;
    },
    get autowrap() {
      return emulator.modes.wraparoundMode;
    },
    get title() {
      return title;
    },
    get scrolls() {
      return scrolls;
    },
    pid: child.pid,
    kill: (signal) => child.kill(signal),
    exited,
    cell(row, column) {
      const cell = emulator.buffer.active.getLine(emulator.buffer.active.baseY + row)?.getCell(column);
      if (!cell) throw new RangeError(`no cell at row ${row}, column ${column}`);
      return {
        text: cell.getChars(),
        columns: cell.getWidth(),
        bold: cell.isBold() !== 0,
        dim: cell.isDim() !== 0,
        underlined: cell.isUnderline() !== 0,
        inverse: cell.isInverse() !== 0,
        foreground: cell.getFgColor(),
        defaultColor: cell.isFgDefault(),
        rgb: cell.isFgRGB(),
        background: cell.isBgDefault() ? undefined : cell.getBgColor(),
        backgroundRgb: cell.isBgRGB(),
      };
    },
    async close() {
      if (isRunning) child.kill('SIGKILL');
      await exited;
      emulator.dispose();
    },
  };
}

function buildTerminalEnv(
  extra: Readonly<Record<string, string | undefined>>,
): Record<string, string> & { readonly TERM: string } {
  const unwanted = /^(CI|NO_COLOR|FORCE_COLOR|TERM|LANG|LC_|ETCDCTL_|ETCDOC_|SSH_|TMUX|NODE_ENV|VITEST)/;
  const inherited = Object.entries(process.env).filter(([name]) => !unwanted.test(name));
  const merged = { ...Object.fromEntries(inherited), LANG: 'C.UTF-8', ...labIgnoreEnv, ...extra };
  const defined = Object.entries(merged).filter((entry): entry is [string, string] => entry[1] !== undefined);
  return { TERM: 'xterm-256color', ...Object.fromEntries(defined) };
}
