import { colorChoices, glyphChoices, usualInterval, usualWindow } from '../basics/screen-options.ts';
import { chartIds } from '../basics/traits.ts';
import type { AnyMetricId } from '../metrics/own-metrics.ts';
import { metricIds, registry } from '../metrics/registry.ts';
import type { AnyChart } from './cause.ts';

/** The pane names that the config file accepts. `may` shows which members are safe to stop. */
export const paneIds = [
  'advice',
  'members',
  'chart',
  'chart-2',
  'chart-3',
  'chart-4',
  'events',
  'may',
  'leaders',
  'writers',
] as const;

export type ColumnId = AnyMetricId | 'version' | 'id' | 'age';

/** The optional columns of the member table. */
export const columnIds: readonly ColumnId[] = [
  ...metricIds.filter((id) => registry[id].column !== undefined),
  'version',
  'id',
  'age',
];

/** A duration, a boolean, one of a list of choices, or a boolean for each of a list of names. */
type OptionType = 'seconds' | 'switch' | readonly string[] | { readonly each: readonly string[] };

type ViewOption = {
  readonly holds: OptionType;
  readonly usual: number | boolean | string | Readonly<Record<string, boolean>>;
  readonly least?: number;
  /** Whether the names of custom metrics (under `metrics:`) are also valid choices. */
  readonly takesOwnMetrics?: true;
  readonly help: string;
};

/** The options for `etcdoc top`, by their key under `view:` in the config file. */
const options = {
  interval: { holds: 'seconds', least: 0.5, usual: usualInterval, help: 'seconds between samples, at least 0.5' },
  window: { holds: 'seconds', least: 1, usual: usualWindow, help: 'window for rates and p99, in seconds' },
  sort: {
    holds: ['name', 'health', 'role', ...columnIds],
    usual: 'name',
    takesOwnMetrics: true,
    help: 'sort members by name, health, role or a column',
  },
  reverse: { holds: 'switch', usual: false, help: 'true reverses the sort order' },
  columns: {
    holds: { each: columnIds },
    usual: {},
    takesOwnMetrics: true,
    help: 'true shows, false hides; default by width',
  },
  chart: {
    holds: ['auto', ...chartIds, ...metricIds] as readonly ('auto' | AnyChart)[],
    usual: 'auto',
    takesOwnMetrics: true,
    help: 'a chart or any metric; auto follows the current problem',
  },
  scale: { holds: ['fixed', 'visible'], usual: 'fixed', help: 'visible scales charts to the visible values' },
  layout: {
    holds: ['normal', 'wide', 'compact'],
    usual: 'normal',
    help: 'wide gives charts more room; compact hides them',
  },
  panes: { holds: { each: paneIds }, usual: {}, help: 'false hides a pane' },
  header: { holds: 'switch', usual: true, help: 'false shows one header line instead of two' },
  events: { holds: ['all', 'ongoing'], usual: 'all', help: 'ongoing hides resolved events' },
  color: { holds: colorChoices, usual: 'auto', help: colorChoices.join(', ') },
  glyphs: { holds: glyphChoices, usual: 'auto', help: glyphChoices.join(', ') },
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

export type WholeView = { readonly [Key in ViewKey]: OptionValue<Options[Key]['holds']> };

/** The `view:` section of the config file. */
export type SavedView = { readonly [Key in ViewKey]?: WholeView[Key] | undefined };

export const viewOptions: Readonly<Record<ViewKey, ViewOption>> = options;
export const viewKeys = Object.keys(options) as readonly ViewKey[];

export const usualView = Object.fromEntries(viewKeys.map((key) => [key, options[key].usual])) as WholeView;
