import * as z from 'zod';
import { UsageError } from '../../text/errors.ts';
import type { Environment } from '../process/environment.ts';
import { allSettings, type SettingDefinition } from './settings.ts';
import {
  getFlagKind,
  matchChoice,
  normalizeInput,
  parseBoolean,
  parseFiniteNumber,
  type TextKind,
} from './user-input.ts';
import { quotingHint, type YamlEntry, type YamlNode, type YamlScalar } from './yaml-tree.ts';

/** The converted content of a config file, and the YAML entry for each dotted path. */
export type ConfigValues = { readonly content: unknown; readonly entryByPath: ReadonlyMap<string, YamlEntry> };

/** Converts YAML strings to the types that the schema expects. Invalid values are left for the schema to reject. */
export function convertConfig(root: YamlNode, rootSchema: z.ZodType, file: string, env: Environment): ConfigValues {
  const entryByPath = new Map<string, YamlEntry>();
  const locate = ({ line }: YamlEntry, path: readonly string[]) => `${file} line ${line} (${path.join('.')})`;

  /** Combines all entries for one path. Returns undefined if none has a value. */
  function convertGroup(group: readonly YamlEntry[], path: readonly string[], schema: unknown): unknown {
    const [first] = group;
    if (first === undefined) return undefined;
    if (path.length > 0) entryByPath.set(path.join('.'), first);
    if (schema === undefined) return null;
    if (path.join('.') === 'etcd.password')
      for (const entry of group) rejectMangledPassword(entry.node, locate(entry, path));
    const children = group.flatMap(({ node }) => ('entries' in node ? node.entries : []));
    const mapping = group.find(({ node }) => 'entries' in node);
    const candidates = group.flatMap((entry) => {
      if ('entries' in entry.node && entry !== mapping) return [];
      const value = entry === mapping ? convertMapping(children, path, schema) : convertEntry(entry, path, schema);
      return value === undefined ? [] : [{ entry, value }];
    });
    rejectDuplicates(candidates, path);
    const winner = candidates.find(({ entry }) => !entry.isMerged) ?? candidates[0];
    if (winner && path.length > 0) entryByPath.set(path.join('.'), winner.entry);
    // Keep an empty custom metric, so that the error is about its missing query and not about references to it.
    return winner?.value ?? (path.length === 2 && path[0] === 'metrics' ? {} : undefined);
  }

  function rejectDuplicates(candidates: readonly { entry: YamlEntry }[], path: readonly string[]): void {
    const [first, second] = candidates.map(({ entry }) => entry).filter(({ isMerged }) => !isMerged);
    if (first && second)
      throw new UsageError(locate(second, path), `is also set on line ${first.line}`, 'remove one of the two');
  }

  function convertMapping(entries: readonly YamlEntry[], path: readonly string[], schema: unknown): unknown {
    const byKey = Map.groupBy(
      entries.map((entry) => normalizeKey(entry, path, schema)),
      ({ key }) => key,
    );
    const pairs = [...byKey].map(
      ([key, group]) => [key, convertGroup(group, [...path, key], findChildSchema(schema, key))] as const,
    );
    const present = pairs.filter(([, value]) => value !== undefined);
    // A mapping that a template left empty counts as unset, unless all its keys are optional.
    if (present.length === 0 && pairs.length > 0 && !(schema as z.ZodType).safeParse({}).success) return undefined;
    const isList = present.length > 0 && present.every(([key]) => /^\d+$/.test(key)) && canAccept(schema, z.ZodArray);
    return isList ? Object.values(Object.fromEntries(present)) : Object.fromEntries(present);
  }

  function convertEntry(entry: YamlEntry, path: readonly string[], schema: unknown): unknown {
    const { node } = entry;
    if ('items' in node) {
      const values = node.items
        .map((item) => convertGroup([item], [...path, item.key], findChildSchema(schema, item.key)))
        .filter((value) => value !== undefined);
      return values.length > 0 || canBeEmpty(path) ? values : undefined;
    }
    return 'text' in node ? convertText(node, locate(entry, path), path, schema) : undefined;
  }

  function convertText(node: YamlScalar, from: string, path: readonly string[], schema: unknown): unknown {
    if (isLabelMatcher(path)) return node.isNull && node.text === '' ? undefined : node.text;
    if (node.isNull) return undefined;
    if (path.at(-2) === 'labels') return node.text.trim() === '' ? undefined : node.text;
    const kind = getTextKind(path, schema);
    const text = normalizeInput(node.text, kind, from, env, file);
    if (text === undefined) return canBeEmpty(path) ? '' : undefined;
    return kind === 'path' ? text : convertScalar(text, schema);
  }

  return { content: convertGroup([{ key: '', line: 1, node: root }], [], rootSchema) ?? {}, entryByPath };
}

/** Rejects a password that YAML parsed as a list, a mapping or an empty value. */
function rejectMangledPassword(node: YamlNode, from: string): void {
  if (!('text' in node) || (node.text === '' && node.isTruncated))
    throw new UsageError(from, 'starts with a YAML special character', quotingHint);
}

const isLabelMatcher = (path: readonly string[]) => path[0] === 'metrics' && path.slice(2, -1).includes('where');

/** An empty label matches series without that label, and empty endpoints mean metrics only. */
const canBeEmpty = (path: readonly string[]) => isLabelMatcher(path) || path.join('.') === 'etcd.endpoints';

function getTextKind(path: readonly string[], schema: unknown): TextKind {
  if (!canAccept(schema, z.ZodString)) return 'text';
  const keys = path.filter((part) => !/^\d+$/.test(part));
  const setting = Object.values<SettingDefinition>(allSettings).find(({ config }) => config === keys.join('.'));
  if (setting !== undefined) return getFlagKind(setting.flag);
  // The keys of the outputs have no flags.
  const key = keys.at(-1) ?? '';
  if (key === 'username') return 'user';
  return key.endsWith('_file') ? 'path' : 'text';
}

const canAccept = (schema: unknown, type: typeof z.ZodArray | typeof z.ZodString): boolean =>
  listVariants(schema).some((variant) => variant instanceof type);

/** Converts to the boolean, number or enum value that the schema expects, or returns the text unchanged. */
function convertScalar(text: string, schema: unknown): unknown {
  const [type] = listVariants(schema);
  if (type instanceof z.ZodNumber) return parseFiniteNumber(text) ?? text;
  if (type instanceof z.ZodBoolean || (type instanceof z.ZodLiteral && type.values.has(false)))
    return parseBoolean(text) ?? text;
  const choices = listChoices(type);
  return matchChoice(text, choices.map(String)) ?? text;
}

/** Unwraps optionals and pipes, and flattens unions. */
function listVariants(schema: unknown): readonly unknown[] {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable) return listVariants(schema.unwrap());
  if (schema instanceof z.ZodPipe) return listVariants(schema.in instanceof z.ZodTransform ? schema.out : schema.in);
  return schema instanceof z.ZodUnion ? schema.options.flatMap(listVariants) : [schema];
}

/** Returns the schema for a mapping key or list index, or undefined if there is no such key. */
function findChildSchema(schema: unknown, key: string): unknown {
  for (const variant of listVariants(schema)) {
    if (variant instanceof z.ZodObject && Object.hasOwn(variant.shape, key)) return variant.shape[key];
    if (variant instanceof z.ZodRecord) return variant.valueType;
    if (variant instanceof z.ZodArray && /^\d+$/.test(key)) return variant.element;
  }
  return undefined;
}

/** Lists the valid keys at a path, for "did you mean" suggestions. */
export function listSchemaKeys(path: readonly string[], schema: z.ZodType): readonly string[] {
  const variants = listVariants(path.reduce<unknown>(findChildSchema, schema));
  return variants.flatMap((variant) => {
    if (variant instanceof z.ZodArray) return ['0', '1'];
    return variant instanceof z.ZodObject ? Object.keys(variant.shape) : [];
  });
}

/** Rewrites an entry to use the schema's key. Dotted keys are nested, and flag names become config keys. */
function normalizeKey(entry: YamlEntry, path: readonly string[], schema: unknown): YamlEntry {
  const parts = entry.key.split('.');
  if (listVariants(schema).some((variant) => variant instanceof z.ZodRecord)) {
    // These keys are user-defined, so a dot is part of the name unless a schema key follows it.
    const split = parts.findIndex(
      (part, index) => index > 0 && findChildSchema(findChildSchema(schema, ''), part) !== undefined,
    );
    return split < 0 ? entry : nestEntry(entry, parts.slice(0, split).join('.'), parts.slice(split));
  }
  const [first = '', ...rest] = parts;
  const key = [first, first.replaceAll('-', '_')].find((spelling) => findChildSchema(schema, spelling) !== undefined);
  if (key !== undefined) return nestEntry(entry, key, rest);
  const name = `--${entry.key.replace(/^--/, '').replaceAll('_', '-')}`;
  const setting = Object.values<SettingDefinition>(allSettings).find(({ flag }) => flag?.split(' ')[0] === name);
  if (setting === undefined || path.length > 1) return entry;
  const [group = '', configKey = ''] = setting.config.split('.');
  const adjusted =
    name.startsWith('--no-') && !configKey.startsWith('no_') ? { ...entry, node: negateNode(entry.node) } : entry;
  if (path[0] === group) return { ...adjusted, key: configKey };
  return path.length === 0 && !ambiguousFlags.includes(name) ? nestEntry(adjusted, group, [configKey]) : entry;
}

/** Other commands share these flags with the daemon, so they are ambiguous outside a group. */
const ambiguousFlags = ['--interval', '--window', '--rules'];

const nestEntry = (entry: YamlEntry, key: string, rest: readonly string[]): YamlEntry =>
  rest.length === 0 ? { ...entry, key } : { ...entry, key, node: { entries: [{ ...entry, key: rest.join('.') }] } };

function negateNode(node: YamlNode): YamlNode {
  const isOn = 'text' in node ? parseBoolean(node.text.trim()) : undefined;
  return isOn === undefined ? node : { text: String(!isOn) };
}

function listChoices(type: unknown): readonly unknown[] {
  if (type instanceof z.ZodEnum) return type.options;
  return type instanceof z.ZodLiteral ? [...type.values] : [];
}
