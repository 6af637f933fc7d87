import type { Command } from 'commander';
import { isDiagnosticId } from '../../model/core/diagnostic.ts';
import { configureHelp } from '../options/help.ts';
import { formatConnectionHelp } from '../options/shared-flags.ts';
import { commands } from './commands.ts';
import { unknownCommandError } from './usage-errors.ts';

/** `words` name the topic. `showsAll` includes what the help hides by default. */
export type HelpRequest = { readonly words: readonly string[]; readonly showsAll: boolean };

/** Recognizes `help ...`, and the uses of `--help` that commander cannot answer. */
export function findHelpRequest([name = '', ...args]: readonly string[]): HelpRequest | undefined {
  const showsAll = args.includes('--all');
  if (name === 'help') return { words: args.filter((arg) => !arg.startsWith('-')), showsAll };
  if (!hasHelpFlag(args)) return undefined;
  if (name === 'diagnose') return { words: [name, ...args.filter(isDiagnosticId)], showsAll };
  return showsAll && Object.hasOwn(commands, name) ? { words: [name], showsAll } : undefined;
}

export const hasHelpFlag = (args: readonly string[]): boolean =>
  args.slice(0, args.includes('--') ? args.indexOf('--') : undefined).some((arg) => arg === '-h' || arg === '--help');

/** `createProgram` builds the program with one command, or with all. */
export async function formatHelpTopic(
  { words, showsAll }: HelpRequest,
  createProgram: (name?: string) => Command,
  columns: number,
): Promise<string> {
  const [topic = 'help', id] = words;
  if (topic === 'help') return createProgram().helpInformation();
  if (topic === 'connection') return formatConnectionHelp(columns);
  if (topic === 'config') return (await import('./config-help.ts')).formatConfigHelp(columns);
  const name = isDiagnosticId(topic) ? 'diagnose' : topic;
  const isCommand = Object.hasOwn(commands, name);
  const command = isCommand ? createProgram(name).commands.find((candidate) => candidate.name() === name) : undefined;
  if (command === undefined) {
    const { formatCheckHelp, checkHelpTopics } = await import('./check-help.ts');
    const text = formatCheckHelp(topic);
    if (text !== undefined) return text;
    throw unknownCommandError(
      words,
      [...Object.keys(commands), 'connection', 'config', ...checkHelpTopics],
      'help topic',
    );
  }
  const page =
    name === 'diagnose'
      ? (await import('./diagnostic-help.ts')).createDiagnosePage(command, name === topic ? id : topic, showsAll)
      : command;
  return page.configureHelp(configureHelp(columns, showsAll)).helpInformation();
}
