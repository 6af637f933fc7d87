import * as z from 'zod';
import { units } from '../../model/basics/format.ts';
import { chartIds } from '../../model/basics/traits.ts';
import { isInRegistry } from '../../model/metrics/own-metrics.ts';
import { columnIds } from '../../model/view/view-options.ts';

const family = z.string().refine((name) => /^[A-Za-z_:][\w:]*$/.test(name), {
  message: 'is not a valid metric family: use the name from the metrics page, and put labels under where',
});

const labelValues = z.union([z.string().transform((one) => [one]), z.array(z.string())]);

const numberShape = {
  gauge: family.optional(),
  rate: family.optional(),
  percentile: z
    .number()
    .refine((share) => share >= 1 && share < 100, 'is not a valid percentile: use 50, 99 or 99.9')
    .optional(),
  of: family.optional(),
  where: z.record(z.string(), z.union([labelValues, z.strictObject({ not: labelValues })])).optional(),
};

const numberSchema = z.strictObject(numberShape).superRefine((given, context) => refuse(problemOf(given), context));

/** What one entry under `metrics:` may hold. */
export const ownMetricSchema = z
  .strictObject({
    ...numberShape,
    ratio: z.array(numberSchema).optional(),
    unit: z.enum(units).optional(),
    below: z.boolean().optional(),
  })
  .superRefine((given, context) => refuse(given.ratio ? ratioProblemOf(given) : problemOf(given), context));

type GivenNumber = z.infer<z.ZodObject<typeof numberShape>>;
export type GivenMetric = GivenNumber & { readonly ratio?: readonly GivenNumber[] | undefined };

/** Why a metric of the config file cannot have this name; undefined when it can. */
export function nameProblem(name: string): string | undefined {
  if (!/^[A-Za-z][\w-]{0,63}$/.test(name))
    return 'is not a valid metric name: start with a letter, and use up to 64 letters, digits, _ and -';
  const taken: readonly string[] = [...columnIds, ...chartIds, 'auto', 'name', 'health', 'role', 'given'];
  return isInRegistry(name) || taken.includes(name) || name in Object.prototype
    ? 'is the name of a built-in metric: choose another one'
    : undefined;
}

function problemOf(given: GivenNumber): string | undefined {
  const recipes = [given.gauge, given.rate, given.percentile].filter((one) => one !== undefined);
  if (recipes.length !== 1)
    return `has ${recipes.length === 0 ? 'no recipe' : 'several recipes'}: set one of gauge, rate, percentile and ratio`;
  if (given.percentile !== undefined && given.of === undefined) return 'has no histogram: set it with "of"';
  return given.percentile === undefined && given.of !== undefined
    ? 'has "of" without "percentile": remove it'
    : undefined;
}

function ratioProblemOf({ ratio: parts = [], ...given }: GivenMetric): string | undefined {
  const [beside] = Object.keys(numberShape).filter((key) => key in given);
  if (beside !== undefined) return `has ${beside} next to ratio: set it in each of the two parts`;
  return parts.length === 2 ? undefined : 'needs two parts: use ratio: [{ rate: A }, { rate: B }] for A divided by B';
}

function refuse(message: string | undefined, context: z.RefinementCtx): void {
  if (message !== undefined) context.addIssue({ code: 'custom', message });
}
