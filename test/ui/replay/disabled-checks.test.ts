import { expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor, screenOptions } from '../../../src/model/monitor.ts';
import { blankView } from '../../../src/model/view/view.ts';
import { formatBriefReport } from '../../../src/report/check-text.ts';
import { renderReplayScreen } from './replay.ts';

test('a member that is marked for a disabled check is explained on the screen, in its details and by check', async () => {
  const thresholds = { checks: { 'wal-fsync-p99': false, 'backend-commit-p99': false } } as const;
  const monitor = createMonitor({ ...screenOptions, thresholds });
  const findSlow = () => monitor.latest?.members.find(({ readings }) => readings.walFsyncP99.level === 'warning');
  for await (const sample of readSamples('test/fixtures/recordings/faults/slow-disk-follower.ndjson.gz')) {
    monitor.push(sample);
    if (findSlow()) break;
  }
  const screen = renderReplayScreen(monitor, 120, 40);
  expect(screen).toMatch(/^Alerts: .*, 2 checks disabled/m);
  expect(screen).toMatch(/cp-\d: WAL fsync p99 \d+ ms \(threshold 10 ms\) +disabled/);
  const details = renderReplayScreen(monitor, 80, 24, { overlay: { kind: 'detail' }, selectedId: findSlow()?.id });
  expect(details).toMatch(/WAL fsync p99 \d+ ms \(threshold 10 ms\), but its check is disabled/);
  expect(details).toMatch(/WAL fsync p99 +\d+ ms ! +<?\d+ ms +10 ms +[▁-█]+/);
  expect(formatBriefReport(monitor.latest ?? blankView, { failOn: 'critical' })).toContain('2 checks are disabled');
});
