import { readdirSync, readFileSync } from 'node:fs';
import { diagnosticEntries } from '../src/diagnostics/diagnostics.ts';
import { causeDefinitions } from '../src/model/causes/causes.ts';
import { checks } from '../src/model/checks/checks.ts';
import { formatDiagnosticUsage } from '../src/model/core/diagnostic.ts';
import { metricIds, metricRegistry } from '../src/model/metrics/registry.ts';
import { columnIds, viewKeys, viewOptions } from '../src/model/view/view-options.ts';
import { listKeyHelp } from '../src/ui/keys/keymap.ts';
import { panes } from '../src/ui/pane.ts';
import { formatDuration, formatValue } from '../src/util/format.ts';

const root = new URL('../', import.meta.url);

/** Table renderers by marker name. Each reads the same definitions as the program. */
export const pageTables: Readonly<Record<string, () => string>> = {
  keys: () => {
    const renderKeys = (title: string, isMain: boolean) =>
      renderTable(
        [title, 'Action', 'Aliases'],
        listKeyHelp()
          .filter(({ summary }) => (summary !== undefined) === isMain)
          .map(({ key, help, aliases }) => [code(key), help, aliases.map(code).join(' ')]),
      );
    const digits = panes.flatMap(({ digit, title }) => (digit ? [`${code(digit)} ${title}`] : []));
    const tables = [renderKeys('Main keys', true), renderKeys('More keys', false)];
    return [...tables, `Pane digits: ${digits.join(', ')}.`].join('\n\n');
  },
  view: () =>
    renderTable(
      ['Key', 'Default', 'Values', 'Description'],
      viewKeys.map((key) => {
        const { defaultValue, type, help } = viewOptions[key];
        return [
          code(key),
          typeof defaultValue === 'object' ? '' : code(`${defaultValue}`),
          describeViewValues(type),
          help,
        ];
      }),
    ),
  diagnostics: () =>
    renderTable(
      ['Diagnostic', 'Title', 'Description'],
      diagnosticEntries.map((entry) => [code(formatDiagnosticUsage(entry)), entry.title, entry.help]),
    ),
  metrics: () =>
    renderTable(
      ['Metric', 'Warning', 'Critical', 'Description'],
      metricIds.map((id) => {
        const { levels, unit, help, sinceVersion } = metricRegistry[id];
        const formatThreshold = (value: number | undefined) => (value === undefined ? '' : formatValue(value, unit));
        const since = sinceVersion === undefined ? '' : ` (etcd ${sinceVersion} and later)`;
        return [code(id), formatThreshold(levels?.warning), formatThreshold(levels?.critical), help + since];
      }),
    ),
  checks: () =>
    renderTable(
      ['Check', 'Title', 'Based on', 'Fires after'],
      checks.map(({ id, title, inputs, thresholdUnit, forSeconds = 0 }) => [
        code(id),
        title,
        thresholdUnit === undefined ? inputs : `${inputs}; thresholds in ${thresholdUnit}`,
        forSeconds === 0 ? '0s' : formatDuration(forSeconds),
      ]),
    ),
  causes: () =>
    renderTable(
      ['Cause', 'Title', 'Evidence'],
      causeDefinitions.map(({ id, title, inputs }) => [code(id), title, inputs]),
    ),
};

/** Returns the current and the regenerated text of every page with a `<!-- generated:NAME -->` block. */
export function regeneratePages() {
  const names = readdirSync(new URL('docs/', root)).filter((name) => name.endsWith('.md'));
  return ['README.md', ...names.map((name) => `docs/${name}`)]
    .map((path) => ({ path, text: readFileSync(new URL(path, root), 'utf8') }))
    .filter(({ text }) => text.includes('<!-- generated:'))
    .map(({ path, text }) => ({ path, text, generated: fillTables(path, text) }));
}

function fillTables(path: string, text: string): string {
  return text.replace(
    /(<!-- generated:(\w+) -->\n)[\s\S]*?(<!-- \/generated -->)/g,
    (_, open: string, name: string, close: string) => {
      const render = pageTables[name];
      if (render === undefined) throw new Error(`${path}: no table is named ${name}`);
      return `${open}${render()}\n${close}`;
    },
  );
}

function describeViewValues(holds: (typeof viewOptions)['sort']['type']): string {
  if (holds === 'seconds') return 'seconds, or `5m`';
  if (holds === 'switch') return '`true`, `false`';
  if ('each' in holds) return `\`true\` or \`false\` for each of: ${holds.each.map(code).join(' ')}`;
  const columns: readonly string[] = columnIds;
  const choices = holds.filter((choice) => !columns.includes(choice)).map(code);
  return [...choices, ...(choices.length < holds.length ? ['a column'] : [])].join(' ');
}

const code = (text: string) => `\`${text.replaceAll('|', '\\|')}\``;

function renderTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const renderRow = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [renderRow(header), `|${'---|'.repeat(header.length)}`, ...rows.map(renderRow)].join('\n');
}
