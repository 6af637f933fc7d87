import { createMonitor } from '../../model/monitor.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { type Connection, getExtraDialMs } from '../transport/connection.ts';
import { createPoller, defaultMinDeadlineMs } from './poller.ts';

type WatchOptions = {
  readonly windowSeconds: number;
  /** Threshold overrides from the configuration. */
  readonly levelOverrides?: ClusterView['levelOverrides'];
  readonly signal: AbortSignal;
};

export type MemberWatch = ReturnType<typeof watchMembers>;

/** Samples the cluster once a second, for actions and load tests that must watch their own effect. */
export function watchMembers(connection: Connection, { windowSeconds, levelOverrides, signal }: WatchOptions) {
  const minDeadlineMs = defaultMinDeadlineMs + getExtraDialMs(connection);
  const poller = createPoller(connection, { intervalSeconds: 1, minDeadlineMs, tunnelWaitMs: minDeadlineMs });
  const monitor = createMonitor({ windowSeconds, thresholds: { metrics: levelOverrides } });
  const samples = poller[Symbol.asyncIterator]();
  signal.addEventListener('abort', poller.close, { once: true });
  /** Waits for the next sample. Returns undefined once the signal has aborted. */
  const next = async (): Promise<ClusterView | undefined> => {
    const { done, value } = await samples.next();
    return done === true ? undefined : monitor.push(value);
  };
  return {
    next,
    sampleNow: () => {
      poller.sampleNow();
      return next();
    },
    setWindow: monitor.setWindow,
    close() {
      signal.removeEventListener('abort', poller.close);
      poller.close();
    },
  };
}
