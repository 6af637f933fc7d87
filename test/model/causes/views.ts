import { createMonitor, type MonitorOptions } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import type { Cause } from '../../../src/model/view/cause.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { idOf, type MemberPlan, type Page, pageAfter, roundTripsAfter, type SamplePlan, threeAt } from '../samples.ts';

/** Returns, for a given second, how the members differ from three healthy ones. */
export type MemberPlans = (seconds: number) => Readonly<Record<string, MemberPlan | 'down' | 'hung' | 'gone'>>;

/** Returns the view after one sample every two seconds, from second 0 to `seconds`. */
export function viewAfter(
  seconds: number,
  plans: MemberPlans,
  plan: (seconds: number) => Partial<SamplePlan> = () => ({}),
  options: Partial<MonitorOptions> = {},
): ClusterView {
  return viewOf(samplesUntil(seconds, plans, plan), options);
}

/** Builds one sample every two seconds, from second 0 to `seconds`. */
export function samplesUntil(
  seconds: number,
  plans: MemberPlans,
  plan: (seconds: number) => Partial<SamplePlan> = () => ({}),
): ClusterSample[] {
  const samples: ClusterSample[] = [];
  for (let at = 0; at <= seconds; at += 2) samples.push(threeAt(at, plans(at), plan(at)));
  return samples;
}

/** Returns the view after the last sample. */
export function viewOf(samples: readonly ClusterSample[], options: Partial<MonitorOptions> = {}): ClusterView {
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
export const named = (causes: readonly Cause[]): string[] =>
  causes.map(({ cause, subjectName, confidence }) => `${cause} ${subjectName} ${confidence}`);

/** Returns the causes with a severity above info. */
export const loud = (view: ClusterView): Cause[] => view.causes.filter(({ severity }) => severity !== 'info');

/** Builds a page on which WAL fsyncs take `fsync` seconds and backend commits take `commit` seconds. */
export const slowPage = (seconds: number, fsync: number, commit: number, overrides: Page = {}): Page =>
  pageAfter(seconds, {
    etcd_disk_wal_fsync_duration_seconds: { [fsync / 2]: 0, [fsync]: seconds * 50, Infinity: 0 },
    etcd_disk_backend_commit_duration_seconds: { [commit / 2]: 0, [commit]: seconds * 20, Infinity: 0 },
    ...overrides,
  });

/** Builds a page with an RTT of `rtt` seconds to the members in `to`, and of 1 ms to the others. */
export const rttPage = (seconds: number, to: readonly string[], rtt: number) =>
  pageAfter(
    seconds,
    Object.fromEntries(
      ['a', 'b', 'c'].map((name) => [
        `etcd_network_peer_round_trip_time_seconds{To="${idOf(name)}"}`,
        to.includes(name)
          ? { [rtt / 2]: 0, [rtt]: roundTripsAfter(seconds), Infinity: 0 }
          : { 0.001: roundTripsAfter(seconds), [rtt]: 0, Infinity: 0 },
      ]),
    ),
  );
/** Builds a page that reports each peer as connected (1) or disconnected (0). */
export const peersPage = (seconds: number, active: Readonly<Record<string, number>>) =>
  pageAfter(
    seconds,
    Object.fromEntries(
      Object.entries(active).map(([to, value]) => [`etcd_network_active_peers{Local="x",Remote="${idOf(to)}"}`, value]),
    ),
  );
/** Applies the same plan to all three members. */
export const all =
  (planMember: (seconds: number) => MemberPlan): MemberPlans =>
  (seconds) => ({ a: planMember(seconds), b: planMember(seconds), c: planMember(seconds) });
