import { etcdErrors } from '../../../model/core/etcd-errors.ts';
import { getStartTime } from '../../../model/history/episodes/process-start.ts';
import { hasNoData, isUnstarted } from '../../../model/sample/access.ts';
import { createShape, type MetricSet } from '../../../model/sample/metric-set.ts';
import type { MemberSample, StatusSample } from '../../../model/sample/sample.ts';
import { sumSeries } from '../../../model/sample/series-index.ts';
import { getReportedId, type SavedMember } from '../model/saved/cluster.ts';
import { extractExcerpts } from '../model/saved/histograms.ts';
import { findClientCause } from './client-failures.ts';
import type { IdResolver, RecordGroup } from './group-records.ts';
import { isStatusRecord, toStatusMetrics, toWholeStatus, type WholeStatusRow } from './partial-status.ts';
import { type LocatedRecord, type RecordOfKind, selectRecords } from './records.ts';

/** `statuses` has the rows of all members. */
type MemberContext = {
  readonly records: readonly LocatedRecord[];
  readonly statuses: readonly WholeStatusRow[];
  readonly resolveId: IdResolver;
};

export const activeAlarmsPattern = /^Active Alarm\(s\):(.*)/;

export const listWholeStatuses = ({ id, records }: RecordGroup): readonly WholeStatusRow[] =>
  records.filter(isStatusRecord).flatMap((record) => toWholeStatus(record, id) ?? []);

/** Merges the records about one member. Its newest figures are used, but a failure in any output counts. */
export function buildSavedMember(group: RecordGroup, context: MemberContext): SavedMember {
  const { id, isIdentified, label, records } = group;
  const listed = selectRecords(records, 'member').at(-1) ?? selectRecords(records, 'masked-member').at(-1);
  const row = listWholeStatuses(group).toSorted(compareStatuses).at(-1);
  const partial = row ? undefined : selectRecords(records, 'partial-status').at(-1);
  const newestPage = selectRecords(records, 'page').toSorted(comparePages).at(-1);
  const { set: page, excerpts = [] } = newestPage ? extractExcerpts(newestPage.set) : {};
  const { endpoint, hasPassed, linearizable, failure } = readRequests(records);
  const set = page ?? (partial && toStatusMetrics(partial)) ?? (hasPassed ? seesLeaderSet : undefined);
  const status = row && completeStatus(row, page, context);
  const isSet = (family: string) => set !== undefined && sumSeries(set, family) === 1;
  const sample: MemberSample = {
    id,
    name: listed?.name ?? label,
    endpoint: row?.record.endpoint ?? listed?.clientUrls[0] ?? endpoint ?? '',
    peerUrls: listed?.peerUrls ?? [],
    clientUrls: listed?.clientUrls ?? [],
    learner: listed?.learner ?? partial?.status.learner ?? isSet('etcd_server_is_learner'),
    status,
    metrics: set && toSavedMetrics(set),
    linearizable,
  };
  return {
    sample: explainNoData(sample, failure?.error),
    isIdentified,
    isOwnLeader: status ? [id, getReportedId(id)].includes(status.leaderId ?? '') : isSet('etcd_server_is_leader'),
    hasPage: page !== undefined,
    excerpts,
    files: [...new Set(records.map(({ file }) => file))],
    statusOrigin: row && locateStatus(row, context),
    failure,
  };
}

export const toSavedMetrics = (set: MetricSet) => ({ from: '', seconds: 0, bytes: 0, mono: 0, set });

/** All that a passed `endpoint health` proves. */
const seesLeaderSet: MetricSet = { shape: createShape(['etcd_server_has_leader']), values: Float64Array.of(1) };

type RequestResults = Pick<MemberSample, 'linearizable'> &
  Pick<SavedMember, 'failure'> & { readonly endpoint: string | undefined; readonly hasPassed: boolean };

const { learnerRefusal } = etcdErrors;

function readRequests(records: readonly LocatedRecord[]): RequestResults {
  const probes = selectRecords(records, 'health');
  const passed = probes.filter(({ error }) => error === '' || activeAlarmsPattern.test(error));
  const isFailure = ({ error }: { error: string }) =>
    findClientCause(error) === undefined && !learnerRefusal.test(error);
  const failedProbe = probes.find((probe) => !passed.includes(probe) && isFailure(probe));
  const failed = selectRecords(records, 'status-error').find(isFailure) ?? failedProbe;
  const seconds = passed.flatMap((probe) => probe.seconds ?? []).toSorted((a, b) => b - a)[0];
  return {
    endpoint: probes[0]?.endpoint,
    hasPassed: passed.length > 0,
    linearizable: { at: 0, seconds, error: failedProbe && { kind: 'other', text: failedProbe.error } },
    failure: failed && { command: failed.kind === 'health' ? 'health' : 'status', error: failed.error },
  };
}

const locateStatus = ({ record, isExact }: WholeStatusRow, { records }: MemberContext) => ({
  file: record.file,
  run: record.run,
  position: records.indexOf(record),
  isExact,
});

/** The model treats a member without an address as unknown: neither down nor healthy. */
function explainNoData(sample: MemberSample, error: string | undefined): MemberSample {
  if (!hasNoData(sample) || isUnstarted(sample)) return sample;
  return { ...sample, statusError: { kind: error === undefined ? 'address' : 'other', text: error ?? 'no output' } };
}

const compareStatuses = (a: WholeStatusRow, b: WholeStatusRow): number =>
  Number(a.status.raftIndex - b.status.raftIndex) ||
  a.status.errors.length - b.status.errors.length ||
  Number(a.isExact) - Number(b.isExact);

function comparePages({ set: a }: RecordOfKind<'page'>, { set: b }: RecordOfKind<'page'>): number {
  const readCpu = (set: MetricSet) => sumSeries(set, 'process_cpu_seconds_total') ?? 0;
  return (getStartTime(a) ?? 0) - (getStartTime(b) ?? 0) || readCpu(a) - readCpu(b);
}

function completeStatus(
  { status, isExact }: WholeStatusRow,
  page: MetricSet | undefined,
  { statuses, resolveId }: MemberContext,
): StatusSample {
  if (isExact) return { ...status, leaderId: status.leaderId && resolveId(status.leaderId) };
  // A term has at most one leader. A member that sees none says so in its errors.
  const leaderId = statuses.find((row) => row.status.term === status.term && row.status.leaderId)?.status.leaderId;
  return {
    ...status,
    leaderId: resolveId(status.leaderId ?? leaderId ?? 'unknown'),
    dbSizeBytes: refineSize(status.dbSizeBytes, page && sumSeries(page, 'etcd_mvcc_db_total_size_in_bytes')),
  };
}

/** etcdctl rounds to two digits. A larger difference means that the page was saved at another time. */
const refineSize = (rounded: number, exact = rounded): number =>
  Math.abs(exact - rounded) <= 0.05 * rounded ? exact : rounded;
