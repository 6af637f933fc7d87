import type { LabelFilter } from '../sample/metric-set.ts';

/** A syntax tree for the subset of PromQL that the rule sets use. Times are in seconds. */
export type Expression =
  | Selector
  /** rate, increase or last_over_time of a range, with counter resets and extrapolation as in Prometheus. */
  | {
      readonly kind: 'range';
      readonly op: 'rate' | 'increase' | 'last';
      readonly operand: Selector;
      readonly seconds: number;
    }
  /** increase of a subquery: `increase(EXPRESSION[seconds:step])`. */
  | { readonly kind: 'subquery'; readonly operand: Expression; readonly seconds: number; readonly step: number }
  /** predict_linear. */
  | { readonly kind: 'predict'; readonly operand: Selector; readonly seconds: number; readonly ahead: number }
  | {
      readonly kind: 'aggregate';
      readonly op: 'sum' | 'max' | 'count';
      readonly operand: Expression;
      readonly by?: readonly string[] | undefined;
      readonly without?: readonly string[] | undefined;
    }
  /** histogram_quantile. */
  | { readonly kind: 'quantile'; readonly q: number; readonly operand: Expression }
  | {
      readonly kind: 'compare';
      readonly op: Comparison;
      readonly left: Expression;
      readonly right: Expression | number;
      /** Returns 0 or 1 instead of filtering, like PromQL's `bool` modifier. */
      readonly bool?: boolean | undefined;
    }
  | {
      readonly kind: 'calculate';
      readonly op: Operator;
      readonly left: Expression;
      readonly right: Expression | number;
    }
  | { readonly kind: 'or' | 'and'; readonly left: Expression; readonly right: Expression }
  | { readonly kind: 'absent'; readonly operand: Selector };

/** The series with this name, as they were `offset` seconds ago. */
export type Selector = {
  readonly kind: 'select';
  readonly name: string;
  readonly where?: LabelFilter | undefined;
  readonly offset?: number | undefined;
};

export type Comparison = '==' | '!=' | '>' | '>=' | '<' | '<=';

export type Operator = '+' | '-' | '*' | '/' | '%';

/** Values older than this are ignored (the lookback delta of Prometheus). */
export const lookbackSeconds = 300;

export function select(name: string, where?: LabelFilter, offset?: number): Selector {
  return { kind: 'select', name, where, offset };
}

const overRange =
  (op: 'rate' | 'increase' | 'last') =>
  (operand: Selector, seconds: number): Expression => ({ kind: 'range', op, operand, seconds });

export const rateOver = overRange('rate');
export const increaseOver = overRange('increase');
export const lastOver = overRange('last');

const aggregate =
  (op: 'sum' | 'max' | 'count', clause: 'by' | 'without') =>
  (operand: Expression, ...labels: string[]): Expression => ({ kind: 'aggregate', op, operand, [clause]: labels });

export const sumByLabels = aggregate('sum', 'by');
export const countBy = aggregate('count', 'by');
export const sumWithout = aggregate('sum', 'without');
export const countWithout = aggregate('count', 'without');
export const maxWithout = aggregate('max', 'without');

export const histogramQuantile = (q: number, operand: Expression): Expression => ({ kind: 'quantile', q, operand });

export const p99 = (family: string, seconds: number, offset?: number): Expression =>
  histogramQuantile(0.99, rateOver(select(`${family}_bucket`, undefined, offset), seconds));

type CompareNode = Extract<Expression, { kind: 'compare' }>;

export function compare(left: Expression, op: Comparison, right: Expression | number): CompareNode {
  return { kind: 'compare', op, left, right };
}

export const compareBool = (...args: Parameters<typeof compare>): CompareNode => ({ ...compare(...args), bool: true });

export function calculate(left: Expression, op: Operator, right: Expression | number): Expression {
  return { kind: 'calculate', op, left, right };
}

function listOperands(expression: Expression): readonly Expression[] {
  if (expression.kind === 'select') return [];
  if (!('left' in expression)) return [expression.operand];
  const { left, right } = expression;
  return typeof right === 'number' ? [left] : [left, right];
}

/** For each series name, how many seconds of history the expression needs. */
export function collectLookbacks(expression: Expression, outerSeconds = 0, byName = new Map<string, number>()) {
  if (expression.kind === 'select') {
    const seconds = outerSeconds + (expression.offset ?? 0) + lookbackSeconds;
    byName.set(expression.name, Math.max(byName.get(expression.name) ?? 0, seconds));
  }
  const range = 'seconds' in expression ? expression.seconds : 0;
  for (const operand of listOperands(expression)) collectLookbacks(operand, outerSeconds + range, byName);
  return byName;
}

/** Whether all series that the expression needs exist; for `or` one side is enough. */
export function canEvaluate(expression: Expression, hasSeries: (name: string) => boolean): boolean {
  if (expression.kind === 'select') return hasSeries(expression.name);
  if (expression.kind === 'absent') return true;
  const parts = listOperands(expression).map((operand) => canEvaluate(operand, hasSeries));
  return expression.kind === 'or' ? parts.includes(true) : !parts.includes(false);
}
