import { createMonitor } from '../../model/monitor.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { type Connection, extraDialMs } from '../wire/connection.ts';
import { createPoller, usualLeastDeadlineMs } from './poller.ts';

type WatchOptions = {
  readonly windowSeconds: number;
  /** The bounds that the configuration changed. */
  readonly bounds?: ClusterView['bounds'];
  readonly signal: AbortSignal;
};

export type MemberWatch = ReturnType<typeof watchMembers>;

/** The members as they are, once a second, for work that has to see what it does to them. */
export function watchMembers(connection: Connection, { windowSeconds, bounds, signal }: WatchOptions) {
  const leastDeadlineMs = usualLeastDeadlineMs + extraDialMs(connection);
  const poller = createPoller(connection, { intervalSeconds: 1, leastDeadlineMs });
  const monitor = createMonitor({ windowSeconds, thresholds: { metrics: bounds } });
  const samples = poller[Symbol.asyncIterator]();
  signal.addEventListener('abort', poller.close, { once: true });
  /** Waits for the next sample; undefined when the signal has fired. */
  const next = async (): Promise<ClusterView | undefined> => {
    const { done, value } = await samples.next();
    return done === true ? undefined : monitor.push(value);
  };
  return {
    next,
    /** Takes a sample at once. */
    now: () => {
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
