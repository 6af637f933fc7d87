import type { Moment } from '../history/moment.ts';
import { type RateOverTime, rateOverTime, ratesPerSample } from '../history/rate-over-time.ts';
import type { ClusterSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';
import { revisionOf } from '../view/revision.ts';

/** Far more writes, or bytes read, than usual. */
export type Burst = {
  readonly rate: RateOverTime;
  /** How many times the usual rate it is; undefined where that was next to nothing. */
  readonly times: number | undefined;
  /** Wall ms of the last sample before it, and of the last one that brought so much. */
  readonly since: number;
  readonly lastAt: number;
};

/** A burst is this many times the usual rate, and at least `least` per second. */
const burstFactor = 5;
const kinds = { writes: { counter: revisionOf, least: 20 }, reads: { counter: sentBytes, least: 2 ** 20 } } as const;
/** What comes after a longer pause is another burst. */
const longestPauseSeconds = 7;

/** The burst that goes on at a moment, if any. */
export function burstOf(moment: Moment, what: keyof typeof kinds): Burst | undefined {
  const { counter, least } = kinds[what];
  const rate = rateOverTime(moment, counter);
  const isMore = (one: number) => one >= least && one >= burstFactor * (rate?.usual ?? 0);
  if (rate === undefined || !isMore(rate.now)) return undefined;
  const rateAt = ratesPerSample(moment, counter);
  const bringsMore = (then: Moment) => isMore(rateAt(then) ?? 0);
  const last = moment.last(bringsMore, rate.blockSeconds) ?? moment;
  let first = last;
  for (let then: Moment | undefined = last; then; then = then.before?.last(bringsMore, longestPauseSeconds))
    first = then;
  return {
    rate,
    times: rate.usual >= least / 100 ? Math.round(rate.now / rate.usual) : undefined,
    since: (first.before ?? first).at,
    lastAt: last.at,
  };
}

/** Bytes that all members have sent to clients; undefined when one member does not report it. */
function sentBytes({ members }: ClusterSample): number | undefined {
  let sum = 0;
  for (const { metrics } of members) {
    const sent = metrics && total(metrics.set, 'etcd_network_client_grpc_sent_bytes_total');
    if (sent === undefined) return undefined;
    sum += sent;
  }
  return members.length === 0 ? undefined : sum;
}
