import { countByNamespace, listNamespaces, type NamespaceCounts } from '../../../etcd/keyspace/count-namespaces.ts';
import {
  type FetchKeys,
  findKeyGroups,
  type KeyGroup,
  mergeKeyGroups,
  otherGroups,
} from '../../../etcd/keyspace/find-groups.ts';
import { requestLimitBytes } from '../../../etcd/keyspace/sample-group.ts';
import { countActiveLeases } from '../../../model/view/leases.ts';
import type { MemberView } from '../../../model/view/view.ts';
import { awaitWithTimeout } from '../../../system/deadline.ts';
import { createProgress, type Progress } from '../../../system/progress.ts';
import { formatBytes, formatCount, formatDuration, formatInteger, formatRatio, plural } from '../../../util/format.ts';
import { sumBy } from '../../../util/math.ts';
import { joinFirstFew } from '../../../util/strings.ts';
import { formatIsoTime } from '../../../util/time.ts';
import type { Conclusion, DiagnosticContext, MemberDiagnostic } from '../diagnostic.ts';
import { addDoubt, callAnyMember, tryCall } from '../member-calls.ts';
import type { KeyspaceBaseline, ResourceWrites } from './baseline.ts';
import {
  describeKeyChanges,
  diffKeyGroups,
  formatSignedChange,
  formatSizeChange,
  type GroupChange,
} from './changes.ts';
import { type GroupSize, isExactSize, isProvenLargest, type MeasuredGroup, measureGroups } from './measure-groups.ts';
import type { LargeObject } from './read-group.ts';

const maxRows = 20;
/** The samples of the groups with the most keys are spread over their namespaces. */
const maxSampledByNamespace = 12;
const namespaceBudgetMs = 24_000;
const concurrency = 4;

/** `uncountedKeys` were not attributed to a namespace before the time limit. */
type CountedGroup = MeasuredGroup & { readonly uncountedKeys: number };

type KeyspaceData = {
  readonly at: string;
  readonly cluster: string | null;
  readonly member: string;
  readonly revision: string | null;
  readonly keys: number;
  readonly leastLeases: number | null;
  readonly databaseBytes: number | null;
  readonly resources: readonly Pick<MeasuredGroup, 'resource' | 'count' | 'size' | 'namespaces'>[];
  /** Null unless the measurements prove which resource is the largest. */
  readonly largestResource: string | null;
  readonly nearRequestLimit: readonly LargeObject[];
  /** The changes since the baseline, if there is one. */
  readonly since: { readonly at: string; readonly changes: ReturnType<typeof diffKeyGroups> } | null;
};

/** Key counts come from etcd's index. Sizes require the member to send the values. */
export const keyspaceDiagnostic: MemberDiagnostic<KeyspaceData> = {
  id: 'keyspace',
  title: 'Largest resources',
  summary: 'find what fills the database, by resource and namespace',
  effect: 'read',
  isHeavy: true,
  essentialFor: ['alarm-nospace', 'quota-used'],
  needs: 'members',
  help: 'Counts keys by resource and namespace on one member, preferably a follower, and reads up to about 100 MiB of values for their size.',
  flags: ['--compare'],
  examples: [
    ['Find the largest resources', 'etcdoc diagnose keyspace'],
    [
      'Save the result, and see later what has grown',
      'etcdoc diagnose keyspace -o json > before.json',
      'etcdoc diagnose keyspace --compare before.json',
    ],
  ],
  run: (context) =>
    callAnyMember(context, async function* (member, doubt) {
      return addDoubt(yield* scanKeyspace(member, context), doubt);
    }),
};

async function* scanKeyspace(
  member: MemberView,
  context: DiagnosticContext,
): AsyncGenerator<Progress, Conclusion<KeyspaceData>> {
  const { client, deadlineMs, signal } = context;
  const fetchKeys: FetchKeys = (range) =>
    awaitWithTimeout(client(member.id).keys(range, deadlineMs, signal), deadlineMs, signal);
  const groups: KeyGroup[] = [];
  for await (const group of findKeyGroups(fetchKeys)) {
    groups.push(group);
    yield createProgress(0, 1, `${group.resource}: ${formatInteger(group.count)}`);
  }
  const sorted = mergeKeyGroups(groups).toSorted((a, b) => b.count - a.count);
  const namespaces = createNamespaceCounter(fetchKeys, await listNamespaces(fetchKeys, sorted));
  yield* namespaces.count(sorted.slice(0, maxSampledByNamespace));
  // The database can grow or be compacted during the run, so the larger of the sizes before and after applies.
  const fetchInUseBytes = async () => {
    const { value } = await tryCall(context, () => client(member.id).status(deadlineMs, signal));
    signal.throwIfAborted();
    return Math.max(member.readings.dbInUseBytes.value ?? 0, value?.status.dbInUseBytes ?? 0) || undefined;
  };
  const measured = yield* measureGroups(fetchKeys, sorted.map(namespaces.addTo), fetchInUseBytes);
  yield* namespaces.count(sortByBytes(measured.groups).slice(0, maxRows));
  return conclude(measured.groups.map(namespaces.addTo), measured.inUseBytes, member, context);
}

/** Counts each group once, within one time limit for all of them. */
function createNamespaceCounter(fetchKeys: FetchKeys, names: readonly string[]) {
  const counts = new Map<string, NamespaceCounts>();
  let remainingMs = namespaceBudgetMs;
  return {
    async *count(groups: readonly KeyGroup[]): AsyncGenerator<Progress, void> {
      const due = groups.filter(({ resource }) => !counts.has(resource));
      for (let from = 0; from < due.length; from += concurrency) {
        const batch = due.slice(from, from + concurrency);
        yield createProgress(0, 1, `namespaces of ${batch[0]?.resource}`);
        const startedAt = performance.now();
        // Half of the remaining time is kept for the other groups.
        const isLate = () => performance.now() - startedAt > remainingMs / 2;
        const count = async (group: KeyGroup) =>
          counts.set(group.resource, await countByNamespace(fetchKeys, group, names, isLate));
        await Promise.all(batch.map(count));
        remainingMs -= performance.now() - startedAt;
      }
    },
    addTo: <Group extends KeyGroup>(group: Group) => {
      const { namespaces = [], uncounted = [] } = counts.get(group.resource) ?? {};
      return { ...group, namespaces, uncountedKeys: sumBy(uncounted, ({ count }) => count) };
    },
  };
}

const sortByBytes = <Group extends MeasuredGroup>(groups: readonly Group[]): Group[] =>
  groups.toSorted((a, b) => (b.size?.bytes ?? 0) - (a.size?.bytes ?? 0));

function conclude(
  groups: readonly CountedGroup[],
  inUse: number | undefined,
  member: MemberView,
  context: DiagnosticContext,
): Conclusion<KeyspaceData> {
  const { view } = context;
  const count = sumBy(groups, (group) => group.count);
  const bytes = sumBy(groups, ({ size }) => size?.bytes ?? 0);
  const byBytes = sortByBytes(groups);
  const isExact = groups.every(({ size }) => isExactSize(size));
  const databaseBytes = member.readings.dbSizeBytes.value;
  const comparedId = context.baseline?.clusterId;
  const isOtherCluster = comparedId !== undefined && view.clusterId !== undefined && comparedId !== view.clusterId;
  const baseline = isOtherCluster ? undefined : context.baseline;
  const changes = diffKeyGroups(groups, baseline);
  const content = describeContent(byBytes, { count, bytes, isExact }, inUse);
  const headline = baseline
    ? `${describeKeyChanges(count, changes, baseline, { at: view.at, databaseBytes })}. Now ${content}`
    : content;
  const leases = countActiveLeases(view.members);
  const largest = assessLargest(
    groups.flatMap(({ size }) => size?.largest ?? []),
    isExact,
  );
  return {
    level: largest.warning === undefined ? 'ok' : 'warning',
    isIncomplete: isOtherCluster || isCutShort(byBytes),
    headline: largest.warning === undefined ? headline : `${largest.warning}; ${headline}`,
    table: toTable(byBytes, changes, baseline),
    steps: [
      isOtherCluster && 'Not compared: the given file is from another cluster.',
      baseline?.kind === 'recorded' && describeRecording(baseline),
      ...describeOmissions(byBytes),
      ...largest.notes,
      inUse !== undefined && inUse > 2 * bytes && explainOverhead(inUse, bytes, leases, isExact),
      !isExact && explainEstimates(inUse),
      `Read ${plural(
        sumBy(groups, ({ size }) => size?.read ?? 0),
        '# value',
      )} from ${member.label} and kept only the sizes.`,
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
      largestResource: byBytes.find((group) => isProvenLargest(group, groups))?.resource ?? null,
      nearRequestLimit: largest.near,
      since: baseline === undefined ? null : { at: formatIsoTime(baseline.at), changes },
    },
  };
}

/** An estimate with its range is a result. A resource without a size, its namespaces or a name is not. */
const isCutShort = (byBytes: readonly CountedGroup[]): boolean =>
  byBytes[0]?.resource === otherGroups ||
  byBytes.some(({ size, uncountedKeys }) => size === undefined || uncountedKeys > 0);

type Total = { readonly count: number; readonly bytes: number; readonly isExact: boolean };

function describeContent(byBytes: readonly MeasuredGroup[], { count, bytes, isExact }: Total, inUse = bytes): string {
  const [first] = byBytes;
  if (first === undefined) return 'the database holds no keys';
  const keys = plural(count, '# key');
  if (first.size === undefined || bytes === 0) return `${keys} of unknown size`;
  const about = isExact ? '' : 'about ';
  const name = isProvenLargest(first, byBytes) ? first.resource : `probably ${first.resource}`;
  const unmeasured = byBytes.filter(({ size }) => size === undefined).length;
  const gap = unmeasured > 0 ? ` (${plural(unmeasured, '# resource')} not measured)` : '';
  const share = `${about}${formatRatio(first.size.bytes / bytes)} of the bytes`;
  return `${keys}, ${about}${formatBytes(Math.min(bytes, inUse))}${gap}; the largest resource is ${name}: ${plural(first.count, '# key')}, ${share}`;
}

function describeOmissions(byBytes: readonly CountedGroup[]): readonly (string | false)[] {
  const partial = byBytes.flatMap(({ resource, uncountedKeys }) =>
    uncountedKeys > 0 ? `${formatInteger(uncountedKeys)} ${resource}` : [],
  );
  return [
    partial.length > 0 &&
      `The time limit was reached, so TOP NAMESPACES leaves out the namespaces of ${joinFirstFew(partial, 3)}.`,
    byBytes.length > maxRows && `-o json lists ${plural(byBytes.length - maxRows, '# more resource')}.`,
    byBytes.some(({ resource }) => resource === otherGroups) &&
      `There are too many different prefixes, so ${otherGroups} stands for all that follow in key order.`,
  ];
}

function explainEstimates(inUseBytes: number | undefined): string {
  const range =
    inUseBytes === undefined
      ? `The database size is unknown, so RANGE assumes that no unread object exceeds ${requestLimitText}.`
      : 'RANGE goes from the bytes read to the most that the database has room for.';
  return `Sizes with ~ are estimated from a sample, which can miss large objects. ${range} For exact sizes including older revisions, run etcdoc inspect on a snapshot.`;
}

function toSizeCells(size: GroupSize | undefined, count: number): readonly string[] {
  if (size === undefined || count === 0) return ['-', '-', '-'];
  const [total, average] = [formatBytes(size.bytes), formatBytes(size.bytes / count)];
  if (isExactSize(size)) return [total, 'exact', average];
  return [`~${total}`, `${formatBytes(size.minBytes)}-${formatBytes(size.maxBytes)}`, `~${average}`];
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
      return change ? [formatSignedChange(change.keys), formatSizeChange(change)] : ['-', '-'];
    const { puts, deletes } = written.get(resource) ?? { puts: 0, deletes: 0 };
    return baseline === undefined ? [] : [formatInteger(puts), formatInteger(deletes)];
  };
  const headers = { counted: ['KEY DELTA', 'SIZE DELTA'], recorded: ['PUTS', 'DELETES'] };
  return {
    columns: [
      'RESOURCE',
      'KEYS',
      'SIZE',
      'RANGE',
      'AVG SIZE',
      ...(baseline ? headers[baseline.kind] : []),
      'TOP NAMESPACES',
    ],
    rows: combined
      .toSorted((a, b) => weighChange(b.resource) - weighChange(a.resource))
      .slice(0, maxRows)
      .map(({ resource, count, size, namespaces }) => [
        resource,
        formatInteger(count),
        ...toSizeCells(size, count),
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

/** Above Kubernetes' own 1 MiB cap on ConfigMaps and Secrets, which therefore never reach etcd's limit. */
const nearLimitBytes = 0.8 * requestLimitBytes;

const requestLimitText = '1.5 MiB';
const maxListedObjects = 3;

export function assessLargest(objects: readonly LargeObject[], isExact = false) {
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
      first && `Largest ${isExact ? '' : 'sampled '}object per resource: ${listed.join(', ')}`,
      isRaised &&
        `That exceeds etcd's default request size limit of ${requestLimitText}. Check --max-request-bytes of each member.`,
      near.length > 0 &&
        `Unless --max-request-bytes is raised, etcd rejects every change to an object that reaches ${requestLimitText} ("request is too large"). Split it, or store its data elsewhere.`,
    ],
  };
}

const formatObject = ({ key, bytes, isLowerBound }: LargeObject): string =>
  `${key} ${isLowerBound ? 'over ' : ''}${formatBytes(bytes)}`;

/** The database space per lease, including the unused part of its page. */
const leaseBytes = 80;
/** Leases are mentioned only if they explain at least this share of the overhead. */
const minLeaseShare = 0.1;

/** Explains the bytes in use that current objects do not account for. */
function explainOverhead(
  inUseBytes: number,
  objectBytes: number,
  leases: number | undefined,
  isExact: boolean,
): string {
  const inUse = `${formatBytes(inUseBytes)} of the database are in use`;
  const older = `${isExact ? '' : 'large objects that the sample missed, or '}older revisions that are not compacted yet`;
  const overhead = inUseBytes - objectBytes;
  const leaseTotal = Math.min(overhead, (leases ?? 0) * leaseBytes);
  if (leases === undefined || leaseTotal < minLeaseShare * overhead)
    return `${inUse}. The rest is probably ${older}, or leases.`;
  const counted = `at least ${formatInteger(leases)} leases use about ${formatBytes(leaseTotal)} of it, which compaction does not free`;
  return `${inUse}: ${counted}.${leaseTotal < overhead / 2 ? ` The rest is probably ${older}.` : ''}`;
}
