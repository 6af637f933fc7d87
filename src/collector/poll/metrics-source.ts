import type { Scraper } from '../../etcd/metrics/scrape.ts';
import { EtcdError, toSampleError } from '../../etcd/transport/etcd-error.ts';
import { findPageMemberId, type PageShape } from '../../model/sample/metric-set.ts';
import type { ErrorKind, MemberSample, MetricsSample, SampleError } from '../../model/sample/sample.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import { getRemainingMs, hasTimeLeft } from '../../system/deadline.ts';
import { isLoopback } from '../../util/address.ts';
import type { PeerMetrics } from '../peer-daemons/peer-metrics.ts';
import type { MetricsUrls } from './metrics-urls.ts';

type MetricsRead =
  | { readonly metrics: MetricsSample; readonly metricsError?: undefined }
  | { readonly metrics?: undefined; readonly metricsError: SampleError };

type MetricsRequest = {
  readonly id: string;
  readonly clusterId: string;
  /** Candidate URLs of the member's metrics page, best first. They can change once Status has responded. */
  readonly directUrls: () => readonly string[];
  /** Candidate URLs of a peer daemon, used if no direct URL works. */
  readonly daemonUrls: () => readonly string[];
  /** Whether the member responds to Status in this poll. If not, a failing URL can still be the right one. */
  readonly isUp: Promise<boolean>;
  /** The address of the member's API. */
  readonly getEndpoint?: (() => string | undefined) | undefined;
  readonly deadlineAt: number;
};

/** Reads the metrics of one member. Tries the URLs in order and remembers the one that works. */
export type MetricsSource = { readonly read: (request: MetricsRequest) => Promise<MetricsRead> };

type FailedUrl = { readonly url: string; readonly error: SampleError };

const retryDirectMs = 300_000;
const maxTimeoutStreak = 3;

/** If all URLs fail, they are retried after `pauseMs`. */
export function createMetricsSource(
  scraper: Pick<Scraper, 'scrape'>,
  daemon?: Pick<PeerMetrics, 'read'>,
  pauseMs = 30_000,
): MetricsSource {
  let workingUrl: string | undefined;
  let shape: PageShape | undefined;
  let failed: FailedUrl[] = [];
  let pausedUntil = 0;
  let timeouts = 0;
  /** When to retry the direct URLs while a daemon is in use. */
  let retryDirectAt = 0;
  /** Undefined while the member is reachable. */
  let unreachableSince: number | undefined;

  const readUrl = async (url: string, request: MetricsRequest, timeoutMs: number): Promise<MetricsSample> => {
    if (daemon === undefined || !request.daemonUrls().includes(url)) return scraper.scrape(url, timeoutMs, shape);
    const { id: memberId, clusterId, isUp } = request;
    const sample = await daemon.read(url, { memberId, clusterId }, timeoutMs);
    if (await isUp) return sample;
    // The page must not hide a member that is down, unless it is authentic and newer than the member's last response.
    if (sample.relay?.isUnverified) throw new EtcdError('other', 'a daemon without TLS cannot vouch for the member');
    if (sample.mono <= (unreachableSince ?? Number.POSITIVE_INFINITY)) {
      throw new EtcdError('other', 'the daemon has not sampled since the member stopped responding');
    }
    return sample;
  };

  const tryUrl = async (
    url: string,
    request: MetricsRequest,
    timeoutMs: number,
  ): Promise<MetricsSample | undefined> => {
    try {
      const sample = await readUrl(url, request, timeoutMs);
      const owner = findPageMemberId(sample.set);
      if (owner !== undefined && owner !== request.id) {
        throw new EtcdError('other', `the page belongs to member ${owner}`, { code: 'other-member' });
      }
      return sample;
    } catch (error) {
      failed.push({ url, error: classifyFailure(url, toSampleError(error), request) });
      return undefined;
    }
  };

  const remember = (url: string, { set, relay }: MetricsSample) => {
    if (relay && workingUrl !== url) retryDirectAt = performance.now() + retryDirectMs;
    workingUrl = url;
    if (!relay) shape = set.shape;
    failed = [];
    timeouts = 0;
  };

  const trackReachability = (isUp: boolean): boolean => {
    if (!isUp) unreachableSince ??= performance.now();
    else if (unreachableSince !== undefined) {
      // After a restart the member's own page may be readable.
      unreachableSince = undefined;
      retryDirectAt = 0;
    }
    return isUp;
  };

  const isUntried = (url: string) => failed.every((attempt) => attempt.url !== url);
  const nextDaemonUrl = (request: MetricsRequest) => request.daemonUrls().find(isUntried);
  const nextUrl = (request: MetricsRequest) => request.directUrls().find(isUntried) ?? nextDaemonUrl(request);

  const expireAttempts = (request: MetricsRequest) => {
    const usesDaemon = workingUrl !== undefined && request.daemonUrls().includes(workingUrl);
    if (usesDaemon && performance.now() >= retryDirectAt) workingUrl = undefined;
    if (workingUrl !== undefined) failed = [];
    if (timeouts < maxTimeoutStreak) failed = failed.filter(({ error }) => error.kind !== 'timeout');
  };

  /** A busy member can be slow, so its URL is abandoned only after several timeouts. */
  const handleTimeout = async (request: MetricsRequest, hasFallback: boolean): Promise<MetricsRead | undefined> => {
    timeouts += 1;
    const daemonUrl = hasFallback && hasTimeLeft(request.deadlineAt) ? nextDaemonUrl(request) : undefined;
    const metrics = daemonUrl && (await tryUrl(daemonUrl, request, getRemainingMs(request.deadlineAt)));
    if (!daemonUrl || !metrics)
      return timeouts < maxTimeoutStreak ? { metricsError: combineErrors(failed) } : undefined;
    if (timeouts >= maxTimeoutStreak) remember(daemonUrl, metrics);
    return { metrics };
  };

  /** Returns undefined if the next URL should be tried. */
  const readCandidate = async (url: string, request: MetricsRequest, isUp: Promise<boolean>) => {
    const remainingMs = getRemainingMs(request.deadlineAt);
    // A new URL gets half of the time, so that the daemon can still be queried after a timeout.
    const hasFallback =
      url !== workingUrl && !request.daemonUrls().includes(url) && nextDaemonUrl(request) !== undefined;
    const metrics = await tryUrl(url, request, hasFallback ? remainingMs / 2 : remainingMs);
    if (metrics !== undefined) {
      remember(url, metrics);
      return { metrics };
    }
    if (await isUp) return failed.at(-1)?.error.kind === 'timeout' ? handleTimeout(request, hasFallback) : undefined;
    // The member is down. The URL that worked is tried first when it is back.
    const metricsError = combineErrors(failed);
    failed = [];
    return { metricsError };
  };

  return {
    read: async (request) => {
      const isUp = request.isUp.then(trackReachability);
      if (pausedUntil !== 0) {
        if (performance.now() < pausedUntil && (await isUp)) return { metricsError: combineErrors(failed) };
        failed = [];
        pausedUntil = 0;
      }
      expireAttempts(request);
      for (let url = workingUrl ?? nextUrl(request); url !== undefined; url = nextUrl(request)) {
        const result = await readCandidate(url, request, isUp);
        if (result !== undefined) return result;
        workingUrl = undefined;
        if (!hasTimeLeft(request.deadlineAt)) break;
      }
      if (nextUrl(request) === undefined) pausedUntil = performance.now() + pauseMs;
      return { metricsError: combineErrors(failed) };
    },
  };
}

/** A firewall that drops packets causes a timeout too, but not on loopback or on the port where the API responds. */
function classifyFailure(url: string, error: SampleError, request: MetricsRequest): SampleError {
  if (error.kind !== 'timeout' || error.code !== undefined || !request.directUrls().includes(url)) return error;
  const [page, api] = [URL.parse(url), URL.parse(request.getEndpoint?.() ?? '')];
  const isOpen = page !== null && (isLoopback(page.hostname) || page.origin === api?.origin);
  return isOpen ? { ...error, code: 'response-timeout' } : error;
}

/** Combines the errors of all URLs into one, which has the kind of the first. */
function combineErrors(failed: readonly FailedUrl[]): SampleError {
  const kind: ErrorKind = failed[0]?.error.kind ?? 'other';
  const tried = failed.map(({ url, error }) => `${url}: ${error.text}`);
  const text = tried.length === 0 ? 'no metrics address is known' : tried.join('; ');
  return { kind, text, attempts: failed.map(({ url, error: { code } }) => ({ url, ...(code && { code }) })) };
}

/**
 * Returns a function that samples a member known only by its metrics page, because no endpoint is configured or
 * reachable. `statusError` is the endpoints' error, if there are any.
 */
export function createMetricsOnlyReader(scraper: Scraper) {
  const sources = new Map<string, MetricsSource>();
  return async (
    { url, id }: ReturnType<MetricsUrls['listIdentified']>[number],
    statusError: SampleError | undefined,
    deadlineAt: number,
  ): Promise<MemberSample> => {
    const source = sources.getOrInsertComputed(id, () => createMetricsSource(scraper));
    const isUp = Promise.resolve(false);
    const request = { id, clusterId: '', directUrls: () => [url], daemonUrls: () => [], isUp, deadlineAt };
    const read = await source.read(request);
    const learner = read.metrics !== undefined && sumSeries(read.metrics.set, 'etcd_server_is_learner') === 1;
    return { id, name: '', endpoint: url, peerUrls: [], clientUrls: [], learner, statusError, ...read };
  };
}
