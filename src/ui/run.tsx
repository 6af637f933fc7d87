import { render } from 'ink';
import { App, type InkApp } from './app.tsx';
import { plainText } from './dashboard.tsx';
import type { Host } from './host.ts';
import { backgroundQuery, createInputFilter, filterStream } from './keys/terminal-input.ts';
import type { Look } from './pane.ts';
import { createScreen } from './screen.ts';
import { ScreenBoundary } from './screen-boundary.tsx';
import { initialState, type UiState } from './state.ts';
import { createSuspension } from './suspension.ts';

export type RunOptions = {
  readonly look: Look;
  /** Whether standard input is a terminal that keys come from. */
  readonly keys: boolean;
  readonly queriesBackground?: boolean | undefined;
  readonly alternateScreen: boolean;
  /** Closes the screen from outside. */
  readonly signal?: AbortSignal | undefined;
  readonly state?: Partial<UiState> | undefined;
};

const eraseScreen = '\u001b[H\u001b[2J';

/** Only the exit waits for the terminal's reply. The first frame does not. */
const queryTimeoutMs = 500;

/** Shows the screen until a key leaves it or the signal closes it; rejects with what broke it, once the terminal is itself again. */
export async function runScreen(host: Host, options: RunOptions): Promise<'quit' | 'closed'> {
  const { stdout } = process;
  let app: InkApp | undefined;
  let reason: 'quit' | 'closed' = 'closed';
  let query: { readonly done: Promise<void>; readonly finish: () => void } | undefined;
  // A reply that arrives after the exit would be typed into the shell.
  const leave = () => (query ? void query.done.then(() => app?.exit()) : app?.exit());
  const queryBackground = () => {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(() => query?.finish(), queryTimeoutMs);
    const finish = () => {
      clearTimeout(timer);
      query = undefined;
      resolve();
    };
    query = { done: promise, finish };
    stdout.write(backgroundQuery);
  };
  const repaint = () => {
    instance.clear();
    if (options.alternateScreen) stdout.write(eraseScreen);
    screen.repaint();
  };
  const suspension = createSuspension(host, () => app, repaint);
  const screen = createScreen(host, {
    look: options.look,
    state: { ...initialState, ...options.state },
    ...sizeOf(stdout),
    tools: {
      quit() {
        reason = 'quit';
        leave();
      },
      repaint,
      suspend: suspension.stop,
      text: () => plainText(screen.frame()),
    },
  });
  const brokenPipe = (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
    leave();
  };
  stdout.on('error', brokenPipe);
  const uncaught = (error: unknown) => {
    if (!app) throw error;
    app.exit(error instanceof Error ? error : new Error(String(error)));
  };
  process.on('uncaughtException', uncaught);
  const started = (inkApp: InkApp) => {
    app = inkApp;
    // It may have been closed before there was anything to leave.
    if (options.signal?.aborted) leave();
  };
  const resized = () => {
    const { columns, rows } = sizeOf(stdout);
    screen.resize(columns, rows);
    repaint();
  };
  const filter = createInputFilter({
    onBackground: screen.setBackground,
    onKey: screen.press,
    onQueryDone: () => query?.finish(),
  });
  const onRawMode = options.queriesBackground ? queryBackground : undefined;
  const instance = render(
    <ScreenBoundary>
      <App screen={screen} keys={options.keys} onStart={started} onResize={resized} onRawMode={onRawMode} />
    </ScreenBoundary>,
    {
      ...(options.keys && { stdin: filterStream(process.stdin, filter) }),
      alternateScreen: options.alternateScreen,
      incrementalRendering: true,
      interactive: true,
      exitOnCtrlC: false,
      // A sample draws one frame at any rate; this bounds how long a key pressed right after it waits for its own.
      maxFps: 60,
    },
  );
  options.signal?.addEventListener('abort', leave, { once: true });
  try {
    if (options.signal?.aborted) leave();
    await instance.waitUntilExit();
    return reason;
  } finally {
    query?.finish();
    screen.close();
    options.signal?.removeEventListener('abort', leave);
    stdout.off('error', brokenPipe);
    process.off('uncaughtException', uncaught);
    suspension.close();
  }
}

/** Some terminals say 0x0 until they are asked again. */
function sizeOf({ columns, rows }: NodeJS.WriteStream): { columns: number; rows: number } {
  return { columns: columns || 80, rows: rows || 24 };
}
