import { fillLines, measureWidth, type TextPiece, wrapText } from './width.ts';

/** A sanitized sentence, or a command with the line above it. `label` starts the first line. */
type Part = {
  readonly label: string;
  readonly text: string;
  readonly command?: string | undefined;
  readonly comment?: string | undefined;
};

/** Unless `isProse` is set, the prefix is blank and the whole line can be pasted into a shell. */
export type StepLine = {
  readonly prefix: string;
  readonly text: string;
  readonly comment: string;
  readonly isProse: boolean;
};

const minTextColumns = 10;

/** Wraps the text with a hanging indent, and puts the command below it. */
export function layOutStep({ label, text, command, comment }: Part, columns: number): StepLine[] {
  const indent = measureWidth(label);
  const prose = wrapText(text, Math.max(minTextColumns, columns - indent)).map((line, index) => ({
    prefix: index === 0 ? label : ' '.repeat(indent),
    text: line,
    comment: '',
    isProse: true,
  }));
  return command === undefined ? prose : [...prose, ...layOutCommand(command, comment, indent + 2, columns)];
}

/** A command loses some of its indent if that keeps it on one line. Otherwise it is continued with `\`. */
export function layOutCommand(command: string, comment = '', maxIndent: number, columns: number): StepLine[] {
  const spare = columns - measureWidth(command);
  const indent = spare >= 0 ? Math.min(maxIndent, spare) : maxIndent;
  const toLine = (text: string, trailing = '', blanks = indent): StepLine => ({
    prefix: ' '.repeat(blanks),
    text,
    comment: trailing,
    isProse: false,
  });
  const texts = spare >= 0 ? [command] : wrapCommand(command, Math.max(minTextColumns, columns - indent));
  const lines = texts.map((text) => toLine(text));
  if (comment === '') return lines;
  const last = texts.at(-1) ?? '';
  if (indent + measureWidth(`${last}  # ${comment}`) <= columns) return lines.with(-1, toLine(last, `  # ${comment}`));
  const comments = wrapText(comment, Math.max(minTextColumns, columns - maxIndent - 2));
  return [...lines, ...comments.map((text) => toLine('', `# ${text}`, maxIndent))];
}

/** Breaks a command between its arguments. A longer argument gets a line of its own. */
const wrapCommand = (command: string, columns: number): string[] =>
  fillLines(tokenizeCommand(command), columns).map(({ text, ending }) => text + ending);

/** Splits a command into arguments, whose quoted parts can contain spaces. */
export function tokenizeCommand(command: string): TextPiece[] {
  const args = command.match(/(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^ ])+/g) ?? [];
  return args.map((text, index) => ({ text, ending: index < args.length - 1 ? ' \\' : '' }));
}
