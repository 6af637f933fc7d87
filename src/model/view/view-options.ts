import { colorChoices, defaultIntervalSeconds, defaultWindowSeconds, glyphChoices } from '../core/option-values.ts';
import { chartIds } from '../core/traits.ts';
import type { AnyMetricId } from '../metrics/custom-metrics.ts';
import { metricIds, metricRegistry } from '../metrics/registry.ts';
import type { AnyChart } from './cause.ts';
import { paneIds } from './pane-ids.ts';

export type PaneId = (typeof paneIds)[number];

/** Returns a pane's name under `view.panes` in the config file. */
export const toPaneSetting = (id: PaneId): string => (id === 'maintenance' ? 'may' : id);

export const paneSettings: readonly string[] = paneIds.map(toPaneSetting);

export type ColumnId = AnyMetricId | 'version' | 'id' | 'age';

/** The optional columns of the member table. */
export const columnIds: readonly ColumnId[] = [
  ...metricIds.filter((id) => metricRegistry[id].column !== undefined),
  'version',
  'id',
  'age',
];

/** A duration, a boolean, one of a list of choices, or a boolean for each of a list of names. */
type OptionType = 'seconds' | 'switch' | readonly string[] | { readonly each: readonly string[] };

type ViewOption = {
  readonly type: OptionType;
  readonly defaultValue: number | boolean | string | Readonly<Record<string, boolean>>;
  readonly minSeconds?: number;
  /** Whether the names of custom metrics (under `metrics:`) are also valid choices. */
  readonly acceptsCustomMetrics?: true;
  readonly help: string;
};

/** The options for `etcdoc top`, by their key under `view:` in the config file. */
const options = {
  interval: {
    type: 'seconds',
    minSeconds: 0.5,
    defaultValue: defaultIntervalSeconds,
    help: 'seconds between samples, at least 0.5',
  },
  window: {
    type: 'seconds',
    minSeconds: 1,
    defaultValue: defaultWindowSeconds,
    help: 'window for rates and p99, in seconds',
  },
  sort: {
    type: ['name', 'health', 'role', ...columnIds],
    defaultValue: 'name',
    acceptsCustomMetrics: true,
    help: 'sort members by name, health, role or a column',
  },
  reverse: { type: 'switch', defaultValue: false, help: 'true reverses the sort order' },
  columns: {
    type: { each: columnIds },
    defaultValue: {},
    acceptsCustomMetrics: true,
    help: 'true shows, false hides; default by width',
  },
  chart: {
    type: ['auto', ...chartIds, ...metricIds] as readonly ('auto' | AnyChart)[],
    defaultValue: 'auto',
    acceptsCustomMetrics: true,
    help: 'a chart or any metric; auto follows the current problem',
  },
  scale: { type: ['fixed', 'visible'], defaultValue: 'fixed', help: 'visible scales charts to the visible values' },
  layout: {
    type: ['normal', 'wide', 'compact'],
    defaultValue: 'normal',
    help: 'wide gives charts more room; compact hides them',
  },
  panes: { type: { each: paneSettings }, defaultValue: {}, help: 'false hides a pane' },
  header: { type: 'switch', defaultValue: true, help: 'false shows one header line instead of two' },
  events: { type: ['all', 'ongoing'], defaultValue: 'all', help: 'ongoing hides resolved events' },
  color: { type: colorChoices, defaultValue: 'auto', help: colorChoices.join(', ') },
  glyphs: { type: glyphChoices, defaultValue: 'auto', help: glyphChoices.join(', ') },
} as const satisfies Record<string, ViewOption>;

type Options = typeof options;
export type ViewKey = keyof Options;

type OptionValue<Type> = Type extends 'seconds'
  ? number
  : Type extends 'switch'
    ? boolean
    : Type extends { readonly each: readonly (infer Name extends string)[] }
      ? Readonly<Partial<Record<Name, boolean>>>
      : Type extends readonly (infer Choice)[]
        ? Choice
        : never;

export type ViewSettings = { readonly [Key in ViewKey]: OptionValue<Options[Key]['type']> };

/** The `view:` section of the config file. */
export type SavedViewSettings = { readonly [Key in ViewKey]?: ViewSettings[Key] | undefined };

export const viewOptions: Readonly<Record<ViewKey, ViewOption>> = options;
export const viewKeys = Object.keys(options) as readonly ViewKey[];

export const defaultViewSettings = Object.fromEntries(
  viewKeys.map((key) => [key, options[key].defaultValue]),
) as ViewSettings;
