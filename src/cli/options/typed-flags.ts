import type { EventEmitter } from 'node:events';
import type { Command, Option } from 'commander';
import { isListFlag, kindOfFlag, meantBy } from './typed-text.ts';

/** ★ Flags whose value is a key of etcd or a part of one, in which every sign counts. */
const asTyped = /<(key|prefix)>$/;

/** ★ Flags that say what is looked at or treated. Left out, the command would answer for something else: an empty value stays. */
const neverLeftOut = ['--endpoints', '--can-drain', '--defrag-rule', '--replay', '--file', '--log-file'];

/** Has the values of a command's flags read as all typed text is, before their own parsers get them. A list may be given in several flags. */
export function withTypedFlags(command: Command): Command {
  // A parser of commander cannot say that a flag was not given; its listener can be left out.
  const events = command as unknown as EventEmitter;
  for (const option of command.options) {
    if (!option.required || asTyped.test(option.flags)) continue;
    const event = `option:${option.name()}`;
    const listeners = events.listeners(event);
    events.removeAllListeners(event).on(event, (typed: string) => {
      const text = textFor(command, option, typed);
      if (text !== undefined) for (const listener of listeners) listener(text);
    });
  }
  return command;
}

function textFor(command: Command, option: Option, typed: string): string | undefined {
  const { flags, long = flags } = option;
  const text = meantBy(typed, kindOfFlag(flags), long, process.env) ?? (neverLeftOut.includes(long) ? '' : undefined);
  const before: unknown = command.getOptionValue(option.attributeName());
  return text !== undefined && isListFlag(flags) && typeof before === 'string' ? `${before},${text}` : text;
}
