import { diagnosticEntries } from '../../src/diagnostics/diagnostics.ts';
import { diagnosticLetters, listKeyHelp } from '../../src/ui/keys/keymap.ts';
import { panes } from '../../src/ui/pane.ts';
import { capitalize } from '../../src/util/strings.ts';
import { code, joinParts, type PageBlocks, renderTable, toMarkdown } from './markdown.ts';

export const keyBlocks: PageBlocks = {
  keys: () =>
    joinParts(
      [...Map.groupBy(listKeyHelp(), ({ group }) => group)].flatMap(([group, bindings]) => [
        `## ${capitalize(group)}`,
        renderTable(
          ['Key', 'Aliases', 'Action'],
          bindings.map(({ key, aliases, help }) => [code(key), aliases.map(code).join(' '), toMarkdown(help)]),
        ),
      ]),
    ),
  digits: () =>
    renderTable(
      ['Digit', 'Pane', 'Name under `view.panes`'],
      panes.map(({ digit, title, id }) => [code(digit), title, code(id)]),
    ),
  diagnostics: () =>
    renderTable(
      ['Letter', 'Diagnostic', 'Title'],
      diagnosticEntries.flatMap(({ id, title }) => {
        const letter = diagnosticLetters.get(id);
        return letter === undefined ? [] : [[code(letter), code(id), toMarkdown(title)]];
      }),
    ),
};
