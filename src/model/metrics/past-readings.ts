import { getOrCreate } from '../basics/get-or-create.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { evaluate } from './evaluate-recipe.ts';
import { metricContextAt } from './evaluation.ts';
import { type MetricId, registry } from './registry.ts';

/** The latest value in the last `seconds` of a metric that needs no window. */
export function lastReading(moment: Moment, id: string, metric: MetricId, seconds: number): number | undefined {
  const values = moment.column(readingColumn(metric), id);
  const last = moment.last(({ sampleNumber }) => values.at(sampleNumber) !== undefined, seconds);
  return last && values.at(last.sampleNumber);
}

const readingColumns = new Map<MetricId, ColumnDefinition>();

/** The column of a metric that needs no window. */
export const readingColumn = (metric: MetricId): ColumnDefinition =>
  getOrCreate(readingColumns, metric, () => (moment, id) => {
    const member = moment.member(id);
    return member && evaluate(registry[metric].recipe, metricContextAt(moment, member, 0)).value;
  });
