import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { pickSettingsFile, readConfigFile } from '../../../src/cli/options/config-file.ts';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import { formatErrorLine } from '../../../src/text/errors.ts';

const captureError = (text: string): string => {
  try {
    parseConfig(`view:\n${text}\n`, 'c.yaml');
  } catch (error) {
    return formatErrorLine(error).trimEnd();
  }
  return 'no error';
};

describe('view: in the config file', () => {
  test.each([
    ['  interval: 5\n  window: 5m', { interval: 5, window: 300 }],
    ['  color: 256', { color: '256' }],
    [
      '  columns: { cpuCores: false }\n  panes: { leaders: false }',
      { columns: { cpuCores: false }, panes: { leaders: false } },
    ],
    ['', undefined],
  ])('accepts %j', (text, view) => expect(parseConfig(`view:\n${text}\n`, 'c.yaml').view).toEqual(view));

  test.each([
    ['  interval: soon', '(view.interval): invalid duration "soon": use 5, 0.5 or 1m'],
    ['  interval: 0.1', '(view.interval): 0.1 is too short: use 0.5 or more'],
    ['  interval: [1]', '(view.interval): invalid duration "this": use 5, 0.5 or 1m'],
    ['  layout: huge', '(view.layout): has an unknown value: use normal, wide, compact'],
    ['  color: 17', '(view.color): has an unknown value: use auto, always, never, 16, 256'],
    ['  sort: walFsyncP9', '(view.sort): has an unknown value: did you mean walFsyncP99?'],
    ['  header: short', '(view.header): must be true or false'],
    ['  intervall: 5', '(view.intervall): unknown key: did you mean interval?'],
    ['  columns: { cpuCore: true }', '(view.columns.cpuCore): unknown key: did you mean cpuCores?'],
    ['  panes: { leaders: hide }', '(view.panes.leaders): must be true or false'],
    ['  panes: [leaders]', '(view.panes): is not a mapping: put keys and values below it'],
  ])('rejects %j', (text, error) => expect(captureError(text)).toBe(`etcdoc: c.yaml line 2 ${error}`));
});

describe('the file that settings are saved to', () => {
  function homeWith(text?: string) {
    const home = mkdtempSync(join(tmpdir(), 'etcdoc-view-'));
    onTestFinished(() => rmSync(home, { recursive: true }));
    const file = join(home, 'etcdoc', 'config.yaml');
    if (text !== undefined) {
      mkdirSync(dirname(file));
      writeFileSync(file, text);
    }
    return { env: { XDG_CONFIG_HOME: home }, file };
  }

  test('is the one that was read', async () => {
    const { env, file } = homeWith('view: { interval: 5 }\n');
    const other = homeWith().env;
    expect(pickSettingsFile(undefined, other, await readConfigFile(undefined, env))).toBe(file);
  });

  test('can be a file with only comments', async () => {
    const { env, file } = homeWith('# nothing yet\n');
    expect(await readConfigFile(undefined, env)).toBeUndefined();
    expect(pickSettingsFile(undefined, env, undefined)).toBe(file);
  });

  test('is the explicit path, even if it does not exist yet', () => {
    expect(pickSettingsFile('/nowhere/c.yaml', {}, undefined)).toBe('/nowhere/c.yaml');
    expect(pickSettingsFile(undefined, { ETCDOC_CONFIG: '/nowhere/d.yaml' }, undefined)).toBe('/nowhere/d.yaml');
  });
});
