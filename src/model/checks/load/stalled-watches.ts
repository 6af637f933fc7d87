import { formatInteger } from '../../../util/format.ts';
import { timings } from '../../core/timings.ts';
import type { ColumnDefinition } from '../../history/moment.ts';
import { formatObservedDuration } from '../../history/streak.ts';
import { hasCustomWarning } from '../../metrics/thresholds.ts';
import { sumSeries } from '../../sample/series-index.ts';
import type { Check } from '../check.ts';

/** etcd syncs its slow watchers ten times a second, so even one that stays behind gets no events in time. */
export function addStalledWatches(check: Check): Check {
  return {
    ...check,
    evaluateMember: (member, context, facts) => {
      const { moment, config } = context;
      const { value = 0 } = member.readings.slowWatchers;
      const isBehind = moment.column(slowWatcherColumn, member.id);
      const seconds = value > 0 ? moment.secondsWhile(({ sampleNumber }) => isBehind.at(sampleNumber) === 1) : 0;
      const breach = check.evaluateMember?.(member, context, facts);
      if (breach || seconds < timings.slowWatchSeconds || hasCustomWarning(config, 'slowWatchers')) return breach;
      const total = formatInteger(Math.max(value, member.readings.watchers.value ?? 0));
      return {
        severity: 'warning',
        value,
        unit: 'count',
        hasLasted: true,
        text: `watches have been behind for ${formatObservedDuration(moment, seconds)} (${formatInteger(value)} of ${total} now)`,
        shorter: ['watches are behind'],
        past: { text: 'watches fell behind' },
        evidence: ['either a client has stopped reading its events, or etcd is not sending them'],
        remedy:
          'Look for a client that is frozen or has stopped reading, and restart it. If there is none, check the log of this member.',
        source: 'etcd_debugging_mvcc_slow_watcher_total',
      };
    },
  };
}

/** A sample without a page does not show that the watchers stayed behind. */
const slowWatcherColumn: ColumnDefinition = (moment, id) => {
  const page = moment.member(id)?.metrics;
  return Number(page !== undefined && (sumSeries(page.set, 'etcd_debugging_mvcc_slow_watcher_total') ?? 0) > 0);
};
