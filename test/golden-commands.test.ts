import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const goldens = globSync('{goldens,ui/goldens}/**/*.txt', { cwd: import.meta.dirname }).map((name) => ({
  name,
  text: readFileSync(`${import.meta.dirname}/${name}`, 'utf8'),
}));

const programs =
  'etcdoc|etcdctl|etcdutl|kubectl|oc|crictl|talosctl|journalctl|systemctl|openssl|iostat|pidstat|ping|nc|ps|curl';

/** A program with up to three subcommands or arguments, and then a flag. */
const invocation = `(?:eval "|ETCDCTL_\\w+=|(?:\\S*/)?(?:${programs})(?: [\\w./-]+){0,3} --?[a-z])`;
const startsWithCommand = new RegExp(`^ *${invocation}`);
const followsPrefix = new RegExp(
  `(?:^ *(?:do|first):? +|^ *(?:do:? +)?\\d+\\. |\\b(?:[Oo]n|[Ff]rom) [\\w .-]+(?::| ) +|[Rr]un: |by hand: )(?:X )?${invocation}`,
);

/** The column at which the text of a line starts, after any label and step number. */
const findTextColumn = (line: string): number => /^ *(?:(?:do|first):? +|- )?(?:\d+\. +)?/.exec(line)?.[0].length ?? 0;
const countBlanks = (line: string): number => line.search(/\S/);

/** Returns what a user would select: the lines indented below a heading, or a line that is a command with a comment. */
function findCommands(text: string): string[] {
  const lines = text.split('\n').map((line) => line.trimEnd());
  const commands: string[] = [];
  for (let index = 0; index < lines.length; index++) {
    const [previous = '', line = ''] = [lines[index - 1], lines[index]];
    // A version introduces a case of the upgrade advice.
    const hasHeading = previous.endsWith(':') && !/^\d+\.\d/.test(previous);
    const isIndented = hasHeading && countBlanks(line) === findTextColumn(previous) + 2;
    const isAlone = startsWithCommand.test(line) && (hasHeading || line.includes('  # '));
    if (!isIndented && !isAlone) continue;
    const start = index;
    while (isIndented ? countBlanks(lines[index + 1] ?? '') >= countBlanks(line) : lines[index]?.endsWith('\\'))
      index++;
    commands.push(lines.slice(start, index + 1).join('\n'));
  }
  return commands;
}

/** One `bash -n` parses all commands. Only if that fails does each get its own, to name the culprits. */
function listSyntaxErrors(commands: readonly string[]): string[] {
  const isValid = (input: string) => spawnSync('bash', ['-n'], { input }).status === 0;
  // In one script, a later command could close an open quote.
  const hasClosedQuotes = (command: string) =>
    !/['"]/.test(command.replace(/\\.|'[^']*'|"(?:[^"\\]|\\.)*"| # .*/g, ''));
  if (commands.every(hasClosedQuotes) && isValid(commands.map((command) => `{\n${command}\n}`).join('\n'))) return [];
  return commands.filter((command) => !isValid(command));
}

test('every command in every golden is valid bash', () => {
  const commands = [...new Set(goldens.flatMap(({ text }) => findCommands(text)))];
  expect(commands.length).toBeGreaterThan(300);
  for (const folder of ['goldens/replay/', 'goldens/rescue/', 'goldens/report/', 'ui/goldens/'])
    expect(
      goldens.some(({ name, text }) => name.startsWith(folder) && findCommands(text).length > 0),
      folder,
    ).toBe(true);
  expect(listSyntaxErrors(commands)).toEqual([]);
});

test('no command in a golden follows a label, a step number or a host', () => {
  const lines = goldens.flatMap(({ name, text }) => text.split('\n').map((line) => ({ name, line })));
  expect(lines.filter(({ line }) => followsPrefix.test(line))).toEqual([]);
});

test('the checks reject commands that do not paste', () => {
  const broken = ['openssl x509 -noout (shows it)', 'etcdoc rescue member <name>', "echo it's"];
  const text = [...broken, 'iostat -x 1  # fine'].map((command) => `do    1. On m1:\n           ${command}`).join('\n');
  expect(listSyntaxErrors(findCommands(text)).map((command) => command.trim())).toEqual(broken);
  for (const prefix of ['do    ', '      2. ', '  do: on m1: ', 'do    on m1  ', 'Then run: '])
    expect(`${prefix}etcdoc defrag --cluster`).toMatch(followsPrefix);
});
