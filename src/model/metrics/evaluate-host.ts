import { getOrCreate } from '../basics/get-or-create.ts';
import type { Moment } from '../history/moment.ts';
import type { HostCounter, HostGauge, HostSample } from '../sample/host-sample.ts';
import { collecting, type Evaluation, known, type MetricContext, unknown } from './evaluation.ts';

/** Most hosts cannot be read, and that is no fault. */
const withoutHost = unknown('no-host');

/** A number of the host of a member, as it is now. */
export function evaluateHostGauge(field: HostGauge, { member }: MetricContext): Evaluation {
  const value = member.host?.[field];
  return value === undefined ? withoutHost : known(value);
}

/** By how much a counter of the host grew per second over the window. */
export function evaluateHostRate(field: HostCounter, context: MetricContext): Evaluation {
  const now = context.member.host;
  const to = now?.[field];
  if (now === undefined || to === undefined) return withoutHost;
  const first = getOrCreate(firsts, context, () => firstInWindow(now, context));
  const from = first?.[field];
  if (first === undefined || from === undefined) return collecting(context.moment.sample.intervalSeconds);
  const windowSeconds = now.upSeconds - first.upSeconds;
  // A sum falls when a thread ends or an interface goes away.
  return { ...known(Math.max(0, to - from) / windowSeconds), windowSeconds };
}

const firsts = new WeakMap<MetricContext, HostSample | undefined>();

/** A daemon with a long interval may have only one look in the window: so far back the one before it is looked for. */
const longestSeconds = 300;

/** The earliest look in the window that can be compared with the present one: the host and the process have not restarted since. */
function firstInWindow(now: HostSample, { moment, member, windowSeconds = 0 }: MetricContext): HostSample | undefined {
  const isEarlier = (then: Moment): boolean => {
    const host = then.member(member.id)?.host;
    return host !== undefined && host.upSeconds < now.upSeconds && host.etcdStartSeconds === now.etcdStartSeconds;
  };
  const inWindow = moment.first(isEarlier, windowSeconds + moment.sample.intervalSeconds / 2);
  return (inWindow ?? moment.last(isEarlier, longestSeconds))?.member(member.id)?.host;
}
