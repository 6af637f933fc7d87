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
      text: `whether there is a whole snapshot is not known: ${unread.path} was not looked into`,
    };
  const [unsearched] = unfinished;
  if (unsearched !== undefined)
    return { level: 'unknown', text: `no whole snapshot was found, but ${unsearched} was not searched to its end` };
  if (denied.length > 0) return { level: 'unknown', text: `${someOf(denied)} may not be read: run it as root` };
  if (first !== undefined)
    return {
      level: 'critical',
      text: more > 0 ? `the newest ${looked.length} snapshots are all damaged` : 'no snapshot is whole',
    };
  const where = named === undefined ? 'on this host' : `in ${named}`;
  if (settings?.bucket !== undefined)
    return { level: 'unknown', text: `no snapshot is ${where}; what is in S3 was not looked at` };
  if (elsewhere !== undefined) return { level: 'unknown', text: `no snapshot is on this host: ${elsewhere}` };
  return { level: 'critical', text: `there is no snapshot ${where}` };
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
        text: `${fresh.path} was not looked into, and the newest snapshot that is known to be whole is ${formatDuration(age)} old`,
      };
    const planned = gap === undefined ? '' : `, and one is due every ${formatDuration(gap)}`;
    return { level: 'warning', text: `the newest whole snapshot is ${formatDuration(age)} old${planned}` };
  },
  ({ looked }) => {
    const [first] = looked;
    return first?.state === 'damaged'
      ? { level: 'warning', text: 'the newest snapshot is damaged, only an older one is whole' }
      : undefined;
  },
  ({ mistaken }, { changedAt }) => {
    const newer = mistaken.find((one) => one.changedAt > changedAt && isNamedAsOne(one.path));
    return newer && { level: 'warning', text: `${newer.path} is no snapshot, only an older file is a whole one` };
  },
  ({ view }, { database, changedAt }) => {
    if (view === undefined || database === undefined || database.members.length === 0) return undefined;
    const isMember = database.members.some(({ id }) => view.members.some((member) => member.id === id));
    if (!isMember)
      return {
        level: 'warning',
        text: `the newest whole snapshot is of another cluster: none of its members (${database.members.map(({ name, id }) => name || id).join(', ')}) is in this one`,
      };
    const isAhead = view.revision !== undefined && changedAt < view.at && database.revision > Number(view.revision);
    return isAhead
      ? {
          level: 'warning',
          text: 'the newest whole snapshot has revisions that this cluster has not: the cluster was restored since, or it is of another one',
        }
      : undefined;
  },
  ({ dataDevice, settings, view }, { device }) => {
    // Each server of K3s and RKE2 takes snapshots of its own.
    const hasCopies = settings !== undefined && (view?.members.length ?? 0) > 1;
    if (settings?.bucket !== undefined || hasCopies || dataDevice !== device) return undefined;
    return { level: 'warning', text: "the snapshots lie on the same disk as etcd's data: keep a copy elsewhere" };
  },
];
