import { findPageMemberId, type PageShape } from '../../model/sample/metric-set.ts';
import type { MetricsSample, SampleError } from '../../model/sample/sample.ts';
import { parseMetrics } from '../metrics/parse-metrics.ts';
import { EtcdError, toSampleError } from '../transport/etcd-error.ts';
import { releasePage } from '../transport/page-buffers.ts';
import type { PortForward } from './port-forward.ts';

/** Keeps a port-forward to one node open and reads its metrics. All work runs in the background. */
export type Tunnel = {
  /** Starts a read, or opens the port-forward if a retry is due. Resolves when that has finished, and never rejects. */
  readonly refresh: (intervalSeconds: number) => Promise<void>;
  /** The newest page. Undefined once the port-forward has closed, because the process behind it could be gone. */
  readonly page: () => MetricsSample | undefined;
  /** Why there is no current page. Undefined until the first attempt has finished. */
  readonly problem: () => SampleError | undefined;
  /** Suspends the backoff, for when the member has come back. */
  readonly retryNow: () => void;
  readonly close: () => void;
};

type TunnelOptions = {
  readonly open: () => Promise<PortForward>;
  readonly families: ReadonlySet<string>;
  /** If set, the pages of other members are rejected. */
  readonly memberId?: string | undefined;
  /** A read that takes longer has stalled. */
  readonly stallMs: number;
};

/** Doubles with each failure in a row, up to 30 s. That includes denials, which a starting API server sends too. */
export const getRetryDelayMs = (failures: number): number => Math.min(30_000, 1000 * 2 ** (failures - 1));

/** After a boot, the kubelet can need this much longer than etcd. Retries are frequent until then. */
const afterBoot = { durationMs: 120_000, retryDelayMs: 3000 };
/** A rebooting API server leaves its connections open, so a replacement starts after this share of the stall time. */
const lateShare = 0.3;

export function createTunnel({ open, families, memberId, stallMs }: TunnelOptions): Tunnel {
  let forward: PortForward | undefined;
  let reading: { readonly done: Promise<void>; readonly since: number } | undefined;
  let opening: Promise<void> | undefined;
  let page: MetricsSample | undefined;
  let shape: PageShape | undefined;
  let problem: SampleError | undefined;
  let backoffFrom = 0;
  let failures = 0;
  let retryAt = 0;
  let everySeconds = 1;
  let isClosed = false;

  async function readPage(source: PortForward): Promise<MetricsSample> {
    const { body, ...timing } = await source.read();
    const set = parseMetrics(body, families, shape);
    releasePage(body);
    shape = set.shape;
    const owner = findPageMemberId(set);
    if (owner === undefined) throw new EtcdError('parse', `the page behind ${source.pod} is not from etcd`);
    if (owner !== (memberId ?? owner))
      throw new EtcdError('other', `the page behind ${source.pod} belongs to member ${owner}`, {
        code: 'other-member',
      });
    const relay = { from: source.pageUrl, everySeconds, pod: source.pod };
    return { from: source.url, bytes: body.length, ...timing, set, relay };
  }

  function recordFailure(error: unknown): void {
    problem = toSampleError(error);
    failures += 1;
    const now = performance.now();
    retryAt = now + Math.min(getRetryDelayMs(failures), now < backoffFrom ? afterBoot.retryDelayMs : Infinity);
  }

  async function read(source: PortForward): Promise<void> {
    try {
      const result = await readPage(source);
      if (source !== forward) return;
      // A stalled page could have been in transit all that time.
      if (result.seconds * 1000 < stallMs) {
        page = result;
        problem = undefined;
        failures = 0;
      }
    } catch (error) {
      source.close();
      if (source !== forward) return;
      forward = undefined;
      recordFailure(error);
    }
    reading = undefined;
  }

  async function replaceForward(): Promise<void> {
    let next: PortForward | undefined;
    let timer: NodeJS.Timeout | undefined;
    try {
      next = await open();
      const { pod } = next;
      const stalled = new Promise<never>((_, reject) => {
        timer = setTimeout(() => reject(createStallError(pod)), stallMs);
      });
      const first = await Promise.race([readPage(next), stalled]);
      if (isClosed) return;
      [forward, next] = [next, forward];
      page = first;
      problem = undefined;
      reading = undefined;
    } catch (error) {
      recordFailure(error);
    } finally {
      clearTimeout(timer);
      next?.close();
    }
  }

  function openIfDue(): Promise<void> | undefined {
    if (opening !== undefined || isClosed || performance.now() < retryAt) return opening;
    opening = replaceForward().finally(() => {
      opening = undefined;
    });
    return opening;
  }

  return {
    refresh: async (intervalSeconds) => {
      everySeconds = intervalSeconds;
      if (forward === undefined) return openIfDue();
      reading ??= { since: performance.now(), done: read(forward) };
      // Without quorum no new port-forward opens, so a stalled one is kept until its replacement works.
      const lateMs = lateShare * stallMs + 1000 * (page?.seconds ?? 0);
      if (performance.now() - reading.since > lateMs) void openIfDue();
      return reading.done;
    },
    page: () => (forward?.isClosed() === false ? page : undefined),
    problem: () => problem ?? (forward && toSampleError(createStallError(forward.pod))),
    retryNow: () => {
      failures = 0;
      retryAt = 0;
      backoffFrom = performance.now() + afterBoot.durationMs;
    },
    close: () => {
      isClosed = true;
      forward?.close();
    },
  };
}

const createStallError = (pod: string): EtcdError =>
  new EtcdError('timeout', `the port-forward to ${pod} does not respond`);
