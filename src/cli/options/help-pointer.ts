import { UsageError } from '../../text/errors.ts';

// An error about a mistyped word names the help that has the right one. The name is added only when the command line
// prints the error, because the daemon logs the same errors after a reload.

const pointers = new WeakMap<Error, string | undefined>();

/** `help` is the command that prints the help. It defaults to the help of the running command. */
export function pointToHelp<E extends Error>(error: E, help?: string): E {
  pointers.set(error, help ?? pointers.get(error));
  return error;
}

export const formatHelpCommand = (...topic: readonly string[]): string => ['etcdoc', ...topic, '--help'].join(' ');

/** Returns other errors unchanged. */
export function appendHelpPointer(error: unknown, defaultHelp: string): unknown {
  if (!(error instanceof UsageError) || !pointers.has(error)) return error;
  return new UsageError(`${error.message} (see ${pointers.get(error) ?? defaultHelp})`);
}
