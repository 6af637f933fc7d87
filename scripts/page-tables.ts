import { readdirSync, readFileSync } from 'node:fs';
import { diagnosticEntries } from '../src/diagnostics/diagnostics.ts';
import { usageOf } from '../src/model/basics/diagnostic.ts';
import { formatDuration, formatValue } from '../src/model/basics/format.ts';
import { causes } from '../src/model/causes/causes.ts';
import { checks } from '../src/model/checks/checks.ts';
import { metricIds, registry } from '../src/model/metrics/registry.ts';
import { columnIds, viewKeys, viewOptions } from '../src/model/view/view-options.ts';
import { keyRows } from '../src/ui/keys/keymap.ts';

const root = new URL('../', import.meta.url);

/** The generated tables by the name of their marker: each comes from the table that the program itself reads. */
export const pageTables: Readonly<Record<string, () => string>> = {
  keys: () =>
    table(
      ['Key', 'Action'],
      keyRows().map(({ keys, help }) => [keys.split(' ').map(code).join(' '), help]),
    ),
  view: () =>
    table(
      ['Key', 'Default', 'Values', 'Description'],
      viewKeys.map((key) => {
        const { usual, holds, help } = viewOptions[key];
        return [code(key), typeof usual === 'object' ? '' : code(`${usual}`), viewValues(holds), help];
      }),
    ),
  diagnostics: () =>
    table(
      ['Diagnostic', 'Title', 'Description'],
      diagnosticEntries.map((entry) => [code(usageOf(entry)), entry.title, entry.help]),
    ),
  metrics: () =>
    table(
      ['Metric', 'Warning', 'Critical', 'Description'],
      metricIds.map((id) => {
        const { levels, unit, help, sinceVersion } = registry[id];
        const bound = (value: number | undefined) => (value === undefined ? '' : formatValue(value, unit));
        const since = sinceVersion === undefined ? '' : ` (etcd ${sinceVersion} and later)`;
        return [code(id), bound(levels?.warning), bound(levels?.critical), help + since];
      }),
    ),
  checks: () =>
    table(
      ['Check', 'Title', 'Based on', 'Fires after'],
      checks.map(({ id, title, reads, thresholdUnit, forSeconds = 0 }) => [
        code(id),
        title,
        thresholdUnit === undefined ? reads : `${reads}; thresholds in ${thresholdUnit}`,
        forSeconds === 0 ? '0s' : formatDuration(forSeconds),
      ]),
    ),
  causes: () =>
    table(
      ['Cause', 'Title', 'Evidence'],
      causes.map(({ id, title, reads }) => [code(id), title, reads]),
    ),
};

/** Every page with a `<!-- generated:NAME -->` block: its text, and the text with these blocks filled anew. */
export function pagesWithTables() {
  const names = readdirSync(new URL('docs/', root)).filter((name) => name.endsWith('.md'));
  return ['README.md', ...names.map((name) => `docs/${name}`)]
    .map((path) => ({ path, text: readFileSync(new URL(path, root), 'utf8') }))
    .filter(({ text }) => text.includes('<!-- generated:'))
    .map(({ path, text }) => ({ path, text, generated: withTables(path, text) }));
}

function withTables(path: string, text: string): string {
  return text.replace(
    /(<!-- generated:(\w+) -->\n)[\s\S]*?(<!-- \/generated -->)/g,
    (_, open: string, name: string, close: string) => {
      const make = pageTables[name];
      if (make === undefined) throw new Error(`${path}: no table is named ${name}`);
      return `${open}${make()}\n${close}`;
    },
  );
}

function viewValues(holds: (typeof viewOptions)['sort']['holds']): string {
  if (holds === 'seconds') return 'seconds, or `5m`';
  if (holds === 'switch') return '`true`, `false`';
  if ('each' in holds) return `\`true\` or \`false\` for each of: ${holds.each.map(code).join(' ')}`;
  const columns: readonly string[] = columnIds;
  const words = holds.filter((word) => !columns.includes(word)).map(code);
  return [...words, ...(words.length < holds.length ? ['a column'] : [])].join(' ');
}

const code = (text: string) => `\`${text.replaceAll('|', '\\|')}\``;

function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [line(header), `|${'---|'.repeat(header.length)}`, ...rows.map(line)].join('\n');
}
