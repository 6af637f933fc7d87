import { toPaneSetting } from '../../src/model/view/view-options.ts';
import { listKeyHelp } from '../../src/ui/keys/keymap.ts';
import { keymap, paneList } from '../../src/ui/registry.ts';
import { capitalize } from '../../src/util/strings.ts';
import { code, codeList, joinParts, type PageBlocks, renderTable, toMarkdown } from './markdown.ts';

export const keyBlocks: PageBlocks = {
  keys: () =>
    joinParts(
      [...Map.groupBy(listKeyHelp(keymap), ({ group }) => group)].flatMap(([group, bindings]) => [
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
      paneList.flatMap(({ digit, title, id }) => (digit ? [[code(digit), title, code(toPaneSetting(id))]] : [])),
    ),
};
