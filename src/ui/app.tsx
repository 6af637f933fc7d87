import { Box, Text, useApp, useInput, usePaste, useStdin, useStdout } from 'ink';
import {
  memo,
  type ReactElement,
  useEffect,
  useInsertionEffect,
  useLayoutEffect,
  useState,
  useSyncExternalStore,
} from 'react';
import type { Frame } from './frame.ts';
import { frameLines } from './frame-lines.ts';
import { keyNames } from './keys/key-names.ts';
import { createPasteWatch } from './keys/paste.ts';
import type { Line, Look } from './pane.ts';
import type { Screen } from './screen.ts';
import { TableView } from './table-view.tsx';
import { paintLine } from './theme.ts';

/** What of Ink the program around the tree needs: how to leave, and how to hand the terminal over. */
export type InkApp = Pick<ReturnType<typeof useApp>, 'exit' | 'suspendTerminal'>;

export type AppProps = {
  readonly screen: Screen;
  readonly keys: boolean;
  readonly onStart: (app: InkApp) => void;
  readonly onResize: () => void;
};

const watchMs = 1000;

/** The whole screen: one subscription, keys where there is somebody to press them, and a watchdog for samples that do not come. */
export function App({ screen, keys, onStart, onResize }: AppProps): ReactElement {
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
  useEffect(() => {
    const watchdog = setInterval(screen.watch, watchMs);
    return () => clearInterval(watchdog);
  }, [screen]);
  return (
    <>
      {keys && <Keys screen={screen} />}
      <FrameView key={screen.paints()} frame={screen.frame()} />
    </>
  );
}

export const autowrapOff = '\u001b[?7l';
export const autowrapOn = '\u001b[?7h';

/** Mounted only on a terminal: reading keys from anything else is an error in Ink. */
function Keys({ screen }: { readonly screen: Screen }): null {
  const { setRawMode } = useStdin();
  useInsertionEffect(() => {
    // Whoever sees the first frame may press a key: Ctrl-C is one by then, and no signal any more.
    setRawMode(true);
    return () => setRawMode(false);
  }, [setRawMode]);
  const [isPaste] = useState(() => createPasteWatch());
  usePaste(screen.paste);
  useInput((input, key) => {
    if (isPaste(input)) screen.paste(input);
    else for (const name of keyNames(input, key)) screen.press(name);
  });
  return null;
}

/** One frame as Ink draws it. No box has a width of its own: on a resize Ink would draw wrong lines for ever. */
export function FrameView({ frame }: { readonly frame: Frame }): ReactElement {
  const { above, table, below } = frameLines(frame);
  const { look, rows } = frame;
  return (
    <Box flexDirection="column" height={rows} overflow="hidden">
      {above.length > 0 && <Lines lines={above} look={look} />}
      {table && <TableView table={table} look={look} />}
      {below.length > 0 && <Lines lines={below} look={look} />}
    </Box>
  );
}

/** Lines as Ink draws them: one text for all of them, as each element costs more than its words. */
function Lines({ lines, look }: { readonly lines: readonly Line[]; readonly look: Look }): ReactElement {
  return <Painted text={lines.map((line) => paintLine(line, look)).join('\n')} />;
}

/** What says the same as in the frame before is not drawn again. */
const Painted = memo(function Painted({ text }: { readonly text: string }): ReactElement {
  return <Text wrap="truncate">{text}</Text>;
});
