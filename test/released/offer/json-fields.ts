import { asSet } from './offered.ts';

/** The fields of JSON values by path, each with the kind of its values; `[]` stands for what lists hold. */
export function fieldsOf(values: Iterable<unknown>): readonly string[] {
  const fields = new Set<string>();
  for (const value of values) add(value, '', fields);
  return asSet(fields);
}

/** The same without the kinds of values: on a live cluster a value may be there or not yet. */
export const fieldNamesOf = (values: Iterable<unknown>): readonly string[] =>
  fieldsOf(values).filter((field) => !field.includes(': '));

/** Parses either one JSON document or one JSON value per line. */
export function parseJsonOutput(text: string): readonly unknown[] {
  const lines = text.trimEnd().split('\n');
  return (lines[0]?.endsWith('}') ? lines : [text]).map((document) => JSON.parse(document));
}

function add(value: unknown, path: string, fields: Set<string>): void {
  // Whether there is a value is a matter of the moment.
  if (path !== '' && !path.endsWith('[]')) fields.add(path);
  if (Array.isArray(value)) {
    for (const one of value) add(one, `${path}[]`, fields);
  } else if (typeof value === 'object' && value !== null) {
    for (const [name, one] of Object.entries(value))
      add(one, path === '' ? name : `${path}.${withoutIds(name)}`, fields);
  } else if (value !== null) {
    fields.add(`${path}: ${typeof value}`);
  }
}

/** Members and keys of the cluster at hand are not what a release offers. */
const withoutIds = (name: string): string => (/^[0-9a-f]{8,16}$|^m\d$|^\//.test(name) ? 'ID' : name);
