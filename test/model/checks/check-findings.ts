import { sampleCluster } from '../../../lab/samples/samples.ts';
import type { CheckId } from '../../../src/model/core/check-id.ts';
import type { Thresholds } from '../../../src/model/metrics/thresholds.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import type { Finding, UnmeasuredCheck } from '../../../src/model/view/finding.ts';

/** Returns the view after the last sample, with optional custom thresholds. */
export function evaluateSamples(samples: readonly ClusterSample[], thresholds?: Thresholds) {
  const monitor = createMonitor({ windowSeconds: 60, thresholds });
  for (const sample of samples) monitor.push(sample);
  if (!monitor.latest) throw new Error('no samples');
  return monitor.latest;
}

/** Returns the findings of one check after the last sample. */
export const listFindingsFor = (
  check: CheckId,
  samples: readonly ClusterSample[],
  thresholds?: Thresholds,
): readonly Finding[] => evaluateSamples(samples, thresholds).findings.filter((finding) => finding.check === check);

/** Returns the subjects that one check could not measure after the last sample. */
export const listUnmeasuredFor = (check: CheckId, samples: readonly ClusterSample[]): readonly UnmeasuredCheck[] =>
  evaluateSamples(samples).unmeasured?.filter((unmeasured) => unmeasured.check === check) ?? [];

/** Samples three members every `step` seconds, from 0 to `seconds` inclusive. `plan` overrides their state. */
export const sampleEvery = (
  step: number,
  seconds: number,
  plan: (seconds: number) => Parameters<typeof sampleCluster>[1],
  samplePlan: Parameters<typeof sampleCluster>[2] = {},
): readonly ClusterSample[] =>
  Array.from({ length: Math.floor(seconds / step) + 1 }, (_, i) =>
    sampleCluster(i * step, plan(i * step), { interval: step, ...samplePlan }),
  );

export const makeSamples = (count: number, plan: (seconds: number) => Parameters<typeof sampleCluster>[1], step = 2) =>
  Array.from({ length: count }, (_, i) => sampleCluster(i * step, plan(i * step)));
