import { dirname, join } from 'node:path';
import { openHost } from '../../collector/discovery/host-files.ts';
import { statOf } from '../../inspect/walk.ts';
import { capitalised } from '../../model/basics/capitalised.ts';
import { formatBytes, formatDuration, formatInteger } from '../../model/basics/format.ts';
import { type Step, saidBefore, withWaysByHand } from '../../model/basics/step.ts';
import { commandsFor } from '../../model/commands/commands.ts';
import { backupPlacesOf } from '../../model/commands/distributions.ts';
import { someOf } from '../../model/files/packed.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { type Conclusion, type Diagnostic, type HostContext, type HostPlace, progress } from '../diagnostic.ts';
import { findSnapshots } from './find-snapshots.ts';
import { type BackupEvidence, judgeBackups } from './judge-backups.ts';
import { type LookedAt, lookInto, type Mistaken } from './look-into.ts';
import { type BackupSettings, readBackupSettings } from './settings.ts';

const maxChecked = 5;
/** The time limit for finding one intact snapshot, and the extra time for verifying others after that. */
const maxVerifySeconds = 60;
const extraVerifySeconds = 5;

export const backup: Diagnostic = {
  id: 'backup',
  title: 'Backup freshness and integrity',
  effect: 'read',
  needs: 'host',
  help: `Finds snapshots in the distribution's backup directory on this host, or in --backups DIR, and verifies the newest ones for up to ${maxVerifySeconds} seconds. Writes nothing and sends no request to etcd.`,
  async *run(context) {
    const { place: location, backups, view, signal } = context;
    const settings = readBackupSettings(location);
    const { directories, isDedicated } = listBackupDirs(context, settings);
    const search = findSnapshots(directories, { isDedicated, dataDir: location.dataDir, signal });
    const found = await search.catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(error)));
    if (found === undefined) return undefined;
    const { snapshots, ...searched } = found;
    const checked: LookedAt[] = [];
    const nonSnapshots: Mistaken[] = [];
    const total = Math.min(maxChecked, snapshots.length);
    let deadline = performance.now() + maxVerifySeconds * 1000;
    for (const snapshot of snapshots) {
      if (checked.length === maxChecked) break;
      yield progress(checked.length, total, `reading ${snapshot.path}`);
      const hadIntact = checked.some(({ state }) => state === 'whole');
      const result = await lookInto(snapshot, deadline - performance.now(), signal);
      if (signal.aborted) return undefined;
      if (result.state === 'other') nonSnapshots.push({ ...snapshot, why: result.why });
      else checked.push({ ...snapshot, ...result });
      if (!hadIntact && result.state === 'whole')
        deadline = Math.min(deadline, performance.now() + extraVerifySeconds * 1000);
    }
    const elsewhere = backups === undefined ? backupPlacesOf(location.distribution).elsewhere : undefined;
    const evidence: BackupEvidence = {
      looked: checked,
      more: snapshots.length - checked.length - nonSnapshots.length,
      mistaken: nonSnapshots,
      directories,
      ...searched,
      named: backups,
      elsewhere,
      settings,
      dataDevice: location.dataDir === undefined ? undefined : statOf(location.dataDir)?.dev,
      view,
      at: Date.now(),
    };
    return concludeBackup(evidence, location);
  },
};

/** `isDedicated` means that the directories hold only etcd backups. */
function listBackupDirs(
  { place: location, backups }: Pick<HostContext, 'place' | 'backups'>,
  settings?: BackupSettings,
) {
  if (backups !== undefined) return { directories: [backups], isDedicated: true };
  const host = openHost(location.root);
  if (settings?.directory !== undefined) return { directories: [host.path(settings.directory)], isDedicated: true };
  const { directories, beside } = backupPlacesOf(location.distribution);
  if (beside !== undefined) return { directories: [join(dirname(getDataDir(location)), beside)], isDedicated: true };
  // When etcdctl runs in etcd's pod, the data directory is the only place it can write to.
  const dataDirs = location.dataDir === undefined ? [] : [location.dataDir];
  return { directories: [...directories.map(host.path), ...dataDirs], isDedicated: false };
}

/** Falls back to the default of K3s and RKE2, whose snapshots remain even if etcd cannot be discovered. */
const getDataDir = ({ root, dataDir, distribution }: HostPlace): string =>
  dataDir ?? openHost(root).path(`/var/lib/rancher/${distribution}/server/db/etcd`);

function concludeBackup(evidence: BackupEvidence, location: HostPlace): Conclusion {
  const { looked: checked, more, directories, settings, view, at } = evidence;
  const [first, ...others] = judgeBackups(evidence);
  const best = checked.find(({ state }) => state === 'whole');
  return {
    verdict: first?.level ?? 'ok',
    summary:
      first?.text ??
      `the newest snapshot${best === checked[0] ? '' : ' that was verified'} is intact and ${formatAge(best, at)} old${formatKeyCount(best)}`,
    table: {
      columns: ['AGE', 'SIZE', 'STATE', 'CHECKSUM', 'REVISION', 'KEYS', 'FILE'],
      rows: checked.map((snapshot) => [
        formatAge(snapshot, at),
        formatBytes(snapshot.bytes),
        snapshot.state === 'unread' ? 'not verified' : snapshot.state === 'whole' ? 'intact' : snapshot.state,
        snapshot.checksum ?? '-',
        snapshot.state === 'whole' && snapshot.database ? formatInteger(snapshot.database.revision) : '-',
        snapshot.state === 'whole' && snapshot.database?.keys !== undefined
          ? formatInteger(snapshot.database.keys)
          : '-',
        snapshot.path,
      ]),
    },
    notes: [
      ...others.map(({ text }) => `${capitalised(text)}.`),
      ...checked.map(({ path, why, fix }) => (fix ? saidBefore(path, fix) : why !== undefined && `${path}: ${why}`)),
      ...describeSkipped(evidence),
      describeLag(best, view),
      settings && describeSettings(settings),
      `Searched: ${directories.join(', ') || 'nothing on this host'}${more > 0 ? `; not shown: ${more} older` : ''}.`,
      ...buildNextSteps(location, view),
    ],
    data: {
      directories,
      snapshots: checked.map((snapshot) => toSnapshotData(snapshot, at)),
      more,
      notSearched: [...evidence.denied, ...evidence.unfinished],
      settings: settings ?? null,
      points: [first, ...others].filter((problem) => problem !== undefined),
    },
  };
}

const formatAge = (snapshot: LookedAt | undefined, at: number): string =>
  snapshot === undefined ? '-' : formatDuration(Math.max(0, at - snapshot.changedAt) / 1000);

const formatKeyCount = (snapshot: LookedAt | undefined): string =>
  snapshot?.database?.keys === undefined ? '' : `: ${formatInteger(snapshot.database.keys)} keys`;

const maxListedFiles = 5;

/** Lists the files that are not snapshots, and the directories that were not fully searched. */
function describeSkipped({
  looked: checked,
  mistaken: nonSnapshots,
  others,
  denied,
  unfinished,
}: BackupEvidence): (string | false)[] {
  const rest = [...nonSnapshots.slice(maxListedFiles).map(({ path }) => path), ...(checked.length === 0 ? others : [])];
  return [
    ...nonSnapshots.slice(0, maxListedFiles).map(({ path, why }) => `${path}: ${why}`),
    rest.length > 0 && `Ignored, because they are not snapshots: ${someOf(rest)}.`,
    denied.length > 0 && `Not searched (permission denied): ${someOf(denied)}.`,
    unfinished.length > 0 &&
      `Only partly searched (too many files or levels): ${someOf(unfinished)}. Pass a subdirectory with --backups.`,
  ];
}

function describeLag(snapshot: LookedAt | undefined, view: ClusterView | undefined): string | undefined {
  const [saved, current] = [snapshot?.database?.revision, view?.revision];
  if (saved === undefined || current === undefined || Number(current) <= saved) return undefined;
  return `The cluster has advanced ${formatInteger(Number(current) - saved)} revisions since that snapshot. A restore would lose them.`;
}

function describeSettings({ schedule, kept, bucket }: NonNullable<BackupEvidence['settings']>): string {
  const copies = bucket === undefined ? 'not copied to S3' : `copied to S3${bucket && `, bucket ${bucket}`}`;
  return schedule === undefined
    ? `Scheduled snapshots are disabled. Manual snapshots are ${copies}.`
    : `Snapshots are scheduled at ${schedule} (cron), ${kept} are retained, and they are ${copies}.`;
}

function buildNextSteps({ distribution, dataDir }: HostPlace, view: ClusterView | undefined): Step[] {
  const member = view?.members.find(({ access }) => access === 'full' || access === 'api-only');
  const steps =
    view === undefined || member === undefined
      ? [
          `All members are unreachable, so no snapshot can be taken. Copy ${dataDir ?? 'the data directory of each member'} before you change anything.`,
        ]
      : withWaysByHand([saidBefore('Take one now', commandsFor(distribution, {}, view).snapshot(member))]);
  return [...steps, 'Test a restore on another host regularly. Nothing else proves that a backup works.'];
}

function toSnapshotData(snapshot: LookedAt, at: number) {
  const { path, kind, bytes, changedAt, state, why, checksum, database } = snapshot;
  const content = database && {
    revision: database.revision,
    keys: database.keys ?? null,
    members: database.members,
    version: database.clusterVersion ?? null,
  };
  return {
    path,
    kind,
    bytes,
    at: new Date(changedAt).toISOString(),
    ageSeconds: Math.max(0, at - changedAt) / 1000,
    state,
    why: why ?? null,
    checksum: checksum ?? null,
    database: content ?? null,
  };
}
