import type { AlertNotice, Heartbeat } from '../../model/alerts/notice.ts';
import type { Severity } from '../../model/basics/severity.ts';
import type { ClusterSample, ErrorKind } from '../../model/sample/sample.ts';
import { judge } from '../../model/summary/verdict.ts';
import type { ClusterView } from '../../model/view/view.ts';

/** What the daemon knows at this moment. The loop writes it; pages and outputs only read it. */
export type DaemonState = {
  readonly intervalSeconds: number;
  readonly scope: 'local' | 'cluster';
  /** The name of its host: `NODE_NAME`, or what the system says. */
  readonly node: string;
  /** The newest sample and the view derived from it; undefined before the first. */
  readonly sample: ClusterSample | undefined;
  readonly view: ClusterView | undefined;
  /** Id of the member on this host; undefined while it is not known. */
  readonly localId: string | undefined;
  /** Whether its host has just booted, and etcd has not answered yet. */
  readonly waitsForEtcd?: boolean | undefined;
  /** Seconds since the newest sample, or since the start before the first one, by the monotonic clock. */
  readonly silentSeconds: () => number;
  /** The alerts that fire, worst first, with those of the daemon about itself. */
  readonly firing: readonly AlertNotice[];
  readonly totals: Totals;
};

export type Totals = {
  readonly samples: number;
  /** Polls of a member that failed, by kind of error. */
  readonly scrapeErrors: ReadonlyMap<ErrorKind, number>;
  readonly loopErrors: number;
  /** Alerts raised, without repeats, by `countedAs`. */
  readonly alerts: ReadonlyMap<string, number>;
  /** Log lines that stdout did not take. */
  readonly linesDropped: number;
  /** Seconds for which stdout has taken no line although some wait; 0 while it takes them. */
  readonly linesStuckSeconds: number;
  readonly reloads: { readonly ok: number; readonly failed: number };
  /** By the output's id. */
  readonly outputs: ReadonlyMap<string, DeliveryCounts>;
};

/** The key of `Totals.alerts`. */
export const countedAs = (check: string, severity: Severity): string => `${check} ${severity}`;

/** Notices that an output sent, gave up after every retry, or dropped because its queue was full. */
export type DeliveryCounts = { readonly sent: number; readonly failed: number; readonly dropped: number };

export function sumOfDeliveries(all: readonly DeliveryCounts[]): DeliveryCounts {
  const total = { sent: 0, failed: 0, dropped: 0 };
  for (const { sent, failed, dropped } of all) {
    total.sent += sent;
    total.failed += failed;
    total.dropped += dropped;
  }
  return total;
}

/** The cluster in one word, for /health and the heartbeat. */
export function statusOf(daemonState: DaemonState): Heartbeat['status'] {
  // First, because alerts and causes of an old sample say nothing about now.
  if (silentTooLong(daemonState)) return 'stale';
  if (daemonState.view === undefined || daemonState.waitsForEtcd) return 'initializing';
  if (daemonState.view.freshness.state === 'stale') return 'stale';
  // Programs react to this word, and a warning needs a person: as in `check`, only critical alerts count.
  const fires = daemonState.firing.some(({ severity }) => severity === 'critical');
  // A cause can be critical although each of its alerts is a warning. Without `since` it has no alert, and so has not lasted.
  const follows = daemonState.view.causes.some(({ severity, since }) => severity === 'critical' && since !== undefined);
  if (fires || follows) return 'unhealthy';
  // Where etcd does not tell our user how it is, no alert says that it is well.
  return judge(daemonState.view).verdict === 'unknown' ? 'unknown' : 'healthy';
}

/** Whether the newest sample is too old to say anything about now. */
export function silentTooLong(daemonState: DaemonState): boolean {
  return daemonState.silentSeconds() > staleSeconds(daemonState);
}

/** How old a sample may become before it counts as too old. */
export function staleSeconds({ intervalSeconds }: DaemonState): number {
  return 3 * intervalSeconds;
}
