import { chmodSync, copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { pickRefusedUrl, startSilentTcp } from '../../lab/fakes/hostile-tcp.ts';
import { copyProgram } from '../../lab/program/program.ts';
import { lacksPattern, pressAll } from '../../lab/terminal/press.ts';
import { isHelpShown, isReplayEndShown, readPauseLabel, readVerdict } from '../../lab/terminal/screen-queries.ts';
import { openTerminal } from '../../lab/terminal/terminal.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { buildFastReplayArgs, openReplay, openTop, resolveRecording } from './top.ts';

const wide = { columns: 120, rows: 40 };

function createTestDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-keys-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

test('o saves the sample and screen with owner-only permissions, and shows the path', async () => {
  const cwd = createTestDirectory();
  const terminal = await openReplay(resolveRecording('slow-disk'), [], { ...wide, cwd });
  const shown = terminal.lines();
  await pressAll(terminal, [['o', /wrote .*\.txt and .*\.(nd)?json/]]);
  const [json = '', text = ''] = readdirSync(cwd).sort();
  expect(terminal.screen()).toContain(text);
  for (const file of [json, text]) expect(statSync(join(cwd, file)).mode & 0o777).toBe(0o600);
  const written = readFileSync(join(cwd, text), 'utf8')
    .split('\n')
    .map((line) => line.trimEnd());
  expect(written.slice(0, 30)).toEqual(shown.slice(0, 30));
  const samples = [];
  for await (const sample of readSamples(join(cwd, json))) samples.push(sample);
  expect(samples).toHaveLength(1);
  expect(samples[0]?.members.map(({ name }) => name).sort()).toEqual(['cp-1', 'cp-2', 'cp-3']);
  await pressAll(terminal, [['o', /wrote .*-2\.txt/]]);
  expect(readdirSync(cwd)).toHaveLength(4);
});

test('O writes a report of the retained history and shows its path', async () => {
  const cwd = createTestDirectory();
  const terminal = await openReplay(resolveRecording('slow-disk'), [], { ...wide, cwd });
  await pressAll(terminal, [['O', /wrote .*\.html/]]);
  const [page = ''] = readdirSync(cwd);
  expect(readFileSync(join(cwd, page), 'utf8')).toMatch(/slow disk[\s\S]*<svg|<svg[\s\S]*slow disk/);
});

test.each([
  ['a terminal', {}, (sequence: string) => sequence],
  [
    'tmux',
    { TMUX: '/nonexistent/tmux,1,0' },
    (sequence: string) => `\x1bPtmux;${sequence.replaceAll('\x1b', '\x1b\x1b')}\x1b\\`,
  ],
] as const)(
  'y puts the text of the screen on the clipboard of %s, and says where it was saved',
  async (_, env, wrapped) => {
    const cwd = createTestDirectory();
    const terminal = await openReplay(resolveRecording('slow-disk'), [], { ...wide, cwd, env });
    const before = terminal.screen();
    terminal.takeOutput();
    await pressAll(terminal, [['y', /clipboard|copied.*saved to .*-copy\.txt/]]);
    const [file = ''] = readdirSync(cwd);
    expect(terminal.screen()).toContain(file);
    expect(statSync(join(cwd, file)).mode & 0o777).toBe(0o600);
    const text = readFileSync(join(cwd, file), 'utf8');
    expect(readVerdict(text)).toBe('DEGRADED');
    const base64 = Buffer.from(text.replace(/\n$/, '')).toString('base64');
    expect(terminal.takeOutput()).toContain(wrapped(`\x1b]52;c;${base64}\x07`));
    await pressAll(terminal, [['esc', (screen) => screen === before]]);
  },
);

test('if no file can be written, y still copies and o reports the error', async () => {
  const cwd = createTestDirectory();
  copyFileSync(resolveRecording('slow-disk'), join(cwd, 'r.gz'));
  const words = [...(await copyProgram(join(cwd, 'etcdoc'))), 'top', ...buildFastReplayArgs('r.gz')];
  chmodSync(cwd, 0o555);
  onTestFinished(() => chmodSync(cwd, 0o700));
  const nobody = process.getuid?.() === 0 ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : [];
  const [file = '', ...args] = [...nobody, ...words];
  const terminal = openTerminal(file, args, {
    ...wide,
    cwd,
    env: { HOME: '/nonexistent', XDG_CONFIG_HOME: undefined },
  });
  onTestFinished(() => terminal.close());
  await terminal.until(isReplayEndShown, 'the end of the recording');
  terminal.takeOutput();
  await pressAll(terminal, [['y', /copied if the terminal allows it, not saved: cannot write/]]);
  expect(terminal.takeOutput()).toContain('\x1b]52;c;');
  await pressAll(terminal, [['o', (screen) => /cannot write/.test(screen) && !/copied/.test(screen)]]);
});

test('live session keys work while the endpoint refuses connections', async () => {
  const cwd = createTestDirectory();
  const terminal = await openTop(['--endpoints', await pickRefusedUrl()], { ...wide, cwd });
  await terminal.until((screen) => /REFUSED|refused/.test(screen), 'that it is refused');
  await pressAll(terminal, [
    ['+', /interval 5 s/],
    ['=', /interval 10 s/],
    ['-', /interval 5 s/],
    ['d', /interval 3 s/, '3\r'],
    ['d', /the interval must be/, '0.1\r'],
    ['d', /interval in seconds: _/],
    ['esc', lacksPattern(/interval in seconds/)],
    ['m', /marked: start drain cp-3/, 'start drain cp-3\r'],
    ['m', /marked: mark/, '\r'],
    ['R', /recording to .*\.ndjson/],
    ['r', lacksPattern(/recording to/)],
    ['R', /recording stopped: .*\.ndjson, \d+ bytes/],
    ['D', /^Diagnostics\n[\s\S]* health[\s\S]*hashkv/m],
    ['down', /^> [a-z]/m],
    ['esc', lacksPattern(/^Diagnostics$/m)],
  ]);
  const files = readdirSync(cwd);
  expect(files).toHaveLength(1);
  expect(statSync(join(cwd, files[0] ?? '')).mode & 0o777).toBe(0o600);
  terminal.send('q');
  expect(await terminal.exited).toMatchObject({ code: 0 });
});

test('keys work and q quits while an endpoint accepts connections but never responds', async () => {
  const silent = await startSilentTcp();
  onTestFinished(() => silent.close());
  const terminal = await openTop(['--endpoints', silent.url], wide);
  await expect.poll(silent.accepted).toBeGreaterThan(0);
  await pressAll(terminal, [
    ['?', isHelpShown],
    ['esc', (screen) => !isHelpShown(screen)],
    ['+', /interval 5 s/],
    [
      '[',
      (screen) =>
        /\[: there is no sample yet|this is the oldest sample/.test(screen) || readPauseLabel(screen) !== undefined,
    ],
  ]);
  terminal.send('q');
  expect(await terminal.exited).toMatchObject({ code: 0 });
});
