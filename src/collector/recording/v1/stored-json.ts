import { getNested, isRecord } from '../../../util/json.ts';

/** An object of a line that has not been validated yet. The migration edits it in place, and skips what is invalid. */
export type StoredObject = Record<string, unknown>;

export function getObject(value: unknown, ...path: readonly string[]): StoredObject | undefined {
  const found = getNested(value, ...path);
  return isRecord(found) ? found : undefined;
}

export const listObjects = (value: unknown): readonly StoredObject[] =>
  Array.isArray(value) ? value.filter(isRecord) : [];
