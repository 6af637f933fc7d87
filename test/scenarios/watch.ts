import { toLabConnection } from '../../lab/cluster/connection.ts';
import { labIgnoredReasons } from '../../lab/cluster/ignored-reasons.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { createPoller, type Poller } from '../../src/collector/poll/poller.ts';
import type { Connection } from '../../src/etcd/transport/connection.ts';
import type { Thresholds } from '../../src/model/metrics/thresholds.ts';
import { createMonitor, type Monitor } from '../../src/model/monitor.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { sampleDeadlineMs } from '../collector/polling.ts';
import { lenientThresholds } from './lenient-thresholds.ts';
import { summarizeView } from './view-queries.ts';

/** A poller and a monitor on a lab cluster, connected as in `etcdoc top`. */
export type Watch = {
  readonly poller: Poller;
  readonly monitor: Monitor;
  /** Every view so far, oldest first. */
  readonly views: readonly ClusterView[];
  readonly latest: () => ClusterView;
  /** Waits for `count` samples that start after this call, and returns the last view. */
  readonly nextSamples: (count: number) => Promise<ClusterView>;
  /** Waits for a view that satisfies `predicate` and whose sample started after this call. */
  readonly untilView: (label: string, predicate: (view: ClusterView) => boolean) => Promise<ClusterView>;
  /** Like `untilView`, for the first view that passes the assertions. A stall or an election can fail earlier ones. */
  readonly expectView: (assertions: (view: ClusterView) => void) => Promise<ClusterView>;
  readonly stop: () => Promise<void>;
};

export type WatchOptions = {
  readonly windowSeconds?: number | undefined;
  readonly thresholds?: Thresholds | undefined;
  readonly connection?: Partial<Connection> | undefined;
};

const timeoutMs = 60_000;

/** Starts watching in the background. */
export function startWatch(cluster: LabCluster, options: WatchOptions = {}): Watch {
  const { windowSeconds = 10, thresholds = lenientThresholds } = options;
  const connection = toLabConnection(cluster, { dialTimeoutMs: sampleDeadlineMs, ...options.connection });
  const poller = createPoller(connection, { intervalSeconds: 1, minDeadlineMs: sampleDeadlineMs });
  const monitor = createMonitor({ windowSeconds, thresholds, ignoredReasons: labIgnoredReasons });
  const views: ClusterView[] = [];
  let onView = () => {};
  const reading = (async () => {
    for await (const sample of poller) {
      views.push(monitor.push(sample));
      onView();
    }
  })();
  const waitForViewAt = async (index: number, deadline: number): Promise<ClusterView | undefined> => {
    while (views.length <= index) {
      const remaining = deadline - performance.now();
      if (remaining <= 0) return undefined;
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, remaining);
        onView = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    return views[index];
  };
  const untilView: Watch['untilView'] = async (label, predicate) => {
    const startedAt = Date.now();
    const deadline = performance.now() + timeoutMs;
    for (let index = views.length; ; index += 1) {
      const view = await waitForViewAt(index, deadline);
      if (view === undefined) break;
      // A sample that was in flight when the fault was injected can show the earlier state.
      if (view.at < startedAt) continue;
      if (predicate(view)) return view;
    }
    throw new Error(`${label}: timed out; last view: ${summarizeView(views.at(-1))}`);
  };
  return {
    poller,
    monitor,
    views,
    latest: () => {
      const view = views.at(-1);
      if (view === undefined) throw new Error('no sample yet');
      return view;
    },
    nextSamples: (count) => {
      let remaining = count;
      return untilView(`${count} samples`, () => --remaining <= 0);
    },
    untilView,
    expectView: (assertions) => {
      let failure: unknown;
      const passes = (view: ClusterView) => {
        try {
          assertions(view);
          return true;
        } catch (error) {
          failure = error;
          return false;
        }
      };
      return untilView('the expected view', passes).catch((error: Error) => {
        throw new Error(error.message, { cause: failure });
      });
    },
    stop: async () => {
      poller.close();
      await reading;
    },
  };
}
