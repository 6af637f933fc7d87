import { setTimeout as sleep } from 'node:timers/promises';
import { toPrefixRange } from '../../etcd/transport/grpc/key-ranges.ts';
import { isDenied } from '../../etcd/transport/grpc/rpc-errors.ts';
import { type FetchPage, isTooLarge, walkRange } from '../../etcd/transport/grpc/walk-range.ts';
import { getMemberLabel, hasResponded, isLearner, seesLeader } from '../../model/sample/access.ts';
import { hasAlarm } from '../../model/sample/alarms.ts';
import type { PodScanSample } from '../../model/sample/kubernetes-sample.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { errorMessage } from '../../text/errors.ts';
import { sumBy } from '../../util/math.ts';
import { shorten } from '../../util/shorten.ts';
import type { ReadValues } from './node-keys.ts';
import { deniedBackoffMs } from './read-nodes.ts';

export type StoredPod = Awaited<ReturnType<ReadValues>>['kvs'][number];

/** How the pods can be read, as of the latest sample. */
export type PodSource = {
  readonly read: ReadValues | undefined;
  /** The RTT to that member. It is subtracted from the response time of each page. */
  readonly rttSeconds?: number | undefined;
  /** The reason to pause the scan, if etcd is in trouble. */
  readonly trouble?: string | undefined;
};

export type PodScan = {
  /** Undefined once all pods have been read. */
  readonly getProgress: () => PodScanSample | undefined;
  /** Call once per sample. The result settles when the scan has ended or has to wait. */
  readonly advance: (source: PodSource) => Promise<void>;
  readonly stop: () => void;
};

/** docs/reference/reboots.md states this budget. The first pods are exempt, so that a small cluster never waits. */
export const podScanBudget = {
  exemptPods: 500,
  podsPerPage: 25,
  podsPerSecond: 750,
  bytesPerSecond: 10 * 2 ** 20,
  /** The share of the time in which a request is in flight, which slows the scan down on a busy member. */
  busyShare: 0.25,
};

const maxBackoffMs = 30_000;

/** Reads all pods once, in the background. `onPod` returns false for an unreadable pod, which ends the scan. */
export function startPodScan(prefix: string, onPod: (pod: StoredPod) => boolean, budget = podScanBudget): PodScan {
  let progress: PodScanSample | undefined = { read: 0 };
  let source: PodSource = { read: undefined };
  let nextSample = Promise.withResolvers<void>();
  let idle = Promise.withResolvers<void>();
  let [read, failures, retryAt, pageAt] = [0, 0, 0, 0];
  let total: number | undefined;
  let isRunning = true;

  const waitForSample = (pause: string | undefined): Promise<void> => {
    progress = { read, total, pause };
    idle.resolve();
    return nextSample.promise;
  };

  const readPage = async (reader: ReadValues, range: Parameters<FetchPage<StoredPod>>[0]) => {
    const startedAt = performance.now();
    const page = await reader({ ...range, limit: Math.min(range.limit, budget.podsPerPage) });
    const busyMs = performance.now() - startedAt - 1000 * (source.rttSeconds ?? 0);
    const bytes = sumBy(page.kvs, ({ value }) => value.length);
    const seconds = Math.max(page.kvs.length / budget.podsPerSecond, bytes / budget.bytesPerSecond);
    total ??= page.count;
    read += page.kvs.length;
    progress = { read, total };
    failures = 0;
    if (read > budget.exemptPods) pageAt = startedAt + Math.max(1000 * seconds, busyMs / budget.busyShare);
    return page;
  };

  const recordFailure = (error: unknown): string => {
    failures += 1;
    const backoffMs = Math.min((2 ** (failures - 1) - 1) * 1000, maxBackoffMs);
    retryAt = performance.now() + (isDenied(error) ? deniedBackoffMs : backoffMs);
    return isDenied(error) ? 'this user is not allowed to read pods' : shorten(`a read failed: ${errorMessage(error)}`);
  };

  const getReader = (): ReadValues | undefined => {
    const isPaused = source.trouble !== undefined && read >= budget.exemptPods;
    return isPaused || performance.now() < retryAt ? undefined : source.read;
  };

  /** Retries until the page is read, so the scan continues where it was. */
  const fetchPage: FetchPage<StoredPod> = async (range) => {
    const waitMs = pageAt - performance.now();
    if (waitMs > 0) {
      idle.resolve();
      await sleep(waitMs, undefined, { ref: false });
    }
    let failure: string | undefined;
    while (isRunning) {
      const reader = getReader();
      try {
        if (reader !== undefined) return await readPage(reader, range);
      } catch (error) {
        // The walk then asks for a smaller page.
        if (range.limit > 1 && isTooLarge(error)) throw error;
        failure = recordFailure(error);
      }
      await waitForSample(source.trouble ?? failure);
    }
    throw new Error('the scan was stopped');
  };

  const readAll = async (): Promise<PodScanSample | undefined> => {
    for await (const pods of walkRange(fetchPage, toPrefixRange(`${prefix}/pods/`)))
      if (!pods.every(onPod)) return { read, total, problem: 'pods are encrypted in etcd, or in an unknown format' };
    return undefined;
  };

  void readAll()
    .catch((error): PodScanSample => ({ read, total, problem: shorten(errorMessage(error)) }))
    .then((result) => {
      progress = result;
      isRunning = false;
      idle.resolve();
    });

  return {
    getProgress: () => progress,
    advance: async (latest) => {
      source = latest;
      if (!isRunning) return;
      nextSample.resolve();
      [nextSample, idle] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      if (performance.now() >= pageAt) await idle.promise;
    },
    stop: () => {
      isRunning = false;
      nextSample.resolve();
    },
  };
}

const maxUnappliedEntries = 1000;
const slowSeconds = 1;

/** Returns a sign that etcd is in trouble. */
export function findEtcdTrouble(sample: ClusterSample): string | undefined {
  if (hasAlarm(sample)) return 'an alarm is active';
  for (const member of sample.members.filter((candidate) => !isLearner(candidate))) {
    const { status, linearizable, isReadOverdue } = member;
    const label = getMemberLabel(member);
    if (!hasResponded(member)) return `${label} does not respond`;
    if (seesLeader(member) === false) return `${label} has no leader`;
    if (status && status.raftIndex - status.appliedIndex > maxUnappliedEntries) return `${label} lags`;
    if (isReadOverdue || Math.max(status?.rttSeconds ?? 0, linearizable?.seconds ?? 0) >= slowSeconds)
      return `${label} is slow`;
  }
  return undefined;
}
