import { hasNeverJoined } from '../sample/access.ts';
import type { HistoryConflict } from '../sample/auto-diagnostics.ts';
import type { StoredMember } from './database.ts';

/** One revision of a key. The checksum stands for its value, and is never printed or recorded. */
export type KeyRevision = { readonly created: number; readonly modified: number; readonly checksum: number };

/** What identifies the history of a data directory or snapshot. */
export type StoredHistory = {
  readonly revision: number;
  /** A few of its newest and oldest writes, newest first. */
  readonly writes: readonly (KeyRevision & { readonly key: Uint8Array })[];
  /** Only a data directory has a raft log. A restore of a snapshot starts a new one. */
  readonly raft?: RaftPosition & { readonly member: StoredMember | undefined };
};

/** The last applied entry of a database, or the commit index and the term of a running member. */
type RaftPosition = { readonly clusterId: string; readonly index: number; readonly term: number };

/** What a running member reported after the stored history was read. */
export type LiveHistory = RaftPosition & {
  readonly revision: number;
  /** Whether it has just served a linearizable read. Otherwise it can lag behind its cluster. */
  readonly isCurrent: boolean;
  readonly members: readonly StoredMember[];
  /** The keys of the stored writes, in the same order. An entry is undefined if its key could not be read. */
  readonly keys: readonly (LiveKey | undefined)[];
};

/** A key at the revision of the stored write if `isExact`, and otherwise at the latest one. */
export type LiveKey = { readonly isExact: boolean; readonly found: KeyRevision | undefined };

/**
 * `shared`: the member has writes of the copy, and nothing contradicts a common history.
 * `no-common-key`: it has none of the keys that were read, and has compacted the revisions that could tell why.
 * `unknown`: nothing could be compared.
 */
export type HistoryVerdict = HistoryConflict | 'shared' | 'no-common-key' | 'unknown';

export const isHistoryConflict = (verdict: HistoryVerdict): verdict is HistoryConflict =>
  verdict !== 'shared' && verdict !== 'no-common-key' && verdict !== 'unknown';

/**
 * Decides whether a copy is an earlier state of a running member. An equal cluster ID proves nothing, because etcd
 * computes it from the initial settings. Neither does a higher revision, which a cluster that started empty reaches.
 */
export function compareHistories(stored: StoredHistory, live: LiveHistory): HistoryVerdict {
  const raft = stored.raft?.clusterId === live.clusterId ? stored.raft : undefined;
  if (live.isCurrent && stored.revision > live.revision) return 'revision';
  const byWrites = compareWrites(stored, live);
  if (raft?.member && isListedAsNew(raft.member, live.members)) {
    // Older 3.5 releases store no client URLs in the database. Keys that the cluster lacks show the same.
    if (raft.member.clientUrls.length > 0 || byWrites === 'no-common-key') return 'never-joined';
  }
  if (raft && live.isCurrent && (raft.index > live.index || raft.term > live.term)) return 'raft-log';
  return byWrites;
}

/** A member announces its client URLs through the raft log, so every member that shares that log knows them. */
const isListedAsNew = (own: StoredMember, members: readonly StoredMember[]): boolean =>
  members.some((member) => hasNeverJoined(member) && member.peerUrls.some((url) => own.peerUrls.includes(url)));

function compareWrites({ writes, revision }: StoredHistory, { keys }: LiveHistory): HistoryVerdict {
  const verdicts = writes.map((write, index) => compareWrite(write, keys[index]));
  if (verdicts.includes('write')) return 'write';
  if (verdicts.includes('shared') || revision <= 1) return 'shared';
  return verdicts.includes('no-common-key') ? 'no-common-key' : 'unknown';
}

function compareWrite(write: KeyRevision, live: LiveKey | undefined): HistoryVerdict {
  if (live === undefined) return 'unknown';
  const { isExact, found } = live;
  // The key can have been deleted since, and possibly created again.
  if (found === undefined || found.created > write.modified) return isExact ? 'write' : 'no-common-key';
  if (found.created !== write.created || found.modified < write.modified) return 'write';
  return found.modified > write.modified || found.checksum === write.checksum ? 'shared' : 'write';
}
