import { render } from 'ink';
import { App, autowrapOff, autowrapOn, type InkApp } from './app.tsx';
import { renderScreenText } from './dashboard.tsx';
import { ScreenBoundary } from './error-boundaries.tsx';
import type { Host } from './host.ts';
import { backgroundQuery, createInputFilter, filterStream } from './keys/terminal-input.ts';
import type { Display } from './pane.ts';
import { createScreen } from './screen.ts';
import { initialState, type UiState } from './state.ts';

export type RunScreenOptions = {
  readonly display: Display;
  /** Requires stdin to be a terminal. */
  readonly readsKeys: boolean;
  readonly queriesBackground?: boolean | undefined;
  readonly alternateScreen: boolean;
  /** Whether the terminal has not accepted the last frame yet. stdout emits `drain` once it has. */
  readonly isStalled?: (() => boolean) | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly state?: Partial<UiState> | undefined;
};

/** Only the exit waits for the terminal's reply. The first frame does not. */
const queryTimeoutMs = 500;

/** Shows the screen until the user quits or the signal aborts. On an error, restores the terminal and then rejects. */
export async function runScreen(host: Host, options: RunScreenOptions): Promise<'quit' | 'closed'> {
  const { stdout } = process;
  let app: InkApp | undefined;
  let reason: 'quit' | 'closed' = 'closed';
  let query: { readonly done: Promise<void>; readonly finish: () => void } | undefined;
  // A reply that arrives after the exit would be typed into the shell.
  const exit = () => (query ? void query.done.then(() => app?.exit()) : app?.exit());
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
  const repaint = () => screen.repaint();
  const suspension = createSuspension(host, () => app, repaint);
  const screen = createScreen(host, {
    display: options.display,
    state: { ...initialState, ...options.state },
    ...getTerminalSize(stdout),
    isStalled: options.isStalled,
    tools: {
      quit() {
        reason = 'quit';
        exit();
      },
      repaint,
      suspend: suspension.stop,
      renderText: () => renderScreenText(screen.frame()),
    },
  });
  const onStdoutError = (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
    exit();
  };
  stdout.on('error', onStdoutError).on('drain', screen.catchUp);
  const stdin = options.readsKeys ? process.stdin : undefined;
  // Leaving raw mode fails on a closed terminal, and an `error` event without a listener would abort the exit.
  stdin?.on('error', () => {}).on('close', hangUp);
  const onUncaught = (error: unknown) => {
    if (!app) throw error;
    app.exit(error instanceof Error ? error : new Error(String(error)));
  };
  process.on('uncaughtException', onUncaught);
  const onStart = (inkApp: InkApp) => {
    app = inkApp;
    // The signal can abort before Ink has started.
    if (options.signal?.aborted) exit();
  };
  const onResize = () => {
    const { columns, rows } = getTerminalSize(stdout);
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
      <App
        screen={screen}
        readsKeys={options.readsKeys}
        alternateScreen={options.alternateScreen}
        onStart={onStart}
        onResize={onResize}
        onRawMode={onRawMode}
      />
    </ScreenBoundary>,
    {
      ...(stdin && { stdin: filterStream(stdin, filter) }),
      alternateScreen: options.alternateScreen,
      incrementalRendering: true,
      interactive: true,
      exitOnCtrlC: false,
      // Each sample draws one frame regardless. This only bounds the latency of a key pressed right after a sample.
      maxFps: 60,
    },
  );
  options.signal?.addEventListener('abort', exit, { once: true });
  try {
    if (options.signal?.aborted) exit();
    await instance.waitUntilExit();
    return reason;
  } finally {
    query?.finish();
    screen.close();
    options.signal?.removeEventListener('abort', exit);
    stdout.off('error', onStdoutError).off('drain', screen.catchUp);
    stdin?.off('close', hangUp);
    process.off('uncaughtException', onUncaught);
    suspension.close();
  }
}

/** Any terminal ends its input when it closes, but only a controlling terminal also sends SIGHUP. */
function hangUp(): void {
  process.kill(process.pid, 'SIGHUP');
}

/** Some terminals report 0x0 at first. */
function getTerminalSize({ columns, rows }: NodeJS.WriteStream): { columns: number; rows: number } {
  return { columns: columns || 80, rows: rows || 24 };
}

/**
 * Hands the terminal back to the shell until SIGCONT. Triggered by a key or by SIGTSTP (`kill -TSTP`, or Ctrl-Z before
 * raw mode). A request that arrives while the screen is resuming waits until it has resumed.
 */
function createSuspension(host: Host, getApp: () => InkApp | undefined, repaint: () => void) {
  const suspendHost = host.suspend;
  let isSuspending = false;
  let queue: Promise<void> = Promise.resolve();

  const listen = () => process.on('SIGTSTP', stop);
  const unlisten = () => process.off('SIGTSTP', stop);
  function stop(): void {
    const inkApp = getApp();
    if (!suspendHost || !inkApp || isSuspending) return;
    isSuspending = true;
    queue = queue.then(() => suspend(inkApp, suspendHost));
  }

  async function suspend(inkApp: InkApp, stopProcess: NonNullable<Host['suspend']>): Promise<void> {
    process.stdout.write(autowrapOn);
    await inkApp.suspendTerminal(
      () =>
        new Promise<void>((resolve) => {
          unlisten();
          stopProcess(() => {
            isSuspending = false;
            listen();
            resolve();
          });
        }),
    );
    process.stdout.write(autowrapOff);
    // A stopped process misses resizes, so make Node.js read the size again.
    process.kill(process.pid, 'SIGWINCH');
    repaint();
  }

  if (suspendHost) listen();
  return { stop, close: unlisten };
}
