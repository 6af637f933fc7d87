import { load } from 'js-yaml';
import { isRecord } from '../../util/json.ts';
import type { FileRead, HostFiles } from './host-files.ts';

type YamlRead = { readonly state: 'value'; readonly value: unknown } | Exclude<FileRead, { state: 'text' }>;

export function readHostYaml(host: HostFiles, path: string): YamlRead {
  const read = host.read(path);
  if (read.state !== 'text') return read;
  try {
    // js-yaml throws on an empty document.
    return { state: 'value', value: read.text.replace(/^\s*#.*$/gm, '').trim() === '' ? {} : load(read.text) };
  } catch {
    return { state: 'unusable', reason: 'is not valid YAML' };
  }
}

/** Converts a scalar to a string, and a list to a comma-separated string. */
export function toFlagValue(value: unknown): string | undefined {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return Array.isArray(value) ? value.flatMap((item) => toFlagValue(item) ?? []).join(',') : undefined;
}

export function toYamlList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** Converts each value of a mapping with `toFlagValue`, and skips nested mappings. */
export function toFlagValues(value: unknown): Record<string, string> {
  if (!isRecord(value)) return {};
  const texts = Object.entries(value).flatMap(([key, item]): [string, string][] => {
    const text = toFlagValue(item);
    return text === undefined ? [] : [[key, text]];
  });
  return Object.fromEntries(texts);
}
