import { createServer } from 'node:tls';
import xterm from '@xterm/headless';
import { expect, onTestFinished, test } from 'vitest';
import { createAuthority, issueServerCert } from '../../lab/cluster/certificates.ts';
import { startFakeGrpc } from '../../lab/fakes/hostile-grpc.ts';
import { listen } from '../../lab/fakes/listen.ts';
import { runProgram } from '../../lab/program/program.ts';
import { pressAll, repaint } from '../../lab/terminal/press.ts';
import { readVerdict } from '../../lab/terminal/screen-queries.ts';
import type { Terminal } from '../../lab/terminal/terminal.ts';
import { hostileTexts, writeHostileRecording } from './hostile-recording.ts';
import { openReplay, openTop } from './top.ts';

const esc = '\x1b';
/** Every sequence that the program itself emits: styles, cursor moves, cell and row edits, modes and clipboard. */
const ownSequences = new RegExp(
  `${esc}\\[(?:m\\r(?!\\n)|[\\d;]*m|\\d*[ABCDEGKHJP@]|\\d+;\\d+H|\\?(?:7|25|1049|2026|2004)[hl])|${esc}\\]11;\\?${esc}\\\\${esc}\\[c`,
  'g',
);
const controls = /[\p{Cc}\p{Cf}\p{Co}\p{Zl}\p{Zp}]/gu;

/** The views to visit, in order. From `e` on, each pane is zoomed. */
const views: readonly (readonly [key: string, what: string])[] = [
  ['e', 'the member table'],
  ['enter', 'the detail of a member'],
  ['esc', 'the member table again'],
  ['1', 'what to do'],
  ['enter', 'all steps'],
  ['esc', 'what to do, again'],
  ['3', 'the main chart'],
  ['4', 'the second chart'],
  ['5', 'the third chart'],
  ['6', 'the fourth chart'],
  ['7', 'the events'],
  ['8', 'what one may do'],
  ['9', 'the leaders'],
  ['l', 'the log'],
  ['?', 'help'],
  ['f', 'the columns'],
];

test.each([
  [120, 40],
  [80, 24],
  [60, 12],
] as const)(
  'displays hostile names, versions, errors and marks without interpreting them at %dx%d',
  async (columns, rows) => {
    const terminal = await openReplay(writeHostileRecording(), [], { columns, rows });
    let output = await repaint(terminal);
    await expectExactFit(terminal, 'the panes', columns);
    for (const [key, what] of views) {
      // At the end of a recording, only key presses change the screen.
      const before = terminal.screen();
      await pressAll(terminal, [[key, (screen) => screen !== before]]);
      output += await repaint(terminal);
      await expectExactFit(terminal, what, columns);
    }
    expect(output.replaceAll(ownSequences, '').replaceAll('\r\n', '').match(controls) ?? []).toEqual([]);
    expect(terminal.title).toBe('');
    expect(terminal.alternateScreen).toBe(true);
    expect(terminal.cursorHidden).toBe(true);
    expect(terminal.scrolls).toBe(0);
    terminal.send('q');
    expect(await terminal.exited).toMatchObject({ code: 0 });
  },
);

/** Expects a background only on the state badge in line 1, and no row wider than the terminal. */
async function expectExactFit(terminal: Terminal, what: string, columns: number): Promise<void> {
  const state = readVerdict(terminal.screen());
  for (const [row, line] of terminal.lines().entries()) {
    expect(await measureWidth(line), `${what}, row ${row}: ${line}`).toBeLessThanOrEqual(columns);
    const first = row === 0 && state !== undefined ? ` ${state} `.length : 0;
    const cells = Array.from({ length: columns - first }, (_, index) => terminal.cell(row, first + index));
    expect(
      cells.flatMap(({ background }) => background ?? []),
      `${what}, row ${row}`,
    ).toEqual([]);
  }
}

/** The width of a text as the emulator counts it. */
async function measureWidth(text: string): Promise<number> {
  const emulator = new xterm.Terminal({ cols: 1000, rows: 1, allowProposedApi: true });
  await new Promise<void>((resolve) => emulator.write(text, resolve));
  const width = emulator.buffer.active.cursorX;
  emulator.dispose();
  return width;
}

/** Servers that send hostile text: in a gRPC status message, or in the names of a certificate. */
const hostileServers: Readonly<
  Record<string, () => Promise<{ readonly url: string; readonly close: () => Promise<void> }>>
> = {
  'a gRPC message': () => {
    const refusal = { status: 14, text: encodeURIComponent(`told: ${hostileTexts.join(' ')}`) };
    return startFakeGrpc({ 'Cluster/MemberList': refusal, 'Maintenance/Status': refusal });
  },
  'a TLS certificate': async () => {
    const authority = await createAuthority('told: \x1b[2Jgone \u009b2J \u2066isolated');
    const { cert, key } = await issueServerCert(authority, {
      commonName: 'told: \x1b[31mred \u202eright to left \u200b',
    });
    return listen(createServer({ cert, key }), 'https');
  },
};

test.each(Object.entries(hostileServers))('hostile %s is displayed, never interpreted', async (_, start) => {
  const server = await start();
  onTestFinished(() => server.close());
  const terminal = await openTop(['--endpoints', server.url], { columns: 120, rows: 40 });
  await terminal.until((screen) => screen.includes('told:'), 'its words');
  expect(terminal.takeOutput().replaceAll(ownSequences, '').replaceAll('\r\n', '').match(controls) ?? []).toEqual([]);
  expect(terminal.title).toBe('');
  expect(terminal.alternateScreen).toBe(true);
  await expectExactFit(terminal, 'the start page', 120);
  terminal.send('q');
  expect(await terminal.exited).toMatchObject({ code: 0 });
  const plain = await runProgram(['check', '--window', '0.5', '--endpoints', server.url]);
  expect(plain.stdout).toContain('told:');
  expect(`${plain.stdout}${plain.stderr}`.replaceAll('\n', '').match(controls) ?? []).toEqual([]);
});

test('a hostile name does not shift the columns to its right', async () => {
  const terminal = await openReplay(writeHostileRecording(), [], { columns: 120, rows: 40 });
  const lines = terminal.lines();
  const head = lines.findIndex((line) => line.startsWith('  MEMBER '));
  const shown = (row: number, column: number) => terminal.cell(row, column).text.trim();
  const titles = [...(lines[head] ?? '').matchAll(/ (?:LAG|RTT|QUOTA)(?= |$)/g)];
  expect(titles.length).toBeGreaterThanOrEqual(2);
  for (const { 0: title, index } of titles) {
    const end = index + title.length;
    for (const row of [head + 1, head + 2, head + 3]) {
      expect(shown(row, end - 1), `${title}: ${lines[row]}`).toMatch(/[\ds%]/);
      expect(shown(row, end), `${title}: ${lines[row]}`).toBe('');
    }
  }
  // The Events pane is next to the charts, with a gap between them.
  const events = lines.findIndex((line) => line.endsWith('   Events'));
  const first = lines[events]?.indexOf('Events') ?? 0;
  for (let row = events + 1; row < 38; row += 1) expect(shown(row, first - 1), lines[row]).toBe('');
  expect(shown(events + 1, first)).toMatch(/\d/);
  expect(shown(0, 119), 'line 1 is right-aligned').not.toBe('');
});
