import type { DaemonState, DaemonTotals } from '../../src/daemon/state/daemon-state.ts';
import { createAlertGrouper } from '../../src/model/alerts/alert-groups.ts';
import type { AlertNotification } from '../../src/model/alerts/notification.ts';
import type { ClusterView } from '../../src/model/view/view.ts';

export const zeroTotals: DaemonTotals = {
  samples: 0,
  scrapeErrors: new Map(),
  loopErrors: 0,
  alerts: new Map(),
  linesDropped: 0,
  linesStuckSeconds: 0,
  reloads: { ok: 0, failed: 0 },
  outputs: new Map(),
};

export type MutableDaemonState = { -readonly [K in keyof DaemonState]: DaemonState[K] };

/** Builds the state of a daemon that has just derived `view`. Without a view, the daemon has not polled yet. */
export function makeDaemonState(view?: ClusterView, overrides: Partial<DaemonState> = {}): MutableDaemonState {
  const firing = overrides.firing ?? (view ? listNotifications(view) : []);
  const grouped = createAlertGrouper()(firing, 0);
  const cluster = view?.clusterId ?? 'node-1@192.0.2.1:8080';
  return {
    intervalSeconds: 2,
    scope: 'cluster',
    node: 'node-1',
    cluster,
    sample: view && {
      at: view.at,
      mono: 1_000_000,
      intervalSeconds: 2,
      members: view.members.map(({ sample }) => sample),
      endpoints: view.endpoints,
    },
    view,
    localId: view?.members[0]?.id,
    secondsSinceSample: () => 0.5,
    staleSeconds: 6,
    firing,
    grouped,
    // In a later episode, an alert has every label.
    routed: grouped.map((alert) => ({ ...alert, cluster, episode: 1 })),
    totals: zeroTotals,
    ...overrides,
  };
}

/** Returns a notification for each active alert, as a daemon without an alert delay sends it. */
function listNotifications(view: ClusterView): AlertNotification[] {
  return view.alerts
    .filter(({ clearedAt }) => clearedAt === undefined)
    .map((alert) => ({
      kind: 'alert',
      at: view.at,
      state: 'firing',
      occasion: 'raised',
      alert,
      severity: alert.finding.severity,
      cause: view.causes.find(({ explains }) => explains.some(({ check }) => check === alert.check)),
    }));
}
