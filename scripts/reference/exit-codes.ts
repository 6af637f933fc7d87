import type { Command } from 'commander';
import { createProgram } from '../../src/cli/command-line.ts';
import { readHelp } from '../../src/cli/options/help.ts';
import { code, joinParts, type PageBlocks, renderTable, toMarkdown } from './markdown.ts';

export const exitCodeBlocks: PageBlocks = {
  commands: () => {
    const byTable = Map.groupBy(createProgram().commands, renderExitCodes);
    byTable.delete('');
    return joinParts(
      [...byTable].flatMap(([table, commands]) => [
        `## ${commands.map((command) => command.name()).join(', ')}`,
        table,
      ]),
    );
  },
};

/** The page states these once for all commands. */
const commonMeaning = /^(invalid usage( or configuration)?$|interrupted by Ctrl-C)/;

const renderExitCodes = (command: Command): string =>
  renderTable(
    ['Code', 'Meaning'],
    (readHelp(command).exitCodes ?? [])
      .filter(([, meaning]) => !commonMeaning.test(meaning))
      .map(([exitCode, meaning]) => [code(exitCode), toMarkdown(meaning)]),
  );
