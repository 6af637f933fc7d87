import { createShape, type MetricSet } from '../../../model/sample/metric-set.ts';
import type { StatusSample } from '../../../model/sample/sample.ts';
import type { LocatedRecord, RecordOfKind } from './records.ts';

export type AnyStatusRecord = RecordOfKind<'status' | 'partial-status'>;

/** A row that the checks can use. Its id can still be masked. */
export type WholeStatusRow = {
  readonly record: AnyStatusRecord;
  readonly status: StatusSample;
  readonly isExact: boolean;
};

export const isStatusRecord = (record: LocatedRecord): record is AnyStatusRecord =>
  record.kind === 'status' || record.kind === 'partial-status';

/** `ownId` stands in for a masked id. */
export function getNamedLeader(record: AnyStatusRecord, ownId: string): string | undefined {
  return record.kind === 'partial-status' && record.isLeader ? ownId : record.status.leaderId;
}

/** Returns undefined if the row lacks a cell that the checks would take for zero. */
export function toWholeStatus(record: AnyStatusRecord, ownId: string): WholeStatusRow | undefined {
  if (record.kind === 'status') return { record, status: record.status, isExact: record.isExact };
  const { term, raftIndex, dbSizeBytes, errors, appliedIndex, version = '', revision, learner = false } = record.status;
  const leaderId = getNamedLeader(record, ownId);
  const hasRole = record.isLeader !== undefined || leaderId !== undefined;
  if (term === undefined || raftIndex === undefined || dbSizeBytes === undefined || !errors || !hasRole)
    return undefined;
  const figures = { term, raftIndex, appliedIndex: appliedIndex ?? raftIndex, revision: revision ?? 0n, dbSizeBytes };
  const status = { ...record.status, ...figures, version, leaderId, learner, errors, rttSeconds: 0 };
  return { record, status, isExact: record.isExact && revision !== undefined && leaderId !== undefined };
}

/** Expresses the cells of a row as the metrics that mean the same, because a page can lack any series. */
export function toStatusMetrics({ status, isLeader }: RecordOfKind<'partial-status'>): MetricSet | undefined {
  const isLeaderless = status.errors?.some((error) => error.includes('no leader'));
  const series = Object.entries({
    etcd_server_has_leader: isLeaderless === undefined ? isLeader || undefined : !isLeaderless,
    etcd_server_is_leader: isLeader,
    etcd_mvcc_db_total_size_in_bytes: status.dbSizeBytes,
    etcd_mvcc_db_total_size_in_use_in_bytes: status.dbInUseBytes,
    etcd_server_quota_backend_bytes: status.quotaBytes || undefined,
    [`etcd_server_version{server_version=${JSON.stringify(status.version ?? '')}}`]: status.version ? 1 : undefined,
  }).filter(([, value]) => value !== undefined);
  if (series.length === 0) return undefined;
  const values = Float64Array.from(series, ([, value]) => Number(value));
  return { shape: createShape(series.map(([key]) => key)), values };
}
