import type { Expression, Selector } from '../../src/model/rules/expression.ts';
import type { Where } from '../../src/model/sample/metric-set.ts';

/** `getMatchers` returns the extra label matchers for a metric name. */
export function promqlOf(expression: Expression, getMatchers: (name: string) => readonly string[]): string {
  const format = (node: Expression): string => {
    switch (node.kind) {
      case 'select':
        return formatSelector(node);
      case 'over':
        return `${node.how === 'last' ? 'last_over_time' : node.how}(${formatSelector(node.of, node.seconds)})`;
      case 'increaseOf':
        return `increase((${format(node.of)})[${span(node.seconds)}:${span(node.step)}])`;
      case 'predict':
        return `predict_linear(${formatSelector(node.of, node.seconds)}, ${node.ahead})`;
      case 'aggregate':
        return `${node.how}${formatGrouping(node)} (${format(node.of)})`;
      case 'quantile':
        return `histogram_quantile(${node.q}, ${format(node.of)})`;
      case 'compare':
        return `${formatOperand(node.left)} ${node.how}${node.bool ? ' bool' : ''} ${formatOperand(node.right)}`;
      case 'calculate':
      case 'or':
      case 'and':
        return `${formatOperand(node.left)} ${node.kind === 'calculate' ? node.how : node.kind} ${formatOperand(node.right)}`;
      case 'absent':
        return `absent(${formatSelector(node.of)})`;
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
      range === undefined ? '' : `[${span(range)}]`,
      offset ? ` offset ${span(offset)}` : '',
    ].join('');
  };
  return format(expression);
}

/** Uses the largest unit that divides the duration evenly: 4h, 15m, 90s. */
export function span(seconds: number): string {
  if (seconds > 0 && seconds % 3600 === 0) return `${seconds / 3600}h`;
  if (seconds > 0 && seconds % 60 === 0) return `${seconds / 60}m`;
  return `${seconds}s`;
}

const binaryKinds: ReadonlySet<Expression['kind']> = new Set(['compare', 'calculate', 'or', 'and']);

function formatGrouping({ by, without }: Extract<Expression, { kind: 'aggregate' }>): string {
  if (by) return ` by (${by.join(', ')})`;
  return without ? ` without (${without.join(', ')})` : '';
}

function formatMatcher([label, condition]: [string, Where[string]]): string {
  if (typeof condition === 'string') return `${label}=${JSON.stringify(condition)}`;
  const isNegated = 'not' in condition;
  const values = isNegated ? condition.not : condition;
  // Label values in rule sets have no regex metacharacters, so they need no escaping.
  if (values.length === 1) return `${label}${isNegated ? '!=' : '='}${JSON.stringify(values[0])}`;
  return `${label}${isNegated ? '!~' : '=~'}${JSON.stringify(values.join('|'))}`;
}
