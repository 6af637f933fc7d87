import { listKeyHelp } from '../../src/ui/keys/keymap.ts';
import { panes } from '../../src/ui/pane.ts';
import { capitalize } from '../../src/util/strings.ts';
import { code, codeList, joinParts, type PageBlocks, renderTable, toMarkdown } from './markdown.ts';

export const keyBlocks: PageBlocks = {
  keys: () =>
    joinParts(
      [...Map.groupBy(listKeyHelp(), ({ group }) => group)].flatMap(([group, bindings]) => [
        `## ${capitalize(group)}`,
        renderTable(
          ['Keys', 'Action'],
          bindings.map(({ key, aliases, help }) => [codeList([key, ...aliases]), toMarkdown(help)]),
        ),
      ]),
    ),
  digits: () =>
    renderTable(
      ['Digit', 'Pane', 'Name under `view.panes`'],
      panes.map(({ digit, title, id }) => [code(digit), title, code(id)]),
    ),
};
