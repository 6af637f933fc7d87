import { formatDuration } from '../model/basics/format.ts';
import type { Alert } from '../model/view/finding.ts';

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
