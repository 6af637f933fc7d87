import { collectLookbacks } from '../../../src/model/rules/expression.ts';
import type { Rule } from '../../../src/model/rules/rule.ts';
import { createRuleAlerts } from '../../../src/model/rules/rule-findings.ts';
import { createSeriesStore } from '../../../src/model/rules/series-store.ts';
import type { Labels } from '../../../src/model/sample/metric-set.ts';

/** A time series with one value for each step. Undefined marks a gap. */
export type Series = {
  readonly name: string;
  readonly labels: Labels;
  readonly values: readonly (number | undefined)[];
};

/** An alert at one step, as in Prometheus' ALERTS series. */
export type EvaluatedAlert = { readonly state: 'pending' | 'firing'; readonly labels: Labels };

/** A test case: series of equal length with a common step. */
export type Scene = { readonly name: string; readonly stepSeconds: number; readonly series: readonly Series[] };

/** Builds `count` values from a function of the step number. */
export const makeValues = (
  count: number,
  valueAt: (step: number) => number | undefined,
): readonly (number | undefined)[] => Array.from({ length: count }, (_, step) => valueAt(step));

/** Evaluates the rules at each step, starting at time 0, and returns the alerts of every step. */
export function evaluateScene(
  rules: readonly Rule[],
  { series, stepSeconds }: Scene,
): readonly (readonly EvaluatedAlert[])[] {
  const lookbacks = new Map<string, number>();
  for (const { expr } of rules) collectLookbacks(expr, 0, lookbacks);
  const store = createSeriesStore(lookbacks);
  const alertsAt = createRuleAlerts(rules);
  const count = Math.max(...series.map(({ values }) => values.length));
  return Array.from({ length: count }, (_, step) => {
    const at = step * stepSeconds * 1000;
    const values = series.flatMap(({ name, labels, values: seriesValues }) => {
      const value = seriesValues[step];
      return value === undefined ? [] : [{ name, labels, value }];
    });
    store.push({ at, targets: [{ labels: {}, values }] });
    return alertsAt(store, at).map(({ rule, labels, state }) => ({
      state,
      labels: { alertname: rule.alert, severity: rule.severity, ...labels },
    }));
  });
}

/** Returns the time of each step at which the alert fires, in minutes from the start. */
export function listFiringMinutes(rules: readonly Rule[], scene: Scene, alert: string): readonly number[] {
  return evaluateScene(rules, scene).flatMap((alerts, step) =>
    alerts.some(({ state, labels }) => state === 'firing' && labels.alertname === alert)
      ? [(step * scene.stepSeconds) / 60]
      : [],
  );
}
