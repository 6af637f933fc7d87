import { useApp, useInput, usePaste, useStdin, useStdout } from 'ink';
import {
  type ReactElement,
  useEffect,
  useInsertionEffect,
  useLayoutEffect,
  useState,
  useSyncExternalStore,
} from 'react';
import { Dashboard } from './dashboard.tsx';
import { msUntilStale } from './header/freshness.ts';
import { keyNames } from './keys/key-names.ts';
import { createPasteWatch } from './keys/paste.ts';
import type { Screen } from './screen.ts';

/** What of Ink the program around the tree needs: how to leave, and how to hand the terminal over. */
export type InkApp = Pick<ReturnType<typeof useApp>, 'exit' | 'suspendTerminal'>;

export type AppProps = {
  readonly screen: Screen;
  readonly keys: boolean;
  readonly onStart: (app: InkApp) => void;
  readonly onResize: () => void;
  /** Called once the terminal no longer echoes input, so that it can be queried. */
  readonly onRawMode?: (() => void) | undefined;
};

const watchMs = { min: 1000, max: 3_600_000 };

/** The whole screen: one subscription, keys where there is somebody to press them, and a watchdog for samples that do not come. */
export function App({ screen, keys, onStart, onResize, onRawMode }: AppProps): ReactElement {
  useSyncExternalStore(screen.subscribe, screen.version);
  const { exit, suspendTerminal } = useApp();
  const { stdout } = useStdout();
  useLayoutEffect(() => onStart({ exit, suspendTerminal }), [exit, suspendTerminal, onStart]);
  useInsertionEffect(() => {
    // A line that is too long for a moment, while the terminal shrinks, must not push the others down. Ink draws before layout
    // effects run, and after this one.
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
    const freshMs = frame.view ? msUntilStale(frame.view, frame.facts) : 0;
    const watch = () => {
      watchdog = setTimeout(watch, watchMs.min);
      screen.watch();
    };
    let watchdog = setTimeout(watch, Math.min(Math.max(freshMs + 1, watchMs.min), watchMs.max));
    return () => clearTimeout(watchdog);
  }, [screen, frame]);
  return (
    <>
      {keys && <Keys screen={screen} onRawMode={onRawMode} />}
      <Dashboard key={screen.paints()} frame={frame} />
    </>
  );
}

export const autowrapOff = '\u001b[?7l';
export const autowrapOn = '\u001b[?7h';

/** Mounted only on a terminal: reading keys from anything else is an error in Ink. */
function Keys({ screen, onRawMode }: Pick<AppProps, 'screen' | 'onRawMode'>): null {
  const { setRawMode } = useStdin();
  useInsertionEffect(() => {
    // Whoever sees the first frame may press a key: Ctrl-C is one by then, and no signal any more.
    setRawMode(true);
    onRawMode?.();
    return () => setRawMode(false);
  }, [setRawMode, onRawMode]);
  const [isPaste] = useState(() => createPasteWatch());
  usePaste(screen.paste);
  useInput((input, key) => {
    if (isPaste(input)) screen.paste(input);
    else for (const name of keyNames(input, key)) screen.press(name);
  });
  return null;
}
