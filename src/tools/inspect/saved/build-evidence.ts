import { getStartTime } from '../../../model/history/episodes/process-start.ts';
import { listSeries } from '../../../model/sample/metric-set.ts';
import { sumSeries } from '../../../model/sample/series-index.ts';
import { listDistinct, listGroups } from '../../../util/collections.ts';
import type { SavedEvidence, SavedMemberList, SavedState } from '../model/saved/evidence.ts';
import { getServerKey, type IdResolver, isLocalAddress, type RecordGroup, toSavedAddress } from './group-records.ts';
import { type AnyStatusRecord, getNamedLeader, isStatusRecord } from './partial-status.ts';
import { type LocatedRecord, type RecordOfKind, selectRecords } from './records.ts';

/** Keeps every row, so that the model can compare what merging would hide. */
export function buildSavedEvidence(
  records: readonly LocatedRecord[],
  groups: readonly RecordGroup[],
  resolveId: IdResolver,
): SavedEvidence {
  const owners = new Map(groups.flatMap((group) => group.records.map((record) => [record, group] as const)));
  const states = records.flatMap((record, index): SavedState[] => {
    const owner = owners.get(record);
    if (owner === undefined || (!isStatusRecord(record) && record.kind !== 'page')) return [];
    const { id, isIdentified } = owner;
    const row = { ...locateRow(record), id, isIdentified, server: getServerKey(record) };
    if (isStatusRecord(record)) return [{ ...row, ...readStatus(record, id, resolveId) }];
    return [{ ...row, ...readPage(record, id), command: `page ${index}` }];
  });
  const hashes = selectRecords(records, 'hash').map((record) => {
    const { id, hash, revision, compactRevision } = record;
    return { ...locateRow(record), id: id && resolveId(id), hash, revision, compactRevision };
  });
  const clusterIds = listDistinct(selectRecords(records, 'cluster'), ({ clusterId }) => resolveId(clusterId));
  return { clusterIds, lists: listMemberLists(records, resolveId), states, hashes };
}

function locateRow({ endpoint, file, run }: RecordOfKind<'status' | 'partial-status' | 'page' | 'hash'>) {
  const address = toSavedAddress(endpoint);
  return { address, isLocal: isLocalAddress(address), command: `${run} ${file}` };
}

function readStatus(record: AnyStatusRecord, id: string, resolveId: IdResolver) {
  const { status } = record;
  const named = getNamedLeader(record, id);
  const leaderId = named && resolveId(named);
  return {
    origin: 'status',
    leaderId,
    isLeader: leaderId === id,
    version: status.version || undefined,
    // A running member has no figure of 0, so that stands for a missing one.
    term: Number(status.term) || undefined,
    raftIndex: Number(status.raftIndex) || undefined,
    appliedIndex: Number(status.appliedIndex) || undefined,
    revision: Number(status.revision) || undefined,
    sizeBytes: status.dbSizeBytes || undefined,
    inUseBytes: status.dbInUseBytes || undefined,
    startedAt: undefined,
  } as const;
}

function readPage({ set }: RecordOfKind<'page'>, id: string) {
  const read = (family: string) => sumSeries(set, family) || undefined;
  const isLeader = sumSeries(set, 'etcd_server_is_leader') === 1;
  return {
    origin: 'page',
    leaderId: isLeader ? id : undefined,
    isLeader,
    version: listSeries(set, 'etcd_server_version')[0]?.labels.server_version,
    term: undefined,
    raftIndex: read('etcd_server_proposals_committed_total'),
    appliedIndex: read('etcd_server_proposals_applied_total'),
    revision: read('etcd_debugging_mvcc_current_revision'),
    sizeBytes: read('etcd_mvcc_db_total_size_in_bytes'),
    inUseBytes: read('etcd_mvcc_db_total_size_in_use_in_bytes'),
    startedAt: getStartTime(set),
  } as const;
}

function listMemberLists(records: readonly LocatedRecord[], resolveId: IdResolver): SavedMemberList[] {
  // An unreadable row splits a list into two runs.
  const damaged = new Set(selectRecords(records, 'gap').map(({ file }) => file));
  const commands = listGroups(
    selectRecords(records, 'member'),
    ({ file, run }) => `${damaged.has(file) || run} ${file}`,
  );
  return commands.map((rows) => ({
    file: rows[0]?.file ?? '',
    members: rows.map(({ id, peerUrls, clientUrls }) => ({
      id: resolveId(id),
      urls: clientUrls.length === 0 ? undefined : [...peerUrls, ...clientUrls].toSorted().join(),
    })),
  }));
}
