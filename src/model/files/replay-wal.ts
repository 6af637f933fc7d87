import { formatInteger } from '../basics/format.ts';
import type { Step } from '../basics/step.ts';
import { shellWord } from '../commands/command-line.ts';
import type { Database } from './database.ts';
import { brokenRecord } from './judge-log.ts';
import type { Log } from './log.ts';
import type { StoredMember } from './member.ts';

/**
 * Repairs a database that is older than the newest raft snapshot. Without the newer snapshot files, etcd up to 3.6
 * starts from an older one and applies the WAL again. Undefined unless the files prove that no write is lost.
 */
export function planWalReplay(member: StoredMember, database: Database, log: Log): readonly Step[] | undefined {
  const { paths, snapshots } = member;
  const { index: applied = 0 } = database;
  if (paths === undefined || database.lock || log.lock || database.changed) return undefined;

  const usable = snapshots.filter(({ whole, index }) => whole && log.snapshots.includes(index));
  const start = Math.max(0, ...usable.map(({ index }) => index).filter((index) => index <= applied));
  if (!hasAllEntriesAfter(log, start)) return undefined;

  // Entries that a leader's snapshot superseded stay in the WAL. Equal terms rule that out (raft's log matching).
  const findTerm = (index: number) => log.elections.findLast((first) => first.index <= index)?.term;
  const matchesWal = (index: number) => usable.some((file) => file.index === index && file.term === findTerm(index));
  if (!log.snapshots.every((index) => index <= applied || matchesWal(index))) return undefined;
  if (database.term && database.term !== findTerm(applied)) return undefined;

  // The newest file moves last, so that a crash-looping etcd cannot start halfway through.
  const newer = snapshots.filter(({ index }) => index > applied).toSorted((a, b) => a.index - b.index);
  const files = newer.map(({ name }) => shellWord(`${paths.snap}/${name}`));
  const backup = shellWord(`${paths.data}.bak`);
  const originals = [paths.snap, paths.wal].map(shellWord).join(' ');
  return [
    {
      where: 'copy the files, then move the newer raft snapshots aside',
      command: `mkdir -m 700 ${backup} && cp -aL ${originals} ${backup} && mv ${files.join(' ')} ${backup}`,
    },
    `start etcd: it applies entries ${formatInteger(applied + 1)} to ${formatInteger(log.committed)} from its WAL again, so you need no restore`,
  ];
}

function hasAllEntriesAfter({ first, last, gaps, broken, committed }: Log, start: number): boolean {
  if (first === undefined || last === undefined || brokenRecord(broken) !== undefined) return false;
  return first <= start + 1 && last >= committed && gaps.every(({ to }) => to <= start);
}
