import { runProgram } from '../../cli/program.ts';
import { asSet, type Offered } from './offered.ts';
import { shellOutput } from './run.ts';

/** Every command with its arguments and flags, as its help has them, and what the shells complete after it. */
export async function commandLine(): Promise<Offered> {
  const { stdout } = await runProgram(['--help']);
  const names = [...listCommandRows(stdout).matchAll(/^ {2}([a-z][\w-]*)/gm)]
    .map(([, name = '']) => name)
    .filter((name) => name !== 'help');
  const commands = await Promise.all(names.map(async (name) => [name, await commandOf(name)] as const));
  return { commands: Object.fromEntries(commands), completion: await completion(names) };
}

async function commandOf(name: string): Promise<Offered> {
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
    flags: [...new Set(rows.flatMap(flagOf))],
  };
}

/** What the help says of one flag; the text behind it may go on in the next lines. */
function flagOf(row: string): readonly string[] {
  const [, short, name, value] = /^ {2}(?:(-\w), )?(--[\w-]+)(?: ([<[]))?/.exec(row) ?? [];
  if (name === undefined) throw new Error(`no flag in ${row}`);
  const [, preset] = /\(default: "?(.*?)"?\)/.exec(row.replaceAll(/\s+/g, ' ')) ?? [];
  return [
    `${name}${value === undefined ? '' : value === '<' ? ' with a value' : ' with or without a value'}`,
    ...(short === undefined ? [] : [`${short} for ${name}`]),
    ...(preset === undefined ? [] : [`${name}: ${preset} unless given`]),
  ];
}

/** The rows of "Commands:", or of the task groups that replaced it. */
const listCommandRows = (help: string): string =>
  help
    .split('\n\n')
    .filter((block) => /^(?!Examples|Options)[A-Z][\w ]*:\n/.test(block))
    .join('\n');

/** What each shell offers after a command: bash answers itself, the others are read. */
async function completion(commands: readonly string[]): Promise<Offered> {
  const script = async (shell: string) => (await runProgram(['completion', shell])).stdout;
  const ask = (words: string, at: number) =>
    `COMP_WORDS=(etcdoc ${words} ''); COMP_CWORD=${at}; COMPREPLY=(); _etcdoc; echo "\${COMPREPLY[*]}"`;
  const questions = [ask('', 1), ...commands.map((name) => ask(name, 2))];
  const answers = (await shellOutput('bash', `${await script('bash')}\n${questions.join('\n')}\n`)).split('\n');
  const [zsh, fish] = [await script('zsh'), await script('fish')];
  const inZsh = (name: string) => new RegExp(`^ +${name}\\) _arguments (.*)`, 'm').exec(zsh)?.[1] ?? '';
  const inFish = (name: string) => fish.split('\n').filter((line) => line.includes(`from ${name}'`));
  return {
    bash: Object.fromEntries(['', ...commands].map((name, at) => [name, wordsIn(answers[at] ?? '')])),
    zsh: Object.fromEntries(commands.map((name) => [name, asSet(inZsh(name).match(/--[\w-]+(?=\[)/g) ?? [])])),
    fish: Object.fromEntries(
      commands.map((name) => [name, asSet(inFish(name).flatMap((line) => /-l ([\w-]+)/.exec(line)?.[1] ?? []))]),
    ),
  };
}

const wordsIn = (line: string): readonly string[] => asSet(line.split(' ').filter((word) => word !== ''));
