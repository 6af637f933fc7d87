import { type CheckId, isLimitId, limitedMetric } from '../model/basics/check-id.ts';
import { metricIds, registry } from '../model/metrics/registry.ts';

const metricsByCheck: ReadonlyMap<string, string> = new Map(
  metricIds.flatMap((id) => {
    const check = registry[id].check?.id;
    return check === undefined ? [] : [[check, id]];
  }),
);

/** Returns the metric that a check compares with a threshold, or the check's ID if it reads several. */
export function metricOfCheck(check: CheckId): string {
  return isLimitId(check) ? limitedMetric(check) : (metricsByCheck.get(check) ?? check);
}
