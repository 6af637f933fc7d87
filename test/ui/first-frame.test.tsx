import { EventEmitter } from 'node:events';
import { render } from 'ink';
import { expect, test } from 'vitest';
import { makeFakeHost } from '../../lab/samples/screen-host.ts';
import { makeClusterView } from '../../lab/samples/views.ts';
import { hasVerdict } from '../../lab/terminal/screen-queries.ts';
import { App } from '../../src/ui/app.tsx';
import { createScreen } from '../../src/ui/screen.ts';
import { initialState } from '../../src/ui/state.ts';
import { makeFakeMonitor } from './fake-monitor.ts';
import { scenarios } from './scenarios.ts';

/** Creates a fake terminal that records its calls in order. */
function createRecordingTerminal() {
  const calls: string[] = [];
  const stdout = Object.assign(new EventEmitter(), {
    ...{ isTTY: true, columns: 80, rows: 24, writable: true },
    write(text: string, ...more: readonly unknown[]) {
      calls.push(text);
      for (const done of more) if (typeof done === 'function') done();
      return true;
    },
  });
  const stdin = Object.assign(new EventEmitter(), {
    ...{ isTTY: true, setEncoding() {}, ref() {}, unref() {}, read: () => null },
    setRawMode(on: boolean) {
      calls.push(on ? 'raw' : 'cooked');
    },
  });
  return {
    asked: calls,
    streams: { stdout: stdout as unknown as NodeJS.WriteStream, stdin: stdin as unknown as NodeJS.ReadStream },
  };
}

test('configures key input and disables line wrapping before the first frame', async () => {
  const { asked, streams } = createRecordingTerminal();
  const { host } = makeFakeHost(makeFakeMonitor([scenarios['slow-disk'] ?? makeClusterView([])]));
  const screen = createScreen(host, {
    ...{ display: { glyphs: 'ascii', colors: 'none' }, state: initialState, columns: 80, rows: 24 },
    tools: { quit() {}, repaint() {}, suspend() {}, renderText: () => '' },
  });
  const app = render(<App screen={screen} readsKeys={true} onStart={() => {}} onResize={() => {}} />, {
    ...streams,
    ...{ interactive: true, exitOnCtrlC: false, patchConsole: false },
  });
  app.unmount();
  await app.waitUntilExit();
  const first = asked.findIndex(hasVerdict);
  expect(first).toBeGreaterThan(0);
  expect(asked.slice(0, first)).toEqual(expect.arrayContaining(['raw', '\x1b[?7l']));
  const last = asked.findLastIndex(hasVerdict);
  expect(asked.slice(last)).toEqual(expect.arrayContaining(['cooked', '\x1b[?7h']));
});
