import { formatDuration } from '../../model/basics/format.ts';
import type { HostSample } from '../../model/sample/host-sample.ts';
import type { Shape } from '../../model/sample/metric-set.ts';
import type { MetricsSample } from '../../model/sample/sample.ts';
import { EtcdError } from '../wire/etcd-error.ts';
import type { FetchedPage, PageReader } from '../wire/page-reader.ts';
import type { MemberPageContent } from './member-page.ts';

/** The metrics of one member from the daemon beside it, for when the member's own page cannot be read. */
export type PeerMetrics = ReturnType<typeof createPeerMetrics>;

type MemberIds = { readonly memberId: string; readonly clusterId: string };

/** What the last answer of the daemon said. Times are ms of our monotonic clock, unless said otherwise. */
type LastAnswer = {
  readonly url: string;
  readonly instance: string;
  /** Our clock minus the daemon's clock: the smallest difference seen, because every answer needs time to arrive. */
  readonly offset: number;
  readonly receivedAt: number;
  /** The time of the newest sample, on the daemon's clock. */
  readonly newestAt: number;
  /** The sample that `read` returned last. */
  readonly returned: MetricsSample;
  /** A newer sample of the same answer, for the next `read`. */
  readonly next: MetricsSample | undefined;
  /** When the daemon should have a newer sample. */
  readonly dueAt: number;
};

export function createPeerMetrics(pages: PageReader) {
  let last: LastAnswer | undefined;
  let shape: Shape | undefined;
  let clocks = { wall: Date.now(), mono: performance.now() };
  const hosts = new WeakMap<MetricsSample, HostSample>();

  const ask = async (url: string, { memberId, clusterId }: MemberIds, deadlineMs: number): Promise<MetricsSample> => {
    const { host } = new URL(url);
    const page = await pages.read(new URL(url), deadlineMs);
    // What checks the page is large, and most runs ask no daemon.
    const { readMemberPage } = await import('./member-page.ts');
    const content = readMemberPage(page.body.toString(), { memberId, clusterId, host, shape });
    const { newest, before } = samplesOf(content, host);
    const same = last?.url === url && last.instance === content.instance ? last : undefined;
    const offset = offsetOf(content, page, same);
    const times = { offset, receivedAt: page.mono, dueAt: dueAt(newest, offset, page.mono) };
    if (same?.newestAt === newest.metrics.mono) {
      last = { ...same, ...times };
      return same.returned;
    }
    const take = (one: DaemonSample): MetricsSample => {
      const sample = onOurClock(one, url, offset, page);
      if (one.host !== undefined) hosts.set(sample, { ...one.host, from: url });
      return sample;
    };
    const second = take(newest);
    shape = second.set.shape;
    // A new reader gets both samples, one after the other, so that its second one already gives rates.
    const first = same === undefined && before !== undefined ? take(before) : undefined;
    const returned = first ?? second;
    const next = first && second;
    last = { url, instance: content.instance, ...times, newestAt: newest.metrics.mono, returned, next };
    return returned;
  };

  return {
    /** The newest sample of the daemon, with times of our clock. Until the next one is due, it returns the same again. Rejects with an EtcdError. */
    read: async (url: string, ids: MemberIds, deadlineMs: number) => {
      const now = { wall: Date.now(), mono: performance.now() };
      // While this machine is suspended only the wall clock goes on. The offset is then wrong.
      if (Math.abs(now.wall - clocks.wall - (now.mono - clocks.mono)) > 2_000) last = undefined;
      clocks = now;
      if (last?.url !== url) return ask(url, ids, deadlineMs);
      if (last.next !== undefined) {
        last = { ...last, returned: last.next, next: undefined };
        return last.returned;
      }
      return now.mono < last.dueAt ? last.returned : ask(url, ids, deadlineMs);
    },
    /** The host of the member, as the daemon saw it with a sample that `read` has returned. */
    hostWith: (sample: MetricsSample): HostSample | undefined => hosts.get(sample),
  };
}

/** After so many intervals without a new sample the daemon has stopped sampling. */
const mostIntervals = 3;
/** For that a longer interval counts as this one. */
const longestIntervalSeconds = 300;
/** A daemon with a long interval is asked at least this often, to see whether it still runs. */
const longestWaitMs = 15_000;
/** How much faster one clock may run than another. */
const drift = 500e-6;

type DaemonSample = {
  readonly metrics: MetricsSample;
  readonly everySeconds: number;
  readonly host: HostSample | undefined;
};

function samplesOf(
  { mono, samples }: MemberPageContent,
  host: string,
): { newest: DaemonSample; before: DaemonSample | undefined } {
  const last = samples.at(-1);
  const { metrics, metricsError } = last?.member ?? {};
  const ageSeconds = (mono - Math.min(last?.mono ?? mono, metrics?.mono ?? mono)) / 1000;
  if (last === undefined || ageSeconds > mostIntervals * Math.min(last.everySeconds, longestIntervalSeconds)) {
    throw new EtcdError('other', `the etcdoc daemon at ${host} last sampled ${formatDuration(ageSeconds)} ago`);
  }
  if (metrics === undefined) {
    const why = metricsError?.text ?? 'no reason given';
    throw new EtcdError(metricsError?.kind ?? 'other', `the etcdoc daemon at ${host} cannot read them either: ${why}`);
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

function offsetOf(content: MemberPageContent, page: FetchedPage, last: LastAnswer | undefined): number {
  const offset = page.mono - content.mono;
  return last === undefined ? offset : Math.min(offset, last.offset + (page.mono - last.receivedAt) * drift);
}

function dueAt({ metrics, everySeconds }: DaemonSample, offset: number, now: number): number {
  return Math.min(now + longestWaitMs, metrics.mono + offset + everySeconds * 1000);
}

/** The daemon's sample as if it was read at `url`. Member and daemon are on one host, so the clock of the page is that of the member. */
function onOurClock(
  { metrics, everySeconds }: DaemonSample,
  url: string,
  offset: number,
  { clock }: FetchedPage,
): MetricsSample {
  const relay = { from: metrics.from, everySeconds };
  return { ...metrics, from: url, mono: metrics.mono + offset, relay, clock };
}
