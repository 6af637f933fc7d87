import { textOf } from '../../collector/etcd-files/fields.ts';
import { below } from '../../collector/wire/grpc/key-ranges.ts';
import { formatBytes, formatCount, formatDuration, formatInteger, formatRatio } from '../../model/basics/format.ts';
import { leasesHeld } from '../../model/view/leases.ts';
import type { MemberView } from '../../model/view/view.ts';
import { answerWithin } from '../../system/deadline.ts';
import { anyMember } from '../any-member.ts';
import { type Conclusion, type Diagnostic, type DiagnosticContext, type Progress, progress } from '../diagnostic.ts';
import { changesOf, changeText, type GroupChange, signed } from './changes.ts';
import type { EarlierKeys, Written } from './earlier.ts';
import { type AskKeys, findGroups, type KeyGroup, mergeGroups, registry } from './find-groups.ts';
import { judgeLargest } from './largest.ts';
import { type GroupSize, measureGroup, type NamespaceCount } from './measure-groups.ts';
import { restText } from './rest.ts';

/** As many groups are measured, those with most keys first, and the first of them counted by namespace. */
const mostMeasured = 80;
const mostByNamespace = 12;
/** At how many points objects are read for their size: of those that are counted by namespace, and of the others. */
const points = { many: 24, few: 8 };
const mostNamespaces = 500;
/** Requests at the same time. */
const atOnce = 4;
/** Groups with fewer objects are not counted by namespace. */
const worthNamespaces = 50;

/** What the database holds, by resource: numbers from etcd's index, bytes from some objects of each. */
export const keyspace: Diagnostic = {
  id: 'keyspace',
  title: 'Largest resources',
  effect: 'read',
  needs: 'members',
  help: 'Counts keys by resource and namespace on one member, preferably a follower, and samples up to 2000 objects for their size.',
  run: (context) => anyMember(context, (member) => lookAt(member, context)),
};

async function* lookAt(member: MemberView, context: DiagnosticContext): AsyncGenerator<Progress, Conclusion> {
  const { client, deadlineMs, signal } = context;
  const ask: AskKeys = (range) => answerWithin(client(member.id).keys(range, deadlineMs, signal), deadlineMs, signal);
  const groups: KeyGroup[] = [];
  for await (const group of findGroups(ask)) {
    groups.push(group);
    yield progress(0, 1, `${group.resource}: ${formatInteger(group.count)}`);
  }
  const sorted = mergeGroups(groups).toSorted((a, b) => b.count - a.count);
  const names = await namespacesOf(ask);
  const measured: Measured[] = [];
  for (const [rank, group] of sorted.slice(0, mostMeasured).entries()) {
    const namespaces =
      rank < mostByNamespace && group.prefix !== undefined && group.count >= worthNamespaces
        ? await countByNamespace(ask, group, names)
        : [];
    measured.push({
      ...group,
      namespaces,
      size: await measureGroup(ask, group, namespaces, rank < mostByNamespace ? points.many : points.few),
    });
    yield progress(measured.length, Math.min(mostMeasured, sorted.length), group.resource);
  }
  const rest = sorted.slice(mostMeasured).map((group): Measured => ({ ...group, namespaces: [] }));
  return concludeKeyspace([...measured, ...rest], member, context);
}

/** The namespaces of Kubernetes, by their own keys. */
async function namespacesOf(ask: AskKeys): Promise<readonly string[]> {
  const { keys } = await ask({ ...below(`${registry}namespaces/`), limit: mostNamespaces, want: 'keys' });
  return keys.map(({ key }) => textOf(key).slice(`${registry}namespaces/`.length));
}

async function countByNamespace(ask: AskKeys, { prefix = '' }: KeyGroup, names: readonly string[]) {
  const counts: NamespaceCount[] = [];
  for (let from = 0; from < names.length; from += atOnce) {
    const some = names.slice(from, from + atOnce).map(async (namespace) => {
      const { count } = await ask({ ...below(`${prefix}${namespace}/`), limit: 0, want: 'count' });
      return { namespace, count };
    });
    counts.push(...(await Promise.all(some)));
  }
  return counts.filter(({ count }) => count > 0).toSorted((a, b) => b.count - a.count);
}

type Measured = KeyGroup & {
  readonly size?: GroupSize | undefined;
  readonly namespaces: readonly NamespaceCount[];
};

const shownRows = 20;

/** What was counted, and what has changed since an earlier time where one is known. */
function concludeKeyspace(
  groups: readonly Measured[],
  member: MemberView,
  { view, earlier: given }: Pick<DiagnosticContext, 'view' | 'earlier'>,
): Conclusion {
  const count = groups.reduce((sum, group) => sum + group.count, 0);
  const bytes = groups.reduce((sum, { size }) => sum + (size?.bytes ?? 0), 0);
  const byBytes = groups.toSorted((a, b) => (b.size?.bytes ?? 0) - (a.size?.bytes ?? 0));
  const [first] = byBytes;
  const inUse = member.readings.dbInUseBytes.value;
  const databaseBytes = member.readings.dbSizeBytes.value;
  const share = first?.size === undefined || bytes === 0 ? undefined : first.size.bytes / bytes;
  const isOther = given?.clusterId !== undefined && view.clusterId !== undefined && given.clusterId !== view.clusterId;
  const earlier = isOther ? undefined : given;
  const changes = changesOf(groups, earlier);
  const content =
    first === undefined || share === undefined
      ? 'the database holds no keys'
      : `${formatInteger(count)} keys, about ${formatBytes(bytes)}; the largest resource is ${first.resource}: ${formatInteger(first.count)} keys, ${formatRatio(share)} of the bytes`;
  const summary = earlier
    ? `${changeText(count, changes, earlier, { at: view.at, databaseBytes })}. Now ${content}`
    : content;
  const leases = leasesHeld(view.members);
  const largest = judgeLargest(groups.flatMap(({ size }) => size?.largest ?? []));
  return {
    verdict: largest.warning === undefined ? 'ok' : 'warning',
    summary: largest.warning === undefined ? summary : `${largest.warning}; ${summary}`,
    table: tableOf(byBytes, changes, earlier),
    notes: [
      isOther && 'Not compared: the given file is from another cluster.',
      earlier?.kind === 'recorded' && recordedText(earlier),
      ...largest.notes,
      inUse !== undefined && inUse > 2 * bytes && restText(inUse, bytes, leases),
      `Read from ${member.label}. Bytes are estimated from ${groups.reduce((sum, { size }) => sum + (size?.read ?? 0), 0)} objects and are usually within the +- margin.`,
    ],
    data: {
      at: new Date(view.at).toISOString(),
      cluster: view.clusterId ?? null,
      member: member.id,
      revision: view.revision?.toString() ?? null,
      keys: count,
      leastLeases: leases ?? null,
      databaseBytes: databaseBytes ?? null,
      resources: groups.map(({ resource, count, size, namespaces }) => ({ resource, count, size, namespaces })),
      nearRequestLimit: largest.near,
      since: earlier === undefined ? null : { at: new Date(earlier.at).toISOString(), changes },
    },
  };
}

/** With an earlier count, what changed most comes first. */
function tableOf(groups: readonly Measured[], changes: readonly GroupChange[], earlier: EarlierKeys | undefined) {
  const changeOf = new Map(changes.map((change) => [change.resource, change]));
  const written = earlier?.kind === 'recorded' ? earlier.written : new Map<string, Written>();
  const weight = (resource: string) => {
    const { puts, deletes } = written.get(resource) ?? { puts: 0, deletes: 0 };
    return Math.abs(changeOf.get(resource)?.bytes ?? 0) + puts + deletes;
  };
  const gone = [...changeOf.keys(), ...written.keys()].filter(
    (name) => !groups.some(({ resource }) => resource === name),
  );
  const all = [...groups, ...gone.map((resource) => ({ resource, count: 0, size: undefined, namespaces: [] }))];
  const since = (resource: string): readonly string[] => {
    const change = changeOf.get(resource);
    if (earlier?.kind === 'counted')
      return change ? [signed(change.keys), signed(change.bytes, formatBytes)] : ['-', '-'];
    const { puts, deletes } = written.get(resource) ?? { puts: 0, deletes: 0 };
    return earlier === undefined ? [] : [formatInteger(puts), formatInteger(deletes)];
  };
  const heads = { counted: ['KEYS SINCE', 'BYTES SINCE'], recorded: ['PUTS', 'DELETES'] };
  return {
    columns: ['RESOURCE', 'KEYS', 'BYTES', '+-', 'EACH', ...(earlier ? heads[earlier.kind] : []), 'MOST IN'],
    rows: all
      .toSorted((a, b) => weight(b.resource) - weight(a.resource))
      .slice(0, shownRows)
      .map(({ resource, count, size, namespaces }) => [
        resource,
        formatInteger(count),
        size === undefined ? '-' : formatBytes(size.bytes),
        size === undefined ? '-' : size.error === 0 ? '0' : formatBytes(size.error),
        size === undefined || count === 0 ? '-' : formatBytes(size.bytes / count),
        ...since(resource),
        namespaces
          .slice(0, 2)
          .map((one) => `${one.namespace} ${formatCount(one.count)}`)
          .join(', ') || '-',
      ]),
  };
}

const recordedText = ({ seconds, written }: Extract<EarlierKeys, { kind: 'recorded' }>): string =>
  written.size === 0
    ? 'The recording has no write statistics, because no WAL could be read at the time.'
    : `PUTS and DELETES cover the ${formatDuration(seconds)} of the recording.`;
