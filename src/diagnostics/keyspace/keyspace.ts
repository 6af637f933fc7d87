import { decodeUtf8 } from '../../collector/etcd-files/protobuf-fields.ts';
import { toPrefixRange } from '../../collector/transport/grpc/key-ranges.ts';
import { countActiveLeases } from '../../model/view/leases.ts';
import type { MemberView } from '../../model/view/view.ts';
import { awaitWithTimeout } from '../../system/deadline.ts';
import { formatBytes, formatCount, formatDuration, formatInteger, formatRatio, orDash } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { formatIsoTime } from '../../util/time.ts';
import {
  type Conclusion,
  createProgress,
  type Diagnostic,
  type DiagnosticContext,
  type Progress,
} from '../diagnostic.ts';
import { callAnyMember } from '../member-calls.ts';
import type { KeyspaceBaseline, ResourceWrites } from './baseline.ts';
import { describeKeyChanges, diffKeyGroups, formatSignedChange, type GroupChange } from './changes.ts';
import { type FetchKeys, findKeyGroups, type KeyGroup, mergeKeyGroups, registryKeyPrefix } from './find-groups.ts';
import { type GroupSample, type LargeObject, sampleGroup, type NamespaceCount } from './sample-group.ts';

type MeasuredGroup = KeyGroup & {
  readonly size?: GroupSample | undefined;
  readonly namespaces: readonly NamespaceCount[];
};

const maxRows = 20;
/** Groups are ranked by key count. The top ones are measured, and the very top ones also counted by namespace. */
const maxMeasured = 80;
const maxByNamespace = 12;
/** Sampling points per group. The top `maxByNamespace` groups get `many`. */
const points = { many: 24, few: 8 };
const maxNamespaces = 500;
const concurrency = 4;
/** Groups with fewer objects are not counted by namespace. */
const minKeysForBreakdown = 50;

/** Key counts come from etcd's index. Sizes are estimated from a sample of each resource. */
export const keyspaceDiagnostic: Diagnostic = {
  id: 'keyspace',
  title: 'Largest resources',
  effect: 'read',
  needs: 'members',
  help: 'Counts keys by resource and namespace on one member, preferably a follower, and samples up to 2000 objects for their size.',
  run: (context) => callAnyMember(context, (member) => scanKeyspace(member, context)),
};

async function* scanKeyspace(member: MemberView, context: DiagnosticContext): AsyncGenerator<Progress, Conclusion> {
  const { client, deadlineMs, signal } = context;
  const fetchKeys: FetchKeys = (range) =>
    awaitWithTimeout(client(member.id).keys(range, deadlineMs, signal), deadlineMs, signal);
  const groups: KeyGroup[] = [];
  for await (const group of findKeyGroups(fetchKeys)) {
    groups.push(group);
    yield createProgress(0, 1, `${group.resource}: ${formatInteger(group.count)}`);
  }
  const sorted = mergeKeyGroups(groups).toSorted((a, b) => b.count - a.count);
  const names = await listNamespaces(fetchKeys);
  const measured: MeasuredGroup[] = [];
  for (const [rank, group] of sorted.slice(0, maxMeasured).entries()) {
    const namespaces =
      rank < maxByNamespace && group.prefix !== undefined && group.count >= minKeysForBreakdown
        ? await countByNamespace(fetchKeys, group, names)
        : [];
    const size = await sampleGroup(fetchKeys, group, namespaces, rank < maxByNamespace ? points.many : points.few);
    measured.push({ ...group, namespaces, size });
    yield createProgress(measured.length, Math.min(maxMeasured, sorted.length), group.resource);
  }
  const rest = sorted.slice(maxMeasured).map((group): MeasuredGroup => ({ ...group, namespaces: [] }));
  return conclude([...measured, ...rest], member, context);
}

async function listNamespaces(fetchKeys: FetchKeys): Promise<readonly string[]> {
  const prefix = `${registryKeyPrefix}namespaces/`;
  const { keys } = await fetchKeys({ ...toPrefixRange(prefix), limit: maxNamespaces, want: 'keys' });
  return keys.map(({ key }) => decodeUtf8(key).slice(prefix.length));
}

async function countByNamespace(fetchKeys: FetchKeys, { prefix = '' }: KeyGroup, names: readonly string[]) {
  const counts: NamespaceCount[] = [];
  for (let from = 0; from < names.length; from += concurrency) {
    const batch = names.slice(from, from + concurrency).map(async (namespace) => {
      const { count } = await fetchKeys({ ...toPrefixRange(`${prefix}${namespace}/`), limit: 0, want: 'count' });
      return { namespace, count };
    });
    counts.push(...(await Promise.all(batch)));
  }
  return counts.filter(({ count }) => count > 0).toSorted((a, b) => b.count - a.count);
}

function conclude(groups: readonly MeasuredGroup[], member: MemberView, context: DiagnosticContext): Conclusion {
  const { view } = context;
  const count = sumBy(groups, (group) => group.count);
  const bytes = sumBy(groups, ({ size }) => size?.bytes ?? 0);
  const byBytes = groups.toSorted((a, b) => (b.size?.bytes ?? 0) - (a.size?.bytes ?? 0));
  const [first] = byBytes;
  const inUse = member.readings.dbInUseBytes.value;
  const databaseBytes = member.readings.dbSizeBytes.value;
  const share = first?.size === undefined || bytes === 0 ? undefined : first.size.bytes / bytes;
  const comparedId = context.baseline?.clusterId;
  const isOtherCluster = comparedId !== undefined && view.clusterId !== undefined && comparedId !== view.clusterId;
  const baseline = isOtherCluster ? undefined : context.baseline;
  const changes = diffKeyGroups(groups, baseline);
  const content =
    first === undefined || share === undefined
      ? 'the database holds no keys'
      : `${formatInteger(count)} keys, about ${formatBytes(bytes)}; the largest resource is ${first.resource}: ${formatInteger(first.count)} keys, ${formatRatio(share)} of the bytes`;
  const summary = baseline
    ? `${describeKeyChanges(count, changes, baseline, { at: view.at, databaseBytes })}. Now ${content}`
    : content;
  const leases = countActiveLeases(view.members);
  const largest = assessLargest(groups.flatMap(({ size }) => size?.largest ?? []));
  return {
    verdict: largest.warning === undefined ? 'ok' : 'warning',
    summary: largest.warning === undefined ? summary : `${largest.warning}; ${summary}`,
    table: toTable(byBytes, changes, baseline),
    notes: [
      isOtherCluster && 'Not compared: the given file is from another cluster.',
      baseline?.kind === 'recorded' && describeRecording(baseline),
      ...largest.notes,
      inUse !== undefined && inUse > 2 * bytes && explainOverhead(inUse, bytes, leases),
      `Read from ${member.label}. Bytes are estimated from ${sumBy(groups, ({ size }) => size?.read ?? 0)} objects and are usually within the +- margin.`,
    ],
    data: {
      at: formatIsoTime(view.at),
      cluster: view.clusterId ?? null,
      member: member.id,
      revision: view.revision?.toString() ?? null,
      keys: count,
      leastLeases: leases ?? null,
      databaseBytes: databaseBytes ?? null,
      resources: groups.map(({ resource, count, size, namespaces }) => ({ resource, count, size, namespaces })),
      nearRequestLimit: largest.near,
      since: baseline === undefined ? null : { at: formatIsoTime(baseline.at), changes },
    },
  };
}

/** With a baseline, the largest change comes first. */
function toTable(groups: readonly MeasuredGroup[], changes: readonly GroupChange[], baseline?: KeyspaceBaseline) {
  const changesByResource = new Map(changes.map((change) => [change.resource, change]));
  const written = baseline?.kind === 'recorded' ? baseline.written : new Map<string, ResourceWrites>();
  const weighChange = (resource: string) => {
    const { puts, deletes } = written.get(resource) ?? { puts: 0, deletes: 0 };
    return Math.abs(changesByResource.get(resource)?.bytes ?? 0) + puts + deletes;
  };
  const removed = [...changesByResource.keys(), ...written.keys()].filter(
    (name) => !groups.some(({ resource }) => resource === name),
  );
  const combined = [...groups, ...removed.map((resource) => ({ resource, count: 0, size: undefined, namespaces: [] }))];
  const toChangeCells = (resource: string): readonly string[] => {
    const change = changesByResource.get(resource);
    if (baseline?.kind === 'counted')
      return change ? [formatSignedChange(change.keys), formatSignedChange(change.bytes, formatBytes)] : ['-', '-'];
    const { puts, deletes } = written.get(resource) ?? { puts: 0, deletes: 0 };
    return baseline === undefined ? [] : [formatInteger(puts), formatInteger(deletes)];
  };
  const headers = { counted: ['KEYS SINCE', 'BYTES SINCE'], recorded: ['PUTS', 'DELETES'] };
  return {
    columns: ['RESOURCE', 'KEYS', 'BYTES', '+-', 'EACH', ...(baseline ? headers[baseline.kind] : []), 'MOST IN'],
    rows: combined
      .toSorted((a, b) => weighChange(b.resource) - weighChange(a.resource))
      .slice(0, maxRows)
      .map(({ resource, count, size, namespaces }) => [
        resource,
        formatInteger(count),
        orDash(size?.bytes, formatBytes),
        size === undefined ? '-' : size.error === 0 ? '0' : formatBytes(size.error),
        size === undefined || count === 0 ? '-' : formatBytes(size.bytes / count),
        ...toChangeCells(resource),
        namespaces
          .slice(0, 2)
          .map((entry) => `${entry.namespace} ${formatCount(entry.count)}`)
          .join(', ') || '-',
      ]),
  };
}

const describeRecording = ({ seconds, written }: Extract<KeyspaceBaseline, { kind: 'recorded' }>): string =>
  written.size === 0
    ? 'The recording has no write statistics, because no WAL could be read at the time.'
    : `PUTS and DELETES cover the ${formatDuration(seconds)} of the recording.`;

/** The default of --max-request-bytes. Members do not report their actual setting. */
const requestLimitBytes = 1.5 * 1024 * 1024;
/** Above Kubernetes' own 1 MiB cap on ConfigMaps and Secrets, which therefore never reach etcd's limit. */
const nearLimitBytes = 0.8 * requestLimitBytes;

const requestLimitText = '1.5 MiB';
const maxListedObjects = 3;

export function assessLargest(objects: readonly LargeObject[]) {
  const largest = objects.toSorted((a, b) => b.bytes - a.bytes);
  const [first] = largest;
  // An object above the default proves that the limit was raised, to an unknown value.
  const isRaised = first !== undefined && first.bytes > requestLimitBytes;
  const near = isRaised ? [] : largest.filter(({ bytes }) => bytes >= nearLimitBytes);
  const listed = largest.slice(0, maxListedObjects).map(formatObject);
  return {
    near,
    warning: near[0] && `${formatObject(near[0])} is near the request size limit of ${requestLimitText}`,
    notes: [
      first && `Largest sampled objects: ${listed.join(', ')}`,
      isRaised &&
        `That exceeds etcd's default request size limit of ${requestLimitText}. Check --max-request-bytes of each member.`,
      near.length > 0 &&
        `Unless --max-request-bytes is raised, etcd rejects every change to an object that reaches ${requestLimitText} ("request is too large"). Split it, or store its data elsewhere. This is a sample: run etcdoc inspect on a snapshot to find the largest object.`,
    ],
  };
}

const formatObject = ({ key, bytes }: LargeObject): string => `${key} ${formatBytes(bytes)}`;

/** The database space per lease, including the unused part of its page. */
const leaseBytes = 80;
/** Leases are mentioned only if they explain at least this share of the overhead. */
const minLeaseShare = 0.1;

/** Explains the bytes in use that current objects do not account for. */
function explainOverhead(inUseBytes: number, objectBytes: number, leases: number | undefined): string {
  const inUse = `${formatBytes(inUseBytes)} of the database are in use`;
  const older = 'older revisions that are not compacted yet';
  const overhead = inUseBytes - objectBytes;
  const leaseTotal = Math.min(overhead, (leases ?? 0) * leaseBytes);
  if (leases === undefined || leaseTotal < minLeaseShare * overhead)
    return `${inUse}. The rest is probably ${older}, or leases.`;
  const counted = `at least ${formatInteger(leases)} leases use about ${formatBytes(leaseTotal)} of it, which compaction does not free`;
  return `${inUse}: ${counted}.${leaseTotal < overhead / 2 ? ` The rest is probably ${older}.` : ''}`;
}
