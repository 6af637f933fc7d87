import { isRecord } from '../../util/json.ts';
import { YamlSyntaxError } from './go-yaml/cursor.ts';
import { parseGoYaml, type YamlEntryCheck } from './go-yaml/parse.ts';
import type { FileRead, HostFiles } from './host-files.ts';

type YamlRead = { readonly state: 'value'; readonly value: unknown } | Exclude<FileRead, { state: 'text' }>;

export function readHostYaml(host: HostFiles, path: string, check?: YamlEntryCheck): YamlRead {
  const read = host.read(path);
  if (read.state !== 'text') return read;
  try {
    return { state: 'value', value: parseGoYaml(read.text, check) };
  } catch (error) {
    if (!(error instanceof YamlSyntaxError)) throw error;
    return { state: 'unusable', reason: `has an error on line ${error.line} (${error.message})` };
  }
}

/** Converts a scalar to a string, and a list to a comma-separated string. */
export function toFlagValue(value: unknown): string | undefined {
  if (Array.isArray(value)) return value.filter((item) => typeof item !== 'object').join(',');
  return value === undefined || typeof value === 'object' ? undefined : String(value);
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
