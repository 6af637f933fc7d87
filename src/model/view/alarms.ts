import { plural } from '../basics/format.ts';
import { labelById } from '../sample/access.ts';
import { alarmName, alarmsIn, alarmsInText, type KnownAlarm, noMember } from '../sample/alarms.ts';
import { labelAmong } from '../sample/labels.ts';
import type { ClusterSample } from '../sample/sample.ts';
import { compareVersions } from '../sample/versions.ts';
import { compareNames } from './member-order.ts';
import type { Alarm, ClusterView, MemberView } from './view.ts';

/** An entry of Status.errors for people: "alarm NOSPACE of cp-2" instead of a decimal member id, which is shown nowhere else. */
export function alarmWords(error: string, members: readonly { readonly id: string; readonly label: string }[]): string {
  const alarms = alarmsInText(error);
  if (alarms.length === 0) return error.trim();
  const nameOf = (id: string) => (id === noMember ? '' : labelById(members, id));
  return alarms.map((alarm) => alarmText({ ...alarm, memberName: nameOf(alarm.memberId) })).join(', ');
}

/** "alarm NOSPACE of cp-2", or "alarm CORRUPT" where it has no member. */
export const alarmText = (alarm: Omit<Alarm, 'memberId'>): string =>
  `alarm ${alarmName(alarm)}${alarm.memberName === '' ? '' : ` of ${alarm.memberName}`}`;

/** "alarm 3 is on, which is not known here". */
export const unknownAlarmText = (alarm: Omit<Alarm, 'memberId'>): string =>
  `${alarmText(alarm)} is active and unknown to etcdoc`;

/** "the alarm NOSPACE", "the alarms CORRUPT and NOSPACE". */
export const alarmsNamed = (types: readonly KnownAlarm[]): string =>
  `the ${plural(types, 'alarm')} ${types.join(' and ')}`;

export const isOn = ({ alarms }: Pick<ClusterView, 'alarms'>, wanted: KnownAlarm): boolean =>
  alarms.some(({ type }) => type === wanted);

/**
 * Whether a member goes on refusing writes for one alarm when the other one has ended. Before 3.6 it takes them until its next start, and refuses
 * them from then on, while the others go on: then their data differs.
 */
export const keepsAlarmsApart = ({ version }: MemberView): boolean =>
  version !== undefined && compareVersions(version, '3.6.0') >= 0;

/** What follows `etcdoc` to end the alarm CORRUPT of this cluster. */
export const disarmCorruptWords = (view: Pick<ClusterView, 'alarms' | 'members'>): string =>
  isOn(view, 'NOSPACE') && !view.members.every(keepsAlarmsApart) ? 'disarm corrupt nospace' : 'disarm corrupt';

/** All but NOSPACE, CORRUPT first. */
export const otherAlarms = ({ alarms }: { readonly alarms: readonly Alarm[] }): readonly Alarm[] =>
  alarms.filter(({ type }) => type !== 'NOSPACE').toSorted((a, b) => compareNames(a.type, b.type));

/** The alarms in force, by member name; those of removed members too, and those that have no member. */
export const alarmsOf = (sample: ClusterSample): Alarm[] =>
  alarmsIn(sample)
    .map((alarm) => {
      const { memberId } = alarm;
      const member = sample.members.find(({ id }) => id === memberId) ?? { id: memberId, name: '' };
      return { ...alarm, memberName: memberId === noMember ? '' : labelAmong(sample.members, member) };
    })
    .sort((a, b) => compareNames(a.memberName, b.memberName));
