import { type NodeState, type PodState, parsePodState } from '../../etcd/files/kubernetes-objects.ts';
import { decodeUtf8 } from '../../etcd/files/protobuf-fields.ts';
import type { MemberNode } from '../../model/sample/kubernetes-sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { shorten } from '../../util/shorten.ts';
import { hourMs } from '../../util/time.ts';
import type { ReadValues } from './node-keys.ts';
import { type PodScan, type PodSource, podScanBudget, type StoredPod, startPodScan } from './pod-scan.ts';

/** Per node and sample. docs/reference/reboots.md states the number of rereads. */
const limits = { rereads: 20, confirmations: 100, namedPods: 2, waitMs: 300 };
/** The pods are kept this long after the last cordon has ended, for the next node. */
const keepMs = hourMs;
/** managedFields gives the time of a cordon in whole seconds, on the clock of another API server. */
const cordonSlackMs = 5000;

type KnownPod = PodState & {
  /** Undefined for a pod from the WAL, because that write can still fail. */
  readonly revision?: bigint | undefined;
  /** The drain during which the pod was read from etcd, and whether that drain has to evict it. */
  readonly confirmed?: { readonly drain: Drain; readonly isAwaited: boolean } | undefined;
};

/** The state of one cordoned node. */
type Drain = {
  readonly cordonedAt: number;
  /** The scan after which all pods of the node are known. */
  scan?: PodScan | undefined;
  evictedAt?: number;
  isUpgrading?: boolean;
  pendingRead?: Promise<void> | undefined;
};

/** `isCurrent` is true while the WAL has reported every write since the scan began. */
type LatestScan = { readonly scan: PodScan; readonly nodes: ReadonlySet<string>; isCurrent: boolean };

export type PodUpdate = PodSource & {
  readonly at: number;
  /** The nodes of all members. */
  readonly nodes: ReadonlySet<string>;
  readonly cordoned: ReadonlyMap<string, NodeState>;
  /** `behind` means that no write is lost, but that the latest ones will be reported with a later sample. */
  readonly wal: 'complete' | 'behind' | 'incomplete';
};

type DrainProgress = Pick<MemberNode, 'podsLeft' | 'hasAllPods' | 'podScan' | 'lastPods' | 'evictedAt' | 'isUpgrading'>;

/**
 * Follows the pods of cordoned nodes. etcd has no index by node, so a cordon starts a scan of all pods, which keeps
 * those of every member's node. The WAL adds the pods that arrive later. Without it, the next cordon needs a new scan.
 */
export function createNodePods(prefix: string, budget = podScanBudget) {
  const drains = new Map<string, Drain>();
  /** By node and key. A pod can be gone since, so it counts only once it has been read during a drain. */
  const known = new Map<string, Map<string, KnownPod>>();
  const walEvictions = new Set<string>();
  let memberNodes: ReadonlySet<string> = new Set();
  let latest: LatestScan | undefined;
  let now = 0;
  let keepUntil = 0;

  const getPods = (node: string) => known.getOrInsertComputed(node, () => new Map<string, KnownPod>());

  /** Stores a pod as etcd has it now, at the end of the queue for rereads. */
  const confirm = (key: string, pod: PodState, revision: bigint | undefined): void => {
    const [pods, drain] = [getPods(pod.node), drains.get(pod.node)];
    const previous = pods.get(key);
    pods.delete(key);
    if (drain === undefined) return void pods.set(key, { ...pod, revision });
    const earlier = previous?.uid === pod.uid && previous.confirmed?.drain === drain ? previous : undefined;
    const confirmed = earlier?.confirmed ?? { drain, isAwaited: isAwaited(pod, drain) };
    if (pod.isUpgradeJob) drain.isUpgrading = true;
    if (confirmed.isAwaited && pod.isTerminating && !earlier?.isTerminating) drain.evictedAt = now;
    pods.set(key, { ...pod, revision, confirmed });
  };

  const startScan = (): PodScan => {
    const nodes = memberNodes;
    /** An unreadable pod could be on any node. */
    const onPod = ({ key, value, modRevision }: StoredPod): boolean => {
      const pod = parsePodState(value, nodes);
      if (typeof pod === 'object') confirm(decodeUtf8(key), pod, modRevision);
      return pod !== undefined;
    };
    latest?.scan.stop();
    // The new scan also takes over the drains that the old one has not finished.
    const unfinished = [...drains.values()].filter(({ scan }) => scan === undefined || scan.getProgress());
    latest = { scan: startPodScan(prefix, onPod, budget), nodes, isCurrent: true };
    for (const drain of unfinished) drain.scan = latest.scan;
    return latest.scan;
  };

  const updateDrains = (cordoned: PodUpdate['cordoned'], wal: PodUpdate['wal']): void => {
    const earlier = new Set(drains.keys());
    for (const node of earlier) if (!cordoned.has(node)) drains.delete(node);
    for (const [node, { cordonedAt = now }] of cordoned) drains.getOrInsertComputed(node, () => ({ cordonedAt }));
    for (const [node, drain] of drains) {
      const isUsable = latest?.isCurrent && latest.nodes.has(node) && !latest.scan.getProgress()?.problem;
      // The WAL is read before the nodes, so it has all writes up to a cordon only in the next sample.
      if (isUsable && !earlier.has(node)) continue;
      drain.scan ??= isUsable && wal === 'complete' ? latest?.scan : startScan();
    }
  };

  const reread = async (drain: Drain, key: string, tracked: KnownPod, read: ReadValues): Promise<void> => {
    const minModRevision = tracked.revision === undefined ? undefined : tracked.revision + 1n;
    const { count, kvs } = await read({ key: Buffer.from(key), limit: 1, minModRevision });
    const pods = getPods(tracked.node);
    // A newer write has replaced the entry.
    if (pods.get(key) !== tracked) return;
    const [changed] = kvs;
    const current = (changed && parsePodState(changed.value, new Set([tracked.node]))) ?? tracked;
    const remaining = count === 0 || current === 'other' ? undefined : current;
    // A StatefulSet recreates a pod under the same key.
    if (remaining?.uid !== tracked.uid && isLeft(tracked, drain)) drain.evictedAt = now;
    if (remaining === undefined) pods.delete(key);
    else confirm(key, remaining, changed?.modRevision ?? tracked.revision);
  };

  /** Rereads pods round-robin, so the count can lag behind a large drain. */
  const rereadPods = async (node: string, drain: Drain, read: ReadValues): Promise<void> => {
    const pods = [...getPods(node)];
    const due = [
      ...pods.filter(([, pod]) => pod.confirmed?.drain !== drain).slice(0, limits.confirmations),
      ...pods.filter(([, pod]) => isLeft(pod, drain)).slice(0, limits.rereads),
    ];
    await Promise.allSettled(due.map(([key, pod]) => reread(drain, key, pod, read)));
  };

  const releaseUnused = (): void => {
    if (drains.size > 0) keepUntil = now + keepMs;
    else if (now > keepUntil || latest?.scan.getProgress()) {
      latest?.scan.stop();
      latest = undefined;
      known.clear();
    }
  };

  return {
    /** Reports a put in the WAL. */
    onPut(key: string, value: Uint8Array): void {
      if (!key.startsWith(`${prefix}/pods/`)) return;
      const pod = parsePodState(value, memberNodes);
      if (pod === undefined && latest) latest.isCurrent = false;
      if (typeof pod !== 'object') return;
      const previous = getPods(pod.node).get(key);
      const isSame = previous?.uid === pod.uid;
      if (pod.isTerminating && !(isSame && previous.isTerminating)) walEvictions.add(pod.node);
      getPods(pod.node).set(key, { ...pod, confirmed: isSame ? previous.confirmed : undefined });
    },

    async update({ at, nodes, cordoned, wal, ...source }: PodUpdate): Promise<void> {
      [now, memberNodes] = [at, nodes];
      if (latest && (wal === 'incomplete' || [...latest.nodes].some((node) => !nodes.has(node))))
        latest.isCurrent = false;
      updateDrains(cordoned, wal);
      for (const [node, drain] of drains) {
        if (walEvictions.has(node)) drain.evictedAt = at;
        if (source.read === undefined) continue;
        drain.pendingRead ??= rereadPods(node, drain, source.read).finally(() => (drain.pendingRead = undefined));
      }
      walEvictions.clear();
      releaseUnused();
      if (drains.size === 0) return;
      const rereads = [...drains.values()].map(({ pendingRead }) => pendingRead);
      await waitAtMost(Promise.all([latest?.scan.advance(source), ...rereads]), limits.waitMs);
    },

    getProgress(node: string): DrainProgress {
      const drain = drains.get(node);
      if (drain === undefined) return {};
      const { scan, evictedAt, isUpgrading } = drain;
      const pods = [...getPods(node)];
      const left = pods.flatMap(([key, pod]) => (isLeft(pod, drain) ? key : []));
      const podScan = scan?.getProgress();
      if (scan === undefined || podScan !== undefined || pods.some(([, pod]) => pod.confirmed?.drain !== drain))
        return { podsLeft: left.length || undefined, podScan, evictedAt, isUpgrading };
      const isNamed = left.length > 0 && left.length <= limits.namedPods;
      const lastPods = isNamed ? left.map(formatPodName).sort() : undefined;
      return { podsLeft: left.length, hasAllPods: true, lastPods, evictedAt, isUpgrading };
    },
  };
}

/** A pod that was created after the cordon tolerates it, and a drain does not wait for it. */
const isAwaited = ({ isUpgradeJob, isTerminating, createdAt = 0 }: PodState, { cordonedAt }: Drain): boolean =>
  !isUpgradeJob && (isTerminating || createdAt <= cordonedAt + cordonSlackMs);

const isLeft = ({ confirmed }: KnownPod, drain: Drain): boolean => confirmed?.drain === drain && confirmed.isAwaited;

/** A pod's key ends in NAMESPACE/NAME. */
const formatPodName = (key: string): string => shorten(key.split('/').slice(-2).join('/'));
