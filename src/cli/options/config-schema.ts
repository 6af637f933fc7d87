import * as z from 'zod';
import { type OutputKey, outputDefinitions } from '../../daemon/outputs/outputs.ts';
import { findCheckUnit, lowerThresholdChecks, thresholdChecks } from '../../model/checks/checks.ts';
import { checkIds } from '../../model/core/check-id.ts';
import { type MetricId, metricIds, metricRegistry } from '../../model/metrics/registry.ts';
import { type SavedViewSettings, type ViewKey, viewKeys, viewOptions } from '../../model/view/view-options.ts';
import { errorMessage } from '../../text/errors.ts';
import type { Unit } from '../../util/format.ts';
import { customMetricSchema } from './custom-metric-schema.ts';
import { asSeconds } from './parsers.ts';
import { allSettings, type ConfigType, legacySettings, legacyThresholds, type SettingDefinition } from './settings.ts';
import { getLegacyUnit } from './threshold-units.ts';
import { explainBadThreshold, parseThreshold } from './threshold-values.ts';

const settingText = z.union([z.string(), z.array(z.string())]);
const waitShape = { for: buildSecondsSchema(0).optional() };

/** The critical threshold must not trigger before the warning. `below` means that low values are bad. */
const buildLevelsSchema = (below: boolean, threshold: z.ZodType<number>) =>
  z
    .strictObject({ warning: threshold.optional(), critical: threshold.optional(), ...waitShape })
    .refine(
      ({ warning, critical }) => warning === undefined || critical === undefined || isOrdered(warning, critical, below),
      `has a critical threshold that triggers before the warning: set it ${below ? 'below' : 'above'} the warning`,
    );
type LevelsSchema = ReturnType<typeof buildLevelsSchema>;

/** Building a schema is slow, so thresholds of the same kind share one. */
const levelsSchemas = new Map<string, LevelsSchema>();

function levelsSchema(below: boolean, unit: Unit = 'count'): LevelsSchema {
  const key = `${unit} ${below}`;
  const schema = levelsSchemas.get(key) ?? buildLevelsSchema(below, buildThresholdSchema(unit));
  levelsSchemas.set(key, schema);
  return schema;
}

const isOrdered = (warning: number, critical: number, below: boolean) =>
  below ? critical <= warning : critical >= warning;

const optionalEach = <K extends string, T extends z.ZodType>(keys: readonly K[], getSchema: (key: K) => T) =>
  Object.fromEntries(keys.map((key) => [key, getSchema(key).optional()])) as Record<K, z.ZodOptional<T>>;
const optional = <K extends string, T extends z.ZodType>(keys: readonly K[], schema: T) =>
  optionalEach(keys, () => schema);

function buildGroupShape(group: string): Record<string, z.ZodOptional> {
  const specs: readonly Pick<SettingDefinition, 'config' | 'configType'>[] = [
    ...Object.values(allSettings),
    ...legacySettings,
  ];
  const inGroup = specs.filter(({ config }) => config.startsWith(`${group}.`));
  return Object.fromEntries(
    inGroup.map(({ config, configType }) => [
      config.slice(group.length + 1),
      buildSettingSchema(configType).optional(),
    ]),
  );
}

function buildSettingSchema(type: ConfigType | undefined): z.ZodType {
  if (type === undefined) return settingText;
  if (type === 'switch') return z.boolean();
  return type === 'port' ? z.int().min(1).max(65_535) : z.enum(type);
}

type OutputsShape = { [Key in OutputKey]: z.ZodOptional<z.ZodNullable<(typeof outputDefinitions)[Key]['schema']>> };

const outputs = Object.fromEntries(
  Object.entries(outputDefinitions).map(([key, { schema }]) => [key, schema.nullish()]),
) as OutputsShape;

/** The properties of a custom metric that the rest of the schema depends on. */
export type CustomMetricRef = { readonly name: string; readonly below: boolean; readonly unit?: Unit | undefined };

const legacyShape = Object.fromEntries(
  legacyThresholds.map((legacy) => [legacy.key, buildThresholdSchema(getLegacyUnit(legacy)).optional()]),
) as Record<(typeof legacyThresholds)[number]['key'], z.ZodOptional<z.ZodType<number>>>;

const thresholdsSchema = (customMetrics: readonly CustomMetricRef[]) =>
  z.strictObject({
    ...legacyShape,
    accept_modest_disks: z.boolean().optional(),
    metrics: z
      .strictObject({
        ...optionalEach<string, LevelsSchema>(metricIds, (id) =>
          levelsSchema(isLowBad(id as MetricId), metricRegistry[id as MetricId].unit),
        ),
        ...Object.fromEntries(
          customMetrics.map(({ name, below, unit }) => [name, levelsSchema(below, unit).optional()]),
        ),
      })
      .optional(),
    checks: z
      .strictObject({
        ...optional(checkIds, z.union([z.literal(false), z.strictObject(waitShape)])),
        ...optionalEach(thresholdChecks, (id) =>
          z.union([z.literal(false), levelsSchema(lowerThresholdChecks.includes(id), findCheckUnit(id))]),
        ),
      })
      .optional(),
  });

const isLowBad = (id: MetricId): boolean => (metricRegistry[id].levels?.below ?? metricRegistry[id].below) === true;

export const buildConfigSchema = (customMetrics: readonly CustomMetricRef[]) => {
  const names = customMetrics.map(({ name }) => name);
  return z.strictObject({
    etcd: z.strictObject(buildGroupShape('etcd')).nullish(),
    drain: z.strictObject(buildGroupShape('drain')).nullish(),
    metrics: z.strictObject(optional(names, customMetricSchema)).nullish(),
    thresholds: thresholdsSchema(customMetrics).nullish(),
    serve: z.strictObject({ ...buildGroupShape('serve'), ...outputs }).nullish(),
    observability: z.strictObject(buildGroupShape('observability')).nullish(),
    logging: z.strictObject(buildGroupShape('logging')).nullish(),
    view: buildViewSchema(names).nullish(),
  });
};

/** Parsed first, because the rest of the schema depends on the custom metrics. */
export const customMetricsSchema = z.object({ metrics: z.record(z.string(), customMetricSchema).optional() });

export type ConfigSchema = ReturnType<typeof buildConfigSchema>;

type ViewShape = { readonly [Key in ViewKey]: z.ZodOptional<z.ZodType<NonNullable<SavedViewSettings[Key]>>> };

const buildViewSchema = (customMetrics: readonly string[]): z.ZodObject<ViewShape, z.core.$strict> =>
  z.strictObject(
    Object.fromEntries(viewKeys.map((key) => [key, buildOptionSchema(key, customMetrics).optional()])) as ViewShape,
  );

function buildOptionSchema(key: ViewKey, customMetrics: readonly string[]): z.ZodType {
  const { type, minSeconds = 0, acceptsCustomMetrics } = viewOptions[key];
  const custom = acceptsCustomMetrics ? customMetrics : [];
  if (type === 'seconds') return buildSecondsSchema(minSeconds);
  if (type === 'switch') return z.boolean();
  if ('each' in type)
    return z.strictObject(Object.fromEntries([...type.each, ...custom].map((name) => [name, z.boolean().optional()])));
  return z.literal([...type, ...custom]);
}

/** Accepts the same durations as the flags: 5, 0.5 or 1m. */
function buildSecondsSchema(min: number): z.ZodType<number> {
  return z.unknown().transform((value, context) => {
    try {
      return asSeconds(min)('')(typeof value === 'object' ? 'this' : String(value));
    } catch (error) {
      context.addIssue({ code: 'custom', message: errorMessage(error) });
      return z.NEVER;
    }
  });
}

function buildThresholdSchema(unit: Unit): z.ZodType<number> {
  return z.unknown().transform((input, context) => {
    const text = typeof input === 'object' ? '' : String(input);
    const value = parseThreshold(text, unit);
    if (value === undefined) context.addIssue({ code: 'custom', message: explainBadThreshold(text, unit) });
    return value ?? z.NEVER;
  });
}
