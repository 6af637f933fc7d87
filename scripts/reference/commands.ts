import type { Command, Option } from 'commander';
import { createProgram } from '../../src/cli/command-line.ts';
import { describeOption } from '../../src/cli/options/help.ts';
import { diagnosticEntries } from '../../src/diagnostics/diagnostics.ts';
import { type DiagnosticEntry, type DiagnosticPage, formatDiagnosticUsage } from '../../src/model/core/diagnostic.ts';
import {
  code,
  codeList,
  joinParts,
  type PageBlocks,
  renderCodeBlock,
  renderListItem,
  renderSentence,
  renderTable,
  toMarkdown,
} from './markdown.ts';

export const commandBlocks: PageBlocks = {
  index: () =>
    renderTable(
      ['Group', 'Command', 'Purpose'],
      createProgram().commands.map((command) => [
        command.helpGroup().replace(/:$/, ''),
        `[${code(command.name())}](#etcdoc-${command.name()})`,
        toMarkdown(command.summary() || command.description()),
      ]),
    ),
  commands: () => joinParts(createProgram().commands.map(renderCommand)),
  diagnostics: () => joinParts(diagnosticEntries.map(renderDiagnostic)),
};

function renderCommand(command: Command): string {
  const own = command.options.filter((option) => !isConnectionOption(option));
  return joinParts([
    `## etcdoc ${command.name()}`,
    renderSentence(command.description()),
    renderCodeBlock('text', command.createHelp().commandUsage(command)),
    renderTable(
      ['Argument', 'Description'],
      command.registeredArguments.map((argument) => [code(argument.name()), toMarkdown(argument.description)]),
    ),
    renderOptions(own.filter((option) => !option.hidden)),
    command.options.some(isConnectionOption) ? 'It also takes the [connection options](config.md#connection).' : '',
    renderHiddenOptions(own.filter((option) => option.hidden)),
  ]);
}

const isConnectionOption = ({ helpGroupHeading, hidden }: Option): boolean =>
  helpGroupHeading === 'Connection options:' && !hidden;

const renderOptions = (options: readonly Option[]): string =>
  renderTable(
    ['Option', 'Description'],
    options.map((option) => [code(option.flags), toMarkdown(describeOption(option))]),
  );

/** Options with the same description share one item. */
function renderHiddenOptions(options: readonly Option[]): string {
  if (options.length === 0) return '';
  const items = [...Map.groupBy(options, (option) => describeOption(option))].map(([description, same]) =>
    renderListItem(`${codeList(same.map(({ flags }) => flags))}: ${toMarkdown(description)}`),
  );
  return `Compatibility options:\n\n${items.join('\n')}`;
}

const renderDiagnostic = ({ summary, flags = [], ...usage }: DiagnosticEntry & DiagnosticPage): string =>
  joinParts([
    `### diagnose ${formatDiagnosticUsage(usage)}`,
    renderSentence(summary),
    flags.length === 0 ? '' : `[Options](#etcdoc-diagnose): ${codeList(flags)}.`,
  ]);
