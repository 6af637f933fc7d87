import { formatCount, joinNames, namesOf } from '../basics/format.ts';
import { type ClientErrorId, clientErrors } from '../sample/client-errors.ts';
import { type Check, noMetrics, unmeasuredMembers } from './check.ts';
import { leastWatchedSeconds, type Refused, refusedNow } from './refusals.ts';

/** Requests that etcd refuses again and again for a fault of the client. */
export const requestsRefusedCheck: Check = {
  id: 'requests-refused',
  title: 'requests rejected',
  diagnostic: 'clients',
  reads:
    'grpc_server_handled_total by method and code; keepalives that renewed no lease; watches that ended without an event',
  quiet: true,
  evaluate: (facts, { moment }) => {
    const refused = refusedNow(facts, moment);
    if (refused.length === 0) return [];
    return {
      severity: 'info',
      value: refused.reduce((sum, { count, seconds }) => sum + count / seconds, 0),
      unit: 'perSecond',
      text: refused.map((one) => refusedText(one)).join('; '),
      remedy: 'Find the client (etcdoc diagnose clients). Its log shows the error and the request.',
      source: 'response codes counted by the members',
    };
  },
  unmeasured: (facts, { moment }) => {
    const secondsLeft = leastWatchedSeconds - moment.historySeconds(2 * leastWatchedSeconds + facts.intervalSeconds);
    return unmeasuredMembers(facts, ({ sample }) => {
      if (!sample.metrics) return noMetrics;
      return secondsLeft > 0 ? secondsLeft : undefined;
    });
  },
  cleared: () => 'requests are no longer rejected',
};

/** "cp-1 refuses 7 writes/s: too large or too many operations" */
export function refusedText(
  { calls, isUnsure, count, seconds, members, errors }: Refused,
  wordsOf: (error: ClientErrorId) => string = (error) => clientErrors[error].short,
): string {
  const rate = count / seconds;
  const [many, time] = rate < 0.75 ? [60 * rate, 'min'] : [rate, 's'];
  const howMany = `${formatCount(Math.round(many))} ${calls}/${time}`;
  const why = joinNames(errors.map(wordsOf), 'or');
  if (isUnsure) return `${howMany} end without an event, possibly due to: ${why}`;
  return `${members.length === 1 ? namesOf(members) : 'etcd'} rejects ${howMany}: ${why}`;
}
