import type { Command } from 'commander';
import type { Environment } from '../process/environment.ts';
import type { Config } from './config-text.ts';
import { formerSettings } from './former-names.ts';
import { type ConnectionKey, type SettingKey, type SettingRow, settings, snakeCase, type ValueOf } from './settings.ts';
import { isListFlag, kindOfFlag, listOf, variableIn } from './typed-text.ts';

/** An unparsed setting. `from` is its source, such as `--cacert` or `config.yaml line 3 (etcd.ca_file)`. */
export type Given = {
  readonly value: string;
  readonly from: string;
  readonly rank: number;
  /** How YAML could have altered the value. */
  readonly doubt?: string | undefined;
};

export type GivenSettings<Key extends SettingKey> = { readonly [K in Key]?: Given };
export type GivenConnection = GivenSettings<ConnectionKey>;

export type FlagValues<Key extends SettingKey> = { readonly [K in Key]?: string | boolean | undefined };

/** The highest rank wins. */
const ranks = { flag: 4, etcdoc: 3, etcdctl: 2, config: 1 };

export function addFlags(command: Command, keys: readonly SettingKey[]): Command {
  for (const key of keys) {
    const { flag, help, default: defaultValue = '' }: SettingRow = settings[key];
    if (flag !== undefined) command.option(flag, help.replace('DEFAULT', defaultValue));
  }
  return command;
}

/** Precedence: flag, ETCDOC_*, variables with `envPrefix`, ETCDCTL_*, config file, the Go etcdoc's names. */
export function readSettings<Key extends SettingKey>(
  keys: readonly Key[],
  flags: FlagValues<Key>,
  env: Environment,
  config: Config | undefined,
  envPrefix?: string,
): GivenSettings<Key> {
  const raw: { [K in Key]?: Given } = {};
  for (const key of keys) {
    const value =
      readFlag(key, flags[key]) ??
      readVariables(key, env, envPrefix) ??
      readConfigKey(settings[key].config, key, config) ??
      readLegacy(key, env, config);
    if (value !== undefined) raw[key] = value;
  }
  const { endpoints, metricsUrls }: GivenConnection = raw;
  // In the config file, empty endpoints mean metrics only if there are metrics URLs. Otherwise they count as unset.
  if (endpoints?.value === '' && endpoints.rank === ranks.config && !metricsUrls) delete raw['endpoints' as Key];
  return raw;
}

/** Parses a setting or its default. Throws a UsageError if it is invalid. */
export function settingValue<Key extends SettingKey>(
  raw: GivenSettings<NoInfer<Key>>,
  key: Key,
): ValueOf<(typeof settings)[Key]> {
  const setting: SettingRow = settings[key];
  const text = raw[key]?.value ?? setting.default;
  const parse = setting.read?.(raw[key]?.from ?? 'default');
  return (text === undefined || parse === undefined ? text : parse(text)) as ValueOf<(typeof settings)[Key]>;
}

export function flagName(key: SettingKey): string {
  const { flag = '' }: SettingRow = settings[key];
  return flag.split(' ')[0] ?? '';
}

/** Returns the ETCDOC_* name, then the ETCDCTL_* name if there is one. Config-only settings have neither. */
export function variableNames(key: SettingKey): readonly string[] {
  const setting: SettingRow = settings[key];
  if (setting.flag === undefined) return [];
  const name = snakeCase(key).toUpperCase();
  return [`ETCDOC_${name}`, ...(setting.config.startsWith('etcd.') ? [`ETCDCTL_${name}`] : [])];
}

function readFlag(key: SettingKey, value: string | boolean | undefined): Given | undefined {
  const text = value === undefined ? undefined : dropEmptyList(key, String(value));
  if (value === undefined || (text === undefined && key !== 'endpoints')) return undefined;
  return { value: text ?? '', from: flagName(key), rank: ranks.flag };
}

function readVariables(key: SettingKey, env: Environment, envPrefix?: string): Given | undefined {
  const [etcdoc = '', ...etcdctl] = variableNames(key);
  const prefixed = envPrefix === undefined || etcdctl.length === 0 ? [] : [etcdoc.replace('ETCDOC_', envPrefix)];
  const { flag }: SettingRow = settings[key];
  for (const name of [etcdoc, ...prefixed, ...etcdctl]) {
    const value = dropEmptyList(key, variableIn(env, name, kindOfFlag(flag)));
    if (value) return { value, from: name, rank: name.startsWith('ETCDOC_') ? ranks.etcdoc : ranks.etcdctl };
  }
  return undefined;
}

function readConfigKey(path: string, key: SettingKey, config: Config | undefined): Given | undefined {
  const value = config?.valueAt(path);
  if (config === undefined || value === undefined) return undefined;
  const text = dropEmptyList(key, String(value));
  if (text === undefined && key !== 'endpoints') return undefined;
  return { value: text ?? '', from: config.where(path), rank: ranks.config, doubt: config.doubtAt(path) };
}

function dropEmptyList(key: SettingKey, text: string | undefined): string | undefined {
  const { flag }: SettingRow = settings[key];
  return isListFlag(flag) && listOf(text ?? '').length === 0 ? undefined : text;
}

function readLegacy(key: SettingKey, env: Environment, config: Config | undefined): Given | undefined {
  for (const { setting, variable = '', config: path, text } of formerSettings) {
    if (setting !== key) continue;
    const fromEnvironment = variableIn(env, variable);
    if (fromEnvironment) return { value: fromEnvironment, from: variable, rank: ranks.config };
    const raw = readConfigKey(path, key, config);
    if (raw) return text ? { ...raw, value: text(raw.value) } : raw;
  }
  return undefined;
}
