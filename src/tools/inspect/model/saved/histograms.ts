import { toMemberSubject } from '../../../../model/checks/check.ts';
import { diskMetrics } from '../../../../model/metrics/registry/storage.ts';
import { createShape, listSeries, type MetricSet } from '../../../../model/sample/metric-set.ts';
import { formatInteger, formatRatio, formatSeconds } from '../../../../util/format.ts';
import { type OpenQuestion, type SavedFinding, savedSource } from './evidence.ts';

/** Some buckets of a disk histogram, fastest first. A percentile of these would be wrong. */
export type HistogramExcerpt = {
  readonly metric: keyof typeof histograms;
  readonly buckets: readonly { readonly seconds: number; readonly count: number }[];
};

const histograms = {
  walFsyncP99: { family: 'etcd_disk_wal_fsync_duration_seconds_bucket', calls: 'WAL fsyncs' },
  backendCommitP99: { family: 'etcd_disk_backend_commit_duration_seconds_bucket', calls: 'backend commits' },
} as const;

/** Removes the histograms that lack buckets from a page, and returns those of the disk. */
export function extractExcerpts(page: MetricSet): { set: MetricSet; excerpts: readonly HistogramExcerpt[] } {
  const excerpts = (['walFsyncP99', 'backendCommitP99'] as const).flatMap((metric): HistogramExcerpt[] => {
    const buckets = listSeries(page, histograms[metric].family)
      .map(({ labels: { le }, value }) => ({ seconds: le === '+Inf' ? Infinity : Number(le), count: value }))
      .filter(({ seconds }) => seconds > 0)
      .toSorted((a, b) => a.seconds - b.seconds);
    return buckets.length === 0 || isWhole({ metric, buckets }) ? [] : [{ metric, buckets }];
  });
  const { keys } = page.shape;
  const present = new Set(keys);
  // Without its slowest buckets, any histogram would look fast.
  const isKept = (key = '') =>
    present.has(key.replace(/\ble="[^"]*"/, 'le="+Inf"')) &&
    !excerpts.some(({ metric }) => key.startsWith(histograms[metric].family));
  const values = page.values.filter((_, index) => isKept(keys[index]));
  return { set: { shape: createShape(keys.filter(isKept)), values }, excerpts };
}

type ExcerptOwner = { readonly id: string; readonly label: string; readonly excerpts: readonly HistogramExcerpt[] };

/** Buckets are cumulative, so an excerpt proves slow calls, but never that the others were fast. */
export function assessExcerpts(members: readonly ExcerptOwner[]) {
  const findings: SavedFinding[] = [];
  const questions: OpenQuestion[] = [];
  const excerpts = members.flatMap((member) => member.excerpts.map((excerpt) => ({ ...excerpt, member })));
  for (const { metric, buckets, member } of excerpts) {
    const { levels, check } = diskMetrics[metric];
    const total = Math.max(...buckets.map(({ count }) => count));
    const slow = buckets
      .map(({ seconds, count }) => ({ seconds, calls: total - count }))
      .filter(({ seconds, calls }) => seconds >= levels.warning && calls > 0);
    const [first, last] = [slow[0], slow.at(-1)];
    const ask = (text: string) =>
      questions.push({ text: `${member.label}: ${text}`, step: 'Ask for all buckets of the histogram.' });
    if (first === undefined || last === undefined) {
      ask(`the histogram of ${histograms[metric].calls} lacks buckets, so it does not show whether the disk is fast`);
      continue;
    }
    const slowest = last === first ? '' : `, and ${formatInteger(last.calls)} over ${formatSeconds(last.seconds)}`;
    const text = `at least ${formatInteger(first.calls)} ${histograms[metric].calls} (${formatRatio(first.calls / total)}) took over ${formatSeconds(first.seconds)}${slowest} since its start`;
    const exceedsP99 = (threshold: number) => slow.some((one) => one.seconds >= threshold && one.calls > total / 100);
    if (!exceedsP99(levels.warning) && last.seconds < levels.critical) {
      ask(`${text}; the p99 needs the missing buckets`);
      continue;
    }
    const severity = exceedsP99(levels.critical) ? 'critical' : 'warning';
    findings.push({
      ...toMemberSubject(member),
      check: check.id,
      severity,
      text,
      remedy: check.remedy,
      source: savedSource,
    });
  }
  return { findings, questions };
}

/** etcd doubles the bounds of these buckets, up to this one. */
const maxBoundSeconds = 8.192;

/** A missing bucket does not matter if it is empty or below the threshold. */
function isWhole({ metric, buckets }: HistogramExcerpt): boolean {
  const hasHole = buckets.some(({ seconds, count }, index) => {
    const previous = buckets[index - 1] ?? { seconds: 0, count: 0 };
    const isNext = Math.min(seconds, maxBoundSeconds) <= 2.5 * previous.seconds;
    return !isNext && count > previous.count && seconds > diskMetrics[metric].levels.warning;
  });
  return !hasHole && buckets.at(-1)?.seconds === Infinity;
}
