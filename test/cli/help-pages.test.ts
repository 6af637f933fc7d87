import { globSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { createProgram } from '../../src/cli/command-line.ts';
import { commands } from '../../src/cli/commands/commands.ts';
import { findHelpRequest, formatHelpTopic } from '../../src/cli/commands/help-topics.ts';
import { parseConfig } from '../../src/cli/options/parse-config.ts';
import { allSettings } from '../../src/cli/options/settings.ts';
import { completionScripts } from '../../src/cli/run/setup/completion.ts';
import { checkIds } from '../../src/model/core/check-id.ts';
import { metricIds } from '../../src/model/metrics/registry.ts';
import { formatDiagnosticList } from '../../src/report/diagnostic-report.ts';
import { diagnosticEntries } from '../../src/tools/diagnostics/diagnostics.ts';
import { findUnknownNamesInText } from '../unknown-names.ts';

const readPage = (line: string): Promise<string> =>
  formatHelpTopic(findHelpRequest(line.split(' ')) ?? expect.fail(line), createProgram, 80);
const listRows = (page: string): string[] => page.match(/(?<=^ {2}(?:-\w, )?)--[\w-]+/gm) ?? [];
const unwrap = (page: string): string => page.replaceAll(/\s+/g, ' ');

test.each([
  ['top', 'braille'],
  ['top', 'platform9'],
  ['check', 'legacy'],
  ['check', '--once'],
  ['defrag', '--auto-disalarm'],
  ['defrag', '--keepalive-time'],
  ['diagnose', '--encode'],
  ['diagnose', 'defrag-plan'],
])('help %s shows %s only with --all, and says so', async (name, word) => {
  const page = await readPage(`help ${name}`);
  expect(page).not.toContain(word);
  expect(unwrap(page)).toContain(`etcdoc help ${name} --all`);
  expect(await readPage(`help ${name} --all`)).toContain(word);
});

test.each(Object.keys(commands))('the help of %s is consistent, and no flag is lost', async (name) => {
  const page = await readPage(`help ${name}`);
  expect(page).not.toMatch(/\[bool\]|\(default: "|\((\d+[smh]?|true|false)\)|docs\//);
  expect(page).toMatch(/^Options:\n(?:.+\n)* {2}-h, --help/m);
  const program = createProgram(name);
  const flags = commands[name]?.().options.map(({ long }) => long ?? '') ?? [];
  expect(listRows(await readPage(`${name} --help --all`))).toEqual(expect.arrayContaining(flags));
  expect(completionScripts.bash?.(program).split(/[\s"]+/)).toEqual(expect.arrayContaining(flags));
});

describe('diagnostics', () => {
  test.each(diagnosticEntries)('$id has one line in the lists and its own page', async (entry) => {
    const { id, summary, help, flags = [], examples, isHidden } = entry;
    const line = new RegExp(`^ *${id}( KEY)? +${summary.replaceAll(/[()]/g, '.')}$`, 'm');
    expect(await readPage('diagnose --help --all')).toMatch(line);
    for (const list of [await readPage('diagnose --help'), formatDiagnosticList(diagnosticEntries)])
      expect(line.test(list)).toBe(!isHidden);

    const page = await readPage(`diagnose ${id} --help`);
    expect(await readPage(`help diagnose ${id}`)).toBe(page);
    expect(unwrap(page)).toContain(help);
    expect(listRows(page).sort()).toEqual([...flags, '--output', '--fail-on', '--help'].sort());
    expect(page).toContain(examples[0]?.[1]);
    expect(findUnknownNamesInText(page)).toEqual([]);
  });

  test('the description of a flag names the diagnostics that have it', () => {
    const options = commands.diagnose?.().options ?? [];
    const prefixed = options.filter(({ description }) => /^[a-z]+(, [a-z]+)*: /.test(description));
    expect(prefixed.length).toBeGreaterThan(5);
    for (const { long = '', description } of prefixed) {
      const owners = diagnosticEntries.filter(({ flags }) => flags?.includes(long)).map(({ id }) => id);
      expect(description.split(':')[0]).toBe(owners.join(', '));
    }
  });
});

test('help config names every setting, metric and check, and its example is valid', async () => {
  const page = await readPage('help config');
  const keys = Object.values(allSettings).map(({ config }) => config.split('.')[1]);
  expect(page.split(/[\s,.]+/)).toEqual(expect.arrayContaining([...keys, ...metricIds, ...checkIds]));
  const [, example = ''] = /^Examples:\n(.*?)\n\n/ms.exec(page) ?? [];
  expect(parseConfig(example, 'example').thresholds).toMatchObject({ accept_modest_disks: true });
});

test('every shipped alert has a help page', async () => {
  const rules = globSync('manifests/**/*.yaml').map((path) => readFileSync(path, 'utf8'));
  const names = new Set(rules.join('').match(/(?<=alert: )\w+/g));
  expect(names.size).toBeGreaterThan(90);
  for (const name of names) expect(await readPage(`help ${name}`)).toContain(name);
  expect(await readPage('help EtcdWalFsyncP99')).toBe(await readPage('help wal-fsync-p99'));
});
