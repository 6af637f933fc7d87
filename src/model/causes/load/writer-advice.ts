import { formatBytes, formatDuration, formatInteger, formatRatio, plural } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { isPresent, type Optional, type Step } from '../../core/step.ts';
import { hasAlarm } from '../../sample/alarms.ts';
import {
  type KeyspaceSample,
  maxSampledKeys,
  minNamespaceShare,
  type TopNamespace,
} from '../../sample/auto-diagnostics.ts';
import { gatewayWriter } from '../../sample/writes-sample.ts';
import { deriveWrites, minWriterShare } from '../../view/writes.ts';
import { describeWriteTarget, type WriterView } from '../../view/writes-view.ts';
import { type CauseContext, type Detailed, detail } from '../cause-definition.ts';

/** Kubernetes components write on behalf of others and must not be stopped. */
const systemWriters = /^(kubelet|kube-|k3s|rke2|cloud-controller-manager)/;
/** Any client can choose its writer name, so only plain names appear in advice. */
const plainName = /^[A-Za-z0-9][\w.@/-]{0,62}$/;

/** Returns no steps for an unidentified writer or a Kubernetes component. Namespaced objects imply Kubernetes. */
export function adviseStopWriter({ commands }: CauseContext, client: WriterView | undefined): readonly Step[] {
  if (client?.writer === undefined || client.writer === gatewayWriter || systemWriters.test(client.writer)) return [];
  if (!plainName.test(client.writer)) return ['Stop or throttle that client'];
  const stop = `Stop or throttle ${client.writer}`;
  if (!isNamespaced(client)) return [stop];
  return [stop, commands.kubectl(`get all -A | grep ${quoteShellArg(client.writer)}`, 'finds where it runs')];
}

export const explainGatewayWriter = (client: WriterView | undefined): string | undefined =>
  client?.writer === gatewayWriter ? "the client uses etcd's HTTP gateway or shares etcd's certificate" : undefined;

const writeWindowSeconds = 600;
/** In a shorter window, a single large object would appear to be filling the database. */
const minWriteWindowSeconds = 4;

/** Describes the main writer of the database and its largest contents, as far as they are known. */
export function describeSpaceUse(context: CauseContext, isFilledByKeys = false): readonly Optional<string>[] {
  const { sample } = context.moment;
  const keyspace = sample.diagnostics?.keyspace;
  const { keys = 0 } = context.view.totals;
  const skipped =
    keys > maxSampledKeys &&
    !hasAlarm(sample) &&
    `its ${formatInteger(keys)} keys were not sampled, because counting them delays writes`;
  if (keyspace === undefined) return [describeMainWriter(context), skipped];
  const contents = describeContents(keyspace, isFilledByKeys);
  // Then the writer of another resource has not filled the database.
  if (isFilledByKeys) return [contents, describeMainWriter(context, keyspace.resource)];
  return [describeMainWriter(context), contents];
}

/** Pages are only partly filled, so even a database with a single resource is larger than its keys and values. */
const minContentShare = 0.3;

/** Whether the current keys account for the space in use. Undefined if too few of them were sampled. */
export function isMostlyLive({ bytes, totalBytes, inUseBytes }: KeyspaceSample): boolean | undefined {
  if ((totalBytes ?? bytes) >= minContentShare * inUseBytes) return true;
  return totalBytes === undefined ? undefined : false;
}

function describeContents(keyspace: KeyspaceSample, isFilledByKeys: boolean): string | undefined {
  const { resource, namespace, keys, bytes, totalBytes, secrets, secretsNamespace, inUseBytes } = keyspace;
  const formatShare = (part: number) =>
    `about ${formatBytes(Math.min(part, inUseBytes))} of the ${formatBytes(inUseBytes)} in use`;
  if (isMostlyLive(keyspace))
    return `the largest sampled resource is ${resource} (${plural(keys, '# key')}${describeNamespace(namespace, keys)}; ${formatShare(bytes)})`;
  if (totalBytes === undefined) return undefined;
  const unread = `${plural(secrets, '# Secret')} (not sampled${describeNamespace(secretsNamespace, secrets)})`;
  const rest = [!isFilledByKeys && 'old revisions', secrets > 0 ? unread : 'leases'].filter(isPresent).join(' or ');
  return `the sampled keys take ${formatShare(totalBytes)}, so the rest can be ${rest}`;
}

function describeNamespace(namespace: TopNamespace | undefined, keys: number): string {
  if (namespace === undefined) return '';
  if (namespace === 'spread') return `, under ${formatRatio(minNamespaceShare)} in any one namespace`;
  return `, ${namespace.keys >= keys ? 'all' : formatRatio(namespace.keys / keys)} in ${namespace.name}`;
}

/** For example, "label-sync wrote 81% of the bytes in the last 10m: configmaps in ci (13M/min)". */
function describeMainWriter({ moment }: CauseContext, resource?: string): string | undefined {
  const writes = deriveWrites(moment, writeWindowSeconds);
  // Skip writers that mostly delete, because they free space.
  const growers = writes?.writers.filter((writer) => writer.deletesPerSecond <= writer.writesPerSecond / 2) ?? [];
  const [first] = growers.toSorted((a, b) => b.bytesPerSecond - a.bytesPerSecond);
  if (writes === undefined || first === undefined || writes.seconds < minWriteWindowSeconds) return undefined;
  const totalRate = growers.reduce((sum, { bytesPerSecond }) => sum + bytesPerSecond, writes.others.bytesPerSecond);
  const share = first.bytesPerSecond / totalRate;
  if (share < minWriterShare || first.resource !== (resource ?? first.resource)) return undefined;
  const target = describeWriteTarget(first);
  const rate = `${formatBytes(first.bytesPerSecond * 60)}/min${writes.isRejected ? ', including rejected writes' : ''}`;
  const amount = `${formatRatio(share)} of the bytes in the last ${formatDuration(writes.seconds)}`;
  if (first.writer === undefined) return `${target} received ${amount} (${rate})`;
  return `${first.writer} ${writes.isRejected ? 'sent' : 'wrote'} ${amount}: ${target} (${rate})`;
}

type Steps = readonly Optional<Detailed<Step>>[];

export const adviseRateLimit = (context: CauseContext): Steps => [
  detail(
    hasKubernetesData(context)
      ? 'To throttle a Kubernetes client, give its service account a FlowSchema whose PriorityLevelConfiguration has few shares (API Priority and Fairness)'
      : 'Limit the rate in the client, because etcd has no per-client rate limit. On Kubernetes, use a FlowSchema (API Priority and Fairness)',
  ),
];

export const adviseObjectQuota = (context: CauseContext): Steps => [
  hasKubernetesData(context) &&
    detail('To limit the objects in a namespace, add a ResourceQuota such as count/configmaps: 1000'),
];

export const hasKubernetesData = ({ view }: CauseContext): boolean =>
  view.members.some(({ sample }) => sample.node !== undefined) || (view.writes?.writers.some(isNamespaced) ?? false);

const isNamespaced = ({ namespaces }: WriterView): boolean => namespaces.length > 0;
