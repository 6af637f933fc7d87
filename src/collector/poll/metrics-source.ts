import { getOrCreate } from '../../model/basics/get-or-create.ts';
import type { Shape } from '../../model/sample/metric-set.ts';
import type { ErrorKind, MemberSample, MetricsSample, SampleError } from '../../model/sample/sample.ts';
import { total } from '../../model/sample/series-index.ts';
import { hasTime, timeLeft } from '../../system/deadline.ts';
import type { Scraper } from '../metrics/scrape.ts';
import type { PeerMetrics } from '../peer-daemons/peer-metrics.ts';
import { EtcdError, sampleError } from '../wire/etcd-error.ts';
import { type GivenMetrics, serverIdOf } from './given-metrics.ts';

type MetricsRead =
  | { readonly metrics: MetricsSample; readonly metricsError?: undefined }
  | { readonly metrics?: undefined; readonly metricsError: SampleError };

type MetricsRequest = {
  readonly id: string;
  readonly clusterId: string;
  /** Where this member's metrics page may be, best first. The list may change after the member has answered Status. */
  readonly ownUrls: () => readonly string[];
  /** Where a daemon beside this member may be. It is asked when the member's own page cannot be read. */
  readonly daemonUrls: () => readonly string[];
  /** Whether the member answers Status this time. If it does not, a URL that fails may still be the right one. */
  readonly memberAnswers: Promise<boolean>;
  readonly deadlineAt: number;
};

/** Finds and reads the metrics of one member. The URLs are tried in order, and the one that works is remembered. */
export type MetricsSource = { readonly read: (request: MetricsRequest) => Promise<MetricsRead> };

type FailedUrl = { readonly url: string; readonly error: SampleError };

/** When no URL works, all of them are tried again after `pauseMs`. */
export function createMetricsSource(
  scraper: Pick<Scraper, 'scrape'>,
  daemon?: Pick<PeerMetrics, 'read'>,
  pauseMs = 30_000,
): MetricsSource {
  /** The URL that worked last. */
  let current: string | undefined;
  let shape: Shape | undefined;
  let failed: FailedUrl[] = [];
  /** Nothing is tried before this time, after every URL has failed. */
  let pausedUntil = 0;
  let timeouts = 0;
  /** When to try the member's own URLs again, while a daemon is used instead. */
  let retryOwnAt = 0;
  /** When the member stopped answering; undefined while it answers. */
  let silentAt: number | undefined;

  const readUrl = async (url: string, request: MetricsRequest, limitMs: number): Promise<MetricsSample> => {
    if (daemon === undefined || !request.daemonUrls().includes(url)) return scraper.scrape(url, limitMs, shape);
    const { id: memberId, clusterId, memberAnswers } = request;
    const sample = await daemon.read(url, { memberId, clusterId }, limitMs);
    // A sample from before the member fell silent does not show that it runs now.
    if (!(await memberAnswers) && sample.mono <= (silentAt ?? Number.POSITIVE_INFINITY)) {
      throw new EtcdError('other', 'the daemon has not sampled since the member stopped responding');
    }
    return sample;
  };

  const tryUrl = async (url: string, request: MetricsRequest, limitMs: number): Promise<MetricsSample | undefined> => {
    try {
      const sample = await readUrl(url, request, limitMs);
      const owner = serverIdOf(sample.set);
      if (owner !== undefined && owner !== request.id) {
        throw new EtcdError('other', `the page belongs to member ${owner}`, { code: 'other-member' });
      }
      return sample;
    } catch (error) {
      failed.push({ url, error: sampleError(error) });
      return undefined;
    }
  };

  const remember = (url: string, { set, relay }: MetricsSample) => {
    if (relay && current !== url) retryOwnAt = performance.now() + retryOwnMs;
    current = url;
    if (!relay) shape = set.shape;
    failed = [];
    timeouts = 0;
  };

  return {
    read: async (request) => {
      const isUp = request.memberAnswers.then((answers) => {
        if (!answers) silentAt ??= performance.now();
        else if (silentAt !== undefined) {
          // After a restart the member's own page may be readable.
          silentAt = undefined;
          retryOwnAt = 0;
        }
        return answers;
      });
      if (pausedUntil !== 0) {
        if (performance.now() < pausedUntil && (await isUp)) return { metricsError: summary(failed) };
        failed = [];
        pausedUntil = 0;
      }
      const isUntried = (url: string) => failed.every((one) => one.url !== url);
      const daemonUrls = () => request.daemonUrls().filter(isUntried);
      const nextUrl = () => request.ownUrls().find(isUntried) ?? daemonUrls()[0];
      const isDaemon = (url: string) => request.daemonUrls().includes(url);
      if (current !== undefined && isDaemon(current) && performance.now() >= retryOwnAt) current = undefined;
      if (current !== undefined) failed = [];
      if (timeouts < mostTimeouts) failed = failed.filter(({ error }) => error.kind !== 'timeout');
      for (let url = current ?? nextUrl(); url !== undefined; url = nextUrl()) {
        const left = timeLeft(request.deadlineAt);
        // If a new URL times out, half of the time is left to ask the daemon.
        const leavesTime = url !== current && !isDaemon(url) && daemonUrls().length > 0;
        const sample = await tryUrl(url, request, leavesTime ? left / 2 : left);
        if (sample !== undefined) {
          remember(url, sample);
          return { metrics: sample };
        }
        if (!(await isUp)) {
          // The member is down. The URL that worked is tried first when it is back.
          const metricsError = summary(failed);
          failed = [];
          return { metricsError };
        }
        if (failed.at(-1)?.error.kind === 'timeout') {
          // A busy member may be late. Only after several timeouts another URL is used.
          timeouts += 1;
          const [daemonUrl] = leavesTime && hasTime(request.deadlineAt) ? daemonUrls() : [];
          const metrics = daemonUrl && (await tryUrl(daemonUrl, request, timeLeft(request.deadlineAt)));
          if (daemonUrl && metrics) {
            if (timeouts >= mostTimeouts) remember(daemonUrl, metrics);
            return { metrics };
          }
          if (timeouts < mostTimeouts) return { metricsError: summary(failed) };
        }
        current = undefined;
        if (!hasTime(request.deadlineAt)) break;
      }
      if (nextUrl() === undefined) pausedUntil = performance.now() + pauseMs;
      return { metricsError: summary(failed) };
    },
  };
}

/** How long a daemon is used before the member's own URLs are tried again. */
const retryOwnMs = 300_000;
/** After so many timeouts in a row a URL counts as unreachable. */
const mostTimeouts = 3;

/** One error for all URLs that were tried. Its kind is that of the first. */
function summary(failed: readonly FailedUrl[]): SampleError {
  const kind: ErrorKind = failed[0]?.error.kind ?? 'other';
  const tried = failed.map(({ url, error }) => `${url}: ${error.text}`);
  const text = tried.length === 0 ? 'no metrics address is known' : tried.join('; ');
  return { kind, text, attempts: failed.map(({ url, error: { code } }) => ({ url, ...(code && { code }) })) };
}

/**
 * Returns what reads a member that is known only by its metrics page: no endpoint was given, or none answers. `statusError` says why;
 * undefined when there are no endpoints.
 */
export function createMetricsOnly(scraper: Scraper) {
  const sources = new Map<string, MetricsSource>();
  return async (
    { url, id }: ReturnType<GivenMetrics['identified']>[number],
    statusError: SampleError | undefined,
    deadlineAt: number,
  ): Promise<MemberSample> => {
    const source = getOrCreate(sources, id, () => createMetricsSource(scraper));
    const memberAnswers = Promise.resolve(false);
    const request = { id, clusterId: '', ownUrls: () => [url], daemonUrls: () => [], memberAnswers, deadlineAt };
    const read = await source.read(request);
    const learner = read.metrics !== undefined && total(read.metrics.set, 'etcd_server_is_learner') === 1;
    return { id, name: '', endpoint: url, peerUrls: [], clientUrls: [], learner, statusError, ...read };
  };
}
