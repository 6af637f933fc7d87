import { EtcdError } from '../../etcd/transport/etcd-error.ts';
import type { FetchedPage, HttpPageReader } from '../../etcd/transport/page-reader.ts';
import type { HostSample } from '../../model/sample/host-sample.ts';
import type { PageShape } from '../../model/sample/metric-set.ts';
import type { MetricsSample } from '../../model/sample/sample.ts';
import { formatDuration } from '../../util/format.ts';
import type { MemberPageContent } from './member-page.ts';

/** Reads a member's metrics from the daemon on its host, as a fallback for the member's own page. */
export type PeerMetrics = {
  /** Returns the daemon's newest sample in local time, cached until the next is due. Rejects with an EtcdError. */
  readonly read: (url: string, ids: MemberIds, deadlineMs: number) => Promise<MetricsSample>;
  /** Returns the host metrics that came with a sample from `read`. */
  readonly getHost: (sample: MetricsSample) => HostSample | undefined;
};

type MemberIds = { readonly memberId: string; readonly clusterId: string };

/** Times are ms on the local monotonic clock, unless noted otherwise. */
type LastResponse = {
  readonly url: string;
  readonly instance: string;
  /** Local clock minus the daemon's clock. The smallest difference seen includes the least network delay. */
  readonly offset: number;
  readonly receivedAt: number;
  /** The time of the newest sample, on the daemon's clock. */
  readonly newestAt: number;
  /** The sample that `read` returned last. */
  readonly returned: MetricsSample;
  /** A newer sample from the same response, for the next `read`. */
  readonly next: MetricsSample | undefined;
  /** When the daemon should have a newer sample. */
  readonly dueAt: number;
};

export function createPeerMetrics(pages: HttpPageReader): PeerMetrics {
  let last: LastResponse | undefined;
  let shape: PageShape | undefined;
  let clocks = { wall: Date.now(), mono: performance.now() };
  const hosts = new WeakMap<MetricsSample, HostSample>();

  const fetchSample = async (url: string, { memberId, clusterId }: MemberIds, deadlineMs: number) => {
    const { host } = new URL(url);
    const page = await pages.read(new URL(url), deadlineMs).catch(addTokenHint);
    // Loaded lazily, because the validator is large and most runs query no daemon.
    const { readMemberPage } = await import('./member-page.ts');
    const content = readMemberPage(page.body.toString(), {
      memberId,
      clusterId,
      host,
      shape,
      isVerified: isVerified(url),
    });
    const { newest, before } = extractSamples(content, host);
    const previous = last?.url === url && last.instance === content.instance ? last : undefined;
    const offset = estimateOffset(content, page, previous);
    const times = { offset, receivedAt: page.mono, dueAt: computeDueTime(newest, offset, page.mono) };
    if (previous?.newestAt === newest.metrics.mono) {
      last = { ...previous, ...times };
      return previous.returned;
    }
    const convert = (remote: DaemonSample): MetricsSample => {
      const sample = toLocalTime(remote, url, offset, page);
      if (remote.host !== undefined) hosts.set(sample, { ...remote.host, from: url });
      return sample;
    };
    const second = convert(newest);
    shape = second.set.shape;
    // A new reader gets both samples in turn, so that its second poll already has rates.
    const first = previous === undefined && before !== undefined ? convert(before) : undefined;
    const returned = first ?? second;
    const next = first && second;
    last = { url, instance: content.instance, ...times, newestAt: newest.metrics.mono, returned, next };
    return returned;
  };

  return {
    read: async (url: string, ids: MemberIds, deadlineMs: number) => {
      const now = { wall: Date.now(), mono: performance.now() };
      // Only the wall clock advances during a suspend, which invalidates the offset.
      if (Math.abs(now.wall - clocks.wall - (now.mono - clocks.mono)) > 2_000) last = undefined;
      clocks = now;
      if (last?.url !== url) return fetchSample(url, ids, deadlineMs);
      if (last.next !== undefined) {
        last = { ...last, returned: last.next, next: undefined };
        return last.returned;
      }
      return now.mono < last.dueAt ? last.returned : fetchSample(url, ids, deadlineMs);
    },
    getHost: (sample: MetricsSample): HostSample | undefined => hosts.get(sample),
  };
}

function addTokenHint(error: unknown): never {
  if (!(error instanceof EtcdError && error.kind === 'auth')) throw error;
  const text = `${error.message} (pass --daemon-token-file and --daemon-cacert: a token is sent only with TLS)`;
  throw new EtcdError('auth', text, { code: 'token-required', cause: error });
}

/** A daemon is read over TLS only with `--daemon-cacert`. */
const isVerified = (url: string): boolean => url.startsWith('https:');

/** A daemon has stopped sampling if it misses this many intervals, each capped at `maxIntervalSeconds`. */
const maxMissedIntervals = 3;
const maxIntervalSeconds = 300;
/** A daemon with a long interval is still queried this often, to check that it is running. */
const maxCacheMs = 15_000;
/** Maximum relative drift between two clocks. */
const maxDrift = 500e-6;

type DaemonSample = {
  readonly metrics: MetricsSample;
  readonly everySeconds: number;
  readonly host: HostSample | undefined;
};

function extractSamples({ mono, samples }: MemberPageContent, host: string) {
  const last = samples.at(-1);
  const { metrics, metricsError } = last?.member ?? {};
  const ageSeconds = (mono - Math.min(last?.mono ?? mono, metrics?.mono ?? mono)) / 1000;
  if (last === undefined || ageSeconds > maxMissedIntervals * Math.min(last.everySeconds, maxIntervalSeconds)) {
    throw new EtcdError('other', `the etcdoc daemon at ${host} last sampled ${formatDuration(ageSeconds)} ago`);
  }
  if (metrics === undefined) {
    const { kind = 'other', text = 'no reason given' } = metricsError ?? {};
    throw new EtcdError(kind, `the etcdoc daemon at ${host} cannot read them either: ${text}`);
  }
  const { everySeconds } = last;
  const [first] = samples;
  const before = first !== last && first?.member.metrics;
  return {
    newest: { metrics, everySeconds, host: last.member.host },
    before:
      before && before.mono < metrics.mono ? { metrics: before, everySeconds, host: first?.member.host } : undefined,
  };
}

function estimateOffset(content: MemberPageContent, page: FetchedPage, last: LastResponse | undefined): number {
  const offset = page.mono - content.mono;
  return last === undefined ? offset : Math.min(offset, last.offset + (page.mono - last.receivedAt) * maxDrift);
}

function computeDueTime({ metrics, everySeconds }: DaemonSample, offset: number, now: number): number {
  return Math.min(now + maxCacheMs, metrics.mono + offset + everySeconds * 1000);
}

/** Converts a sample as if it had been scraped at `url`. The daemon shares the member's host, and so its clock. */
function toLocalTime(remote: DaemonSample, url: string, offset: number, { clock }: FetchedPage): MetricsSample {
  const { metrics, everySeconds } = remote;
  const relay = { from: metrics.from, everySeconds, ...(!isVerified(url) && { isUnverified: true }) };
  return { ...metrics, from: url, mono: metrics.mono + offset, relay, clock };
}
