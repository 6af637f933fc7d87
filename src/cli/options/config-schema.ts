import * as z from 'zod';
import { type OutputKey, outputRows } from '../../daemon/outputs/outputs.ts';
import { checkIds } from '../../model/basics/check-id.ts';
import { boundedChecks, checksOfSmallNumbers } from '../../model/checks/checks.ts';
import { type MetricId, metricIds, registry } from '../../model/metrics/registry.ts';
import { type SavedView, type ViewKey, viewKeys, viewOptions } from '../../model/view/view-options.ts';
import { errorMessage } from '../../text/errors.ts';
import { ownMetricSchema } from './own-metrics-schema.ts';
import { seconds } from './parsers.ts';
import { type ConfigValue, formerSettings, formerThresholds, type SettingRow, settings } from './settings.ts';

const settingText = z.union([z.string(), z.array(z.string())]);
const threshold = z.number().nonnegative();
const forShape = { for: secondsFrom(0).optional() };

/** The critical threshold must not trigger before the warning. `below` means that low values are bad. */
const levelsSchema = (below: boolean) =>
  z
    .strictObject({ warning: threshold.optional(), critical: threshold.optional(), ...forShape })
    .refine(
      ({ warning, critical }) => warning === undefined || critical === undefined || isOrdered(warning, critical, below),
      `has a critical threshold that triggers before the warning: set it ${below ? 'below' : 'above'} the warning`,
    );
type LevelsSchema = ReturnType<typeof levelsSchema>;
const isOrdered = (warning: number, critical: number, below: boolean) =>
  below ? critical <= warning : critical >= warning;

const optionalEach = <K extends string, T extends z.ZodType>(keys: readonly K[], getSchema: (key: K) => T) =>
  Object.fromEntries(keys.map((key) => [key, getSchema(key).optional()])) as Record<K, z.ZodOptional<T>>;
const optional = <K extends string, T extends z.ZodType>(keys: readonly K[], schema: T) =>
  optionalEach(keys, () => schema);

function buildGroupShape(group: string): Record<string, z.ZodOptional> {
  const rows: readonly Pick<SettingRow, 'config' | 'holds'>[] = [...Object.values(settings), ...formerSettings];
  const inGroup = rows.filter(({ config }) => config.startsWith(`${group}.`));
  return Object.fromEntries(
    inGroup.map(({ config, holds }) => [config.slice(group.length + 1), buildSettingSchema(holds).optional()]),
  );
}

function buildSettingSchema(holds: ConfigValue | undefined): z.ZodType {
  if (holds === undefined) return settingText;
  if (holds === 'switch') return z.boolean();
  return holds === 'port' ? z.int().min(1).max(65_535) : z.enum(holds);
}

const outputs = Object.fromEntries(Object.entries(outputRows).map(([key, { schema }]) => [key, schema.nullish()])) as {
  [Key in OutputKey]: z.ZodOptional<z.ZodNullable<(typeof outputRows)[Key]['schema']>>;
};

/** The properties of a custom metric that the rest of the schema depends on. */
export type OwnName = { readonly name: string; readonly below: boolean };

const legacyKeys = formerThresholds.map(({ key }) => key);
const thresholdsSchema = (customMetrics: readonly OwnName[]) =>
  z.strictObject({
    ...optional(legacyKeys, threshold),
    metrics: z
      .strictObject({
        ...optionalEach<string, LevelsSchema>(metricIds, (id) => levelsSchema(isLowBad(id as MetricId))),
        ...Object.fromEntries(customMetrics.map(({ name, below }) => [name, levelsSchema(below).optional()])),
      })
      .optional(),
    checks: z
      .strictObject({
        ...optional(checkIds, z.union([z.literal(false), z.strictObject(forShape)])),
        ...optionalEach(boundedChecks, (id) =>
          z.union([z.literal(false), levelsSchema(checksOfSmallNumbers.includes(id))]),
        ),
      })
      .optional(),
  });

const isLowBad = (id: MetricId): boolean => (registry[id].levels?.below ?? registry[id].below) === true;

export const configSchemaWith = (customMetrics: readonly OwnName[]) => {
  const names = customMetrics.map(({ name }) => name);
  return z.strictObject({
    etcd: z.strictObject(buildGroupShape('etcd')).nullish(),
    metrics: z.strictObject(optional(names, ownMetricSchema)).nullish(),
    thresholds: thresholdsSchema(customMetrics).nullish(),
    serve: z.strictObject({ ...buildGroupShape('serve'), ...outputs }).nullish(),
    observability: z.strictObject(buildGroupShape('observability')).nullish(),
    logging: z.strictObject(buildGroupShape('logging')).nullish(),
    view: viewSchema(names).nullish(),
  });
};

/** Parsed first, because the rest of the schema depends on the custom metrics. */
export const ownMetricsSchema = z.object({ metrics: z.record(z.string(), ownMetricSchema).optional() });

export type ConfigSchema = ReturnType<typeof configSchemaWith>;

type ViewShape = { readonly [Key in ViewKey]: z.ZodOptional<z.ZodType<NonNullable<SavedView[Key]>>> };

export const viewSchema = (customMetrics: readonly string[]): z.ZodObject<ViewShape, z.core.$strict> =>
  z.strictObject(
    Object.fromEntries(viewKeys.map((key) => [key, buildOptionSchema(key, customMetrics).optional()])) as ViewShape,
  );

function buildOptionSchema(key: ViewKey, customMetrics: readonly string[]): z.ZodType {
  const { holds, least = 0, takesOwnMetrics } = viewOptions[key];
  const custom = takesOwnMetrics ? customMetrics : [];
  if (holds === 'seconds') return secondsFrom(least);
  if (holds === 'switch') return z.boolean();
  if ('each' in holds)
    return z.strictObject(Object.fromEntries([...holds.each, ...custom].map((name) => [name, z.boolean().optional()])));
  return z.literal([...holds, ...custom]);
}

/** Accepts the same durations as the flags: 5, 0.5 or 1m. */
export function secondsFrom(min: number): z.ZodType<number> {
  return z.unknown().transform((value, context) => {
    try {
      return seconds(min)('')(typeof value === 'object' ? 'this' : String(value));
    } catch (error) {
      context.addIssue({ code: 'custom', message: errorMessage(error) });
      return z.NEVER;
    }
  });
}
