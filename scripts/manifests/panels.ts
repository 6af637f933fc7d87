import type { Levels, MetricEntry } from '../../src/model/metrics/registry/entry.ts';
import type { MetricId } from '../../src/model/metrics/registry.ts';
import { toExportedName } from '../../src/report/metrics/view-families.ts';
import type { Unit } from '../../src/util/format.ts';

/** A Grafana panel without a grid position. */
export type Panel = {
  readonly type: 'timeseries' | 'stat' | 'table';
  readonly title: string;
  readonly description: string;
  readonly datasource: typeof datasource;
  readonly targets: readonly Target[];
  readonly fieldConfig: { readonly defaults: FieldDefaults; readonly overrides: readonly object[] };
  readonly options: object;
  readonly transformations?: readonly object[] | undefined;
};

type Target = {
  readonly refId: string;
  readonly datasource: typeof datasource;
  readonly expr: string;
  readonly legendFormat: string;
  readonly instant?: boolean | undefined;
  readonly range?: boolean | undefined;
  readonly format?: 'table' | undefined;
};

export type ThresholdStep = { readonly color: string; readonly value: number | null };

type FieldDefaults = {
  readonly unit: string;
  readonly min?: number | undefined;
  readonly noValue?: string | undefined;
  readonly color?: object | undefined;
  readonly thresholds: { readonly mode: 'absolute'; readonly steps: readonly ThresholdStep[] };
  readonly custom?: object | undefined;
};

const datasource = { type: 'prometheus', uid: '$datasource' } as const;

/** Label matchers for the dashboard variables. */
export const memberMatchers = 'cluster=~"$cluster", member=~"$member"';
export const clusterMatcher = 'cluster=~"$cluster"';

/** A time series of a registry metric, with one line per member and horizontal lines for the thresholds. */
export function metricPanel(
  id: MetricId,
  { title, unit, help, levels, requiredOption, sinceVersion }: MetricEntry,
): Panel {
  const requirements = [
    requiredOption && `Needs ${requiredOption}.`,
    sinceVersion && `Needs etcd ${sinceVersion} or later.`,
  ].filter(Boolean);
  return timeSeriesPanel({
    title,
    description: [help, ...requirements].join(' '),
    unit,
    steps: toThresholdSteps(levels),
    lines: [
      {
        // Deduplicates daemons that watch the same member.
        expr: `${levels?.below ? 'min' : 'max'} by (cluster, member) (${toExportedName(id)}{${memberMatchers}})`,
        legend: '{{member}}',
      },
    ],
  });
}

type TimeSeriesOptions = {
  readonly title: string;
  readonly description: string;
  readonly unit: Unit;
  readonly steps?: readonly ThresholdStep[] | undefined;
  readonly lines: readonly { readonly expr: string; readonly legend: string }[];
};

export function timeSeriesPanel({ title, description, unit, steps = [baseStep], lines }: TimeSeriesOptions): Panel {
  return {
    type: 'timeseries',
    title,
    description,
    datasource,
    targets: lines.map(({ expr, legend }, index) => ({
      refId: 'ABCDEFGH'.charAt(index),
      datasource,
      expr,
      legendFormat: legend,
      range: true,
    })),
    fieldConfig: {
      defaults: {
        unit: grafanaUnits[unit],
        min: 0,
        color: { mode: 'palette-classic' },
        thresholds: { mode: 'absolute', steps },
        custom: {
          drawStyle: 'line',
          lineWidth: 1,
          fillOpacity: 0,
          showPoints: 'never',
          spanNulls: false,
          thresholdsStyle: { mode: steps.length > 1 ? 'dashed' : 'off' },
        },
      },
      overrides: [],
    },
    options: {
      legend: { displayMode: 'list', placement: 'bottom', showLegend: true },
      tooltip: { mode: 'multi', sort: 'desc' },
    },
  };
}

type StatOptions = {
  readonly title: string;
  readonly description: string;
  readonly expr: string;
  readonly unit?: Unit | undefined;
  readonly steps?: readonly ThresholdStep[] | undefined;
  /** Shows the series name instead of its value. */
  readonly legend?: string | undefined;
};

export function statPanel({
  title,
  description,
  expr,
  unit = 'count',
  steps = [baseStep],
  legend,
}: StatOptions): Panel {
  return {
    type: 'stat',
    title,
    description,
    datasource,
    targets: [{ refId: 'A', datasource, expr, legendFormat: legend ?? '', instant: true, range: false }],
    fieldConfig: {
      defaults: { unit: grafanaUnits[unit], noValue: '?', thresholds: { mode: 'absolute', steps } },
      overrides: [],
    },
    options: {
      colorMode: steps.length > 1 ? 'background' : 'none',
      graphMode: 'none',
      justifyMode: 'center',
      textMode: legend === undefined ? 'value' : 'name',
      reduceOptions: { calcs: ['lastNotNull'], fields: '', values: false },
    },
  };
}

export function tablePanel(options: {
  title: string;
  description: string;
  expr: string;
  columns: readonly string[];
}): Panel {
  const { title, description, expr, columns } = options;
  return {
    type: 'table',
    title,
    description,
    datasource,
    targets: [{ refId: 'A', datasource, expr, legendFormat: '', instant: true, range: false, format: 'table' }],
    fieldConfig: {
      defaults: { unit: 'short', noValue: 'none', thresholds: { mode: 'absolute', steps: [baseStep] } },
      overrides: [],
    },
    options: { showHeader: true, cellHeight: 'sm' },
    transformations: [{ id: 'filterFieldsByName', options: { include: { names: columns } } }],
  };
}

const baseStep: ThresholdStep = { color: 'green', value: null };
export const criticalSteps: readonly ThresholdStep[] = [baseStep, { color: 'red', value: 1 }];
export const warningSteps: readonly ThresholdStep[] = [baseStep, { color: 'orange', value: 1 }];

function toThresholdSteps(levels: Levels | undefined): readonly ThresholdStep[] {
  const { warning, critical, below } = levels ?? {};
  const step = (color: string, value: number | undefined) => (value === undefined ? [] : [{ color, value }]);
  if (!below) return [baseStep, ...step('orange', warning), ...step('red', critical)];
  // Steps are in ascending order, and here the lowest values are the worst.
  const worst = critical === undefined ? 'orange' : 'red';
  return [{ color: worst, value: null }, ...step('orange', critical), ...step('green', warning)];
}

const grafanaUnits: Readonly<Record<Unit, string>> = {
  seconds: 's',
  bytes: 'bytes',
  bytesPerSecond: 'binBps',
  perSecond: 'cps',
  count: 'short',
  entries: 'short',
  ratio: 'percentunit',
  cores: 'short',
};
