import * as z from 'zod';
import { type SettingRow, settings } from './settings.ts';
import { switchOf } from './typed-text.ts';
import type { YamlEntry, YamlNode } from './yaml-tree.ts';

/** The forms that a value may have, without what only wraps them. */
export function formsOf(schema: unknown): readonly unknown[] {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable) return formsOf(schema.unwrap());
  if (schema instanceof z.ZodPipe) return formsOf(schema.in instanceof z.ZodTransform ? schema.out : schema.in);
  return schema instanceof z.ZodUnion ? schema.options.flatMap(formsOf) : [schema];
}

/** What may stand under a key of a mapping, or at an index of a list; undefined when there is no such key. */
export function schemaUnder(schema: unknown, key: string): unknown {
  for (const form of formsOf(schema)) {
    if (form instanceof z.ZodObject && Object.hasOwn(form.shape, key)) return form.shape[key];
    if (form instanceof z.ZodRecord) return form.valueType;
    if (form instanceof z.ZodArray && /^\d+$/.test(key)) return form.element;
  }
  return undefined;
}

/** The keys that exist under a path, for the word that was meant. */
export function keysUnder(path: readonly string[], schema: z.ZodType): readonly string[] {
  const forms = formsOf(path.reduce<unknown>(schemaUnder, schema));
  return forms.flatMap((form) => {
    if (form instanceof z.ZodArray) return ['0', '1'];
    return form instanceof z.ZodObject ? Object.keys(form.shape) : [];
  });
}

/** An entry of the mapping at `path` under the key that the schema has for it: a dotted key is nested, the name of a flag is replaced. */
export function withOwnKey(entry: YamlEntry, path: readonly string[], schema: unknown): YamlEntry {
  const parts = entry.key.split('.');
  if (formsOf(schema).some((form) => form instanceof z.ZodRecord)) {
    // The names are the user's here: a dot belongs to the name, unless a key of ours follows it.
    const at = parts.findIndex((part, index) => index > 0 && schemaUnder(schemaUnder(schema, ''), part) !== undefined);
    return at < 0 ? entry : nested(entry, parts.slice(0, at).join('.'), parts.slice(at));
  }
  const [first = '', ...rest] = parts;
  const key = [first, first.replaceAll('-', '_')].find((one) => schemaUnder(schema, one) !== undefined);
  if (key !== undefined) return nested(entry, key, rest);
  const name = `--${entry.key.replace(/^--/, '').replaceAll('_', '-')}`;
  const setting = Object.values<SettingRow>(settings).find(({ flag }) => flag?.split(' ')[0] === name);
  if (setting === undefined || path.length > 1) return entry;
  const [group = '', own = ''] = setting.config.split('.');
  const turned = name.startsWith('--no-') && !own.startsWith('no_') ? { ...entry, node: opposite(entry.node) } : entry;
  if (path[0] === group) return { ...turned, key: own };
  return path.length === 0 && !ofSeveralCommands.includes(name) ? nested(turned, group, [own]) : entry;
}

/** ★ Flags that other commands have beside the daemon: without a group it is not known whose they are. */
const ofSeveralCommands = ['--interval', '--window', '--rules'];

const nested = (entry: YamlEntry, key: string, rest: readonly string[]): YamlEntry =>
  rest.length === 0 ? { ...entry, key } : { ...entry, key, node: { entries: [{ ...entry, key: rest.join('.') }] } };

function opposite(node: YamlNode): YamlNode {
  const isOn = 'text' in node ? switchOf(node.text.trim()) : undefined;
  return isOn === undefined ? node : { text: String(!isOn) };
}
