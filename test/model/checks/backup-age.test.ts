import { expect, test } from 'vitest';
import { createAlertFilter } from '../../../src/daemon/peers/reporting-daemon.ts';
import type { CheckThresholds } from '../../../src/model/metrics/thresholds.ts';
import type { BackupSample, ServerRecords } from '../../../src/model/sample/backup-sample.ts';
import { listCheckResults } from '../../../src/report/check-results.ts';
import { sampleCluster, toMemberId } from '../samples.ts';
import { evaluateSamples } from './check-findings.ts';

const ago = (hours: number) => sampleCluster(0, {}).at - hours * 3_600_000;
const file = (hours: number) => ({ at: ago(hours), text: 'a.db' });
const found = { scannedAt: ago(0), directory: '/b', host: 'cp-1', createdAt: ago(100) };
const named = { ...found, isExplicit: true };
const scheduled = { ...found, isScheduled: true, scheduleSeconds: 12 * 3600 };
const snapshot = (hours: number) => ({ at: ago(hours), name: 'a' });
const failure = (hours: number) => ({ at: ago(hours), reason: 'Access Denied' });
const fresh = { ...scheduled, intactAt: ago(1) };
const withS3 = { ...fresh, usesS3: true };
/** The daemon runs on member a. */
const recorded = (node: string, server: Partial<ServerRecords>) => ({
  records: {
    product: 'rke2',
    localId: toMemberId('a'),
    servers: [{ memberId: toMemberId(node), node, ...server }],
  } as const,
});
const unreadable = { records: { product: 'rke2', servers: [], problem: 'encrypted' } } as const;
const toSamples = (...scans: (BackupSample | undefined)[]) =>
  scans.map((backups, index) => ({ ...sampleCluster(index * 2, {}), diagnostics: { backups } }));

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
  [
    'a snapshot on another server',
    'warning',
    { ...scheduled, ...recorded('b', { saved: snapshot(1) }) },
    { critical: 9e4 },
  ],
  ['an old one there', 'critical', { ...scheduled, ...recorded('b', { saved: snapshot(14) }) }, { critical: 9e4 }],
  [
    'a record without its file',
    'critical',
    { ...scheduled, ...recorded('a', { saved: snapshot(1) }) },
    { critical: 9e4 },
  ],
  ['a named directory', 'critical', { ...named, ...recorded('b', { saved: snapshot(1) }) }, { critical: 9e4 }],
  ['a server that takes no snapshots', 'pass', { ...fresh, ...recorded('b', { saved: snapshot(900) }) }],
  ['a failed snapshot elsewhere', 'warning', { ...fresh, ...recorded('b', { saveFailure: failure(1) }) }],
  ['a recent upload by any server', 'pass', { ...withS3, ...recorded('b', { uploaded: snapshot(12) }) }],
  ['an old upload', 'warning', { ...withS3, ...recorded('b', { uploaded: snapshot(14) }) }],
  ['no upload', 'warning', { ...withS3, ...recorded('a', {}) }],
  ['no upload by a new member', 'pass', { ...withS3, createdAt: ago(2), ...recorded('a', {}) }],
  [
    'a failed upload without a known schedule',
    'warning',
    { ...found, ...recorded('b', { uploadFailure: failure(1) }) },
  ],
  ['a failure from before S3 was disabled', 'pass', { ...fresh, ...recorded('b', { uploadFailure: failure(30) }) }],
  ['unreadable records with S3', 'unknown', { ...withS3, ...unreadable }],
  ['unreadable records without S3', 'pass', { ...fresh, ...unreadable }],
])('%s: %s', (_, state, backups, thresholds = {}) => {
  const view = evaluateSamples(toSamples(backups), { checks: { 'backup-age': thresholds } });
  expect(listCheckResults(view).find(({ check }) => check.id === 'backup-age')?.state).toBe(state);
});

test('a failed upload is one alert about its member, and outlasts a reload and unreadable records', () => {
  const failed = { ...withS3, ...recorded('a', { uploadFailure: failure(1) }) };
  const { alerts } = evaluateSamples(toSamples(failed, {}, { ...withS3, ...unreadable }));
  expect(
    alerts.map(({ subjectName, absentSince, clearedAt, finding }) => [
      subjectName,
      absentSince ?? clearedAt,
      finding.text,
    ]),
  ).toEqual([
    ['a', undefined, 'the last S3 upload failed 1h00m ago: Access Denied; S3 is configured, but no upload is recorded'],
  ]);
});

test('the alert outlasts a reload and an unreadable directory, and every daemon reports its own', () => {
  const view = evaluateSamples(toSamples(scheduled, {}, { ...scheduled, problem: 'denied' }));
  const alert = view.alerts.find(({ check }) => check === 'backup-age') ?? expect.fail('no alert');
  expect([alert.subject, alert.clearedAt]).toEqual(['cp-1:/b', undefined]);
  for (const { id } of view.members)
    expect(createAlertFilter(view, { scope: 'local', localId: id, isDaemonAlive: () => true })(alert)).toBe(true);
});
