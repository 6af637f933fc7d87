import { type Command, Help, type HelpConfiguration } from 'commander';

/** The parts of a command's help besides its options. The man page is built from the same data. */
export type HelpSections = {
  /** Commands are never wrapped, so that they can be pasted. */
  readonly examples?: readonly (readonly [purpose: string, ...lines: string[]])[];
  readonly notes?: readonly string[];
  readonly exitCodes?: readonly (readonly [code: string, meaning: string])[];
  /** Flags that work and complete, but are documented in another help topic. `footer` says where. */
  readonly omittedFlags?: readonly string[];
  readonly footer?: string;
};

const sections = new WeakMap<Command, HelpSections>();

export const readHelp = (command: Command): HelpSections => sections.get(command) ?? {};

export function addHelp(command: Command, added: HelpSections): Command {
  sections.set(command, { ...readHelp(command), ...added });
  return command;
}

const maxHelpWidth = 100;
const maxTermWidth = 26;

/** Lays out help with the examples first, wrapped to the terminal. */
export const configureHelp = (columns: number): HelpConfiguration => ({
  helpWidth: Math.min(columns, maxHelpWidth),
  minWidthToWrap: 1,
  subcommandTerm: (command) => command.name(),
  formatItem,
  formatHelp,
});

function formatHelp(command: Command, helper: Help): string {
  const { examples = [], notes = [], exitCodes = [], omittedFlags = [], footer } = readHelp(command);
  const wrap = (text: string, indent = '') =>
    helper.boxWrap(text, (helper.helpWidth ?? maxHelpWidth) - indent.length).replaceAll(/^/gm, indent);
  // Only the layout omits flags. Suggestions for a mistyped flag still know all of them.
  const layout: Help = Object.create(helper);
  layout.visibleOptions = (target) =>
    helper.visibleOptions(target).filter(({ long = '', short }) => short !== undefined || !omittedFlags.includes(long));
  const [usage, description, ...lists] = Help.prototype.formatHelp
    .call(layout, command, layout)
    .trimEnd()
    .split('\n\n');
  const exampleBlocks = examples.map(([purpose, ...lines]) =>
    [wrap(purpose, '  # '), ...lines.map((line) => `  ${line}`)].join('\n'),
  );
  const codes = exitCodes.map(([code, meaning]) => formatItem(code, 3, meaning, helper));
  const blocks = [
    usage,
    description,
    exampleBlocks.length > 0 && `Examples:\n${exampleBlocks.join('\n\n')}`,
    // The commands matter more than --help and --version.
    ...(command.commands.length > 0 ? [...lists.slice(1), lists[0]] : lists),
    footer && wrap(footer),
    ...notes.map((note) => wrap(note)),
    codes.length > 0 && `Exit codes:\n${codes.join('\n')}`,
  ];
  return `${blocks.filter(Boolean).join('\n\n')}\n`;
}

/** A long term gets a line of its own, so that it does not squeeze every description. */
function formatItem(term: string, termWidth: number, description: string, helper: Help): string {
  const columns = helper.helpWidth ?? maxHelpWidth;
  const width = Math.min(termWidth, columns < 60 ? 4 : maxTermWidth);
  const indent = ' '.repeat(width + 4);
  const text = helper.boxWrap(description, columns - indent.length).replaceAll('\n', `\n${indent}`);
  return term.length > width ? `  ${term}\n${indent}${text}` : `  ${term.padEnd(width)}  ${text}`;
}
