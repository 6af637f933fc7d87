import { expect } from 'vitest';
import {
  countRoundTrips,
  type MemberPlan,
  makePage,
  type Page,
  type SamplePlan,
  sampleCluster,
  startTimeMs,
  toMemberId,
} from '../../../lab/samples/samples.ts';
import { formatStep } from '../../../src/model/core/step.ts';
import { createMonitor, type MonitorOptions } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { Cause } from '../../../src/model/view/cause.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { toStepTexts } from '../steps.ts';

/** Returns, for a given second, how the members differ from three healthy ones. */
export type MemberPlans = (seconds: number) => Readonly<Record<string, MemberPlan | 'down' | 'hung' | 'gone'>>;

/** Returns the view after one sample every two seconds, from second 0 to `seconds`. */
export function simulateView(
  seconds: number,
  plans: MemberPlans,
  plan: (seconds: number) => Partial<SamplePlan> = () => ({}),
  options: Partial<MonitorOptions> = {},
): ClusterView {
  return makeView(simulateSamples(seconds, plans, plan), options);
}

/** Builds one sample every two seconds, from second 0 to `seconds`. */
export function simulateSamples(
  seconds: number,
  plans: MemberPlans,
  plan: (seconds: number) => Partial<SamplePlan> = () => ({}),
): ClusterSample[] {
  const samples: ClusterSample[] = [];
  for (let at = 0; at <= seconds; at += 2) samples.push(sampleCluster(at, plans(at), plan(at)));
  return samples;
}

/** Returns the view after the last sample. */
export function makeView(samples: readonly ClusterSample[], options: Partial<MonitorOptions> = {}): ClusterView {
  const monitor = createMonitor({ windowSeconds: 60, ...options });
  for (const sample of samples) monitor.push(sample);
  if (!monitor.latest) throw new Error('no sample');
  return monitor.latest;
}

/** Replays the samples once. The returned function derives the last view with the commands of a distribution. */
export function replayForDistributions(samples: readonly ClusterSample[]) {
  const options: MonitorOptions = { windowSeconds: 60 };
  const monitor = createMonitor(options);
  for (const sample of samples) monitor.push(sample);
  return (distribution: MonitorOptions['distribution'], connection?: MonitorOptions['connection']): ClusterView => {
    Object.assign(options, { distribution, connection });
    monitor.setWindow(options.windowSeconds);
    if (!monitor.latest) throw new Error('no sample');
    return monitor.latest;
  };
}

/** Summarizes each cause as its id, subject and confidence, such as "slow-disk c high". */
export const summarizeCauses = (causes: readonly Cause[]): string[] =>
  causes.map(({ cause, subjectName, confidence }) => `${cause} ${subjectName} ${confidence}`);

/** Returns the causes with a severity above info. */
export const listSeriousCauses = (view: ClusterView): Cause[] =>
  view.causes.filter(({ severity }) => severity !== 'info');

/** Builds a page on which WAL fsyncs take `fsync` seconds and backend commits take `commit` seconds. */
export const makeSlowPage = (seconds: number, fsync: number, commit: number, overrides: Page = {}): Page =>
  makePage(seconds, {
    etcd_disk_wal_fsync_duration_seconds: { [fsync / 2]: 0, [fsync]: seconds * 50, Infinity: 0 },
    etcd_disk_backend_commit_duration_seconds: { [commit / 2]: 0, [commit]: seconds * 20, Infinity: 0 },
    ...overrides,
  });

/** Builds a page with an RTT of `rtt` seconds to the members in `to`, and of 1 ms to the others. */
export const makeRttPage = (seconds: number, to: readonly string[], rtt: number) =>
  makePage(
    seconds,
    Object.fromEntries(
      ['a', 'b', 'c'].map((name) => [
        `etcd_network_peer_round_trip_time_seconds{To="${toMemberId(name)}"}`,
        to.includes(name)
          ? { [rtt / 2]: 0, [rtt]: countRoundTrips(seconds), Infinity: 0 }
          : { 0.001: countRoundTrips(seconds), [rtt]: 0, Infinity: 0 },
      ]),
    ),
  );
/** Builds a page that reports each peer as connected (1) or disconnected (0). */
export const makePeersPage = (seconds: number, active: Readonly<Record<string, number>>) =>
  makePage(
    seconds,
    Object.fromEntries(
      Object.entries(active).map(([to, value]) => [
        `etcd_network_active_peers{Local="x",Remote="${toMemberId(to)}"}`,
        value,
      ]),
    ),
  );
/** Applies the same plan to all three members. */
export const planAll =
  (planMember: (seconds: number) => MemberPlan): MemberPlans =>
  (seconds) => ({ a: planMember(seconds), b: planMember(seconds), c: planMember(seconds) });

/** `wanted` is the first cause, as `summarizeCauses` writes it. */
export type OnlyCauseCase = [situation: string, seconds: number, plans: MemberPlans, wanted: string];

/** Asserts that this cause comes first, and that no cause with another id is above info. */
export function expectOnlyCause(view: ClusterView, wanted: string): void {
  const serious = listSeriousCauses(view);
  expect(summarizeCauses(serious)[0]).toBe(wanted);
  expect(new Set(serious.map(({ cause }) => cause)).size).toBe(1);
}

export const findFinding = (view: ClusterView, id: string) => view.findings.find(({ check }) => check === id);

export function formatStatusLine(view: ClusterView): string {
  const { badge, headline } = getDiagnosis(view);
  return `${badge.label} ${headline}`;
}

export const healthyLine = /^HEALTHY /;

export const formatFirstSteps = (view: ClusterView) => toStepTexts(getDiagnosis(view).do).join('\n');

export const makeStartTime = (seconds: number): Page => ({ process_start_time_seconds: startTimeMs / 1000 + seconds });

export const summarizeFirstCause = ({ causes: [cause] }: ClusterView) => [
  cause?.headline,
  cause?.do[0] && formatStep(cause.do[0]),
];

export const summarizeFirstCauseOf = (samples: readonly ClusterSample[]) => summarizeFirstCause(makeView(samples));
