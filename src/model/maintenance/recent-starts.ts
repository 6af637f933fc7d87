import { formatDuration, joinNames, plural } from '../basics/format.ts';
import { timings } from '../basics/timings.ts';
import type { MemberView } from '../view/view.ts';

/** For how long it has run at least: its uptime, or how long we have seen it answer. */
const ranSeconds = ({ readings, seenSeconds = 0 }: MemberView): number => readings.uptimeSeconds.value ?? seenSeconds;
export const isRecentlyStarted = (member: MemberView): boolean => ranSeconds(member) < timings.minVoterUptimeSeconds;
export const tellsUptime = ({ readings }: MemberView): boolean => readings.uptimeSeconds.value !== undefined;

export const waitForUptime = `wait until every other voter has been up for ${formatDuration(timings.minVoterUptimeSeconds)}`;

/** "m2, m3 started 20s to 31s ago (sound after 1m00s)". For members without an uptime it says how long they were seen running. */
export function recentStartsText(recent: readonly MemberView[]): string {
  const [withUptime, withoutUptime] = [recent.filter(tellsUptime), recent.filter((member) => !tellsUptime(member))];
  return [
    ...(withUptime.length === 0 ? [] : [`${namesOf(withUptime)} started ${agesText(withUptime)} ago`]),
    ...(withoutUptime.length === 0
      ? []
      : [
          `${namesOf(withoutUptime)} ${plural(withoutUptime, 'reports no uptime and was', 'report no uptime and were')} seen running for ${agesText(withoutUptime)}`,
        ]),
  ]
    .join(', ')
    .concat(` (needs ${formatDuration(timings.minVoterUptimeSeconds)} uptime)`);
}

const namesOf = (members: readonly MemberView[]): string => members.map(({ label }) => label).join(', ');

function agesText(members: readonly MemberView[]): string {
  const seconds = members.map(ranSeconds);
  const [least, most] = [formatDuration(Math.min(...seconds)), formatDuration(Math.max(...seconds))];
  return least === most ? least : `${least} to ${most}`;
}

/** In how many seconds `needed` of these voters will have run for long enough; undefined when they have. */
export function secondsUntilSound(running: readonly MemberView[], needed: number): number | undefined {
  const ran = running.map(ranSeconds).toSorted((a, b) => b - a)[needed - 1] ?? 0;
  return ran < timings.minVoterUptimeSeconds ? Math.ceil(timings.minVoterUptimeSeconds - ran) : undefined;
}

/** `recentStartsText` in a few words. */
export function recentStartsBrief(recent: readonly MemberView[]): string {
  const names = recent.length > 2 ? `${recent.length} voters` : joinNames(recent.map(({ label }) => label));
  if (!recent.every(tellsUptime)) return `the uptime of ${names} is unknown`;
  return `${names} ${plural(recent, 'just restarted', 'just started')}`;
}
