import * as z from 'zod';
import { chartIds } from '../../model/core/traits.ts';
import { isInRegistry } from '../../model/metrics/custom-metrics.ts';
import { columnIds } from '../../model/view/view-options.ts';
import { units } from '../../util/format.ts';

const family = z.string().refine((name) => /^[A-Za-z_:][\w:]*$/.test(name), {
  message: 'is not a valid metric family: use the name from the metrics page, and put labels under where',
});

const labelValues = z.union([z.string().transform((value) => [value]), z.array(z.string())]);

const queryShape = {
  gauge: family.optional(),
  rate: family.optional(),
  percentile: z
    .number()
    .refine((percent) => percent >= 1 && percent < 100, 'is not a valid percentile: use 50, 99 or 99.9')
    .optional(),
  of: family.optional(),
  where: z.record(z.string(), z.union([labelValues, z.strictObject({ not: labelValues })])).optional(),
};

const querySchema = z.strictObject(queryShape).superRefine((query, context) => addIssue(validateQuery(query), context));

export const customMetricSchema = z
  .strictObject({
    ...queryShape,
    ratio: z.array(querySchema).optional(),
    unit: z.enum(units).optional(),
    below: z.boolean().optional(),
  })
  .superRefine((query, context) => addIssue(query.ratio ? validateRatio(query) : validateQuery(query), context));

type KeyHelp = { readonly keys: readonly (keyof typeof customMetricSchema.shape)[]; readonly help: string };

/** Describes the keys for `etcdoc help config` and the reference. */
export const customMetricKeyHelp: readonly KeyHelp[] = [
  { keys: ['gauge'], help: 'a metric family whose current value is shown' },
  { keys: ['rate'], help: 'a counter family whose increase per second is shown' },
  { keys: ['percentile', 'of'], help: 'a percentile, such as 99, and its histogram family' },
  { keys: ['ratio'], help: 'a list of two of the above; the first is divided by the second' },
  { keys: ['where'], help: 'the series to sum: a value, a list or { not: VALUE } for each label' },
  { keys: ['unit'], help: `${units.join(', ')} (default: inferred from the name)` },
  { keys: ['below'], help: 'true: low values are bad' },
];

type QueryConfig = z.infer<z.ZodObject<typeof queryShape>>;
export type CustomMetricConfig = QueryConfig & { readonly ratio?: readonly QueryConfig[] | undefined };

/** Returns an error message, or undefined if the name is valid. */
export function validateMetricName(name: string): string | undefined {
  if (!/^[A-Za-z][\w-]{0,63}$/.test(name))
    return 'is not a valid metric name: start with a letter, and use up to 64 letters, digits, _ and -';
  const reserved: readonly string[] = [...columnIds, ...chartIds, 'auto', 'name', 'health', 'role', 'given'];
  const isTaken = isInRegistry(name) || reserved.includes(name) || name in Object.prototype;
  return isTaken ? 'is the name of a built-in metric: choose another one' : undefined;
}

function validateQuery(query: QueryConfig): string | undefined {
  const kinds = [query.gauge, query.rate, query.percentile].filter((value) => value !== undefined);
  if (kinds.length !== 1)
    return `has ${kinds.length === 0 ? 'no recipe' : 'several recipes'}: set one of gauge, rate, percentile and ratio`;
  if (query.percentile !== undefined && query.of === undefined) return 'has no histogram: set it with "of"';
  if (query.percentile === undefined && query.of !== undefined) return 'has "of" without "percentile": remove it';
  return undefined;
}

function validateRatio({ ratio: parts = [], ...query }: CustomMetricConfig): string | undefined {
  const [misplaced] = Object.keys(queryShape).filter((key) => key in query);
  if (misplaced !== undefined) return `has ${misplaced} next to ratio: set it in each of the two parts`;
  return parts.length === 2 ? undefined : 'needs two parts: use ratio: [{ rate: A }, { rate: B }] for A divided by B';
}

function addIssue(message: string | undefined, context: z.RefinementCtx): void {
  if (message !== undefined) context.addIssue({ code: 'custom', message });
}
