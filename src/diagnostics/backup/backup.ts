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

/** The newest ones are looked at. */
const mostLookedAt = 5;
/** How long is read until one is known to be whole, and how long the others may take after that. */
const longestSeconds = 60;
const furtherSeconds = 5;

/** Whether there is a backup of this cluster that one can trust. */
export const backup: Diagnostic = {
  id: 'backup',
  title: 'Backup freshness and integrity',
  effect: 'read',
  needs: 'host',
  help: `Finds snapshots in the distribution's backup directory on this host, or in --backups DIR, and verifies the newest ones for up to ${longestSeconds} seconds. Writes nothing and sends no request to etcd.`,
  async *run(context) {
    const { place, backups, view, signal } = context;
    const settings = readBackupSettings(place);
    const { directories, isOwn } = directoriesOf(context, settings);
    const search = findSnapshots(directories, { isOwn, dataDir: place.dataDir, signal });
    const found = await search.catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(error)));
    if (found === undefined) return undefined;
    const { snapshots, ...searched } = found;
    const looked: LookedAt[] = [];
    const mistaken: Mistaken[] = [];
    const total = Math.min(mostLookedAt, snapshots.length);
    let endsAt = performance.now() + longestSeconds * 1000;
    for (const snapshot of snapshots) {
      if (looked.length === mostLookedAt) break;
      yield progress(looked.length, total, `reading ${snapshot.path}`);
      const hadOne = looked.some(({ state }) => state === 'whole');
      const look = await lookInto(snapshot, endsAt - performance.now(), signal);
      if (signal.aborted) return undefined;
      if (look.state === 'other') mistaken.push({ ...snapshot, why: look.why });
      else looked.push({ ...snapshot, ...look });
      if (!hadOne && look.state === 'whole') endsAt = Math.min(endsAt, performance.now() + furtherSeconds * 1000);
    }
    const elsewhere = backups === undefined ? backupPlacesOf(place.distribution).elsewhere : undefined;
    const evidence = {
      looked,
      more: snapshots.length - looked.length - mistaken.length,
      mistaken,
      directories,
      ...searched,
      named: backups,
      elsewhere,
      settings,
      dataDevice: place.dataDir === undefined ? undefined : statOf(place.dataDir)?.dev,
      view,
      at: Date.now(),
    };
    return concludeBackup(evidence, place);
  },
};

/** The directories to search; `isOwn`: only backups of etcd are in them. */
function directoriesOf({ place, backups }: Pick<HostContext, 'place' | 'backups'>, settings?: BackupSettings) {
  if (backups !== undefined) return { directories: [backups], isOwn: true };
  const host = openHost(place.root);
  if (settings?.directory !== undefined) return { directories: [host.path(settings.directory)], isOwn: true };
  const { directories, beside } = backupPlacesOf(place.distribution);
  if (beside !== undefined) return { directories: [join(dirname(dataDirOf(place)), beside)], isOwn: true };
  // Where etcdctl runs in the pod of etcd, it can write to the data directory alone.
  const own = place.dataDir === undefined ? [] : [place.dataDir];
  return { directories: [...directories.map(host.path), ...own], isOwn: false };
}

/** K3s and RKE2 keep snapshots there also while nothing describes how to reach etcd. */
const dataDirOf = ({ root, dataDir, distribution }: HostPlace): string =>
  dataDir ?? openHost(root).path(`/var/lib/rancher/${distribution}/server/db/etcd`);

/** The verdict, the snapshots as a table, and how to take one now. */
function concludeBackup(evidence: BackupEvidence, place: HostPlace): Conclusion {
  const { looked, more, directories, settings, view, at } = evidence;
  const [first, ...others] = judgeBackups(evidence);
  const best = looked.find(({ state }) => state === 'whole');
  return {
    verdict: first?.level ?? 'ok',
    summary:
      first?.text ??
      `the newest snapshot${best === looked[0] ? '' : ' that was verified'} is intact and ${ageOf(best, at)} old${contentOf(best)}`,
    table: {
      columns: ['AGE', 'SIZE', 'STATE', 'CHECKSUM', 'REVISION', 'KEYS', 'FILE'],
      rows: looked.map((one) => [
        ageOf(one, at),
        formatBytes(one.bytes),
        one.state === 'unread' ? 'not verified' : one.state === 'whole' ? 'intact' : one.state,
        one.checksum ?? '-',
        one.state === 'whole' && one.database ? formatInteger(one.database.revision) : '-',
        one.state === 'whole' && one.database?.keys !== undefined ? formatInteger(one.database.keys) : '-',
        one.path,
      ]),
    },
    notes: [
      ...others.map(({ text }) => `${capitalised(text)}.`),
      ...looked.map(({ path, why, fix }) => (fix ? saidBefore(path, fix) : why !== undefined && `${path}: ${why}`)),
      ...leftOutText(evidence),
      behindText(best, view),
      settings && settingsText(settings),
      `Searched: ${directories.join(', ') || 'nothing on this host'}${more > 0 ? `; not shown: ${more} older` : ''}.`,
      ...nextText(place, view),
    ],
    data: {
      directories,
      snapshots: looked.map((one) => snapshotData(one, at)),
      more,
      notSearched: [...evidence.denied, ...evidence.unfinished],
      settings: settings ?? null,
      points: [first, ...others].filter((point) => point !== undefined),
    },
  };
}

const ageOf = (one: LookedAt | undefined, at: number): string =>
  one === undefined ? '-' : formatDuration(Math.max(0, at - one.changedAt) / 1000);

const contentOf = (one: LookedAt | undefined): string =>
  one?.database?.keys === undefined ? '' : `: ${formatInteger(one.database.keys)} keys`;

const mostNamed = 5;

/** What lies there and is no snapshot, and where the search has not been. */
function leftOutText({ looked, mistaken, others, denied, unfinished }: BackupEvidence): (string | false)[] {
  const rest = [...mistaken.slice(mostNamed).map(({ path }) => path), ...(looked.length === 0 ? others : [])];
  return [
    ...mistaken.slice(0, mostNamed).map(({ path, why }) => `${path}: ${why}`),
    rest.length > 0 && `Ignored, because they are not snapshots: ${someOf(rest)}.`,
    denied.length > 0 && `Not searched (permission denied): ${someOf(denied)}.`,
    unfinished.length > 0 &&
      `Only partly searched (too many files or levels): ${someOf(unfinished)}. Pass a subdirectory with --backups.`,
  ];
}

/** What was written since, and so would be lost. */
function behindText(one: LookedAt | undefined, view: ClusterView | undefined): string | undefined {
  const [then, now] = [one?.database?.revision, view?.revision];
  if (then === undefined || now === undefined || Number(now) <= then) return undefined;
  return `The cluster has advanced ${formatInteger(Number(now) - then)} revisions since that snapshot. A restore would lose them.`;
}

function settingsText({ schedule, kept, bucket }: NonNullable<BackupEvidence['settings']>): string {
  const copies = bucket === undefined ? 'not copied to S3' : `copied to S3${bucket && `, bucket ${bucket}`}`;
  return schedule === undefined
    ? `Scheduled snapshots are disabled. Manual snapshots are ${copies}.`
    : `Snapshots are scheduled at ${schedule} (cron), ${kept} are retained, and they are ${copies}.`;
}

function nextText({ distribution, dataDir }: HostPlace, view: ClusterView | undefined): Step[] {
  const member = view?.members.find(({ access }) => access === 'full' || access === 'api-only');
  const now =
    view === undefined || member === undefined
      ? [
          `All members are unreachable, so no snapshot can be taken. Copy ${dataDir ?? 'the data directory of each member'} before you change anything.`,
        ]
      : withWaysByHand([saidBefore('Take one now', commandsFor(distribution, {}, view).snapshot(member))]);
  return [...now, 'Test a restore on another host regularly. Nothing else proves that a backup works.'];
}

function snapshotData(one: LookedAt, at: number) {
  const { path, kind, bytes, changedAt, state, why, checksum, database } = one;
  const found = database && {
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
    database: found ?? null,
  };
}
