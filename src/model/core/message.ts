import { isPresent, type Optional } from './step.ts';

/** Text with shorter alternatives, longest first. A narrow screen picks one of them and never edits the text. */
export type Message = { readonly text: string; readonly shorter?: readonly string[] | undefined };

/** Builds "main: first, second". The shorter forms drop details from the end, down to `main` alone. */
export function withDetails(main: string, details: readonly Optional<string>[]): Required<Message> {
  const present = details.filter(isPresent);
  const forms = present.map((_, index) => `${main}: ${present.slice(0, present.length - index).join(', ')}`);
  const [text = main, ...shorter] = [...forms, main];
  return { text, shorter };
}

/** All forms of a message, longest first. */
export const listForms = ({ text, shorter = [] }: Message): readonly string[] => [text, ...shorter];

/** Removes the final period, so that a sentence can be part of a list. */
export const trimPeriod = (text: string): string => text.replace(/\.$/, '');
