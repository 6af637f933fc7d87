import type { MetricId } from '../metrics/registry.ts';
import type { MemberView } from './view.ts';

/** Each member counts its own share of these, so the cluster total is the sum. */
const summed: readonly MetricId[] = [
  'rangesPerSecond',
  'txnsPerSecond',
  'watchers',
  'slowWatchers',
  'slowApplyPerSecond',
  'slowReadIndexPerSecond',
  'proposalsPending',
  'proposalsFailedPerSecond',
  'heartbeatFailuresPerSecond',
  'clientSentBytesPerSecond',
  'clientReceivedBytesPerSecond',
  'peerSentBytesPerSecond',
  'peerReceivedBytesPerSecond',
];

/** Every member applies the same log and counts all of these, so the cluster total is the maximum. */
const replicated: readonly MetricId[] = [
  'putsPerSecond',
  'deletesPerSecond',
  'proposalsCommittedPerSecond',
  'proposalsAppliedPerSecond',
  'keys',
];

/** Computes the cluster totals. A total is omitted if a member with metrics lacks the value, because it would be too low. */
export function sumTotals(members: readonly MemberView[]): Readonly<Partial<Record<MetricId, number>>> {
  const full = members.filter(({ access }) => access === 'full' || access === 'metrics-only');
  const totals: Partial<Record<MetricId, number>> = {};
  const add = (metrics: readonly MetricId[], of: (values: readonly number[]) => number) => {
    for (const metric of metrics) {
      const values = full.flatMap(({ readings }) => readings[metric].value ?? []);
      if (full.length > 0 && values.length === full.length) totals[metric] = of(values);
    }
  };
  // A member without metrics serves clients too, so the sum of the others would be too low.
  if (!members.some(({ access }) => access === 'api-only'))
    add(summed, (values) => values.reduce((sum, value) => sum + value, 0));
  add(replicated, (values) => Math.max(...values));
  // The write rate also comes from Status, so it is known for members without metrics.
  const writes = members.flatMap(({ readings }) => readings.writesPerSecond.value ?? []);
  if (writes.length > 0) totals.writesPerSecond = Math.max(...writes);
  return totals;
}
