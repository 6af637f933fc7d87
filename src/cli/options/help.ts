import { type Command, Help, type HelpConfiguration, type Option } from 'commander';
import { formatHelpCommand } from './help-pointer.ts';

/** The parts of a command's help besides its options. The man page is built from the same data. */
export type HelpSections = {
  /** A paragraph between the description and the examples. */
  readonly details?: string;
  /** Lists that replace that of the arguments. */
  readonly lists?: readonly HelpList[];
  /** Commands are never wrapped, so that they can be pasted. */
  readonly examples?: readonly (readonly [purpose: string, ...lines: string[]])[];
  readonly notes?: readonly string[];
  readonly exitCodes?: readonly (readonly [code: string, meaning: string])[];
  /** Flags that work and complete, but are documented in another help topic. `footer` says where. */
  readonly omittedFlags?: readonly string[];
  readonly footer?: string;
};

export type HelpList = readonly [heading: string, rows: readonly (readonly [term: string, description: string])[]];

const briefDescriptions = new WeakMap<Option, string>();

/** Sets a shorter description for the default help. `--all`, the man page and completion keep the full one. */
export function setBriefDescription(option: Option, description: string): Option {
  briefDescriptions.set(option, description);
  return option;
}

/** Formats the description with the default value, as `--all` and the man page show it. */
export const describeOption = (option: Option, description = option.description): string =>
  option.defaultValue === undefined || option.isBoolean() || option.negate
    ? description
    : `${description} (default: ${option.defaultValue})`;

/** Returns the command that prints the help for one of the command's flags. */
export function findFlagHelp(command: Command, flag: string): string {
  if (readHelp(command).omittedFlags?.includes(flag)) return 'etcdoc help connection';
  const option = command.options.find(({ long }) => long === flag);
  const isHidden = option?.hidden || (option && command.name() === 'diagnose' && briefDescriptions.has(option));
  return isHidden ? `etcdoc help ${command.name()} --all` : formatHelpCommand(command.name());
}

const sections = new WeakMap<Command, HelpSections>();

export const readHelp = (command: Command): HelpSections => sections.get(command) ?? {};

export function addHelp(command: Command, added: HelpSections): Command {
  sections.set(command, { ...readHelp(command), ...added });
  return command;
}

const maxHelpWidth = 100;
const maxTermWidth = 26;

/** Lays out help with the examples first, wrapped to the terminal. `showsAll` includes hidden options and values. */
export const configureHelp = (columns: number, showsAll = false): HelpConfiguration => ({
  helpWidth: Math.min(columns, maxHelpWidth),
  minWidthToWrap: 1,
  subcommandTerm: (command) => command.name(),
  // Only jobs written for other tools pass a value to a switch.
  optionTerm: ({ flags }) => (showsAll ? flags : flags.replace(' [bool]', '')),
  optionDescription: (option) => describeOption(option, showsAll ? undefined : briefDescriptions.get(option)),
  formatItem,
  formatHelp: (command, helper) => formatHelp(command, helper, showsAll),
});

function formatHelp(command: Command, helper: Help, showsAll: boolean): string {
  const { details, examples = [], lists = [], notes = [], exitCodes = [], omittedFlags = [] } = readHelp(command);
  const wrap = (text: string, indent = '') =>
    helper.boxWrap(text, (helper.helpWidth ?? maxHelpWidth) - indent.length).replaceAll(/^/gm, indent);
  // Only the layout omits flags. Suggestions for a mistyped flag still know all of them.
  const layout: Help = Object.create(helper);
  layout.visibleOptions = (target) =>
    showsAll
      ? [...new Set([...target.options, ...helper.visibleOptions(target)])]
      : helper.visibleOptions(target).filter(({ long = '' }) => !omittedFlags.includes(long));
  if (lists.length > 0) layout.visibleArguments = () => [];
  const [usage, description, ...builtIn] = Help.prototype.formatHelp
    .call(layout, command, layout)
    .trimEnd()
    .split('\n\n');
  const exampleBlocks = examples.map(([purpose, ...lines]) =>
    [wrap(purpose, '  # '), ...lines.map((line) => `  ${line}`)].join('\n'),
  );
  const footer = showsAll ? '' : formatFooter(command);
  const blocks = [
    usage,
    description,
    details && wrap(details),
    exampleBlocks.length > 0 && `Examples:\n${exampleBlocks.join('\n\n')}`,
    ...lists.map((list) => formatList(list, helper)),
    // The commands matter more than --help and --version.
    ...(command.commands.length > 0 ? [...builtIn.slice(1), builtIn[0]] : builtIn),
    footer && wrap(footer),
    ...notes.map((note) => wrap(note)),
    exitCodes.length > 0 && formatList(['Exit codes:', exitCodes], helper),
  ];
  return `${blocks.filter(Boolean).join('\n\n')}\n`;
}

function formatFooter(command: Command): string {
  const { footer = '', lists } = readHelp(command);
  // A page with its own lists says in its own footer what it leaves out.
  const isAbridged =
    command.parent !== null &&
    lists === undefined &&
    command.options.some((option) => option.hidden || briefDescriptions.has(option));
  return isAbridged ? `${footer} Run etcdoc help ${command.name()} --all for all options and values.`.trim() : footer;
}

function formatList([heading, rows]: HelpList, helper: Help): string {
  const width = Math.max(3, ...rows.map(([term]) => term.length));
  return [heading, ...rows.map(([term, description]) => formatItem(term, width, description, helper))].join('\n');
}

/** A long term gets a line of its own, so that it does not squeeze every description. */
function formatItem(term: string, termWidth: number, description: string, helper: Help): string {
  const columns = helper.helpWidth ?? maxHelpWidth;
  const width = Math.min(termWidth, columns < 60 ? 4 : maxTermWidth);
  const indent = ' '.repeat(width + 4);
  const text = helper.boxWrap(description, columns - indent.length).replaceAll('\n', `\n${indent}`);
  return term.length > width ? `  ${term}\n${indent}${text}` : `  ${term.padEnd(width)}  ${text}`;
}
