import { CommanderError } from 'commander';
import { actionIds } from '../model/basics/action-id.ts';
import { cleanLines } from '../text/clean.ts';
import { limitReportWidth } from '../text/report-width.ts';
import { chooseCommand } from './arguments.ts';
import { connectionHelp } from './options/connection-flags.ts';
import { endOnSignalAsFirstProcess } from './process/signals.ts';
import { print } from './process/standard-output.ts';
import { createProgram } from './program.ts';

/** Commands that have to end what they have begun: they have handlers of their own for signals. */
const endsByItself: ReadonlySet<string> = new Set(['serve', 'record', 'diagnose', ...actionIds]);

/** Runs the command that these words ask for. Errors of usage are thrown as UsageError. */
export async function runCommandLine(given: readonly string[]): Promise<void> {
  const words = chooseCommand(given, process.stdout.isTTY === true);
  if (!endsByItself.has(words[0] ?? '')) endOnSignalAsFirstProcess();
  const columns = (process.stdout.isTTY ? process.stdout.columns : Number(process.env.COLUMNS)) || 80;
  // These two write reports into files and logs, which have nothing to do with the terminal.
  if (words[0] !== 'top' && words[0] !== 'serve') limitReportWidth(columns);
  if (words[0] === 'help' && words[1] === 'connection') return void (await print(cleanLines(connectionHelp(columns))));
  try {
    await createProgram(words[0], columns).parseAsync(words, { from: 'user' });
  } catch (error) {
    // Help and the version leave the parser by an error, too.
    if (!(error instanceof CommanderError)) throw error;
  }
}
