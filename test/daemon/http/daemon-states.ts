import type { DaemonState, DaemonTotals } from '../../../src/daemon/state/daemon-state.ts';
import type { AlertNotification } from '../../../src/model/alerts/notification.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';

export const noTotals: DaemonTotals = {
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

/** A daemon that has just looked at this view, or has not looked yet. */
export function daemonStateOf(view?: ClusterView, daemonState: Partial<DaemonState> = {}): MutableDaemonState {
  return {
    intervalSeconds: 2,
    scope: 'cluster',
    node: 'node-1',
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
    firing: view ? noticesOf(view) : [],
    totals: noTotals,
    ...daemonState,
  };
}

/** Every active alert of a view as a daemon that waits for nothing says it. */
function noticesOf(view: ClusterView): AlertNotification[] {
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
