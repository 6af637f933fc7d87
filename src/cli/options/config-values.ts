import * as z from 'zod';
import { UsageError } from '../../text/errors.ts';
import type { Environment } from '../process/environment.ts';
import { formsOf, schemaUnder, withOwnKey } from './config-keys.ts';
import { besideConfig, meantBy, numberOf, switchOf, type TextKind, wordOf } from './typed-text.ts';
import { inQuotes, type YamlEntry, type YamlNode } from './yaml-tree.ts';

/** What a config file says, as its schema wants it, and the entry of each dotted path. */
export type ConfigValues = { readonly content: unknown; readonly written: ReadonlyMap<string, YamlEntry> };

/** Makes values of the texts of a file, by what the schema expects at each key. What does not fit stays, for the schema to refuse. */
export function configValues(root: YamlNode, whole: z.ZodType, file: string, env: Environment): ConfigValues {
  const written = new Map<string, YamlEntry>();
  const place = ({ line }: YamlEntry, path: readonly string[]) => `${file} line ${line} (${path.join('.')})`;

  /** The value of all entries that have this path; undefined when none gives one. */
  function contentOf(all: readonly YamlEntry[], path: readonly string[], schema: unknown): unknown {
    const [first] = all;
    if (first === undefined) return undefined;
    if (path.length > 0) written.set(path.join('.'), first);
    if (schema === undefined) return null;
    if (path.join('.') === 'etcd.password') for (const entry of all) refuseEaten(entry.node, place(entry, path));
    const inside = all.flatMap(({ node }) => ('entries' in node ? node.entries : []));
    const mapping = all.find(({ node }) => 'entries' in node);
    const given = all.flatMap((entry) => {
      if ('entries' in entry.node && entry !== mapping) return [];
      const value = entry === mapping ? mappingOf(inside, path, schema) : singleOf(entry, path, schema);
      return value === undefined ? [] : [{ entry, value }];
    });
    const own = given.filter(({ entry }) => !entry.isMerged);
    const [one = given[0], other] = own;
    if (one && other)
      throw new UsageError(place(other.entry, path), `is also set on line ${one.entry.line}`, 'remove one of the two');
    if (one && path.length > 0) written.set(path.join('.'), one.entry);
    // Thresholds and view may name an own metric: one that says nothing is refused for its missing recipe.
    return one?.value ?? (path.length === 2 && path[0] === 'metrics' ? {} : undefined);
  }

  function mappingOf(entries: readonly YamlEntry[], path: readonly string[], schema: unknown): unknown {
    const byKey = Map.groupBy(
      entries.map((entry) => withOwnKey(entry, path, schema)),
      ({ key }) => key,
    );
    const pairs = [...byKey].map(
      ([key, all]) => [key, contentOf(all, [...path, key], schemaUnder(schema, key))] as const,
    );
    const given = pairs.filter(([, value]) => value !== undefined);
    // An output whose URL a template left empty is not given. One that needs no key is.
    if (given.length === 0 && pairs.length > 0 && !(schema as z.ZodType).safeParse({}).success) return undefined;
    const isList = given.length > 0 && given.every(([key]) => /^\d+$/.test(key)) && takes(schema, z.ZodArray);
    return isList ? Object.values(Object.fromEntries(given)) : Object.fromEntries(given);
  }

  function singleOf(entry: YamlEntry, path: readonly string[], schema: unknown): unknown {
    const { node } = entry;
    // An empty label is one that a series does not have, and no endpoint means the metrics alone.
    const isLabel = path[0] === 'metrics' && path.slice(2, -1).includes('where');
    const keepsEmpty = isLabel || path.join('.') === 'etcd.endpoints';
    if ('items' in node) {
      const values = node.items
        .map((item) => contentOf([item], [...path, item.key], schemaUnder(schema, item.key)))
        .filter((value) => value !== undefined);
      return values.length > 0 || keepsEmpty ? values : undefined;
    }
    if (!('text' in node)) return undefined;
    if (isLabel) return node.isNull && node.text === '' ? undefined : node.text;
    if (node.isNull) return undefined;
    if (path.at(-2) === 'labels') return node.text.trim() === '' ? undefined : node.text;
    const kind = takes(schema, z.ZodString) ? kindAt(path) : 'text';
    const text = meantBy(node.text, kind, place(entry, path), env);
    if (text === undefined) return keepsEmpty ? '' : undefined;
    return kind === 'path' ? besideConfig(text, file) : scalarOf(text, schema);
  }

  return { content: contentOf([{ key: '', line: 1, node: root }], [], whole) ?? {}, written };
}

/** Refuses a password of which YAML has made a list, a mapping or nothing. */
function refuseEaten(node: YamlNode, from: string): void {
  if (!('text' in node) || (node.text === '' && node.isCut))
    throw new UsageError(from, 'starts with a YAML special character', inQuotes);
}

function kindAt(path: readonly string[]): TextKind {
  const key = path.findLast((part) => !/^\d+$/.test(part)) ?? '';
  if (key === 'password') return 'password';
  if (key === 'user' || key === 'username') return 'user';
  return /_(file|dir|root)$/.test(key) ? 'path' : 'text';
}

const takes = (schema: unknown, form: typeof z.ZodArray | typeof z.ZodString): boolean =>
  formsOf(schema).some((one) => one instanceof form);

/** The number, the switch or the word that a text is where one of them is expected. */
function scalarOf(text: string, schema: unknown): unknown {
  const [form] = formsOf(schema);
  if (form instanceof z.ZodNumber) return numberOf(text) ?? text;
  if (form instanceof z.ZodBoolean || (form instanceof z.ZodLiteral && form.values.has(false)))
    return switchOf(text) ?? text;
  const words = form instanceof z.ZodEnum ? form.options : form instanceof z.ZodLiteral ? [...form.values] : [];
  return wordOf(text, words.map(String)) ?? text;
}
