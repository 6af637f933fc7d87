// @module-tag safety

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { pickRefusedUrl } from '../../lab/fakes/hostile-tcp.ts';
import { runProgram } from '../../lab/program/program.ts';
import { createProgram } from '../../src/cli/command-line.ts';
import { commands } from '../../src/cli/commands/commands.ts';
import { rejectSubcommandWords } from '../../src/cli/commands/usage-errors.ts';
import { closeSwitches } from '../../src/cli/options/operands.ts';
import { findUnknownNamesInText } from '../unknown-names.ts';

const cwd = mkdtempSync(join(tmpdir(), 'etcdoc-words-'));
const files = { 'a.db': '', 'bad.yaml': 'thresholds.checks.member-dwn: false\n' };
for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
afterAll(() => rmSync(cwd, { recursive: true }));

const env = { ETCDOC_ENDPOINTS: await pickRefusedUrl() };

test.each([
  // Subcommands in place of a file
  ['snapshot status a.db -w table', 'use etcdoc inspect a.db; ./status writes a file of that name', 'inspect --help'],
  ['snapshot restore a.db --name m1', 'use etcdoc rescue quorum --from a.db; ./restore', 'rescue --help'],
  ['snapshot save', 'use etcdoc snapshot save FILE; ./save', 'snapshot --help'],
  ['snapshot save a b', 'unexpected argument "b"', 'snapshot --help'],
  ['snapshot ls', 'use etcdoc diagnose backup', 'diagnose backup --help'],
  ['record start x', 'use etcdoc record x; ./start', 'record --help'],
  ['top --record start', './start writes a file of that name', 'top --help'],
  ['inspect snapshot a.db', 'there is no file snapshot: use etcdoc inspect a.db', 'inspect --help'],
  // Commands
  ['daemon', 'use etcdoc serve', 'serve --help'],
  ['logs', 'use etcdoc diagnose logs', 'diagnose logs --help'],
  ['backup', 'use etcdoc snapshot save FILE', 'snapshot --help'],
  ['doctor', 'use etcdoc check', 'check --help'],
  ['doctor', 'use etcdoc check', 'check --help'],
  ['keyspace', 'use etcdoc diagnose keyspace', 'diagnose keyspace --help'],
  ['--cacert a.db alarm disarm', 'use etcdoc disarm', 'disarm --help'],
  ['compaction 5', 'use etcdoc compact REVISION', 'compact --help'],
  ['etcdctl snapshot status a.db', 'use etcdoc inspect a.db', 'inspect --help'],
  ['check perf', 'use etcdoc diagnose perf', 'diagnose perf --help'],
  ['keys get /a', 'use etcdoc keys PREFIX', 'keys --help'],
  ['disarm list', 'use etcdoc check', 'check --help'],
  // Flags and values
  ['report --json a.db', 'use -o FORMAT', 'report --help'],
  ['keys pods shop', 'it takes one argument, which is a key prefix', 'keys --help'],
  ['defrag cp-1', 'select members with --endpoints or --cluster', 'defrag --help'],
  ['check --ca x', 'use --cacert', 'check --help'],
  ['check 10.0.0.11:2379', 'use --endpoints 10.0.0.11:2379', 'check --help'],
  ['check --speed 5', 'it belongs to etcdoc top', 'top --help'],
  ['check --dial-timout 5s', 'did you mean --dial-timeout?', 'help connection'],
  ['defrag --auto-disalrm', 'did you mean --auto-disalarm?', 'help defrag --all'],
  ['entries --data-dir x', 'pass the path as an argument', 'entries --help'],
  ['keys -n kube-system', 'etcdoc keys RESOURCE/NAMESPACE', 'keys --help'],
  ['top -n kube-system', 'not a namespace', 'top --help'],
  ['check -o yaml', 'use -o json', 'check --help'],
  ['top -o wide', 'use -o table', 'top --help'],
  ['rescue quorom', 'did you mean quorum?', 'rescue --help'],
  ['serve --scope locl', 'did you mean local?', 'serve --help'],
  ['check --config bad.yaml', 'did you mean member-down?', 'help config'],
  ['entries', 'no data directory was found', 'entries --help'],
  // Help topics
  ['help foo', 'unknown help topic foo (', '--help'],
  ['help chek', 'did you mean check?', 'check --help'],
  ['help diagnose keyspac', 'did you mean keyspace?', 'diagnose keyspace --help'],
  // Secrets
  ['snapshot status --user root Hunter2', 'use etcdoc inspect FILE', 'inspect --help'],
  ['check https://root:Hunter2@a:2379', 'use --user NAME:PASSWORD', 'check --help'],
])('%s', async (line, hint, help) => {
  const { code, stdout, stderr } = await runProgram(line.split(' '), { cwd, env });
  expect({ code, stdout, stderr }).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(hint) });
  expect(stderr).toMatch(new RegExp(`^etcdoc: .* \\(see etcdoc ${help}\\)\n$`));
  expect(stderr).not.toContain('Hunter2');
  expect(readdirSync(cwd)).toEqual(Object.keys(files));
});

describe.each(['snapshot', 'record', 'bundle'])('%s', (name) => {
  const [command = expect.fail(name)] = createProgram(name).commands;
  const getError = (...args: string[]): string => {
    try {
      rejectSubcommandWords(command, args);
      return '';
    } catch (error) {
      return String(error);
    }
  };
  const words = [...Object.keys(commands), ...'status restore save list ls delete prune help start stop'.split(' ')];

  test('takes no subcommand as a file name, and suggests only what exists', () => {
    for (const word of words) {
      const error = getError('--endpoints', 'a:2379', word);
      expect(error).toContain(`./${word} writes a file of that name`);
      expect(findUnknownNamesInText(error.replace(/etcdoc (does|with) /, ''))).toEqual([]);
    }
  });

  test('takes other names, and ignores the values of flags', () => {
    for (const file of ['./status', 'status.db', 'nightly', '-']) expect(getError('--user', 'status', file)).toBe('');
  });
});

test.each([['backup'], ['save', 'backup']])('snapshot takes backup as a file name: %s', (...args) => {
  const [command = expect.fail()] = createProgram('snapshot').commands;
  expect(() => rejectSubcommandWords(command, args)).not.toThrow();
});

test.each([
  ['--dry-run a.db', '--dry-run=true a.db'],
  ['--dry-run false a.db', '--dry-run false a.db'],
  ['--user root a.db --dry-run', '--user root a.db --dry-run'],
])('snapshot %s is parsed as %s', (given, parsed) =>
  expect(closeSwitches(given.split(' '), commands.snapshot?.().options ?? []).join(' ')).toBe(parsed),
);

describe('--at', () => {
  const recording = join(import.meta.dirname, '../fixtures/recordings/basics/quorum-lost-and-regained.ndjson.gz');
  test.each(['check --brief', 'top -b -n 1 -o line'])('of %s accepts a time of day', async (command) => {
    const run = (at: string) => runProgram([...command.split(' '), '--replay', recording, '--at', at]);
    const result = await run('04:19:35');
    expect(result.stdout).toMatch(/NO-WRITES|Quorum is lost/);
    expect(result).toEqual(await run('2026-11-21T04:19:35Z'));
  });
});
