import type { Command } from 'commander';

/** Loads the command's runner on demand. The runner takes the arguments and flags, and returns the exit code. */
export const setRunner = (command: Command, load: () => Promise<(...args: never[]) => Promise<number>>): Command =>
  command.action(async (...args) => {
    process.exitCode = await (await load())(...(args as never[]));
  });
