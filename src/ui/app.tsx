import { useApp, useInput, usePaste, useStdin, useStdout } from 'ink';
import {
  type ReactElement,
  useEffect,
  useInsertionEffect,
  useLayoutEffect,
  useRef,
  useState,
  useSyncExternalStore,
} from 'react';
import { clamp } from '../util/math.ts';
import { Dashboard } from './dashboard.tsx';
import { getMsUntilStale } from './header/freshness.ts';
import { createPasteDetector, parseKeyNames } from './keys/terminal-input.ts';
import type { Screen } from './screen.ts';

/** The Ink controls that code outside the React tree needs. */
export type InkApp = Pick<ReturnType<typeof useApp>, 'exit' | 'suspendTerminal'>;

export type AppProps = {
  readonly screen: Screen;
  readonly readsKeys: boolean;
  readonly alternateScreen?: boolean | undefined;
  readonly onStart: (app: InkApp) => void;
  readonly onResize: () => void;
  /** Called once the terminal no longer echoes input, so that it can be queried. */
  readonly onRawMode?: (() => void) | undefined;
};

/** Other programs write to the terminal too, as `shutdown` does, and Ink only updates what has changed in its frame. */
const repaintIntervalMs = 10_000;

const watchdogMs = { min: 1000, max: 3_600_000 };

/** The root component. Subscribes to the screen, reads keys on a terminal, and runs a watchdog for overdue samples. */
export function App({ screen, readsKeys, alternateScreen, onStart, onResize, onRawMode }: AppProps): ReactElement {
  useSyncExternalStore(screen.subscribe, screen.version);
  const { exit, suspendTerminal } = useApp();
  const { stdout } = useStdout();
  useLayoutEffect(() => onStart({ exit, suspendTerminal }), [exit, suspendTerminal, onStart]);
  useInsertionEffect(() => {
    // While the terminal shrinks, an overlong line must not wrap and push the others down. Ink draws after insertion
    // effects but before layout effects.
    stdout.write(autowrapOff);
    return () => {
      stdout.write(autowrapOn);
    };
  }, [stdout]);
  useEffect(() => {
    stdout.on('resize', onResize);
    return () => {
      stdout.off('resize', onResize);
    };
  }, [stdout, onResize]);
  const frame = screen.frame();
  useLayoutEffect(() => {
    // Each frame restarts the watchdog, so it never wakes the process while samples arrive.
    const freshMs = frame.view ? getMsUntilStale(frame.view, frame.facts) : 0;
    const checkStale = () => {
      watchdog = setTimeout(checkStale, watchdogMs.min);
      screen.refreshIfStale();
    };
    let watchdog = setTimeout(checkStale, clamp(freshMs + 1, watchdogMs.min, watchdogMs.max));
    return () => clearTimeout(watchdog);
  }, [screen, frame]);
  // On the main screen, erasing would add a page to the scrollback of some terminals.
  useRepaint(screen.repaintCount(), alternateScreen ? eraseScreen : '');
  return (
    <>
      {readsKeys && <Keys screen={screen} onRawMode={onRawMode} />}
      <Dashboard frame={frame} />
    </>
  );
}

const eraseScreen = '\u001b[H\u001b[2J';
export const autowrapOff = '\u001b[?7l';
export const autowrapOn = '\u001b[?7h';

/** Mounted only on a terminal, because Ink throws when it reads keys from anything else. */
function Keys({ screen, onRawMode }: Pick<AppProps, 'screen' | 'onRawMode'>): null {
  const { setRawMode } = useStdin();
  useInsertionEffect(() => {
    // Enter raw mode before the first frame, so that Ctrl-C arrives as a key rather than a signal from then on.
    setRawMode(true);
    onRawMode?.();
    return () => setRawMode(false);
  }, [setRawMode, onRawMode]);
  const [isPaste] = useState(() => createPasteDetector());
  usePaste(screen.paste);
  useInput((input, key) => {
    const names = parseKeyNames(input, key);
    // Ctrl-C must also work in the middle of a paste that does not end.
    if (!names.includes('ctrl-c') && isPaste(input)) screen.paste(input);
    else for (const name of names) screen.press(name);
  });
  return null;
}

/** Redraws the whole terminal when `requestCount` changes, and with the first frame after each repaint interval. */
function useRepaint(requestCount: number, erase: string): void {
  const { write } = useStdout();
  const last = useRef({ requestCount, at: performance.now() });
  useEffect(() => {
    const now = performance.now();
    if (requestCount === last.current.requestCount && now - last.current.at < repaintIntervalMs) return;
    last.current = { requestCount, at: now };
    // Ink erases its frame before this text, and draws all of it again afterwards.
    write(erase);
  });
}
