import { load } from 'js-yaml';
import type { FileRead, HostFiles } from './host-files.ts';

type YamlRead = { readonly state: 'value'; readonly value: unknown } | Exclude<FileRead, { state: 'text' }>;

/** A YAML file of the host, of any shape. */
export function readYaml(host: HostFiles, path: string): YamlRead {
  const read = host.read(path);
  if (read.state !== 'text') return read;
  try {
    // js-yaml throws for a text without a value.
    return { state: 'value', value: read.text.replace(/^\s*#.*$/gm, '').trim() === '' ? {} : load(read.text) };
  } catch {
    return { state: 'unusable', reason: 'is not valid YAML' };
  }
}

/** The value at a path of keys; undefined when there is none. */
export function valueAt(value: unknown, ...keys: readonly string[]): unknown {
  let found = value;
  for (const key of keys) {
    if (typeof found !== 'object' || found === null || !Object.hasOwn(found, key)) return undefined;
    found = (found as Record<string, unknown>)[key];
  }
  return found;
}

/** A scalar as text, and a list of scalars joined by commas, as in a flag. */
export function textOf(value: unknown): string | undefined {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return Array.isArray(value) ? value.flatMap((one) => textOf(one) ?? []).join(',') : undefined;
}

/** The elements of a list; none when the value is no list. */
export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** The scalars of a mapping, by key. */
export function textsOf(value: unknown): Record<string, string> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return {};
  const texts = Object.entries(value).flatMap(([key, one]): [string, string][] => {
    const text = textOf(one);
    return text === undefined ? [] : [[key, text]];
  });
  return Object.fromEntries(texts);
}
