import type { Argument, Command, Option } from 'commander';
import { createProgram } from '../../src/cli/command-line.ts';
import { describeOption } from '../../src/cli/options/help.ts';
import { type DiagnosticEntry, type DiagnosticPage, formatDiagnosticUsage } from '../../src/model/core/diagnostic.ts';
import { diagnosticEntries } from '../../src/tools/diagnostics/diagnostics.ts';
import { diagnosticLetters } from '../../src/ui/overlays/diagnostics-menu.ts';
import {
  code,
  codeList,
  joinParts,
  optionalCode,
  type PageBlocks,
  renderCodeBlock,
  renderListItem,
  renderSentence,
  renderTable,
  toMarkdown,
  wrapParagraph,
} from './markdown.ts';

export const commandBlocks: PageBlocks = {
  index: () =>
    renderTable(
      ['Group', 'Commands'],
      [...Map.groupBy(createProgram().commands, (command) => command.helpGroup())].map(([group, commands]) => [
        group.replace(/:$/, ''),
        commands.map((command) => `[${code(command.name())}](#etcdoc-${command.name()})`).join(', '),
      ]),
    ),
  connection: () => {
    const offline = createProgram().commands.filter(({ options }) => !options.some(isConnectionOption));
    const names = codeList(offline.map((command) => command.name()));
    return wrapParagraph(`All commands take the [connection options](config.md#connection), except ${names}.`);
  },
  'action-options': () =>
    renderParameters([], listActionOptions(createProgram().commands.find(isAction)?.options ?? [])),
  commands: () => joinParts(createProgram().commands.map(renderCommand)),
  diagnostics: () =>
    renderTable(['Diagnostic', 'Letter', 'Purpose', 'Options'], diagnosticEntries.map(renderDiagnostic)),
};

function renderCommand(command: Command): string {
  const shared = isAction(command) ? listActionOptions(command.options) : [];
  const own = command.options.filter((option) => !isConnectionOption(option) && !shared.includes(option));
  return joinParts([
    `## etcdoc ${command.name()}`,
    renderSentence(command.description()),
    renderCodeBlock('text', command.createHelp().commandUsage(command)),
    renderParameters(
      command.registeredArguments,
      own.filter((option) => !option.hidden),
    ),
    isAction(command) ? 'It takes the [action options](#action-options).' : '',
    renderHiddenOptions(own.filter((option) => option.hidden)),
  ]);
}

const actionFlags = ['--output', '--dry-run', '--yes'];

const listActionOptions = (options: readonly Option[]): readonly Option[] =>
  options.filter(({ long = '' }) => actionFlags.includes(long));

const isAction = ({ options }: Command): boolean => listActionOptions(options).length === actionFlags.length;

const isConnectionOption = ({ helpGroupHeading, hidden }: Option): boolean =>
  helpGroupHeading === 'Connection options:' && !hidden;

const renderParameters = (args: readonly Argument[], options: readonly Option[]): string =>
  renderTable(
    ['Parameter', 'Description'],
    [
      ...args.map((argument) => [code(argument.name()), toMarkdown(argument.description)]),
      ...options.map((option) => [code(option.flags), toMarkdown(describeOption(option))]),
    ],
  );

/** Options with the same description share one item. */
function renderHiddenOptions(options: readonly Option[]): string {
  if (options.length === 0) return '';
  const items = [...Map.groupBy(options, (option) => describeOption(option))].map(([description, same]) =>
    renderListItem(`${codeList(same.map(({ flags }) => flags))}: ${toMarkdown(description)}`),
  );
  return `Compatibility options:\n\n${items.join('\n')}`;
}

const renderDiagnostic = ({ summary, flags = [], ...usage }: DiagnosticEntry & DiagnosticPage): readonly string[] => [
  code(formatDiagnosticUsage(usage)),
  optionalCode(diagnosticLetters.get(usage.id)),
  toMarkdown(summary),
  codeList(flags),
];
