import { once } from 'node:events';
import type { AskUser } from '../../model/core/consent.ts';
import { cleanLines } from '../../text/clean.ts';
import { UsageError } from '../../text/errors.ts';

export const canPrompt = (): boolean => process.stdin.isTTY === true && process.stderr.isTTY === true;

/** Whether a user could be present, even if the output is redirected. */
export const isAttended = (): boolean => process.stdin.isTTY === true;

type PromptSubject = {
  /** The command that asks, such as `compact`. */
  readonly command: string;
  /** Set if the output already says what the command would do. */
  readonly isPlanShown?: boolean | undefined;
};

/** The user confirms by typing the requested word, or `y` if there is none. Enter alone declines. */
export function createTerminalPrompt(
  { command, isPlanShown }: PromptSubject,
  assumeYes: boolean,
  cancelled: AbortSignal,
): AskUser {
  return async ({ text: question, confirm }) => {
    const { stderr } = process;
    if (assumeYes) {
      stderr.write(cleanLines(`${question} Confirmed by --yes.\n`));
      return true;
    }
    if (!canPrompt())
      throw new UsageError(`${command} needs confirmation`, isPlanShown ? 'add --yes' : `add --yes. ${question}`);
    const prompt =
      confirm === undefined ? 'Continue? [y/N] ' : `To confirm, type ${confirm.word} (${confirm.description}): `;
    stderr.write(cleanLines(`${question} ${prompt}`));
    const typed = (await readLine(cancelled)).trim();
    return confirm === undefined ? /^y(es)?$/i.test(typed) : typed === confirm.word;
  };
}

/** Leaves the terminal in line mode, so it echoes and Ctrl-C sends a signal. Ctrl-D returns an empty line. */
async function readLine(cancelled: AbortSignal): Promise<string> {
  const { stdin } = process;
  const answered = new AbortController();
  const signal = AbortSignal.any([cancelled, answered.signal]);
  stdin.setEncoding('utf8').resume();
  try {
    const [line = ''] = await Promise.race([once(stdin, 'data', { signal }), once(stdin, 'end', { signal })]);
    return line;
  } finally {
    answered.abort();
    stdin.pause();
  }
}
