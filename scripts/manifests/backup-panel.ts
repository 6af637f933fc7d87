import { clusterMatcher, timeSeriesPanel } from './panels.ts';

export const backupAgePanel = timeSeriesPanel({
  title: 'backup age',
  description: 'Age of the newest intact snapshot, for each etcdoc instance that can read a backup directory.',
  unit: 'seconds',
  lines: [{ expr: `etcdoc_backup_age_seconds{${clusterMatcher}}`, legend: '{{instance}} {{directory}}' }],
});
