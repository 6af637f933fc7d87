import { formatRatio } from '../basics/format.ts';
import { getOrCreate } from '../basics/get-or-create.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { evaluate } from '../metrics/evaluate-recipe.ts';
import { metricContextAt } from '../metrics/evaluation.ts';
import { type MetricId, registry } from '../metrics/registry.ts';
import { exceededBound } from '../metrics/thresholds.ts';
import type { Check } from './check.ts';

/** etcd needs a file twice a minute, and ends then. */
const longestSeconds = 90;

/** etcd needs a file descriptor to count them: when the number leaves its page after it was high, none is left. */
export const withFilesUsedUp = (check: Check): Check => ({
  ...check,
  ofMember: (member, context, facts) => {
    if (member.readings.openFdsRatio.unknown?.reason !== 'not-exposed') return check.ofMember?.(member, context, facts);
    const value = lastReading(context.moment, member.id, 'openFdsRatio', longestSeconds);
    if (value === undefined || !exceededBound(value, context.levelsOf('openFdsRatio') ?? {})) return undefined;
    const { remedy = '', source = '' } = registry.openFdsRatio.check ?? {};
    const text = `out of file descriptors (${formatRatio(value)} were in use at the last reading)`;
    return { severity: 'critical', value, unit: 'ratio', text, remedy, source };
  },
});

/** The last value that a number of one sample had in the last `seconds`. */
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
