import { type AnyMetricId, getMetric } from '../../model/metrics/custom-metrics.ts';
import type { MemberView } from '../../model/view/view.ts';
import type { Unit } from '../../util/format.ts';
import type { PaneContext } from '../pane.ts';
import { selectTimeScale } from './charts.ts';
import { countBuckets, type TimeScale } from './time-scale.ts';
import type { BucketValues } from './value-scales.ts';

/** The history of a metric, in closed buckets. */
export type Series = { readonly values: BucketValues; readonly time: TimeScale; readonly unit: Unit };

/** Combines the members' values bucket by bucket. A bucket is a gap only if no member has a value. */
export function selectChartSeries(
  context: PaneContext,
  metric: AnyMetricId,
  members: readonly MemberView[],
  combine: 'sum' | 'max' = 'max',
): Series {
  const time = selectTimeScale(context);
  const columns = countBuckets(time);
  const values = new Array<number | undefined>(columns).fill(undefined);
  for (const { id: memberId } of members) {
    const trend = context.trend({ metric, memberId, columns, secondsPerColumn: time.bucketSeconds, isClosed: true });
    trend.values.forEach((value, bucket) => {
      const total = values[bucket] ?? 0;
      if (value !== undefined) values[bucket] = combine === 'sum' ? total + value : Math.max(total, value);
    });
  }
  return { values, time, unit: getMetric(context.view, metric).unit };
}
