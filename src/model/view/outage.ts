import { formatDuration } from '../basics/format.ts';
import { timings } from '../basics/timings.ts';
import type { CheckTag } from '../basics/traits.ts';
import { standstillSeconds } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { seesLeader, votersOf } from '../sample/access.ts';
import { alarmsIn, hasAlarm } from '../sample/alarms.ts';

/** Rates and percentiles still contain the failures of an outage for this long. */
const windowSeconds = 60;
/** Requests time out after about this long. */
const minStallSeconds = 5;

type Outage = {
  readonly was: string;
  /** Selects the checks that keep reporting this outage's failures. */
  readonly tags: readonly CheckTag[];
  readonly holds: (moment: Moment, id: string) => boolean;
};

const outages: readonly Outage[] = [
  {
    was: 'there was no leader',
    tags: ['request', 'heartbeat', 'link'],
    holds: ({ sample }, id) => {
      const { healthy, needed } = votersOf(sample);
      return healthy < needed || sample.members.some((member) => member.id === id && seesLeader(member) === false);
    },
  },
  {
    was: 'nothing was committed',
    tags: ['request'],
    holds: (moment) => moment.changes('commitsNothing').at(-1)?.value !== undefined,
  },
  {
    was: 'its replication was stalled',
    tags: ['request'],
    holds: (moment, id) => (standstillSeconds(moment, id) ?? 0) >= minStallSeconds,
  },
  {
    was: 'the database was full',
    tags: ['server-error'],
    holds: ({ sample }) => alarmsIn(sample).some(({ type }) => type === 'NOSPACE'),
  },
  { was: 'an alarm was active', tags: ['server-error'], holds: ({ sample }) => hasAlarm(sample) },
  {
    was: 'it was unreachable',
    tags: ['request'],
    holds: ({ sample }, id) => sample.members.some((member) => member.id === id && member.status === undefined),
  },
];

/** Describes the outage that has ended but is still in the window of a check with these tags. */
export function describeEndedOutage(moment: Moment, checkTags: readonly CheckTag[], id: string): string | undefined {
  for (const { was, tags, holds } of outages) {
    const last = tags.some((tag) => checkTags.includes(tag)) && moment.last((past) => holds(past, id), windowSeconds);
    if (last && last !== moment) return `${was} until ${formatDuration(moment.secondsSince(last))} ago`;
  }
  return undefined;
}

/** Whether the window of a check with these tags contains the election after the planned reboot of a leader. */
export function waitedForElection(moment: Moment, checkTags: readonly CheckTag[]): boolean {
  // The requests are counted with the sample after the election.
  const maxMs = (timings.failoverSeconds + moment.sample.intervalSeconds + windowSeconds) * 1000;
  const steps = checkTags.includes('request') ? moment.changes('nodeSteps').at(-1)?.value : undefined;
  return steps?.some(({ led, downAt = 0 }) => led && Math.abs(moment.at - downAt) <= maxMs) ?? false;
}
