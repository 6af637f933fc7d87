import type { SavedCluster, SavedMember } from '../../model/files/saved-cluster.ts';
import { compareSavedRows } from '../../model/files/saved-comparison.ts';
import { findDuplicateIds } from '../../model/files/saved-identity.ts';
import { getStartTime } from '../../model/history/process-start.ts';
import { getUniqueLabel, hasNoData, isUnstarted } from '../../model/sample/access.ts';
import { parseAlarms, type RaisedAlarm, readMetricAlarms } from '../../model/sample/alarms.ts';
import { createShape, type MetricSet } from '../../model/sample/metric-set.ts';
import { type MemberSample, maxPolledMembers, type StatusSample } from '../../model/sample/sample.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import { buildSavedEvidence } from './build-evidence.ts';
import { explainTimeouts, findClientCause, listClientFailures } from './client-failures.ts';
import { createIdResolver, groupByMember, type IdResolver, type RecordGroup, splitByServer } from './group-records.ts';
import { type LocatedRecord, type RecordOfKind, selectRecords } from './records.ts';

/** Matching records to members takes quadratic time. */
const maxRecords = 2000;

/** Compares and merges all records. The newest figures of a member are used, but an alarm or failure in any output counts. */
export function buildSavedCluster(allRecords: readonly LocatedRecord[], readGaps: readonly string[]): SavedCluster {
  const records = explainTimeouts(allRecords.slice(-maxRecords));
  const resolveId = createIdResolver(records);
  const merged = groupByMember(records, resolveId);
  const evidence = buildSavedEvidence(records, merged, resolveId);
  const duplicates = findDuplicateIds(evidence);
  const groups = merged.flatMap((group) =>
    duplicates.some(({ id }) => id === group.id) ? splitByServer(group) : group,
  );
  const members = groups.slice(0, maxPolledMembers).map((group) => buildMember(group, records, resolveId));
  const hasMemberList = evidence.lists.length > 0;
  const samples = members.map(({ sample }) => sample);
  const getLabel = (id: string) => {
    const sample = samples.find((member) => member.id === id);
    return sample ? getUniqueLabel(samples, sample) : id;
  };
  const alarms = allRecords.flatMap(listAlarms).map((alarm) => ({ ...alarm, memberId: resolveId(alarm.memberId) }));
  const isTooMuch = allRecords.length > maxRecords || groups.length > maxPolledMembers;
  return {
    members: hasMemberList ? dropAliases(members) : members,
    clusterIds: evidence.clusterIds,
    hasMemberList,
    comparison: compareSavedRows(evidence, duplicates, getLabel),
    clientFailures: listClientFailures(records),
    alarms: [...new Map(alarms.map((alarm) => [JSON.stringify(alarm), alarm])).values()],
    hasAlarmList: records.some(({ kind }) => kind === 'alarms' || kind === 'status'),
    clientErrors: unique(selectRecords(records, 'client-error').map(({ error }) => error)),
    gaps: unique([
      ...readGaps,
      ...(isTooMuch ? [`only ${maxRecords} rows and ${maxPolledMembers} members were checked`] : []),
      ...records.flatMap((record) => listGaps(record).map((reason) => `${record.file}: ${reason}`)),
    ]),
  };
}

const unique = (texts: readonly string[]): string[] => [...new Set(texts)];

const activeAlarms = /^Active Alarm\(s\):(.*)/;
const learnerRefusal = /not supported for learner/;

function listAlarms(record: LocatedRecord): readonly RaisedAlarm[] {
  if (record.kind === 'alarms') return record.alarms;
  if (record.kind === 'status') return record.status.errors.flatMap(parseAlarms);
  if (record.kind === 'page') return readMetricAlarms({ metrics: toMetrics(record.set) });
  const names = record.kind === 'health' ? activeAlarms.exec(record.error)?.[1] : undefined;
  return (
    names
      ?.trim()
      .split(/ +/)
      .flatMap((name) => parseAlarms(`alarm:${name}`)) ?? []
  );
}

function listGaps(record: LocatedRecord): readonly string[] {
  if (record.kind === 'gap') return [record.reason];
  if (record.kind !== 'status') return [];
  return record.status.errors
    .filter((error) => !/alarm|no leader/.test(error))
    .map((error) => `${record.endpoint} reports an unknown error (${error})`);
}

/** If every listed member has data, another healthy endpoint is a second address of one of them. */
function dropAliases(members: readonly SavedMember[]): readonly SavedMember[] {
  if (members.some(({ isIdentified, sample }) => isIdentified && hasNoData(sample))) return members;
  return members.filter(({ isIdentified, hasPage, failure }) => isIdentified || hasPage || failure !== undefined);
}

/** All that a passed `endpoint health` proves. */
const seesLeaderSet: MetricSet = { shape: createShape(['etcd_server_has_leader']), values: Float64Array.of(1) };

const toMetrics = (set: MetricSet) => ({ from: '', seconds: 0, bytes: 0, mono: 0, set });

function buildMember(group: RecordGroup, all: readonly LocatedRecord[], resolveId: IdResolver): SavedMember {
  const { id, isIdentified, label, records } = group;
  const listed = selectRecords(records, 'member').at(-1);
  const row = selectRecords(records, 'status').toSorted(compareStatuses).at(-1);
  const page = selectRecords(records, 'page').toSorted(comparePages).at(-1)?.set;
  const probes = selectRecords(records, 'health');
  const passed = probes.filter(({ error }) => error === '' || activeAlarms.test(error));
  const isFailure = ({ error }: { error: string }) =>
    findClientCause(error) === undefined && !learnerRefusal.test(error);
  const failedProbe = probes.find((probe) => !passed.includes(probe) && isFailure(probe));
  const failed = selectRecords(records, 'status-error').find(isFailure) ?? failedProbe;
  const set = page ?? (passed.length > 0 ? seesLeaderSet : undefined);
  const seconds = passed.flatMap((probe) => probe.seconds ?? []).toSorted((a, b) => b - a)[0];
  const isPageLeader = page !== undefined && sumSeries(page, 'etcd_server_is_leader') === 1;
  const sample: MemberSample = {
    id,
    name: listed?.name ?? label,
    endpoint: row?.endpoint ?? listed?.clientUrls[0] ?? probes[0]?.endpoint ?? '',
    peerUrls: listed?.peerUrls ?? [],
    clientUrls: listed?.clientUrls ?? [],
    learner: listed?.learner ?? (page !== undefined && sumSeries(page, 'etcd_server_is_learner') === 1),
    status: row && completeStatus(row, selectRecords(all, 'status'), page, resolveId),
    metrics: set && toMetrics(set),
    linearizable: { at: 0, seconds, error: failedProbe && { kind: 'other', text: failedProbe.error } },
  };
  return {
    sample: explainNoData(sample, failed?.error),
    isIdentified,
    isOwnLeader: row?.status.leaderId ? resolveId(row.status.leaderId) === id.split('#')[0] : !row && isPageLeader,
    hasPage: page !== undefined,
    files: unique(records.map(({ file }) => file)),
    statusOrigin: row && { file: row.file, run: row.run, position: all.indexOf(row), isExact: row.isExact },
    failure: failed && { command: failed.kind === 'health' ? 'health' : 'status', error: failed.error },
  };
}

/** The model treats a member without an address as unknown: neither down nor healthy. */
function explainNoData(sample: MemberSample, error: string | undefined): MemberSample {
  if (!hasNoData(sample) || isUnstarted(sample)) return sample;
  return { ...sample, statusError: { kind: error === undefined ? 'address' : 'other', text: error ?? 'no output' } };
}

type StatusRow = RecordOfKind<'status'>;

const compareStatuses = (a: StatusRow, b: StatusRow): number =>
  Number(a.status.raftIndex - b.status.raftIndex) ||
  a.status.errors.length - b.status.errors.length ||
  Number(a.isExact) - Number(b.isExact);

function comparePages({ set: a }: RecordOfKind<'page'>, { set: b }: RecordOfKind<'page'>): number {
  const readCpu = (set: MetricSet) => sumSeries(set, 'process_cpu_seconds_total') ?? 0;
  return (getStartTime(a) ?? 0) - (getStartTime(b) ?? 0) || readCpu(a) - readCpu(b);
}

function completeStatus(
  { status, isExact }: StatusRow,
  rows: readonly StatusRow[],
  page: MetricSet | undefined,
  resolveId: IdResolver,
): StatusSample {
  if (isExact) return { ...status, leaderId: status.leaderId && resolveId(status.leaderId) };
  // A term has at most one leader. A member that sees none says so in its errors.
  const leaderId = rows.find((row) => row.status.term === status.term && row.status.leaderId)?.status.leaderId;
  return {
    ...status,
    leaderId: resolveId(status.leaderId ?? leaderId ?? 'unknown'),
    dbSizeBytes: refineSize(status.dbSizeBytes, page && sumSeries(page, 'etcd_mvcc_db_total_size_in_bytes')),
  };
}

/** etcdctl rounds to two digits. A larger difference means that the page was saved at another time. */
const refineSize = (rounded: number, exact = rounded): number =>
  Math.abs(exact - rounded) <= 0.05 * rounded ? exact : rounded;
