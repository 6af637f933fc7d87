import { expect, test } from 'vitest';
import { createAlertFilter } from '../../../src/daemon/peers/reporting-daemon.ts';
import type { CheckThresholds } from '../../../src/model/metrics/thresholds.ts';
import type { BackupSample } from '../../../src/model/sample/backup-sample.ts';
import { listCheckResults } from '../../../src/report/check-results.ts';
import { threeAt } from '../samples.ts';
import { viewOf } from './check-findings.ts';

const ago = (hours: number) => threeAt(0, {}).at - hours * 3_600_000;
const file = (hours: number) => ({ at: ago(hours), text: 'a.db' });
const found = { scannedAt: ago(0), directory: '/b', host: 'cp-1', createdAt: ago(100) };
const named = { ...found, isExplicit: true };
const scheduled = { ...found, isScheduled: true, scheduleSeconds: 12 * 3600 };
const toSamples = (...scans: (BackupSample | undefined)[]) =>
  scans.map((backups, index) => ({ ...threeAt(index * 2, {}), diagnostics: { backups } }));

test.each<[string, string, BackupSample | undefined, CheckThresholds?]>([
  ['no known directory', 'off', undefined],
  ['discovery in progress', 'off', {}, { warning: 60 }],
  ['the first scan', 'unknown', { isExplicit: true }],
  ['a slightly late daily job', 'pass', { ...named, intactAt: ago(24.5) }],
  ['a missed daily job', 'warning', { ...named, intactAt: ago(25.5) }],
  ['a missed schedule', 'warning', { ...scheduled, intactAt: ago(13.5) }],
  ['a snapshot that was fresh at the last scan', 'pass', { ...named, scannedAt: ago(0.05), intactAt: ago(25.01) }],
  ['a longer threshold', 'pass', { ...scheduled, intactAt: ago(30) }, { warning: 48 * 3600 }],
  ['a critical threshold', 'critical', { ...named, intactAt: ago(2) }, { critical: 3600 }],
  ['a disabled schedule', 'off', { ...found, intactAt: ago(90) }],
  ['a disabled schedule with a threshold', 'warning', { ...found, intactAt: ago(90) }, { warning: 3600 }],
  ['a new member', 'unknown', { ...scheduled, createdAt: ago(12) }],
  ['a new member with a damaged snapshot', 'warning', { ...scheduled, createdAt: ago(2), rejected: file(1) }],
  ['an old member without snapshots', 'warning', scheduled],
  ['S3 without local copies', 'unknown', { ...scheduled, usesS3: true }],
  ['S3 with old local copies', 'warning', { ...scheduled, usesS3: true, intactAt: ago(20) }],
  ['a recent unverified file', 'unknown', { ...named, intactAt: ago(50), unverified: file(1) }],
  ['an old unverified file', 'warning', { ...named, unverified: file(30) }],
  ['an unreadable discovered directory', 'unknown', { ...scheduled, problem: 'denied' }],
  ['an unreadable named directory', 'warning', { ...named, problem: 'denied' }],
  ['a fresh snapshot beside an unreadable subdirectory', 'pass', { ...named, intactAt: ago(1), problem: 'denied' }],
])('%s: %s', (_, state, backups, thresholds = {}) => {
  const view = viewOf(toSamples(backups), { checks: { 'backup-age': thresholds } });
  expect(listCheckResults(view).find(({ check }) => check.id === 'backup-age')?.state).toBe(state);
});

test('the alert outlasts a reload and an unreadable directory, and every daemon reports its own', () => {
  const view = viewOf(toSamples(scheduled, {}, { ...scheduled, problem: 'denied' }));
  const alert = view.alerts.find(({ check }) => check === 'backup-age') ?? expect.fail('no alert');
  expect([alert.subject, alert.clearedAt]).toEqual(['cp-1:/b', undefined]);
  for (const { id } of view.members)
    expect(createAlertFilter(view, { scope: 'local', localId: id, isDaemonAlive: () => true })(alert)).toBe(true);
});
