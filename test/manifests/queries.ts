import type { ExposedMetrics } from './exposed-metrics.ts';

/**
 * Returns the metric names in a PromQL query: identifiers with an underscore, except labels, functions and operators.
 */
export function listMetricNames(query: string): readonly string[] {
  const stripped = query
    .replace(/"[^"]*"/g, '""')
    .replace(/\{[^}]*\}/g, '')
    .replace(/\b(?:by|without|on|ignoring|group_left) \([^)]*\)/g, '');
  const identifiers = stripped.match(/[a-zA-Z_:][\w:]*(?![\w:]*\s*\()/g) ?? [];
  return [...new Set(identifiers.filter((identifier) => !operators.has(identifier) && identifier.includes('_')))];
}

/** Returns the labels in a query's grouping clauses and matchers. */
function listLabelNames(query: string): readonly string[] {
  const grouped = [...query.matchAll(/\b(?:by|without|on|ignoring) \(([^)]*)\)/g)].flatMap(([, list = '']) =>
    list.split(', '),
  );
  const matched = [...query.matchAll(/(\w+)(?:=~|!~|!=|=)"/g)].map(([, label = '']) => label);
  return [...new Set([...grouped, ...matched])];
}

/** Returns the metric and label names that a query uses but the daemon does not expose. */
export function findUnexposedNames(query: string, exposed: ExposedMetrics): readonly string[] {
  const names = listMetricNames(query);
  const labels = new Set(names.flatMap((name) => [...(exposed.get(name) ?? [])]));
  // If the metrics have no labels in any recording, the query's labels cannot be checked.
  if (labels.size === 0) return names.filter((name) => !exposed.has(name));
  return [
    ...names.filter((name) => !exposed.has(name)),
    ...listLabelNames(query).filter((label) => !labels.has(label) && !targetLabels.has(label)),
  ];
}

const operators = new Set(['and', 'or', 'unless', 'bool', 'offset', 'group_left']);
/** The labels that Prometheus adds to a target, and the conventional `cluster` label. */
const targetLabels = new Set(['cluster', 'instance', 'namespace', 'node', 'job']);
