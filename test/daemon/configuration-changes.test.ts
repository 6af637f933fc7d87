import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { afterAll, describe, expect, expectTypeOf, test } from 'vitest';
import { readDaemonConfig, readServeSettings } from '../../src/cli/options/daemon-configuration.ts';
import { addFlags, getFlagName, listVariableNames } from '../../src/cli/options/read-settings.ts';
import { allSettings, daemonKeys } from '../../src/cli/options/settings.ts';
import { type DaemonConfig, diffConfigs, mergeReloadable, toDaemonSettings } from '../../src/daemon/configuration.ts';
import {
  type DaemonField,
  type DaemonSetting,
  daemonFields,
  daemonSettings,
  type ServeSettings,
  type SettingTypes,
  toSettingName,
} from '../../src/daemon/state/settings.ts';
import { toSnakeCase } from '../../src/util/snake-case.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-reload-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Without a daemon port, the listener's settings do not also change the connection to the peer daemons. */
const baseKeys = { 'etcd.daemon_port': '0', 'serve.tls_cert_file': '/old.crt', 'serve.tls_key_file': '/old.key' };

/** Reads a config file as the daemon does. It opens no connection. */
function readConfig(keys: Readonly<Record<string, string>> = {}, firstLines = ''): Promise<DaemonConfig> {
  const config = join(directory, 'config.yaml');
  writeFileSync(config, firstLines + JSON.stringify({ ...baseKeys, ...keys }));
  return readDaemonConfig({ endpoints: '127.0.0.1:1', config });
}

const old = await readConfig();

type Change = { readonly text: string; readonly value: unknown };

const changesByType: Readonly<Record<Exclude<keyof SettingTypes, 'switch'>, Change>> = {
  seconds: { text: '77m', value: 4620 },
  listenAddress: { text: '127.0.0.1:77', value: { host: '127.0.0.1', port: 77 } },
  hostName: { text: 'peers.example', value: 'peers.example' },
  runbookUrl: { text: 'https://wiki.example', value: 'https://wiki.example/' },
};

/** Returns a valid value that differs from the default. */
function pickChange({ type, default: defaultText }: DaemonSetting): Change {
  if (type === undefined) return { text: '/changed', value: '/changed' };
  if (type === 'switch') return { text: String(defaultText !== 'true'), value: defaultText !== 'true' };
  if (typeof type === 'string') return changesByType[type];
  const choice = type.find((text) => text !== defaultText) ?? '';
  return { text: choice, value: choice };
}

const getConfigKey = (field: DaemonField): string => allSettings[toSettingName(field)].config;

/** The source code that can read a setting, excluding the settings table. */
const daemonCode = readdirSync('src/daemon', { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.ts') && path !== 'state/settings.ts')
  .map((path) => join('src/daemon', path))
  .concat('src/cli/options/daemon-configuration.ts')
  .map((path) => readFileSync(path, 'utf8'))
  .join('\n');

describe.each(daemonFields)('the setting %s', (field) => {
  const row: DaemonSetting = daemonSettings[field];
  const name = toSettingName(field);
  const { text, value } = pickChange(row);

  test(row.reload === 'apply' ? 'is applied by a reload' : 'keeps its value until a restart', async () => {
    const next = await readConfig({ [getConfigKey(field)]: text });
    expect(old.settings[field]).not.toEqual(value);
    expect(toDaemonSettings(next)[field]).toEqual(value);

    const part = row.part ?? toSnakeCase(name);
    const reloaded = toDaemonSettings(mergeReloadable(old, next));
    expect({ ...diffConfigs(old, next), value: reloaded[field] }).toEqual(
      row.reload === 'apply'
        ? { applied: [part], deferred: [], value }
        : { applied: [], deferred: [part], value: old.settings[field] },
    );
  });

  if (row.flag !== undefined)
    test('can be set by its flag and by its variable', () => {
      const env = { ETCDOC_TLS_CERT_FILE: '/old.crt', ETCDOC_TLS_KEY_FILE: '/old.key' };
      const parseFlags = (...args: string[]) =>
        addFlags(new Command().exitOverride(), daemonKeys).parse(args, { from: 'user' }).opts();
      const flags = row.type === 'switch' ? parseFlags(getFlagName(name)) : parseFlags(getFlagName(name), text);
      expect(readServeSettings(flags, env, undefined)[field]).toEqual(value);
      const [variable = ''] = listVariableNames(name);
      expect(readServeSettings(parseFlags(), { ...env, [variable]: text }, undefined)[field]).toEqual(value);
    });

  test('is used by the daemon', () => {
    expect(new RegExp(`\\b${field}\\b`).test(daemonCode), `no code in src/daemon reads ${field}`).toBe(true);
  });
});

test('a row must have a reload behavior, and gives its type to the value', () => {
  expectTypeOf<{ flag: string; help: string }>().not.toExtend<DaemonSetting>();
  expectTypeOf<ServeSettings['scope']>().toEqualTypeOf<'local' | 'cluster'>();
  expectTypeOf<ServeSettings['intervalSeconds']>().toEqualTypeOf<number>();
  expectTypeOf<ServeSettings['tokenFile']>().toEqualTypeOf<string | undefined>();
});

test('the same configuration has no changes', async () => {
  expect(diffConfigs(old, await readConfig())).toEqual({ applied: [], deferred: [] });
});

test('moving a line in the config file is not a change', async () => {
  const moved = await readConfig({}, '\n\n');
  expect(moved.settings.sources.tlsCertFile).toContain('line 3');
  expect(diffConfigs(old, moved)).toEqual({ applied: [], deferred: [] });
});

test('a reload names the changed parts in a fixed order', async () => {
  const next = await readConfig({
    'logging.level': 'warn',
    'serve.token_file': '/token',
    'serve.metrics': 'false',
    'serve.listen': ':77',
    'serve.boot_wait': '1m',
    'serve.scope': 'cluster',
    'serve.rules': pickChange(daemonSettings.rules).text,
    'serve.backups': '/backups',
    'serve.webhook.url': 'http://hook.example',
    'etcd.dial_timeout': '7s',
    'thresholds.checks.learner': 'false',
    'drain.ignore': 'volatile-storage',
  });
  expect(toDaemonSettings(next).ignoredReasons).toEqual(['volatile-storage']);
  expect(diffConfigs(old, next)).toEqual({
    applied: [
      'thresholds',
      'ignore',
      'connection',
      'outputs',
      'backups',
      'rules',
      'scope',
      'boot_wait',
      'log format and level',
    ],
    deferred: ['listen', 'metrics', 'tls_cert_file, tls_key_file, token_file'],
  });
});
