import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { sleep } from '../../lab/wait.ts';
import { openReplay, resolveRecording } from './top.ts';

/** Every letter is a key binding: o and y write files, and q quits. */
const text = 'o y o y q\r\n';

test.each([
  ['marked as one by the terminal', 9000, '\x1b[200~', '\x1b[201~'],
  // This much fits the terminal's buffer, so it arrives without a pause.
  ['not marked', 300, '', ''],
])('a paste that is %s triggers no key, and a prompt takes it as text', async (_, lines, begin, end) => {
  const cwd = mkdtempSync(join(tmpdir(), 'etcdoc-paste-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  const terminal = await openReplay(resolveRecording('slow-disk'), [], { columns: 120, rows: 40, cwd });
  terminal.send(`${begin}${text.repeat(lines)}${end}`);
  await terminal.until((screen) => screen.includes('pasted text is ignored'), 'that it is ignored');
  // An unbound key dismisses the notice, unless it counts as the end of the paste.
  const isIgnored = () => terminal.screen().includes('pasted text is ignored');
  while (isIgnored()) {
    terminal.send('é');
    await sleep(400);
  }
  terminal.send('/');
  await terminal.until((screen) => screen.includes('filter: _'), 'the prompt');
  expect(readdirSync(cwd)).toEqual([]);
  terminal.send(`${begin}cp-2 ${'x'.repeat(80)}\r${end}`);
  await terminal.until((screen) => /cp-2 x{80}_/.test(screen), 'the text in the prompt');
  terminal.kill('SIGTERM');
  await terminal.exited;
  expect(terminal.takeOutput().lastIndexOf('\x1b[?2004l')).toBeGreaterThan(0);
});
