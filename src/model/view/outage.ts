import { formatDuration } from '../../util/format.ts';
import { timings } from '../core/timings.ts';
import type { CheckTag } from '../core/traits.ts';
import { measureStall } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { countVoters, isLearner, seesLeader } from '../sample/access.ts';
import { hasAlarm, listActiveAlarms } from '../sample/alarms.ts';
import type { MemberSample } from '../sample/sample.ts';

/** Rates and percentiles still contain the failures of an outage for this long. */
const windowSeconds = 60;
/** Requests time out after about this long. */
const minStallSeconds = 5;

type Outage = {
  readonly description: string;
  /** Selects the checks that keep reporting this outage's failures. */
  readonly tags: readonly CheckTag[];
  readonly isActive: (moment: Moment, id: string) => boolean;
};

const outages: readonly Outage[] = [
  {
    description: 'there was no leader',
    tags: ['request', 'heartbeat', 'link'],
    isActive: ({ sample }, id) => {
      const { healthy, needed } = countVoters(sample);
      return healthy < needed || sample.members.some((member) => member.id === id && seesLeader(member) === false);
    },
  },
  {
    description: 'nothing was committed',
    tags: ['request'],
    isActive: (moment) => moment.changes('commitStall').at(-1)?.value !== undefined,
  },
  {
    description: 'its replication was stalled',
    tags: ['request'],
    isActive: (moment, id) => (measureStall(moment, id) ?? 0) >= minStallSeconds,
  },
  {
    description: 'the database was full',
    tags: ['server-error'],
    isActive: ({ sample }) => listActiveAlarms(sample).some(({ type }) => type === 'NOSPACE'),
  },
  { description: 'an alarm was active', tags: ['server-error'], isActive: ({ sample }) => hasAlarm(sample) },
  {
    description: 'it was a learner',
    tags: ['server-error'],
    isActive: ({ sample }, id) => sample.members.some((member) => member.id === id && isLearner(member)),
  },
  {
    description: 'it was unreachable',
    tags: ['request'],
    isActive: ({ sample }, id) => sample.members.some((member) => member.id === id && member.status === undefined),
  },
];

/** Describes the outage that has ended but is still in the window of a check with these tags. */
export function describeEndedOutage(moment: Moment, checkTags: readonly CheckTag[], id: string): string | undefined {
  for (const { description, tags, isActive } of outages) {
    const last =
      tags.some((tag) => checkTags.includes(tag)) && moment.findLast((past) => isActive(past, id), windowSeconds);
    if (last && last !== moment) return `${description} until ${formatDuration(moment.secondsSince(last))} ago`;
  }
  return undefined;
}

/** A learner rejects almost every request by design, such as those of the API server on its node. */
export const isRejectingAsLearner = (member: MemberSample | undefined, checkTags: readonly CheckTag[]): boolean =>
  member !== undefined && isLearner(member) && checkTags.includes('server-error');

/** Whether the window of a check with these tags contains the election after the planned reboot of a leader. */
export function hasRecentPlannedElection(moment: Moment, checkTags: readonly CheckTag[]): boolean {
  // The requests are counted with the sample after the election.
  const maxMs = (timings.failoverSeconds + moment.sample.intervalSeconds + windowSeconds) * 1000;
  const steps = checkTags.includes('request') ? moment.changes('maintenances').at(-1)?.value : undefined;
  return steps?.some(({ wasLeader, downAt = 0 }) => wasLeader && Math.abs(moment.at - downAt) <= maxMs) ?? false;
}
