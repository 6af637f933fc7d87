import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { resolveProgramCommand, runProgram } from '../../lab/program/program.ts';
import { openProgram } from '../../lab/terminal/program.ts';
import { collapseScreenText } from '../../lab/terminal/screen-queries.ts';
import { openTerminal } from '../../lab/terminal/terminal.ts';

const unreachableFlags = ['--user', 'root', '--endpoints', 'http://127.0.0.1:1', '--window', '0.5'];

test('prompts for a password without echoing it', async () => {
  const terminal = await openProgram(['check', ...unreachableFlags], { rows: 60 });
  try {
    await terminal.until((screen) => screen.includes('Password for root:'), 'the prompt');
    terminal.send('hunteq\x7f2\r');
    expect((await terminal.exited).code).toBe(3);
    expect(collapseScreenText(terminal.screen())).toMatch(
      /^Password for root: UNKNOWN: NO ANSWER\. The endpoint is unreachable/,
    );
    expect(terminal.takeOutput()).not.toMatch(/hunte/);
  } finally {
    await terminal.close();
  }
});

test('the prompt can be declined', async () => {
  const terminal = await openProgram(['check', ...unreachableFlags]);
  try {
    await terminal.until((screen) => screen.includes('Password for root:'), 'the prompt');
    terminal.send('\x03');
    await terminal.until((screen) => screen.includes('etcdoc: --user: no password was given'), 'the refusal');
    expect((await terminal.exited).code).toBe(2);
  } finally {
    await terminal.close();
  }
});

test('an invalid configuration closes the UI and is reported on the normal screen', async () => {
  const args = ['top', '--discovery-srv', 'etcd.invalid', '--dial-timeout', '500ms'];
  const terminal = await openProgram(args);
  try {
    await terminal.until((screen) => screen.includes('no etcd SRV records under etcd.invalid'), 'the reason');
    expect((await terminal.exited).code).toBe(2);
    expect(terminal.alternateScreen).toBe(false);
    expect(terminal.cursorHidden).toBe(false);
  } finally {
    await terminal.close();
  }
});

test('top -n closes the UI and exits with the code for the observed health', async () => {
  const args = ['top', '-n', '1', '-d', '0.5', '--endpoints', 'http://127.0.0.1:1'];
  const terminal = await openProgram(args);
  try {
    expect((await terminal.exited).code).toBe(3);
    expect(terminal.takeOutput()).toContain('\x1b[?1049h');
  } finally {
    await terminal.close();
  }
});

test('a dumb terminal gets plain text', async () => {
  const args = ['top', '-n', '1', '-d', '0.5', '--endpoints', 'http://127.0.0.1:1'];
  // The pty overrides TERM in its environment, so `env` has to set it.
  const terminal = openTerminal('env', ['TERM=dumb', ...(await resolveProgramCommand(...args))]);
  try {
    expect((await terminal.exited).code).toBe(3);
    const output = terminal.takeOutput();
    expect(output).toContain('MEMBER');
    expect(output).not.toContain('\x1b');
  } finally {
    await terminal.close();
  }
});

test('a report fits a 24-line terminal without scrolling, and is complete with -v', async () => {
  const args = [
    'check',
    '--replay',
    fileURLToPath(new URL('../fixtures/recordings/basics/nospace.ndjson.gz', import.meta.url)),
    '--at',
    '2026-11-21T04:20:08Z',
  ];
  const terminal = await openProgram(args);
  try {
    expect((await terminal.exited).code).toBe(1);
    expect(terminal.lines()[0]).toMatch(/^UNHEALTHY: NO WRITES\. The database is full/);
    expect(terminal.screen()).toContain('Run etcdoc check -v for details.');
  } finally {
    await terminal.close();
  }
  const { stdout } = await runProgram([...args, '-v']);
  expect(stdout).toMatch(/^ADVISORIES$/m);
  expect(stdout).not.toContain('check -v for details');
});
