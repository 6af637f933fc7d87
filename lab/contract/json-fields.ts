import { sortUnique } from './contract.ts';

/** Lists the path of every field in these JSON values, and its type. `[]` stands for the elements of an array. */
export function listFields(values: Iterable<unknown>): readonly string[] {
  const fields = new Set<string>();
  for (const value of values) collectFields(value, '', fields);
  return sortUnique(fields);
}

/** Lists only the paths. On a live cluster, timing decides whether a field is null or has a type. */
export const listFieldNames = (values: Iterable<unknown>): readonly string[] =>
  listFields(values).filter((field) => !field.includes(': '));

/** Parses either one JSON document or one JSON value per line. */
export function parseJsonOutput(text: string): readonly unknown[] {
  const lines = text.trimEnd().split('\n');
  return (lines[0]?.endsWith('}') ? lines : [text]).map((document) => JSON.parse(document));
}

function collectFields(value: unknown, path: string, fields: Set<string>): void {
  // A field counts even if its value is null.
  if (path !== '' && !path.endsWith('[]')) fields.add(path);
  if (Array.isArray(value)) {
    for (const one of value) collectFields(one, `${path}[]`, fields);
  } else if (typeof value === 'object' && value !== null) {
    for (const [name, one] of Object.entries(value))
      collectFields(one, path === '' ? name : `${path}.${maskId(name)}`, fields);
  } else if (value !== null) {
    fields.add(`${path}: ${typeof value}`);
  }
}

/** Masks field names that come from the test cluster: member IDs, member names and etcd keys. */
const maskId = (name: string): string => (/^[0-9a-f]{8,16}$|^m\d$|^\//.test(name) ? 'ID' : name);
