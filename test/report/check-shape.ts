import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { checkIds } from '../../src/model/core/check-id.ts';
import { metricIds } from '../../src/model/metrics/registry.ts';
import { allCauseIds } from '../../src/model/view/cause.ts';
import { type CheckV1, checkV1 } from '../../src/report/schema/check-v1.ts';

const root = join(import.meta.dirname, '../..');
const file = 'schema/check-v1.schema.json';
const schemaIn = (folder: string): z.core.JSONSchema.JSONSchema => JSON.parse(readFileSync(join(folder, file), 'utf8'));

/** The JSON Schema that is published, as it lies in the repository. */
export const published = schemaIn(root);
const today = z.fromJSONSchema(published);
/** Programs that were written for an earlier release hold the report to the schema of that. */
const earlier = globSync(join(root, 'test/released/*/schema')).map((path) =>
  z.fromJSONSchema(schemaIn(join(path, '..'))),
);

/** What of a value the published schemas forbid, those of earlier releases too: not all of these know a look without a window. */
export function publishedProblems(value: unknown): string[] {
  const isQuick = (value as Partial<CheckV1> | undefined)?.windowSeconds === 0;
  return [today, ...(isQuick ? [] : earlier)].flatMap((schema) => problemsOf(schema.safeParse(value).error));
}

/** What of a value is not as `etcdoc.check/v1` promises: by the published schema, by the strict one, and in its names. Empty when all is. */
export function checkReportShape(value: unknown): string[] {
  const problems = [...publishedProblems(value), ...problemsOf(checkV1.safeParse(value).error)];
  return problems.length > 0 ? problems : unknownNames(value as CheckV1);
}

function problemsOf(error: z.core.$ZodError | undefined): string[] {
  return (error?.issues ?? []).map(({ path, message }) => `${path.join('.')}: ${message}`);
}

function unknownNames({ members, findings, causes, unmeasured }: CheckV1): string[] {
  const checks = [...findings, ...unmeasured]
    .map(({ check }) => check)
    .concat(causes.flatMap(({ because }) => because));
  const strangers = [
    ...without(checks, checkIds),
    ...without(
      causes.map(({ cause }) => cause),
      allCauseIds,
    ),
    ...without(
      members.flatMap(({ readings }) => Object.keys(readings)),
      metricIds,
    ),
  ];
  return strangers.map((name) => `${name}: no such name`);
}

const without = (names: readonly string[], known: readonly string[]): string[] =>
  names.filter((name) => !known.includes(name));
