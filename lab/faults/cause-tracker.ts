import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import type { Cause, CauseId } from '../../src/model/view/cause.ts';
import { labIgnoredReasons } from '../cluster/ignored-reasons.ts';
import type { Expectation } from './fault.ts';

/** The marks in an incident's recording for the start and the end of recovery. */
export const recoveryStartMark = 'healing';
export const recoveryEndMark = 'healed';

/** The causes that etcdoc reported during an incident. */
export type Detection = {
  /**
   * The first top-ranked cause above info, however brief. With `allowsInfo`, the expected cause if it ever ranked
   * first.
   */
  readonly first: CauseId | undefined;
  /** When the expected cause first became the top cause, in epoch milliseconds. */
  readonly detectedAt: number | undefined;
  readonly falseAlarms: readonly CauseId[];
};

/** Evaluates live or recorded samples against an expectation. */
export function createCauseTracker({ cause, precededBy = [], allowsInfo, thresholds }: Expectation) {
  const monitor = createMonitor({ windowSeconds: 20, thresholds, ignoredReasons: labIgnoredReasons });
  const alarms = new Set<CauseId>();
  let first: CauseId | undefined;
  let detectedAt: number | undefined;
  return {
    push(sample: ClusterSample): void {
      const { causes, at } = monitor.push(sample);
      const isPrecursor = (candidate: Cause) => detectedAt === undefined && precededBy.includes(candidate.cause);
      const aboveInfo = causes.filter((candidate) => candidate.severity !== 'info' && !isPrecursor(candidate));
      const topCause = (allowsInfo ? causes : aboveInfo)[0]?.cause;
      if (first === undefined || (allowsInfo && topCause === cause)) first = topCause;
      if (topCause !== undefined && topCause === cause) detectedAt ??= at;
      for (const { cause: reported } of aboveInfo) if (reported !== cause) alarms.add(reported);
    },
    getDetection: (): Detection => ({ first, detectedAt, falseAlarms: [...alarms] }),
    latest: () => monitor.latest,
  };
}

/** Yields the samples of an incident's recording until recovery starts. */
export async function* takeUntilRecovery(samples: AsyncIterable<ClusterSample>): AsyncGenerator<ClusterSample, void> {
  for await (const sample of samples) {
    if (sample.marks?.some(({ text }) => text === recoveryStartMark)) return;
    yield sample;
  }
}
