import { type CheckId, isLimitId, limitedMetric } from '../model/basics/check-id.ts';
import { metricIds, registry } from '../model/metrics/registry.ts';

const metrics: ReadonlyMap<string, string> = new Map(
  metricIds.flatMap((id) => {
    const check = registry[id].check?.id;
    return check === undefined ? [] : [[check, id]];
  }),
);

/** The metric whose level a check looks at; the check's own id where it looks at more than one number. */
export function metricOfCheck(check: CheckId): string {
  return isLimitId(check) ? limitedMetric(check) : (metrics.get(check) ?? check);
}
