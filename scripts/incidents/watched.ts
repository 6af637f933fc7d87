import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import type { Cause, CauseId } from '../../src/model/view/cause.ts';
import type { Expectation } from '../faults/fault.ts';

/** The marks in an incident's recording for the start and the end of recovery. */
export const healing = 'healing';
export const healed = 'healed';

/** What was said of an incident: the cause named first and when, and what was named besides. */
export type Said = {
  /** The cause that was the first to stand first above info, however briefly; where info is enough, the expected one if it ever stood first. */
  readonly first: CauseId | undefined;
  /** Wall ms at which the expected cause stood first, for the first time. */
  readonly namedAt: number | undefined;
  readonly falseAlarms: readonly CauseId[];
};

/** Judges samples as they come, live or from a recording. */
export function watchFor({ cause, precededBy = [], allowsInfo, thresholds }: Expectation) {
  const monitor = createMonitor({ windowSeconds: 20, thresholds });
  const alarms = new Set<CauseId>();
  let first: CauseId | undefined;
  let namedAt: number | undefined;
  return {
    take(sample: ClusterSample): void {
      const { causes, at } = monitor.push(sample);
      const isTooEarly = (one: Cause) => namedAt === undefined && precededBy.includes(one.cause);
      const loud = causes.filter((one) => one.severity !== 'info' && !isTooEarly(one));
      const leading = (allowsInfo ? causes : loud)[0]?.cause;
      if (first === undefined || (allowsInfo && leading === cause)) first = leading;
      if (leading !== undefined && leading === cause) namedAt ??= at;
      for (const { cause: named } of loud) if (named !== cause) alarms.add(named);
    },
    said: (): Said => ({ first, namedAt, falseAlarms: [...alarms] }),
    latest: () => monitor.latest,
  };
}

/** The samples of an incident's recording up to the moment at which its healing begins. */
export async function* untilHealing(samples: AsyncIterable<ClusterSample>): AsyncGenerator<ClusterSample, void> {
  for await (const sample of samples) {
    if (sample.marks?.some(({ text }) => text === healing)) return;
    yield sample;
  }
}
