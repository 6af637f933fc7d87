import { type CheckId, getThresholdMetric, isThresholdId } from '../model/core/check-id.ts';
import { metricIds, metricRegistry } from '../model/metrics/registry.ts';

const metricsByCheck: ReadonlyMap<string, string> = new Map(
  metricIds.flatMap((id) => {
    const check = metricRegistry[id].check?.id;
    return check === undefined ? [] : [[check, id]];
  }),
);

/** Returns the metric that a check compares with a threshold, or the check's ID if it reads several. */
export function getCheckMetric(check: CheckId): string {
  return isThresholdId(check) ? getThresholdMetric(check) : (metricsByCheck.get(check) ?? check);
}
