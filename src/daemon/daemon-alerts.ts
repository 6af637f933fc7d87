import { formatDuration } from '../model/basics/format.ts';
import type { Alert } from '../model/view/finding.ts';
import type { ClusterView } from '../model/view/view.ts';

/** The alert of a daemon whose loop takes no samples: no other alert could be raised meanwhile. */
export const staleLoop = (at: number, seconds: number, thresholdSeconds: number): Alert => {
  const about = { check: 'stale', severity: 'critical', subject: 'cluster', subjectName: 'etcdoc' } as const;
  return {
    ...about,
    key: 'stale loop',
    raisedAt: at - seconds * 1000,
    flaps: 0,
    finding: {
      ...about,
      subjectType: 'cluster',
      value: seconds,
      threshold: thresholdSeconds,
      unit: 'seconds',
      text: `no sample was taken for ${formatDuration(seconds)}: the daemon's polling loop is stalled, so its data is stale`,
      remedy: "Check the daemon's CPU and memory limits. Restart it if the problem persists.",
      source: 'three intervals without a sample',
    },
  };
};

/**
 * The view with a warning where the metrics of the local member cannot be read. For a remote member that is only information, because some
 * distributions keep its metrics to its own host; but without those of the local member nobody watches its disk.
 */
export function warningOfLocalMetrics(view: ClusterView, localId: string | undefined): ClusterView {
  const unreadable = ({ check, subject, finding }: Alert) =>
    check === 'metrics-unavailable' && subject === localId && finding.severity === 'info';
  if (!view.alerts.some(unreadable)) return view;
  return { ...view, alerts: view.alerts.map((alert) => (unreadable(alert) ? asWarning(alert) : alert)) };
}

const asWarning = (alert: Alert): Alert => ({
  ...alert,
  severity: 'warning',
  finding: { ...alert.finding, severity: 'warning' },
});
