import { formatDuration } from '../../model/basics/format.ts';
import { type Level, levelRank } from '../../model/basics/severity.ts';
import { someOf } from '../../model/files/packed.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { type FoundSnapshots, isNamedAsOne } from './find-snapshots.ts';
import type { LookedAt, Mistaken } from './look-into.ts';
import type { BackupSettings } from './settings.ts';
import { longestGap } from './settings.ts';

export type BackupEvidence = Omit<FoundSnapshots, 'snapshots'> & {
  /** Newest first. */
  readonly looked: readonly LookedAt[];
  readonly mistaken: readonly Mistaken[];
  /** The value of --backups. */
  readonly named: string | undefined;
  /** The number of older snapshots that were not checked. */
  readonly more: number;
  readonly directories: readonly string[];
  /** Where the distribution stores its backups, if not on this host. */
  readonly elsewhere: string | undefined;
  readonly settings: BackupSettings | undefined;
  /** The device ID of etcd's data directory. */
  readonly dataDevice: number | undefined;
  readonly view: ClusterView | undefined;
  /** Epoch ms. */
  readonly at: number;
};

export type BackupPoint = { readonly level: Exclude<Level, 'ok'>; readonly text: string };

const unknown = (text: string): BackupPoint => ({ level: 'unknown', text });
const warning = (text: string): BackupPoint => ({ level: 'warning', text });
const critical = (text: string): BackupPoint => ({ level: 'critical', text });

type Rule = (evidence: BackupEvidence, newest: LookedAt) => BackupPoint | undefined;

/** Returns the problems, most severe first. */
export function judgeBackups(evidence: BackupEvidence): readonly BackupPoint[] {
  const newest = evidence.looked.find(({ state }) => state === 'whole');
  if (newest === undefined) return [explainNoneIntact(evidence)];
  return rules
    .flatMap((rule) => rule(evidence, newest) ?? [])
    .toSorted((a, b) => levelRank[b.level] - levelRank[a.level]);
}

function explainNoneIntact({
  looked,
  more,
  denied,
  unfinished,
  named,
  elsewhere,
  settings,
}: BackupEvidence): BackupPoint {
  const unverified = looked.find(({ state }) => state === 'unread');
  const [first] = looked;
  if (unverified !== undefined)
    return unknown(`it is unknown whether an intact snapshot exists: ${unverified.path} was not verified`);
  const [unsearched] = unfinished;
  if (unsearched !== undefined)
    return unknown(`no intact snapshot was found, but ${unsearched} was only partly searched`);
  if (denied.length > 0) return unknown(`permission denied for ${someOf(denied)}: run as root`);
  if (first !== undefined)
    return critical(more > 0 ? `the newest ${looked.length} snapshots are all damaged` : 'no snapshot is intact');
  const where = named === undefined ? 'on this host' : `in ${named}`;
  if (settings?.bucket !== undefined) return unknown(`no snapshot was found ${where}; S3 was not checked`);
  if (elsewhere !== undefined) return unknown(`no snapshot was found on this host: ${elsewhere}`);
  return critical(`no snapshot was found ${where}`);
}

const daySeconds = 86_400;
/** The tolerated delay of a scheduled snapshot. */
const graceSeconds = 3600;

/** Each rule checks the newest intact snapshot. */
const rules: readonly Rule[] = [
  ({ settings, looked, at }, { changedAt }) => {
    const gap = settings?.schedule === undefined ? undefined : longestGap(settings.schedule);
    const maxAge = gap === undefined ? daySeconds : gap + graceSeconds;
    const age = (at - changedAt) / 1000;
    if (age <= maxAge) return undefined;
    const fresh = looked.find((file) => file.state === 'unread' && (at - file.changedAt) / 1000 <= maxAge);
    if (fresh !== undefined)
      return unknown(`${fresh.path} was not verified, and the newest verified snapshot is ${formatDuration(age)} old`);
    const planned = gap === undefined ? '' : `, and one is due every ${formatDuration(gap)}`;
    return warning(`the newest intact snapshot is ${formatDuration(age)} old${planned}`);
  },
  ({ looked }) => {
    const [first] = looked;
    return first?.state === 'damaged'
      ? warning('the newest snapshot is damaged; only an older one is intact')
      : undefined;
  },
  ({ mistaken }, { changedAt }) => {
    const newer = mistaken.find((file) => file.changedAt > changedAt && isNamedAsOne(file.path));
    return newer && warning(`${newer.path} is not a snapshot; only an older file is an intact one`);
  },
  ({ view }, { database, changedAt }) => {
    if (view === undefined || database === undefined || database.members.length === 0) return undefined;
    const isMember = database.members.some(({ id }) => view.members.some((member) => member.id === id));
    if (!isMember)
      return warning(
        `the newest intact snapshot is from another cluster: none of its members (${database.members.map(({ name, id }) => name || id).join(', ')}) is in this one`,
      );
    const isAhead = view.revision !== undefined && changedAt < view.at && database.revision > Number(view.revision);
    return isAhead
      ? warning(
          'the newest intact snapshot is ahead of this cluster: the cluster was restored since, or the snapshot is from another one',
        )
      : undefined;
  },
  ({ dataDevice, settings, view }, { device }) => {
    // Every K3s and RKE2 server takes its own snapshots.
    const hasCopies = settings !== undefined && (view?.members.length ?? 0) > 1;
    if (settings?.bucket !== undefined || hasCopies || dataDevice !== device) return undefined;
    return warning("the snapshots are on the same disk as etcd's data: keep a copy elsewhere");
  },
];
