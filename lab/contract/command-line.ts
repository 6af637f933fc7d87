import { runProgram } from '../program/program.ts';
import { type Contract, sortUnique } from './contract.ts';
import { runShellScript } from './run.ts';

/** Lists the arguments and flags of every command from its help, and its shell completions. */
export async function probeCommandLine(): Promise<Contract> {
  const { stdout } = await runProgram(['--help']);
  const names = [...listCommandRows(stdout).matchAll(/^ {2}([a-z][\w-]*)/gm)]
    .map(([, name = '']) => name)
    .filter((name) => name !== 'help');
  const commands = await Promise.all(names.map(async (name) => [name, await probeCommand(name)] as const));
  return { commands: Object.fromEntries(commands), completion: await probeCompletion(names) };
}

async function probeCommand(name: string): Promise<Contract> {
  // With --all, the help includes hidden flags. A release that has no --all ignores it after --help.
  const { stdout } = await runProgram([name, '--help', '--all']);
  const [, words = ''] = /^Usage: etcdoc \S+ ?(.*)$/m.exec(stdout) ?? [];
  const connection = stdout.includes('help connection') ? (await runProgram(['help', 'connection'])).stdout : '';
  const rows = [stdout, connection].flatMap((help) =>
    help
      .replace(/^Examples:.*?\n\n(?=\S)/ms, '')
      .split(/^(?= {2}-)/m)
      .slice(1),
  );
  return {
    arguments: words.split(' ').filter((word) => word !== '[options]'),
    flags: [...new Set(rows.flatMap(parseFlagRow))],
  };
}

/** Parses the help of one flag. Its description can span several lines. */
function parseFlagRow(row: string): readonly string[] {
  const [, short, name, value] = /^ {2}(?:(-\w), )?(--[\w-]+)(?: ([<[]))?/.exec(row) ?? [];
  if (name === undefined) throw new Error(`no flag in ${row}`);
  const [, defaultValue] = /\(default: "?(.*?)"?\)/.exec(row.replaceAll(/\s+/g, ' ')) ?? [];
  return [
    value === undefined ? name : `${name} with a value`,
    ...(value === '[' ? [`${name} with or without a value`] : []),
    ...(short === undefined ? [] : [`${short} for ${name}`]),
    ...(defaultValue === undefined ? [] : [`${name}: ${defaultValue} unless given`]),
  ];
}

/** Returns the rows under "Commands:", or under the task groups of newer releases. */
const listCommandRows = (help: string): string =>
  help
    .split('\n\n')
    .filter((block) => /^(?!Examples|Options)[A-Z][\w ]*:\n/.test(block))
    .join('\n');

/** Lists the completions of each command. It runs the bash script, and parses those of zsh and fish. */
async function probeCompletion(commands: readonly string[]): Promise<Contract> {
  const script = async (shell: string) => (await runProgram(['completion', shell])).stdout;
  const ask = (words: string, at: number) =>
    `COMP_WORDS=(etcdoc ${words} ''); COMP_CWORD=${at}; COMPREPLY=(); _etcdoc; echo "\${COMPREPLY[*]}"`;
  const questions = [ask('', 1), ...commands.map((name) => ask(name, 2))];
  const answers = (await runShellScript('bash', `${await script('bash')}\n${questions.join('\n')}\n`)).split('\n');
  const [zsh, fish] = [await script('zsh'), await script('fish')];
  const findZshRule = (name: string) => new RegExp(`^ +${name}\\) _arguments (.*)`, 'm').exec(zsh)?.[1] ?? '';
  const findFishRules = (name: string) => fish.split('\n').filter((line) => line.includes(`from ${name}'`));
  return {
    bash: Object.fromEntries(['', ...commands].map((name, at) => [name, splitWords(answers[at] ?? '')])),
    zsh: Object.fromEntries(
      commands.map((name) => [name, sortUnique(findZshRule(name).match(/--[\w-]+(?=\[)/g) ?? [])]),
    ),
    fish: Object.fromEntries(
      commands.map((name) => [
        name,
        sortUnique(findFishRules(name).flatMap((line) => /-l ([\w-]+)/.exec(line)?.[1] ?? [])),
      ]),
    ),
  };
}

const splitWords = (line: string): readonly string[] => sortUnique(line.split(' ').filter((word) => word !== ''));
