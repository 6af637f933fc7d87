import { memoizeRecent } from '../../util/collections.ts';
import type { Moment } from '../history/moment.ts';
import { shiftTimes } from '../history/store/elapsed-time.ts';
import { SampleStore, type StoredSample } from '../history/store/sample-store.ts';
import { createValueChanges } from '../history/store/value-changes.ts';
import type { Alert } from '../view/finding.ts';

/** Active alerts change a little with each sample, so they are packed. Resolved ones never change, and are shared. */
type StoredAlerts = { readonly active: StoredSample<readonly Alert[]>; readonly resolved: readonly Alert[] };

/** The alerts at each retained sample, active ones first. */
export function createAlertHistory() {
  const lists = createValueChanges<StoredAlerts>((a, b) => a === b, Number.POSITIVE_INFINITY);
  const store = new SampleStore<readonly Alert[]>();
  const join = memoizeRecent(({ active, resolved }: StoredAlerts) => [...store.read(active), ...resolved]);
  let lastRecorded: readonly Alert[] | undefined;
  return {
    at(sampleNumber: number): readonly Alert[] {
      const stored = lists.at(sampleNumber)?.value;
      return stored === undefined ? [] : join(stored);
    },
    record(moment: Moment, alerts: readonly Alert[]): void {
      lists.evictBefore(moment.oldest.sampleNumber);
      if (alerts === lastRecorded) return;
      lastRecorded = alerts;
      const count = alerts.findLastIndex(({ clearedAt }) => clearedAt === undefined) + 1;
      const [resolved, before] = [alerts.slice(count), lists.at(moment.sampleNumber)?.value.resolved];
      const isSame = before?.length === resolved.length && before[0] === resolved[0];
      lists.record(moment, { active: store.add(alerts.slice(0, count)), resolved: isSame ? before : resolved });
    },
    shiftClock(ms: number): void {
      const shift = memoizeRecent((alert: Alert) => shiftTimes(alert, ms), 256);
      const shiftAll = memoizeRecent((alerts: readonly Alert[]) => alerts.map(shift));
      lists.rewrite(({ active, resolved }) => ({
        active: store.add(store.read(active).map((alert) => shiftTimes(alert, ms))),
        resolved: shiftAll(resolved),
      }));
    },
  };
}
