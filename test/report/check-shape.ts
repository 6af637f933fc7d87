import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { checkIds } from '../../src/model/core/check-id.ts';
import { metricIds } from '../../src/model/metrics/registry.ts';
import { allCauseIds } from '../../src/model/view/cause.ts';
import { type CheckV1, checkV1 } from '../../src/report/schema/check-v1.ts';

const root = join(import.meta.dirname, '../..');
const file = 'schema/check-v1.schema.json';
const readSchema = (folder: string): z.core.JSONSchema.JSONSchema =>
  JSON.parse(readFileSync(join(folder, file), 'utf8'));

/** The published JSON Schema, as it is committed in the repository. */
export const publishedSchema = readSchema(root);
const currentSchema = z.fromJSONSchema(publishedSchema);
/** Consumers of an earlier release validate the report against that release's schema. */
const earlierSchemas = globSync(join(root, 'test/released/*/schema')).map((path) =>
  z.fromJSONSchema(readSchema(join(path, '..'))),
);

/**
 * Validates a report against the current and all earlier published schemas. A report without a window skips the earlier
 * ones, because some of them do not allow it.
 */
export function checkPublishedSchemas(value: unknown): string[] {
  const isQuick = (value as Partial<CheckV1> | undefined)?.windowSeconds === 0;
  return [currentSchema, ...(isQuick ? [] : earlierSchemas)].flatMap((schema) =>
    formatIssues(schema.safeParse(value).error),
  );
}

/**
 * Lists a report's violations of `etcdoc.check/v1`: against the published schemas, the strict schema and the known ids.
 */
export function checkReportShape(value: unknown): string[] {
  const problems = [...checkPublishedSchemas(value), ...formatIssues(checkV1.safeParse(value).error)];
  return problems.length > 0 ? problems : findUnknownIds(value as CheckV1);
}

function formatIssues(error: z.core.$ZodError | undefined): string[] {
  return (error?.issues ?? []).map(({ path, message }) => `${path.join('.')}: ${message}`);
}

function findUnknownIds({ members, findings, causes, unmeasured }: CheckV1): string[] {
  const checks = [...findings, ...unmeasured]
    .map(({ check }) => check)
    .concat(causes.flatMap(({ because }) => because));
  const unknownIds = [
    ...excludeKnown(checks, checkIds),
    ...excludeKnown(
      causes.map(({ cause }) => cause),
      allCauseIds,
    ),
    ...excludeKnown(
      members.flatMap(({ readings }) => Object.keys(readings)),
      metricIds,
    ),
  ];
  return unknownIds.map((name) => `${name}: no such name`);
}

const excludeKnown = (names: readonly string[], known: readonly string[]): string[] =>
  names.filter((name) => !known.includes(name));
