import { etcdErrors } from '../../../model/core/etcd-errors.ts';
import { getUniqueLabel, hasNoData } from '../../../model/sample/access.ts';
import { parseAlarms, type RaisedAlarm, readMetricAlarms } from '../../../model/sample/alarms.ts';
import { maxPolledMembers } from '../../../model/sample/field-values.ts';
import type { SavedCluster, SavedMember } from '../model/saved/cluster.ts';
import { compareSavedRows } from '../model/saved/comparison.ts';
import { findDuplicateIds } from '../model/saved/identity.ts';
import { buildSavedEvidence } from './build-evidence.ts';
import { activeAlarmsPattern, buildSavedMember, listWholeStatuses, toSavedMetrics } from './build-member.ts';
import { explainTimeouts, listClientFailures } from './client-failures.ts';
import { createIdResolver, groupByMember, splitByServer } from './group-records.ts';
import { isStatusRecord } from './partial-status.ts';
import { type LocatedRecord, type SavedRecord, selectRecords } from './records.ts';

/** Matching records to members takes quadratic time. */
const maxRecords = 2000;

/** Compares all records, and merges them by member. An alarm in any output counts. */
export function buildSavedCluster(allRecords: readonly LocatedRecord[], readGaps: readonly string[]): SavedCluster {
  const records = explainTimeouts(allRecords.slice(-maxRecords));
  const resolveId = createIdResolver(records);
  const merged = groupByMember(records, resolveId);
  const evidence = buildSavedEvidence(records, merged, resolveId);
  const duplicates = findDuplicateIds(evidence);
  const groups = merged.flatMap((group) =>
    duplicates.some(({ id }) => id === group.id) ? splitByServer(group) : group,
  );
  const context = { records, statuses: groups.flatMap(listWholeStatuses), resolveId };
  const members = groups.slice(0, maxPolledMembers).map((group) => buildSavedMember(group, context));
  const hasMemberList = evidence.lists.length > 0;
  const samples = members.map(({ sample }) => sample);
  const getLabel = (id: string) => {
    const sample = samples.find((member) => member.id === id);
    return sample ? getUniqueLabel(samples, sample) : id;
  };
  const alarms = allRecords
    .flatMap(listSavedAlarms)
    .map((alarm) => ({ ...alarm, memberId: resolveId(alarm.memberId) }));
  const isTooMuch = allRecords.length > maxRecords || groups.length > maxPolledMembers;
  return {
    members: hasMemberList ? dropAliases(members) : members,
    clusterIds: evidence.clusterIds,
    hasMemberList,
    comparison: compareSavedRows(evidence, duplicates, getLabel),
    clientFailures: listClientFailures(records),
    alarms: [...new Map(alarms.map((alarm) => [JSON.stringify(alarm), alarm])).values()],
    hasAlarmList: hasAlarmList(records),
    clientErrors: unique(selectRecords(records, 'client-error').map(({ error }) => error)),
    gaps: unique([
      ...readGaps,
      ...(isTooMuch ? [`only ${maxRecords} rows and ${maxPolledMembers} members were checked`] : []),
      ...records.flatMap((record) => listGaps(record).map((reason) => `${record.file}: ${reason}`)),
    ]),
  };
}

const unique = (texts: readonly string[]): string[] => [...new Set(texts)];

/** Any status lists all alarms, unless the reader noted that its command's output is incomplete. */
function hasAlarmList(records: readonly LocatedRecord[]): boolean {
  const incomplete = new Set(selectRecords(records, 'gap').map(({ file, run }) => `${run} ${file}`));
  const statuses = records.filter(isStatusRecord).filter(({ file, run }) => !incomplete.has(`${run} ${file}`));
  return records.some(({ kind }) => kind === 'alarms') || statuses.some(({ status }) => status.errors !== undefined);
}

export function listSavedAlarms(record: SavedRecord): readonly RaisedAlarm[] {
  if (record.kind === 'alarms') return record.alarms;
  if ('status' in record) return record.status.errors?.flatMap(parseAlarms) ?? [];
  if (record.kind === 'page') return readMetricAlarms({ metrics: toSavedMetrics(record.set) });
  const names = record.kind === 'health' ? activeAlarmsPattern.exec(record.error)?.[1] : undefined;
  return (names?.match(/\w+/g) ?? []).flatMap((name) => parseAlarms(`alarm:${name}`));
}

function listGaps(record: LocatedRecord): readonly string[] {
  if (record.kind === 'gap') return etcdErrors.learnerRefusal.test(record.reason) ? [] : [record.reason];
  if (!isStatusRecord(record)) return [];
  return (record.status.errors ?? [])
    .filter((error) => !/alarm|no leader/.test(error))
    .map((error) => `${record.endpoint} reports an unknown error (${error})`);
}

/** If every listed member has data, another healthy endpoint is a second address of one of them. */
function dropAliases(members: readonly SavedMember[]): readonly SavedMember[] {
  if (members.some(({ isIdentified, sample }) => isIdentified && hasNoData(sample))) return members;
  return members.filter(({ isIdentified, hasPage, failure }) => isIdentified || hasPage || failure !== undefined);
}
