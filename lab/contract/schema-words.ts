import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Contract, sortUnique } from './contract.ts';

/** Lists the fields and enum values of the published schemas, such as states and the ids of checks and causes. */
export const probeSchemas = (root: string): Contract =>
  Object.fromEntries(
    readdirSync(join(root, 'schema')).map((name) => {
      const found: string[] = [];
      collectNames(JSON.parse(readFileSync(join(root, 'schema', name), 'utf8')), '', found);
      return [name, sortUnique(found)];
    }),
  );

function collectNames(schema: unknown, path: string, found: string[]): void {
  if (typeof schema !== 'object' || schema === null) return;
  for (const [key, value] of Object.entries(schema)) {
    if (key === 'enum' || key === 'examples') found.push(...[value].flat().map((word) => `${path}: ${word}`));
    else if (key === 'properties')
      for (const [name, one] of Object.entries(value ?? {})) {
        found.push(`${path}.${name}`);
        collectNames(one, `${path}.${name}`, found);
      }
    else collectNames(value, path, found);
  }
}
