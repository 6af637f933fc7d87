import { joinNames } from '../../../util/format.ts';
import { sumBy } from '../../../util/math.ts';
import type { Moment } from '../../history/moment.ts';
import { createRateReader, getRateOverTime, type RateOverTime } from '../../history/rate-over-time.ts';
import type { ClusterSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import { getMaxRevision } from '../../view/revision.ts';
import { deriveRecentWrites, deriveWrites } from '../../view/writes.ts';
import { describeWriteTarget, type WriterView } from '../../view/writes-view.ts';

/** A write rate or read throughput far above the baseline. */
export type Burst = {
  readonly rate: RateOverTime;
  /** The multiple of the baseline rate. Undefined if the baseline is close to zero. */
  readonly factor: number | undefined;
  /** Wall-clock ms of the last sample before the burst, and of the last sample in it. */
  readonly since: number;
  readonly lastAt: number;
};

/** The Kubernetes operation behind a write burst. */
export type KubernetesActivity = {
  readonly kind: 'drain' | 'rollout' | 'uncordon';
  /** For example, "drain of w-01 and w-02". */
  readonly text: string;
  /** Node names, or the namespaces of a rollout. */
  readonly names: readonly string[];
  /** The writer that started a rollout. */
  readonly writer?: WriterView | undefined;
};

/** A burst is at least this multiple of the baseline, and at least `minRate` per second. */
const burstFactor = 5;
const kinds = {
  writes: { counter: getMaxRevision, minRate: 20 },
  reads: { counter: sumSentBytes, minRate: 2 ** 20 },
} as const;
/** A longer pause separates two bursts. */
const maxPauseSeconds = 7;

export function detectBurst(moment: Moment, kind: keyof typeof kinds): Burst | undefined {
  const { counter, minRate } = kinds[kind];
  const rate = getRateOverTime(moment, counter);
  const isHigh = (perSecond: number) => perSecond >= minRate && perSecond >= burstFactor * (rate?.baseline ?? 0);
  if (rate === undefined || !isHigh(rate.current)) return undefined;
  const rateAt = createRateReader(moment, counter);
  const isInBurst = (past: Moment) => isHigh(rateAt(past) ?? 0);
  const last = moment.findLast(isInBurst, rate.blockSeconds) ?? moment;
  let first = last;
  for (let past: Moment | undefined = last; past; past = past.previous?.findLast(isInBurst, maxPauseSeconds))
    first = past;
  return {
    rate,
    factor: rate.baseline >= minRate / 100 ? Math.round(rate.current / rate.baseline) : undefined,
    since: (first.previous ?? first).at,
    lastAt: last.at,
  };
}

/** Bytes that all members have sent to clients; undefined when one member does not report it. */
function sumSentBytes({ members }: ClusterSample): number | undefined {
  let sum = 0;
  for (const { metrics } of members) {
    const sent = metrics && sumSeries(metrics.set, 'etcd_network_client_grpc_sent_bytes_total');
    if (sent === undefined) return undefined;
    sum += sent;
  }
  return members.length === 0 ? undefined : sum;
}

/** Returns undefined if the WAL is not being read, or if the writes match no known operation. */
export function detectActivity(moment: Moment, burst: Burst): KubernetesActivity | undefined {
  const writers = deriveRecentWrites(moment)?.writers ?? [];
  const share = sumBy(writers, (writer) => (isWorkload(writer) ? writer.share : 0));
  if (share < minWorkloadShare) return undefined;
  const movesPods = writers.some(({ resource }) => resource === 'pods');
  if (!movesPods) return detectRollout(moment, burst);
  return detectDrain(moment) ?? detectRollout(moment, burst) ?? detectUncordon(moment);
}

/** If pods and their controllers have a smaller share of the writes, another client is causing the burst. */
const minWorkloadShare = 0.1;
/** Pods are evicted and replaced for some minutes after a node was cordoned or a rollout began. */
const activeSeconds = 300;
/** A rollout begins right after the change of its object, so an older change does not explain a burst. */
const rolloutStartSeconds = 30;
/** Pending pods are scheduled as soon as a node is uncordoned. */
const uncordonSeconds = 60;

/** These writers update the objects of a rollout but never start one. */
const controllerWriters = new Set(['kube-controller-manager', 'kube-apiserver', undefined]);
const rolloutResources: ReadonlySet<string> = new Set(['deployments', 'statefulsets', 'daemonsets']);

const isWorkload = ({ resource }: WriterView): boolean =>
  resource === 'pods' || resource === 'replicasets' || rolloutResources.has(resource);

function detectDrain(moment: Moment): KubernetesActivity | undefined {
  const names = (moment.changes('cordoned').at(-1)?.value ?? [])
    .filter(({ since = 0 }) => since >= moment.at - activeSeconds * 1000)
    .map(({ name }) => name);
  return names.length === 0 ? undefined : { kind: 'drain', names, text: `drain of ${formatNodes(names)}` };
}

function detectRollout(moment: Moment, { since }: Burst): KubernetesActivity | undefined {
  const seconds = Math.min(activeSeconds, (moment.at - since) / 1000 + rolloutStartSeconds);
  const writer = deriveWrites(moment, seconds)?.writers.find(
    (candidate) => rolloutResources.has(candidate.resource) && !controllerWriters.has(candidate.writer),
  );
  if (!writer) return undefined;
  return { kind: 'rollout', names: writer.namespaces, writer, text: `rollout of ${describeWriteTarget(writer)}` };
}

function detectUncordon(moment: Moment): KubernetesActivity | undefined {
  const [last, before] = [-1, -2].map((index) => moment.changes('cordoned').at(index));
  if (!last || !before || moment.secondsSince(last) > uncordonSeconds) return undefined;
  const written = moment.earlier(last.sampleNumber)?.sample.writes?.nodes ?? [];
  const names = before.value
    .map(({ name }) => name)
    .filter((name) => written.some((node) => node.name === name && node.state === 'open'));
  return names.length === 0 ? undefined : { kind: 'uncordon', names, text: `uncordon of ${formatNodes(names)}` };
}

const formatNodes = (names: readonly string[]): string =>
  names.length > 3 ? `${names.length} nodes` : joinNames(names);
