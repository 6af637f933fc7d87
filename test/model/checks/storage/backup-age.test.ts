import { expect, test } from 'vitest';
import { sampleCluster, toMemberId } from '../../../../lab/samples/samples.ts';
import type { CheckThresholds } from '../../../../src/model/metrics/thresholds.ts';
import type { BackupSample, ServerRecords } from '../../../../src/model/sample/backup-sample.ts';
import { listCheckResults } from '../../../../src/report/check-results.ts';
import { evaluateSamples } from '../check-findings.ts';

const getTimeHoursAgo = (hours: number) => sampleCluster(0, {}).at - hours * 3_600_000;
const makeBackupFile = (hours: number) => ({ at: getTimeHoursAgo(hours), text: 'a.db' });
const found = { scannedAt: getTimeHoursAgo(0), directory: '/b', host: 'cp-1', createdAt: getTimeHoursAgo(100) };
const named = { ...found, isExplicit: true };
const scheduled = { ...found, isScheduled: true, scheduleSeconds: 12 * 3600 };
const makeSnapshot = (hours: number) => ({ at: getTimeHoursAgo(hours), name: 'a' });
const makeFailure = (hours: number) => ({ at: getTimeHoursAgo(hours), reason: 'Access Denied' });
const fresh = { ...scheduled, intactAt: getTimeHoursAgo(1) };
const withS3 = { ...fresh, usesS3: true };
/** The daemon runs on member a. */
const makeRecords = (node: string, server: Partial<ServerRecords>) => ({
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
  ['a slightly late daily job', 'pass', { ...named, intactAt: getTimeHoursAgo(24.5) }],
  ['a missed daily job', 'warning', { ...named, intactAt: getTimeHoursAgo(25.5) }],
  ['a missed schedule', 'warning', { ...scheduled, intactAt: getTimeHoursAgo(13.5) }],
  [
    'a snapshot that was fresh at the last scan',
    'pass',
    { ...named, scannedAt: getTimeHoursAgo(0.05), intactAt: getTimeHoursAgo(25.01) },
  ],
  ['a longer threshold', 'pass', { ...scheduled, intactAt: getTimeHoursAgo(30) }, { warning: 48 * 3600 }],
  ['a critical threshold', 'critical', { ...named, intactAt: getTimeHoursAgo(2) }, { critical: 3600 }],
  ['a disabled schedule', 'off', { ...found, intactAt: getTimeHoursAgo(90) }],
  ['a disabled schedule with a threshold', 'warning', { ...found, intactAt: getTimeHoursAgo(90) }, { warning: 3600 }],
  ['a new member', 'unknown', { ...scheduled, createdAt: getTimeHoursAgo(12) }],
  [
    'a new member with a damaged snapshot',
    'warning',
    { ...scheduled, createdAt: getTimeHoursAgo(2), rejected: makeBackupFile(1) },
  ],
  ['an old member without snapshots', 'warning', scheduled],
  ['S3 without local copies', 'unknown', { ...scheduled, usesS3: true }],
  ['S3 with old local copies', 'warning', { ...scheduled, usesS3: true, intactAt: getTimeHoursAgo(20) }],
  ['a recent unverified file', 'unknown', { ...named, intactAt: getTimeHoursAgo(50), unverified: makeBackupFile(1) }],
  ['an old unverified file', 'warning', { ...named, unverified: makeBackupFile(30) }],
  ['an unreadable discovered directory', 'unknown', { ...scheduled, problem: 'denied' }],
  ['an unreadable named directory', 'warning', { ...named, problem: 'denied' }],
  [
    'a fresh snapshot beside an unreadable subdirectory',
    'pass',
    { ...named, intactAt: getTimeHoursAgo(1), problem: 'denied' },
  ],
  [
    'a snapshot on another server',
    'warning',
    { ...scheduled, ...makeRecords('b', { saved: makeSnapshot(1) }) },
    { critical: 9e4 },
  ],
  [
    'an old one there',
    'critical',
    { ...scheduled, ...makeRecords('b', { saved: makeSnapshot(14) }) },
    { critical: 9e4 },
  ],
  [
    'a record without its file',
    'critical',
    { ...scheduled, ...makeRecords('a', { saved: makeSnapshot(1) }) },
    { critical: 9e4 },
  ],
  ['a named directory', 'critical', { ...named, ...makeRecords('b', { saved: makeSnapshot(1) }) }, { critical: 9e4 }],
  ['a server that takes no snapshots', 'pass', { ...fresh, ...makeRecords('b', { saved: makeSnapshot(900) }) }],
  ['a failed snapshot elsewhere', 'warning', { ...fresh, ...makeRecords('b', { saveFailure: makeFailure(1) }) }],
  ['a recent upload by any server', 'pass', { ...withS3, ...makeRecords('b', { uploaded: makeSnapshot(12) }) }],
  ['an old upload', 'warning', { ...withS3, ...makeRecords('b', { uploaded: makeSnapshot(14) }) }],
  ['no upload', 'warning', { ...withS3, ...makeRecords('a', {}) }],
  ['no upload by a new member', 'pass', { ...withS3, createdAt: getTimeHoursAgo(2), ...makeRecords('a', {}) }],
  [
    'a failed upload without a known schedule',
    'warning',
    { ...found, ...makeRecords('b', { uploadFailure: makeFailure(1) }) },
  ],
  [
    'a failure from before S3 was disabled',
    'pass',
    { ...fresh, ...makeRecords('b', { uploadFailure: makeFailure(30) }) },
  ],
  ['unreadable records with S3', 'unknown', { ...withS3, ...unreadable }],
  ['unreadable records without S3', 'pass', { ...fresh, ...unreadable }],
])('%s: %s', (_, state, backups, thresholds = {}) => {
  const view = evaluateSamples(toSamples(backups), { checks: { 'backup-age': thresholds } });
  expect(listCheckResults(view).find(({ check }) => check.id === 'backup-age')?.state).toBe(state);
});

test('a failed upload is one alert about its member, and outlasts a reload and unreadable records', () => {
  const failed = { ...withS3, ...makeRecords('a', { uploadFailure: makeFailure(1) }) };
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

test('the alert outlasts a reload and an unreadable directory', () => {
  const view = evaluateSamples(toSamples(scheduled, {}, { ...scheduled, problem: 'denied' }));
  const alert = view.alerts.find(({ check }) => check === 'backup-age') ?? expect.fail('no alert');
  expect([alert.subject, alert.clearedAt]).toEqual(['cp-1:/b', undefined]);
});

test('the finding says how many files the scan left out', () => {
  const { findings } = evaluateSamples(toSamples({ ...named, rejected: makeBackupFile(1), uncheckedFiles: 3 }));
  expect(findings.find(({ check }) => check === 'backup-age')?.text).toMatch(/a\.db; 3 older files were not checked$/);
});
