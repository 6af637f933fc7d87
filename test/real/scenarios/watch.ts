import { createPoller, type Poller } from '../../../src/collector/poll/poller.ts';
import type { Connection } from '../../../src/collector/transport/connection.ts';
import { createMonitor, type Monitor } from '../../../src/model/monitor.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { toLabConnection } from '../../lab/connection.ts';
import type { LabCluster } from '../../lab/lab-cluster.ts';
import { sampleDeadlineMs } from '../collector-polling.ts';
import { roomForTheMachine } from './room.ts';
import { summary } from './view-words.ts';

/** A poller and a monitor on a lab cluster, as `etcdoc top` has them, and waiting for what the view says. */
export type Watch = {
  readonly poller: Poller;
  readonly monitor: Monitor;
  /** Every view so far, oldest first. */
  readonly views: readonly ClusterView[];
  readonly latest: () => ClusterView;
  /** The `count`-th view whose sample began after this call. */
  readonly nextSamples: (count: number) => Promise<ClusterView>;
  /** The first view whose sample began after this call and for which `wanted` holds. */
  readonly untilView: (what: string, wanted: (view: ClusterView) => boolean) => Promise<ClusterView>;
  /** Like `untilView`, for the first view that passes the assertions. A stall or an election can fail earlier ones. */
  readonly expectView: (assertions: (view: ClusterView) => void) => Promise<ClusterView>;
  readonly stop: () => Promise<void>;
};

export type WatchOptions = {
  readonly windowSeconds?: number | undefined;
  readonly connection?: Partial<Connection> | undefined;
};

const patienceMs = 60_000;

/** Starts watching in the background. */
export function watch(cluster: LabCluster, options: WatchOptions = {}): Watch {
  const { windowSeconds = 10 } = options;
  const connection = toLabConnection(cluster, { dialTimeoutMs: sampleDeadlineMs, ...options.connection });
  const poller = createPoller(connection, { intervalSeconds: 1, minDeadlineMs: sampleDeadlineMs });
  const monitor = createMonitor({ windowSeconds, thresholds: roomForTheMachine });
  const views: ClusterView[] = [];
  let arrived = () => {};
  const reading = (async () => {
    for await (const sample of poller) {
      views.push(monitor.push(sample));
      arrived();
    }
  })();
  const viewAfter = async (seen: number, giveUpAt: number): Promise<ClusterView | undefined> => {
    while (views.length <= seen) {
      const left = giveUpAt - performance.now();
      if (left <= 0) return undefined;
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, left);
        arrived = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    return views[seen];
  };
  const untilView: Watch['untilView'] = async (what, wanted) => {
    const began = Date.now();
    const giveUpAt = performance.now() + patienceMs;
    for (let seen = views.length; ; seen += 1) {
      const view = await viewAfter(seen, giveUpAt);
      if (view === undefined) break;
      // A sample that was under way when the fault came may have seen the time before it.
      if (view.at < began) continue;
      if (wanted(view)) return view;
    }
    throw new Error(`${what}: timed out; the last view said ${summary(views.at(-1))}`);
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
      let left = count;
      return untilView(`${count} samples`, () => --left <= 0);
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
