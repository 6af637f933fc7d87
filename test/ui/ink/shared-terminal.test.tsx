import { PassThrough, Writable } from 'node:stream';
import xterm from '@xterm/headless';
import * as fc from 'fast-check';
import { render } from 'ink';
import { expect, onTestFinished, test, vi } from 'vitest';
import { App } from '../../../src/ui/app.tsx';
import { createInputFilter, filterStream } from '../../../src/ui/keys/terminal-input.ts';
import { makeScreen } from '../make-screen.ts';

const size = { columns: 80, rows: 24 };
const noop = () => {};

/** Runs the screen in Ink, with the program's input filter, on an emulated terminal. */
async function openScreen({ alternateScreen = true } = {}) {
  const emulator = new xterm.Terminal({
    cols: size.columns,
    rows: size.rows,
    allowProposedApi: true,
    convertEol: true,
  });
  const output = new Writable({
    write(chunk, _, done) {
      emulator.write(chunk);
      done();
    },
  });
  const input = Object.assign(new PassThrough(), { isTTY: true, setRawMode: noop, ref: noop, unref: noop });
  const { screen, tick, tools } = makeScreen(size);
  const filter = createInputFilter({ onBackground: noop, onKey: screen.press, onQueryDone: noop });
  const app = render(<App {...{ screen, alternateScreen }} readsKeys={true} onStart={noop} onResize={noop} />, {
    stdout: Object.assign(output, size, { isTTY: true }) as unknown as NodeJS.WriteStream,
    stdin: filterStream(input as unknown as NodeJS.ReadStream, filter),
    ...{ alternateScreen, interactive: true, incrementalRendering: true, exitOnCtrlC: false, patchConsole: false },
  });
  await app.waitUntilRenderFlush();
  return {
    emulator,
    tools,
    screen,
    async refresh() {
      tick();
      await app.waitUntilRenderFlush();
      await new Promise<void>((resolve) => emulator.write('', resolve));
      const { active } = emulator.buffer;
      return Array.from({ length: size.rows }, (_, row) => active.getLine(active.baseY + row)?.translateToString(true));
    },
    async send(...chunks: string[]) {
      for (const chunk of chunks) {
        input.write(chunk);
        await new Promise(setImmediate);
      }
    },
    [Symbol.dispose]() {
      app.unmount();
      emulator.dispose();
    },
  };
}

test.each([true, false])('a broadcast is painted over within 10 s (alternate screen: %s)', async (alternateScreen) => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  using terminal = await openScreen({ alternateScreen });
  const whole = await terminal.refresh();
  terminal.emulator.write('\r\nBroadcast message from root:\r\n\r\nThe system will reboot at 07:10!\r\n\r\n');
  vi.advanceTimersByTime(8000);
  expect((await terminal.refresh()).join('\n')).toContain('will reboot');
  vi.advanceTimersByTime(2000);
  expect(await terminal.refresh()).toEqual(whole);
});

/** These open a paste, an escape sequence, a reply of the terminal or a prompt, or look like a paste. */
const fragments = ['\x1b[200~', '\x1b[200', '\x1b[201~', '\x1b', '\x1b[', '\x1bO', '\x1b]11;', '\x07', '/', 'l', 'j'];
const chunk = fc.array(fc.constantFrom(...fragments, 'jk'.repeat(50)), { maxLength: 3 }).map((parts) => parts.join(''));

test('Ctrl-C closes the prompt or quits, after any input', () =>
  fc.assert(
    fc.asyncProperty(fc.array(chunk, { maxLength: 3 }), chunk, async (earlier, last) => {
      using terminal = await openScreen();
      await terminal.send(...earlier, `${last}\x03`);
      if (terminal.tools.includes('quit')) return;
      expect([...earlier, last].join('')).toContain('/');
      await terminal.send('\x03');
      expect(terminal.tools).toContain('quit');
    }),
    {
      numRuns: 40,
      examples: [
        [['\x1b[200~'], ''],
        [['jk'.repeat(50)], ''],
        [[], '\x1b'],
      ],
    },
  ));

test('Ctrl-C within a complete paste is not a key', async () => {
  using terminal = await openScreen();
  await terminal.send('\x1b[200~a\x03q\x1b[201~');
  expect(terminal.screen.frame().state.message?.text).toContain('pasted text is ignored');
  expect(terminal.tools).toEqual([]);
});
