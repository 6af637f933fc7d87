import type { Expression, Selector } from '../../src/model/rules/expression.ts';
import type { LabelFilter } from '../../src/model/sample/metric-set.ts';

/** `getMatchers` returns the extra label matchers for a metric name. */
export function toPromql(expression: Expression, getMatchers: (name: string) => readonly string[]): string {
  const format = (node: Expression): string => {
    switch (node.kind) {
      case 'select':
        return formatSelector(node);
      case 'range':
        return `${node.op === 'last' ? 'last_over_time' : node.op}(${formatSelector(node.operand, node.seconds)})`;
      case 'subquery':
        return `increase((${format(node.operand)})[${formatPromDuration(node.seconds)}:${formatPromDuration(node.step)}])`;
      case 'predict':
        return `predict_linear(${formatSelector(node.operand, node.seconds)}, ${node.ahead})`;
      case 'aggregate':
        return `${node.op}${formatGrouping(node)} (${format(node.operand)})`;
      case 'quantile':
        return `histogram_quantile(${node.q}, ${format(node.operand)})`;
      case 'compare':
        return `${formatOperand(node.left)} ${node.op}${node.bool ? ' bool' : ''} ${formatOperand(node.right)}`;
      case 'calculate':
      case 'or':
      case 'and':
        return `${formatOperand(node.left)} ${node.kind === 'calculate' ? node.op : node.kind} ${formatOperand(node.right)}`;
      case 'absent':
        return `absent(${formatSelector(node.operand)})`;
    }
  };
  const formatOperand = (node: Expression | number): string => {
    if (typeof node === 'number') return String(node);
    return binaryKinds.has(node.kind) ? `(${format(node)})` : format(node);
  };
  const formatSelector = ({ name, where, offset }: Selector, range?: number): string => {
    const matchers = [...getMatchers(name), ...Object.entries(where ?? {}).map(formatMatcher)];
    return [
      name,
      matchers.length > 0 ? `{${matchers.join(', ')}}` : '',
      range === undefined ? '' : `[${formatPromDuration(range)}]`,
      offset ? ` offset ${formatPromDuration(offset)}` : '',
    ].join('');
  };
  return format(expression);
}

/** Uses the largest unit that divides the duration evenly: 4h, 15m, 90s. */
export function formatPromDuration(seconds: number): string {
  if (seconds > 0 && seconds % 3600 === 0) return `${seconds / 3600}h`;
  if (seconds > 0 && seconds % 60 === 0) return `${seconds / 60}m`;
  return `${seconds}s`;
}

const binaryKinds: ReadonlySet<Expression['kind']> = new Set(['compare', 'calculate', 'or', 'and']);

function formatGrouping({ by, without }: Extract<Expression, { kind: 'aggregate' }>): string {
  if (by) return ` by (${by.join(', ')})`;
  return without ? ` without (${without.join(', ')})` : '';
}

function formatMatcher([label, condition]: [string, LabelFilter[string]]): string {
  if (typeof condition === 'string') return `${label}=${JSON.stringify(condition)}`;
  const isNegated = 'not' in condition;
  const values = isNegated ? condition.not : condition;
  // Label values in rule sets have no regex metacharacters, so they need no escaping.
  if (values.length === 1) return `${label}${isNegated ? '!=' : '='}${JSON.stringify(values[0])}`;
  return `${label}${isNegated ? '!~' : '=~'}${JSON.stringify(values.join('|'))}`;
}
