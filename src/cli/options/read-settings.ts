import type { Command } from 'commander';
import type { IgnorableReason } from '../../model/core/option-values.ts';
import { toSnakeCase } from '../../util/snake-case.ts';
import type { Environment } from '../process/environment.ts';
import type { Config } from './parse-config.ts';
import {
  allSettings,
  type ConnectionKey,
  legacySettings,
  type SettingDefinition,
  type SettingKey,
  type SettingSpec,
  type SettingValue,
} from './settings.ts';
import { getFlagKind, isListFlag, readVariable, splitCommaList } from './user-input.ts';

/** An unparsed setting. `from` is its source, such as `--cacert` or `config.yaml line 3 (etcd.ca_file)`. */
export type RawSetting = {
  readonly value: string;
  readonly from: string;
  readonly rank: number;
  /** How YAML could have altered the value. */
  readonly pitfall?: string | undefined;
};

export type RawSettings<Key extends SettingKey> = { readonly [K in Key]?: RawSetting };
export type RawConnection = RawSettings<ConnectionKey>;

export type FlagValues<Key extends SettingKey> = { readonly [K in Key]?: string | boolean | undefined };

/** The highest rank wins. */
const ranks = { flag: 4, etcdoc: 3, etcdctl: 2, config: 1 };

export const isFromFlag = (setting: RawSetting | undefined): boolean => setting?.rank === ranks.flag;

export function addFlags(command: Command, keys: readonly SettingKey[]): Command {
  for (const key of keys) {
    const setting: SettingDefinition = allSettings[key];
    if (setting.flag !== undefined) command.option(setting.flag, describeSettingHelp(setting));
  }
  return command;
}

export const describeSettingHelp = ({ help, default: defaultValue = '' }: SettingSpec): string =>
  help.replace('(DEFAULT', '(default: DEFAULT').replace('DEFAULT', defaultValue);

/** Precedence: flag, ETCDOC_*, variables with `envPrefix`, ETCDCTL_*, config file, the Go etcdoc's names. */
export function readSettings<Key extends SettingKey>(
  keys: readonly Key[],
  flags: FlagValues<Key>,
  env: Environment,
  config: Config | undefined,
  envPrefix?: string,
): RawSettings<Key> {
  const raw: { [K in Key]?: RawSetting } = {};
  for (const key of keys) {
    const value =
      readFlag(key, flags[key]) ??
      readVariables(key, env, envPrefix) ??
      readConfigKey(allSettings[key].config, key, config) ??
      readLegacy(key, env, config);
    if (value !== undefined) raw[key] = value;
  }
  const { endpoints, metricsUrls }: RawConnection = raw;
  // Empty endpoints in the config file select metrics-only mode. Without metrics URLs, they count as unset.
  if (endpoints?.value === '' && endpoints.rank === ranks.config && !metricsUrls) delete raw['endpoints' as Key];
  return raw;
}

/** Parses a setting or its default. Throws a UsageError if it is invalid. */
export function parseSetting<Key extends SettingKey>(
  raw: RawSettings<NoInfer<Key>>,
  key: Key,
): SettingValue<(typeof allSettings)[Key]> {
  const setting: SettingDefinition = allSettings[key];
  const text = raw[key]?.value ?? setting.default;
  const parse = setting.parser?.(raw[key]?.from ?? 'default');
  return (text === undefined || parse === undefined ? text : parse(text)) as SettingValue<(typeof allSettings)[Key]>;
}

/** The refusals of the drain gate that the user accepts. The flag adds to the variable or the config key. */
export function readIgnoredReasons(
  flags: FlagValues<'ignore'>,
  env: Environment,
  config: Config | undefined,
): readonly IgnorableReason[] | undefined {
  const sources = [readSettings(['ignore'], flags, {}, undefined), readSettings(['ignore'], {}, env, config)];
  const reasons = new Set(sources.flatMap((raw) => parseSetting(raw, 'ignore') ?? []));
  return reasons.size === 0 ? undefined : [...reasons];
}

export function getFlagName(key: SettingKey): string {
  const { flag = '' }: SettingDefinition = allSettings[key];
  return flag.split(' ')[0] ?? '';
}

/** Returns the ETCDOC_* name, then the ETCDCTL_* name if there is one. Config-only settings have neither. */
export function listVariableNames(key: SettingKey): readonly string[] {
  const setting: SettingDefinition = allSettings[key];
  if (setting.flag === undefined) return [];
  const name = toSnakeCase(key).toUpperCase();
  return [`ETCDOC_${name}`, ...(setting.config.startsWith('etcd.') ? [`ETCDCTL_${name}`] : [])];
}

function readFlag(key: SettingKey, value: string | boolean | undefined): RawSetting | undefined {
  const text = value === undefined ? undefined : dropEmptyList(key, String(value));
  if (value === undefined || (text === undefined && key !== 'endpoints')) return undefined;
  return { value: text ?? '', from: getFlagName(key), rank: ranks.flag };
}

function readVariables(key: SettingKey, env: Environment, envPrefix?: string): RawSetting | undefined {
  const [etcdoc = '', ...etcdctl] = listVariableNames(key);
  const prefixed = envPrefix === undefined || etcdctl.length === 0 ? [] : [etcdoc.replace('ETCDOC_', envPrefix)];
  const { flag }: SettingDefinition = allSettings[key];
  for (const name of [etcdoc, ...prefixed, ...etcdctl]) {
    const value = dropEmptyList(key, readVariable(env, name, getFlagKind(flag)));
    if (value) return { value, from: name, rank: name.startsWith('ETCDOC_') ? ranks.etcdoc : ranks.etcdctl };
  }
  return undefined;
}

function readConfigKey(path: string, key: SettingKey, config: Config | undefined): RawSetting | undefined {
  const value = config?.getValue(path);
  if (config === undefined || value === undefined) return undefined;
  const text = dropEmptyList(key, String(value));
  if (text === undefined && key !== 'endpoints') return undefined;
  return { value: text ?? '', from: config.locate(path), rank: ranks.config, pitfall: config.findPitfall(path) };
}

function dropEmptyList(key: SettingKey, text: string | undefined): string | undefined {
  const { flag }: SettingDefinition = allSettings[key];
  return isListFlag(flag) && splitCommaList(text ?? '').length === 0 ? undefined : text;
}

function readLegacy(key: SettingKey, env: Environment, config: Config | undefined): RawSetting | undefined {
  for (const { setting, variable = '', config: path, convert } of legacySettings) {
    if (setting !== key) continue;
    const fromEnvironment = readVariable(env, variable);
    if (fromEnvironment) return { value: fromEnvironment, from: variable, rank: ranks.config };
    const raw = readConfigKey(path, key, config);
    if (raw) return convert ? { ...raw, value: convert(raw.value) } : raw;
  }
  return undefined;
}
