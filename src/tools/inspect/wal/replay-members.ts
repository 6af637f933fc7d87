import { join } from 'node:path';
import { pickMemberFields } from '../../../etcd/files/member-fields.ts';
import { readBytesField, readStringField } from '../../../etcd/files/protobuf-fields.ts';
import type { WalRecord } from '../../../etcd/files/record-parser.ts';
import { decodeRequestDetails } from '../../../etcd/files/request-details.ts';
import { readRaftEntry } from '../../../etcd/files/wal-file.ts';
import type { StoredMember } from '../../../model/stored/database.ts';
import type { EntryDetails } from '../../../model/stored/entry-details.ts';
import { readRegularFile } from '../../../system/regular-file.ts';
import { runInSlices } from '../../../system/slices.ts';
import { getNested, isRecord, tryParseJson } from '../../../util/json.ts';
import { shorten } from '../../../util/shorten.ts';
import { type DataDirSummary, getIfReadable } from '../model/inspection.ts';
import { readWalFiles } from './read-records.ts';

/**
 * Computes the member list as etcd does up to 3.5: from the newest raft snapshot and the WAL. The database of those
 * releases can lack names, promotions and removals. Returns undefined if the files are incomplete.
 */
export async function replayMembers({ paths, snapshots, log, database }: DataDirSummary) {
  const wal = getIfReadable(log);
  if (paths === undefined || wal === undefined) return undefined;
  const committed = Math.max(wal.committed, getIfReadable(database)?.index ?? 0);
  const [snapshot] = snapshots
    .filter(({ whole, index }) => whole && index <= committed)
    .sort((a, b) => b.index - a.index);
  const start = snapshot?.index ?? 0;
  if ((wal.first ?? 0) > start + 1 || wal.gaps.some(({ to }) => to > start)) return undefined;

  const changes = new Map<number, EntryDetails>();
  const add = ({ type, data }: WalRecord) => {
    const entry = type === 'entry' ? readRaftEntry(data) : undefined;
    if (entry === undefined || entry.index <= start || entry.index > committed) return true;
    const details = decodeRequestDetails(entry);
    // A new leader can replace an entry.
    changes.delete(entry.index);
    if (details?.memberId !== undefined) changes.set(entry.index, details);
    return true;
  };
  await runInSlices(readWalFiles(paths.wal, wal.files, { add, onCorrupt: () => undefined }, { isLive: true }));
  const initial = snapshot ? parseV2Members(readRegularFile(join(paths.snap, snapshot.name))) : [];
  return [...changes.values()].reduce(applyChange, initial);
}

/** Field 2 of the file has the v2 store as JSON in its field 1. Each member has two keys under /0/members/ID. */
function parseV2Members(file: Uint8Array): StoredMember[] {
  const store = tryParseJson(readStringField(readBytesField(file, 2) ?? new Uint8Array(), 1));
  const nodes = getNested(store, 'Root', 'Children', '0', 'Children', 'members', 'Children');
  return Object.entries(isRecord(nodes) ? nodes : {}).map(([id, node]) => {
    const read = (key: string) => tryParseJson(String(getNested(node, 'Children', key, 'Value')));
    const { name = '', clientUrls = [] } = pickMemberFields(read('attributes'));
    const { peerUrls = [] } = pickMemberFields(read('raftAttributes'));
    return {
      id: shorten(id),
      name,
      learner: getNested(read('raftAttributes'), 'isLearner') === true,
      peerUrls,
      clientUrls,
    };
  });
}

function applyChange(members: StoredMember[], change: EntryDetails): StoredMember[] {
  const { action, memberId: id = '', name = '', learner = false, peerUrls = [], clientUrls = [] } = change;
  const update = (fields: Partial<StoredMember>) =>
    members.map((member) => (member.id === id ? { ...member, ...fields } : member));
  if (action === undefined) return update({ name, clientUrls });
  if (action === 'remove') return members.filter((member) => member.id !== id);
  if (action === 'promote') return update({ learner: false });
  // etcd rejects a duplicate URL or a second learner only when it applies the entry.
  const conflicts = (other: StoredMember) =>
    other.id !== id && ((learner && other.learner) || other.peerUrls.some((url) => peerUrls.includes(url)));
  if (members.some(conflicts)) return members;
  if (action === 'update') return update({ peerUrls });
  const isNew = action === 'add' && members.every((member) => member.id !== id);
  return isNew ? [...members, { id, name, learner, peerUrls, clientUrls }] : members;
}
