import { colorChoices, glyphChoices, usualInterval, usualWindow } from '../basics/screen-options.ts';
import { chartIds } from '../basics/traits.ts';
import type { AnyMetricId } from '../metrics/own-metrics.ts';
import { metricIds, registry } from '../metrics/registry.ts';
import type { AnyChart } from './cause.ts';

/** ★ The panes of the screen by name; what each of them draws is the screen's business. */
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

/** The columns of the member table that can be switched on and off, by name. */
export const columnIds: readonly ColumnId[] = [
  ...metricIds.filter((id) => registry[id].column !== undefined),
  'version',
  'id',
  'age',
];

/** Seconds, true or false, one of these words, or true or false for each of these names. */
type Holds = 'seconds' | 'switch' | readonly string[] | { readonly each: readonly string[] };

type ViewOption = {
  readonly holds: Holds;
  /** Its value where the config file says nothing. */
  readonly usual: number | boolean | string | Readonly<Record<string, boolean>>;
  /** The least number of seconds. */
  readonly least?: number;
  /** Whether the names of the metrics under `metrics:` count among its words. */
  readonly takesOwnMetrics?: true;
  readonly help: string;
};

/** ★ What the config file can say of the screen of `etcdoc top`, by key under `view:`. */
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

type ValueOf<What> = What extends 'seconds'
  ? number
  : What extends 'switch'
    ? boolean
    : What extends { readonly each: readonly (infer Name extends string)[] }
      ? Readonly<Partial<Record<Name, boolean>>>
      : What extends readonly (infer Word)[]
        ? Word
        : never;

/** Each of these options with its value. */
export type WholeView = { readonly [Key in ViewKey]: ValueOf<Options[Key]['holds']> };

/** What the config file says under `view:`. */
export type SavedView = { readonly [Key in ViewKey]?: WholeView[Key] | undefined };

export const viewOptions: Readonly<Record<ViewKey, ViewOption>> = options;
export const viewKeys = Object.keys(options) as readonly ViewKey[];

/** The view where the config file says nothing. */
export const usualView = Object.fromEntries(viewKeys.map((key) => [key, options[key].usual])) as WholeView;
