import { once } from 'node:events';
import type { Ask } from '../../model/basics/consent.ts';
import { cleanLines } from '../../text/clean.ts';
import { UsageError } from '../../text/errors.ts';

/** Whether a question would be seen and answered. */
export const canAsk = (): boolean => process.stdin.isTTY === true && process.stderr.isTTY === true;

/** Whether somebody may sit there, although what is printed goes elsewhere. */
export const isAttended = (): boolean => process.stdin.isTTY === true;

/**
 * Asks on the terminal, where the word that is asked for agrees, or y where none is. Enter alone does not. `isYes` is the answer of who gave --yes.
 */
export function askOnTerminal(isYes: boolean, cancelled: AbortSignal): Ask {
  return async ({ text: question, confirm }) => {
    const { stderr } = process;
    if (isYes) {
      stderr.write(cleanLines(`${question} Confirmed by --yes.\n`));
      return true;
    }
    if (!canAsk()) throw new UsageError('there is no terminal to prompt on', 'add --yes to confirm', question);
    const asked = confirm === undefined ? 'Continue? [y/N] ' : `To confirm, type ${confirm.word} (${confirm.what}): `;
    stderr.write(cleanLines(`${question} ${asked}`));
    const typed = (await typedLine(cancelled)).trim();
    return confirm === undefined ? /^y(es)?$/i.test(typed) : typed === confirm.word;
  };
}

/** The terminal stays as it is: it echoes, and Ctrl-C is a signal. Ctrl-D gives an empty line. */
async function typedLine(cancelled: AbortSignal): Promise<string> {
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
