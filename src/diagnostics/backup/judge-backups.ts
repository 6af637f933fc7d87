import { formatDuration } from '../../model/basics/format.ts';
import { type Level, levelRank } from '../../model/basics/severity.ts';
import { someOf } from '../../model/files/packed.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { type FoundSnapshots, isNamedAsOne } from './find-snapshots.ts';
import type { LookedAt, Mistaken } from './look-into.ts';
import { longestGap } from './schedule.ts';
import type { BackupSettings } from './settings.ts';

/** What was seen of the backups of a cluster. */
export type BackupEvidence = Omit<FoundSnapshots, 'snapshots'> & {
  /** Newest first. */
  readonly looked: readonly LookedAt[];
  /** What seemed to be a snapshot, and is something else. */
  readonly mistaken: readonly Mistaken[];
  /** The directory that a person has named. */
  readonly named: string | undefined;
  /** How many older ones there are. */
  readonly more: number;
  readonly directories: readonly string[];
  /** Where the distribution has them, when that is not this host. */
  readonly elsewhere: string | undefined;
  readonly settings: BackupSettings | undefined;
  /** The number of the file system on which etcd has its data. */
  readonly dataDevice: number | undefined;
  readonly view: ClusterView | undefined;
  /** Wall ms. */
  readonly at: number;
};

/** Something that is wrong with the backups, or not known of them. */
export type BackupPoint = { readonly level: Exclude<Level, 'ok'>; readonly text: string };

type Rule = (evidence: BackupEvidence, newest: LookedAt) => BackupPoint | undefined;

/** What is to be said against the backups, worst first; nothing when they are well. */
export function judgeBackups(evidence: BackupEvidence): readonly BackupPoint[] {
  const newest = evidence.looked.find(({ state }) => state === 'whole');
  if (newest === undefined) return [withoutWhole(evidence)];
  return rules
    .flatMap((rule) => rule(evidence, newest) ?? [])
    .toSorted((one, other) => levelRank[other.level] - levelRank[one.level]);
}

function withoutWhole({ looked, more, denied, unfinished, named, elsewhere, settings }: BackupEvidence): BackupPoint {
  const unread = looked.find(({ state }) => state === 'unread');
  const [first] = looked;
  if (unread !== undefined)
    return {
      level: 'unknown',
      text: `it is unknown whether an intact snapshot exists: ${unread.path} was not verified`,
    };
  const [unsearched] = unfinished;
  if (unsearched !== undefined)
    return { level: 'unknown', text: `no intact snapshot was found, but ${unsearched} was only partly searched` };
  if (denied.length > 0) return { level: 'unknown', text: `permission denied for ${someOf(denied)}: run as root` };
  if (first !== undefined)
    return {
      level: 'critical',
      text: more > 0 ? `the newest ${looked.length} snapshots are all damaged` : 'no snapshot is intact',
    };
  const where = named === undefined ? 'on this host' : `in ${named}`;
  if (settings?.bucket !== undefined)
    return { level: 'unknown', text: `no snapshot was found ${where}; S3 was not checked` };
  if (elsewhere !== undefined) return { level: 'unknown', text: `no snapshot was found on this host: ${elsewhere}` };
  return { level: 'critical', text: `no snapshot was found ${where}` };
}

const daySeconds = 86_400;
/** So much later than planned a snapshot may be there. */
const graceSeconds = 3600;

/** ★ What can be the matter with the newest whole snapshot. */
const rules: readonly Rule[] = [
  ({ settings, looked, at }, { changedAt }) => {
    const gap = settings?.schedule === undefined ? undefined : longestGap(settings.schedule);
    const most = gap === undefined ? daySeconds : gap + graceSeconds;
    const age = (at - changedAt) / 1000;
    if (age <= most) return undefined;
    const fresh = looked.find((one) => one.state === 'unread' && (at - one.changedAt) / 1000 <= most);
    if (fresh !== undefined)
      return {
        level: 'unknown',
        text: `${fresh.path} was not verified, and the newest verified snapshot is ${formatDuration(age)} old`,
      };
    const planned = gap === undefined ? '' : `, and one is due every ${formatDuration(gap)}`;
    return { level: 'warning', text: `the newest intact snapshot is ${formatDuration(age)} old${planned}` };
  },
  ({ looked }) => {
    const [first] = looked;
    return first?.state === 'damaged'
      ? { level: 'warning', text: 'the newest snapshot is damaged; only an older one is intact' }
      : undefined;
  },
  ({ mistaken }, { changedAt }) => {
    const newer = mistaken.find((one) => one.changedAt > changedAt && isNamedAsOne(one.path));
    return newer && { level: 'warning', text: `${newer.path} is not a snapshot; only an older file is an intact one` };
  },
  ({ view }, { database, changedAt }) => {
    if (view === undefined || database === undefined || database.members.length === 0) return undefined;
    const isMember = database.members.some(({ id }) => view.members.some((member) => member.id === id));
    if (!isMember)
      return {
        level: 'warning',
        text: `the newest intact snapshot is from another cluster: none of its members (${database.members.map(({ name, id }) => name || id).join(', ')}) is in this one`,
      };
    const isAhead = view.revision !== undefined && changedAt < view.at && database.revision > Number(view.revision);
    return isAhead
      ? {
          level: 'warning',
          text: 'the newest intact snapshot is ahead of this cluster: the cluster was restored since, or the snapshot is from another one',
        }
      : undefined;
  },
  ({ dataDevice, settings, view }, { device }) => {
    // Each server of K3s and RKE2 takes snapshots of its own.
    const hasCopies = settings !== undefined && (view?.members.length ?? 0) > 1;
    if (settings?.bucket !== undefined || hasCopies || dataDevice !== device) return undefined;
    return { level: 'warning', text: "the snapshots are on the same disk as etcd's data: keep a copy elsewhere" };
  },
];
