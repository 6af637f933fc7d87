import { type Connection, getExtraDialMs } from '../../etcd/transport/connection.ts';
import { createMonitor } from '../../model/monitor.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { createPoller, defaultMinDeadlineMs } from './poller.ts';

type WatchOptions = {
  readonly windowSeconds: number;
  /** Threshold overrides from the configuration. */
  readonly levelOverrides?: ClusterView['levelOverrides'];
  readonly signal: AbortSignal;
  /** Adds evidence that a poll must not collect. */
  readonly enrich?: ((sample: ClusterSample) => ClusterSample) | undefined;
};

/** The default of etcdctl. A user who raises it expects slow responses, so each poll gets the extra time. */
const defaultCommandTimeoutMs = 5000;
/** A poll waits this much longer for a member that is down, so more would leave gaps in the history. */
const maxExtraMs = 5000;

/** Samples the cluster once a second, for actions and load tests that must watch their own effect. */
export type MemberWatch = {
  /** Waits for the next sample. Returns undefined once the signal has aborted. */
  readonly next: () => Promise<ClusterView | undefined>;
  readonly sampleNow: () => Promise<ClusterView | undefined>;
  readonly setWindow: (seconds: number) => void;
  readonly close: () => void;
};

export function watchMembers(
  connection: Connection,
  { windowSeconds, levelOverrides, signal, enrich }: WatchOptions,
): MemberWatch {
  const extraMs = Math.min(maxExtraMs, connection.commandTimeoutMs - defaultCommandTimeoutMs);
  const minDeadlineMs = defaultMinDeadlineMs + Math.max(getExtraDialMs(connection), extraMs);
  const poller = createPoller(connection, { intervalSeconds: 1, minDeadlineMs, tunnelWaitMs: minDeadlineMs });
  const monitor = createMonitor({ windowSeconds, thresholds: { metrics: levelOverrides } });
  const samples = poller[Symbol.asyncIterator]();
  signal.addEventListener('abort', poller.close, { once: true });
  const next = async (): Promise<ClusterView | undefined> => {
    const { done, value } = await samples.next();
    return done === true ? undefined : monitor.push(enrich?.(value) ?? value);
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
