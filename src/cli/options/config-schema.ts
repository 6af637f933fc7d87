import * as z from 'zod';
import { type OutputKey, outputRows } from '../../daemon/outputs/outputs.ts';
import { checkIds } from '../../model/basics/check-id.ts';
import { boundedChecks, checksOfSmallNumbers } from '../../model/checks/checks.ts';
import { type MetricId, metricIds, registry } from '../../model/metrics/registry.ts';
import { formerSettings, formerThresholds } from './former-names.ts';
import { ownMetricSchema } from './own-metrics-schema.ts';
import { secondsFrom } from './seconds-schema.ts';
import { type ConfigValue, type SettingRow, settings } from './settings.ts';
import { viewSchema } from './view-schema.ts';

const settingText = z.union([z.string(), z.array(z.string())]);
const bound = z.number().nonnegative();
const waiting = { for: secondsFrom(0).optional() };

/** Bounds of which the critical one lies beyond the warning: above it, or below it where little is bad. */
const levels = (below: boolean) =>
  z
    .strictObject({ warning: bound.optional(), critical: bound.optional(), ...waiting })
    .refine(
      ({ warning, critical }) => warning === undefined || critical === undefined || inOrder(warning, critical, below),
      `has a critical threshold that triggers before the warning: set it ${below ? 'below' : 'above'} the warning`,
    );
type Levels = ReturnType<typeof levels>;
const inOrder = (warning: number, critical: number, below: boolean) =>
  below ? critical <= warning : critical >= warning;

const optionalEach = <K extends string, T extends z.ZodType>(keys: readonly K[], schemaOf: (key: K) => T) =>
  Object.fromEntries(keys.map((key) => [key, schemaOf(key).optional()])) as Record<K, z.ZodOptional<T>>;
const optional = <K extends string, T extends z.ZodType>(keys: readonly K[], schema: T) =>
  optionalEach(keys, () => schema);

/** The keys of a group that settings are read from. */
function settingKeys(group: string): Record<string, z.ZodOptional> {
  const rows: readonly Pick<SettingRow, 'config' | 'holds'>[] = [...Object.values(settings), ...formerSettings];
  const own = rows.filter(({ config }) => config.startsWith(`${group}.`));
  return Object.fromEntries(
    own.map(({ config, holds }) => [config.slice(group.length + 1), schemaOf(holds).optional()]),
  );
}

function schemaOf(holds: ConfigValue | undefined): z.ZodType {
  if (holds === undefined) return settingText;
  if (holds === 'switch') return z.boolean();
  return holds === 'port' ? z.int().min(1).max(65_535) : z.enum(holds);
}

const outputs = Object.fromEntries(Object.entries(outputRows).map(([key, { schema }]) => [key, schema.nullish()])) as {
  [Key in OutputKey]: z.ZodOptional<z.ZodNullable<(typeof outputRows)[Key]['schema']>>;
};

/** A metric of the config file as far as the rest of that file depends on it. */
export type OwnName = { readonly name: string; readonly below: boolean };

const thresholdsSchema = (own: readonly OwnName[]) =>
  z.strictObject({
    ...optional(
      formerThresholds.map(({ key }) => key),
      bound,
    ),
    metrics: z
      .strictObject({
        ...optionalEach<string, Levels>(metricIds, (id) => levels(isSmallBad(id as MetricId))),
        ...Object.fromEntries(own.map(({ name, below }) => [name, levels(below).optional()])),
      })
      .optional(),
    checks: z
      .strictObject({
        ...optional(checkIds, z.union([z.literal(false), z.strictObject(waiting)])),
        ...optionalEach(boundedChecks, (id) => z.union([z.literal(false), levels(checksOfSmallNumbers.includes(id))])),
      })
      .optional(),
  });

const isSmallBad = (id: MetricId): boolean => (registry[id].levels?.below ?? registry[id].below) === true;

/** What a config file may hold that has metrics of these names. */
export const configSchemaWith = (own: readonly OwnName[]) => {
  const names = own.map(({ name }) => name);
  return z.strictObject({
    etcd: z.strictObject(settingKeys('etcd')).nullish(),
    metrics: z.strictObject(optional(names, ownMetricSchema)).nullish(),
    thresholds: thresholdsSchema(own).nullish(),
    serve: z.strictObject({ ...settingKeys('serve'), ...outputs }).nullish(),
    observability: z.strictObject(settingKeys('observability')).nullish(),
    logging: z.strictObject(settingKeys('logging')).nullish(),
    view: viewSchema(names).nullish(),
  });
};

/** The part of a config file on which the schema of the rest depends. */
export const ownMetricsSchema = z.object({ metrics: z.record(z.string(), ownMetricSchema).optional() });

export type ConfigSchema = ReturnType<typeof configSchemaWith>;
