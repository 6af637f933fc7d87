import { formatDuration, formatInteger } from '../../../util/format.ts';
import type { Step } from '../../core/step.ts';
import type { ClusterSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import { getMaxRevision } from '../../view/revision.ts';
import type { CauseContext } from '../cause-definition.ts';

/** A history that is too short for clients that list in pages or resume a watch. */
export type ShortRetention = {
  readonly seconds: number;
  /** Two compactions were close together. Otherwise a single compaction or a write burst could be the reason. */
  readonly isRecurring: boolean;
  readonly evidence: string;
  readonly step: Step;
};

const windowSeconds = 60;
/** Kubernetes keeps at least five minutes. */
const maxShortSeconds = 120;

/** Estimates the retention from the most revisions that were kept within the last minute, and the write rate. */
export function findShortRetention({ moment, view, commands }: CauseContext): ShortRetention | undefined {
  const ranges = moment.past(windowSeconds).flatMap(({ sample }) => readHistoryRange(sample) ?? []);
  const [first, last] = [ranges[0], ranges.at(-1)];
  if (first === undefined || last === undefined || last.revision <= first.revision) return undefined;
  const kept = Math.max(...ranges.map(({ revision, compacted }) => revision - compacted));
  const seconds = Math.max(1, Math.round((kept * (last.mono - first.mono)) / 1000 / (last.revision - first.revision)));
  if (seconds > maxShortSeconds || last.compacted <= 0) return undefined;
  // A write burst also shortens the estimate, so frequent compactions must confirm it. etcd 3.4 does not date them.
  const pauseSeconds = last.compactedAtSeconds - first.compactedAtSeconds;
  const compactions = new Set(ranges.map(({ compacted }) => compacted)).size - 1;
  const isRecurring = compactions > 1 || (compactions === 1 && pauseSeconds > 0 && pauseSeconds <= maxShortSeconds);
  const setting = view.members
    .flatMap(({ sample }) => sample.flags?.tuning ?? [])
    .find((flag) => /^auto-compaction-retention=.*[1-9]/.test(flag));
  const fix =
    setting === undefined && view.controlPlane !== undefined
      ? commands.locateFlags(
          "--etcd-compaction-interval of the API servers (default 5m), or etcd's --auto-compaction-retention if it is set",
          'kube-apiserver-arg',
        )
      : commands.locateFlags(
          '--auto-compaction-retention on every member (such as 1h, with --auto-compaction-mode=periodic), and restart them one at a time',
        );
  return {
    seconds,
    isRecurring,
    evidence: `compaction leaves at most ${formatInteger(kept)} revisions, about ${formatDuration(seconds)} at the current write rate${setting === undefined ? '' : ` (--${setting})`}`,
    step: `${isRecurring ? 'Raise' : 'If etcd is always compacted this early, raise'} ${fix}`,
  };
}

function readHistoryRange(sample: ClusterSample) {
  const readMax = (family: string) =>
    Math.max(...sample.members.flatMap(({ metrics }) => (metrics && sumSeries(metrics.set, family)) ?? []));
  const [revision, compacted] = [getMaxRevision(sample), readMax('etcd_debugging_mvcc_compact_revision')];
  if (revision === undefined || !Number.isFinite(compacted)) return undefined;
  const compactedAtSeconds = readMax('etcd_debugging_mvcc_db_compaction_last');
  return { mono: sample.mono, revision: Number(revision), compacted, compactedAtSeconds };
}
