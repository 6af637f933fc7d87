import { plural } from '../../util/format.ts';
import { findLabelById, getUniqueLabel } from '../sample/access.ts';
import { getAlarmName, type KnownAlarm, listActiveAlarms, noMemberId, parseAlarms } from '../sample/alarms.ts';
import type { ClusterSample } from '../sample/sample.ts';
import { compareVersions } from '../sample/versions.ts';
import { compareNames } from './members/members.ts';
import type { Alarm, ClusterView, MemberView } from './view.ts';

/** Rewrites an entry of Status.errors as "alarm NOSPACE of cp-2". etcd's decimal member id is shown nowhere else. */
export function formatStatusError(
  error: string,
  members: readonly { readonly id: string; readonly label: string }[],
): string {
  const alarms = parseAlarms(error);
  if (alarms.length === 0) return error.trim();
  const getName = (id: string) => (id === noMemberId ? '' : findLabelById(members, id));
  return alarms.map((alarm) => formatAlarm({ ...alarm, memberName: getName(alarm.memberId) })).join(', ');
}

/** "alarm NOSPACE of cp-2", or "alarm CORRUPT" if the alarm has no member. */
export const formatAlarm = (alarm: Omit<Alarm, 'memberId'>): string =>
  `alarm ${getAlarmName(alarm)}${alarm.memberName === '' ? '' : ` of ${alarm.memberName}`}`;

export const describeUnknownAlarm = (alarm: Omit<Alarm, 'memberId'>): string =>
  `${formatAlarm(alarm)} is active and unknown to etcdoc`;

/** "the alarm NOSPACE", "the alarms CORRUPT and NOSPACE". */
export const formatAlarmTypes = (types: readonly KnownAlarm[]): string =>
  `the ${plural(types, 'alarm')} ${types.join(' and ')}`;

export const isAlarmActive = ({ alarms }: Pick<ClusterView, 'alarms'>, alarmType: KnownAlarm): boolean =>
  alarms.some(({ type }) => type === alarmType);

/**
 * Whether a member keeps enforcing one alarm after the other is disarmed. Before 3.6, it accepts writes until its next
 * restart and then rejects them while its peers continue, so their data diverges.
 */
export const canDisarmSeparately = ({ version }: MemberView): boolean =>
  version !== undefined && compareVersions(version, '3.6.0') >= 0;

/** The etcdoc arguments that safely disarm CORRUPT on this cluster. */
export const getDisarmCorruptArgs = (view: Pick<ClusterView, 'alarms' | 'members'>): string =>
  isAlarmActive(view, 'NOSPACE') && !view.members.every(canDisarmSeparately)
    ? 'disarm corrupt nospace'
    : 'disarm corrupt';

/** CORRUPT sorts first. */
export const listAlarmsExceptNospace = ({ alarms }: { readonly alarms: readonly Alarm[] }): readonly Alarm[] =>
  alarms.filter(({ type }) => type !== 'NOSPACE').toSorted((a, b) => compareNames(a.type, b.type));

/** The active alarms, sorted by member name. Includes alarms of removed members and alarms without a member. */
export const deriveAlarms = (sample: ClusterSample, raised = listActiveAlarms(sample)): Alarm[] =>
  raised
    .map((alarm) => {
      const { memberId } = alarm;
      const member = sample.members.find(({ id }) => id === memberId) ?? { id: memberId, name: '' };
      return { ...alarm, memberName: memberId === noMemberId ? '' : getUniqueLabel(sample.members, member) };
    })
    .sort((a, b) => compareNames(a.memberName, b.memberName));
