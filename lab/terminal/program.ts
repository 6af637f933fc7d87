import { resolveProgramCommand } from '../program/program.ts';
import { openTerminal, type Terminal, type TerminalOptions } from './terminal.ts';

/** Starts the program with these arguments in a pseudo-terminal. */
export async function openProgram(args: readonly string[], options?: TerminalOptions): Promise<Terminal> {
  const [file, ...argv] = await resolveProgramCommand(...args);
  return openTerminal(file, argv, options);
}
