import type { CheckId } from '../basics/check-id.ts';
import { standstillSeconds } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { seesLeader, votersOf } from '../sample/access.ts';
import { alarmsIn, hasAlarm } from '../sample/alarms.ts';

/** The windows of these checks: for so long they still contain what failed during an outage. */
const windowSeconds = 60;

/** Requests give up after about so long. */
const longStandstillSeconds = 5;

/** An outage that has ended: what it was, in words, and how long ago it ended. */
type EndedOutage = { readonly was: string; readonly seconds: number };

/** ★ Kinds of outages, and the checks that still report their failures for a while afterwards. */
const outages: readonly {
  readonly was: string;
  readonly checks: ReadonlySet<CheckId>;
  readonly holds: (then: Moment, id: string) => boolean;
}[] = [
  {
    was: 'there was no leader',
    checks: new Set([
      ...(['grpc-failed', 'grpc-slow', 'slow-apply', 'slow-read-index', 'linearizable-read'] as const),
      ...(['proposals-failed', 'proposals-pending', 'heartbeat-failures', 'peer-disconnected'] as const),
    ]),
    holds: ({ sample }, id) => {
      const { healthy, needed } = votersOf(sample);
      return healthy < needed || sample.members.some((member) => member.id === id && seesLeader(member) === false);
    },
  },
  {
    was: 'nothing was committed',
    checks: new Set(['grpc-failed', 'grpc-slow', 'proposals-failed'] as const),
    holds: (then) => then.changes('commitsNothing').at(-1)?.value !== undefined,
  },
  {
    was: 'its replication was stalled',
    checks: new Set(['grpc-failed', 'grpc-slow', 'proposals-failed', 'slow-apply', 'slow-read-index'] as const),
    holds: (then, id) => (standstillSeconds(then, id) ?? 0) >= longStandstillSeconds,
  },
  {
    was: 'the database was full',
    checks: new Set(['grpc-failed'] as const),
    holds: ({ sample }) => alarmsIn(sample).some(({ type }) => type === 'NOSPACE'),
  },
  {
    was: 'an alarm was active',
    checks: new Set(['grpc-failed'] as const),
    holds: ({ sample }) => hasAlarm(sample),
  },
  {
    was: 'it was unreachable',
    checks: new Set([
      ...(['grpc-failed', 'grpc-slow', 'slow-apply', 'slow-read-index'] as const),
      ...(['proposals-failed', 'proposals-pending'] as const),
    ]),
    holds: ({ sample }, id) => sample.members.some((member) => member.id === id && member.status === undefined),
  },
];

/** The last outage from which a finding of this check may still come; undefined while the outage lasts. */
export function endedOutage(moment: Moment, check: CheckId, id: string): EndedOutage | undefined {
  for (const { was, checks, holds } of outages) {
    const last = checks.has(check) ? moment.last((then) => holds(then, id), windowSeconds) : undefined;
    if (last && last !== moment) return { was, seconds: moment.secondsSince(last) };
  }
  return undefined;
}
