import type { Command } from 'commander';
import type { Environment } from '../process/environment.ts';
import type { Config } from './config-text.ts';
import { formerSettings } from './former-names.ts';
import { type ConnectionKey, type SettingKey, type SettingRow, settings, snakeCase, type ValueOf } from './settings.ts';
import { isListFlag, kindOfFlag, listOf, variableIn } from './typed-text.ts';

/** The text of a setting and where it was given: `--cacert`, `ETCDCTL_CACERT` or `/etc/etcdoc/config.yaml line 3 (etcd.ca_file)`. */
export type Given = {
  readonly value: string;
  readonly from: string;
  readonly rank: number;
  /** What the config file may have done to the text. */
  readonly doubt?: string | undefined;
};

export type GivenSettings<Key extends SettingKey> = { readonly [K in Key]?: Given };
export type GivenConnection = GivenSettings<ConnectionKey>;

/** Flags as commander gives them: text, or true or false for a switch. */
export type FlagValues<Key extends SettingKey> = { readonly [K in Key]?: string | boolean | undefined };

/** Precedence, the highest wins. */
const ranks = { flag: 4, etcdoc: 3, etcdctl: 2, config: 1 };

export function addFlags(command: Command, keys: readonly SettingKey[]): Command {
  for (const key of keys) {
    const { flag, help, default: usual = '' }: SettingRow = settings[key];
    if (flag !== undefined) command.option(flag, help.replace('DEFAULT', usual));
  }
  return command;
}

/**
 * The text of each setting from the highest place that has it: flag, ETCDOC_*, ETCDCTL_*, config file, the names of the Go etcdoc.
 * `otherVariables` begins the names of variables of another program that count more than ETCDCTL_*.
 */
export function readSettings<Key extends SettingKey>(
  keys: readonly Key[],
  flags: FlagValues<Key>,
  env: Environment,
  config: Config | undefined,
  otherVariables?: string,
): GivenSettings<Key> {
  const given: { [K in Key]?: Given } = {};
  for (const key of keys) {
    const value =
      fromFlag(key, flags[key]) ??
      fromVariables(key, env, otherVariables) ??
      fromConfig(settings[key].config, key, config) ??
      fromFormerNames(key, env, config);
    if (value !== undefined) given[key] = value;
  }
  const { endpoints, metricsUrls }: GivenConnection = given;
  // In the file, no endpoint means the metrics alone where there are some, and nothing otherwise.
  if (endpoints?.value === '' && endpoints.rank === ranks.config && !metricsUrls) delete given['endpoints' as Key];
  return given;
}

/** The value of a setting, or its default; a text that cannot be read is an error of usage. */
export function settingValue<Key extends SettingKey>(
  given: GivenSettings<NoInfer<Key>>,
  key: Key,
): ValueOf<(typeof settings)[Key]> {
  const row: SettingRow = settings[key];
  const text = given[key]?.value ?? row.default;
  const read = row.read?.(given[key]?.from ?? 'default');
  return (text === undefined || read === undefined ? text : read(text)) as ValueOf<(typeof settings)[Key]>;
}

/** `--dial-timeout` of `--dial-timeout <duration>`. */
export function flagName(key: SettingKey): string {
  const { flag = '' }: SettingRow = settings[key];
  return flag.split(' ')[0] ?? '';
}

/** `ETCDOC_DIAL_TIMEOUT`, then `ETCDCTL_DIAL_TIMEOUT` for what etcdctl has too; none for what has only a key in the config file. */
export function variableNames(key: SettingKey): readonly string[] {
  const row: SettingRow = settings[key];
  if (row.flag === undefined) return [];
  const name = snakeCase(key).toUpperCase();
  return [`ETCDOC_${name}`, ...(row.config.startsWith('etcd.') ? [`ETCDCTL_${name}`] : [])];
}

function fromFlag(key: SettingKey, value: string | boolean | undefined): Given | undefined {
  const text = value === undefined ? undefined : unlessNoPart(key, String(value));
  if (value === undefined || (text === undefined && key !== 'endpoints')) return undefined;
  return { value: text ?? '', from: flagName(key), rank: ranks.flag };
}

function fromVariables(key: SettingKey, env: Environment, others?: string): Given | undefined {
  const [own = '', ...etcdctl] = variableNames(key);
  const other = others === undefined || etcdctl.length === 0 ? [] : [own.replace('ETCDOC_', others)];
  const { flag }: SettingRow = settings[key];
  for (const name of [own, ...other, ...etcdctl]) {
    const value = unlessNoPart(key, variableIn(env, name, kindOfFlag(flag)));
    if (value) return { value, from: name, rank: name.startsWith('ETCDOC_') ? ranks.etcdoc : ranks.etcdctl };
  }
  return undefined;
}

function fromConfig(path: string, key: SettingKey, config: Config | undefined): Given | undefined {
  const value = config?.valueAt(path);
  if (config === undefined || value === undefined) return undefined;
  const text = unlessNoPart(key, String(value));
  if (text === undefined && key !== 'endpoints') return undefined;
  return { value: text ?? '', from: config.where(path), rank: ranks.config, doubt: config.doubtAt(path) };
}

/** A list of commas alone is empty. */
function unlessNoPart(key: SettingKey, text: string | undefined): string | undefined {
  const { flag }: SettingRow = settings[key];
  return isListFlag(flag) && listOf(text ?? '').length === 0 ? undefined : text;
}

function fromFormerNames(key: SettingKey, env: Environment, config: Config | undefined): Given | undefined {
  for (const { now, variable = '', config: path, text } of formerSettings) {
    if (now !== key) continue;
    const fromEnvironment = variableIn(env, variable);
    if (fromEnvironment) return { value: fromEnvironment, from: variable, rank: ranks.config };
    const given = fromConfig(path, key, config);
    if (given) return text ? { ...given, value: text(given.value) } : given;
  }
  return undefined;
}
