import type { GroupedAlert } from '../../model/alerts/alert-groups.ts';
import type { RoutedAlert } from '../../model/alerts/alert-hold.ts';
import type { AlertNotification, Heartbeat } from '../../model/alerts/notification.ts';
import type { Severity } from '../../model/core/severity.ts';
import type { ClusterSample, ErrorKind } from '../../model/sample/sample.ts';
import { assessCluster } from '../../model/summary/verdict.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { sumBy } from '../../util/math.ts';
import type { RunbookPage } from './runbook-url.ts';

/** The loop writes this state. Pages and outputs only read it. */
export type DaemonState = {
  readonly intervalSeconds: number;
  readonly scope: 'local' | 'cluster';
  /** `NODE_NAME`, or else the host name. */
  readonly node: string;
  /** The name that alerts give the cluster. */
  readonly cluster: string;
  /** The newest sample and the view derived from it; undefined before the first. */
  readonly sample: ClusterSample | undefined;
  readonly view: ClusterView | undefined;
  /** The id of the member on this host, if known. */
  readonly localId: string | undefined;
  /** Whether the host has just booted and etcd has not responded yet. */
  readonly isWaitingForEtcd?: boolean | undefined;
  /** Counts from startup before the first sample. Uses the monotonic clock. */
  readonly secondsSinceSample: () => number;
  /** The longest time between two samples that the interval and the deadlines of a poll explain. */
  readonly staleSeconds: number;
  /** Firing alerts, worst first, including those about the daemon itself. */
  readonly firing: readonly AlertNotification[];
  /** The same alerts with one primary alert per problem. */
  readonly grouped: readonly GroupedAlert[];
  /** Those for Prometheus and Alertmanager, including the critical ones that have just ended. */
  readonly routed: readonly RoutedAlert[];
  /** Without the setting, undefined until the daemon listens. */
  readonly runbookPage?: RunbookPage | undefined;
  readonly totals: DaemonTotals;
};

export type DaemonTotals = {
  readonly samples: number;
  readonly scrapeErrors: ReadonlyMap<ErrorKind, number>;
  readonly loopErrors: number;
  /** Alerts raised, without repeats, keyed by `toAlertCountKey`. */
  readonly alerts: ReadonlyMap<string, number>;
  /** Log lines dropped because stdout was blocked. */
  readonly linesDropped: number;
  /** How long stdout has been blocked, or 0. */
  readonly linesStuckSeconds: number;
  readonly reloads: { readonly ok: number; readonly failed: number };
  /** By the output's id. */
  readonly outputs: ReadonlyMap<string, DeliveryCounts>;
};

export const toAlertCountKey = (check: string, severity: Severity): string => `${check} ${severity}`;

/** Notifications that were sent, failed after all retries, or were dropped from a full queue. */
export type DeliveryCounts = { readonly sent: number; readonly failed: number; readonly dropped: number };

export function sumDeliveries(counts: readonly DeliveryCounts[]): DeliveryCounts {
  const total = (key: keyof DeliveryCounts) => sumBy(counts, (count) => count[key]);
  return { sent: total('sent'), failed: total('failed'), dropped: total('dropped') };
}

/** The cluster status for /health and the heartbeat. */
export function getHealthStatus(daemonState: DaemonState): Heartbeat['status'] {
  const { view, firing, isWaitingForEtcd } = daemonState;
  // Check this first, because the alerts and causes of a stale sample are out of date.
  if (isLoopStalled(daemonState)) return 'stale';
  if (view === undefined || isWaitingForEtcd) return 'initializing';
  if (view.freshness.state === 'stale') return 'stale';
  // Automation acts on this status, while warnings are for people. As in `check`, only critical alerts count.
  const hasAlert = firing.some(({ severity }) => severity === 'critical');
  // A cause can be critical even if its alerts are warnings. Without `since`, it has not lasted long enough to alert.
  const hasCause = view.causes.some(({ severity, since }) => severity === 'critical' && since !== undefined);
  if (hasAlert || hasCause) return 'unhealthy';
  // If this user cannot read etcd's status, the absence of alerts does not mean that it is healthy.
  return assessCluster(view).verdict === 'unknown' ? 'unknown' : 'healthy';
}

export function isLoopStalled(daemonState: DaemonState): boolean {
  return daemonState.secondsSinceSample() > daemonState.staleSeconds;
}
