import type { knownAlarms } from './field-values.ts';
import { listSeries } from './metric-set.ts';
import type { AlarmType, ClusterSample, MemberSample } from './sample.ts';

export type KnownAlarm = (typeof knownAlarms)[number];

export type RaisedAlarm = {
  /** `0` if the alarm has no member, which is how etcd raises CORRUPT since 3.4.23 and 3.5.7. */
  readonly memberId: string;
  readonly type: AlarmType;
  /** etcd's name for a type that is UNKNOWN here. */
  readonly rawType?: string | undefined;
};

export const noMemberId = '0';

type WithMembers = Pick<ClusterSample, 'members'>;

/** Any Status lists all alarms. */
export const listActiveAlarms = ({ members }: WithMembers): readonly RaisedAlarm[] =>
  cache.getOrInsertComputed(members, () => {
    const hasStatus = members.some(({ status }) => status !== undefined);
    const alarms = members.flatMap((member) => (hasStatus ? readStatusAlarms(member) : readPageAlarms(member)));
    return [...new Map(alarms.map((alarm) => [`${alarm.memberId} ${getAlarmName(alarm)}`, alarm])).values()];
  });

/** Each refresh reads the alarms of many past samples. */
const cache = new WeakMap<WithMembers['members'], readonly RaisedAlarm[]>();

export const getAlarmName = ({ type, rawType }: Pick<RaisedAlarm, 'type' | 'rawType'>): string => rawType ?? type;

/** Every known alarm makes etcd reject writes, and an unknown one might. */
export const hasAlarm = (sample: WithMembers): boolean => listActiveAlarms(sample).length > 0;

const readStatusAlarms = ({ status }: MemberSample): readonly RaisedAlarm[] =>
  status?.errors.flatMap(parseAlarms) ?? [];

/** Only the metrics name the member that raised an alarm, but they lack alarms from before the last start. */
function readPageAlarms(member: MemberSample): readonly RaisedAlarm[] {
  const exposed = readMetricAlarms(member);
  if (member.healthAlarms === undefined) return exposed;
  return member.healthAlarms.flatMap((type) => {
    const named = exposed.filter((alarm) => alarm.type === type);
    return named.length > 0 ? named : { memberId: noMemberId, type };
  });
}

/** Parses "memberID:<decimal> alarm:NOSPACE " in Status.errors. The member is optional; spacing varies by release. */
export function parseAlarms(text: string): readonly RaisedAlarm[] {
  const matches = [...text.matchAll(/(?:\bmemberID:\s*(\d{1,20})\s+)?\balarm:\s*(\w{1,40})/g)];
  if (matches.length === 0) return /\balarm/i.test(text) ? [{ memberId: noMemberId, type: 'UNKNOWN' }] : [];
  return matches.flatMap(([, decimal = '0', name = '']) => toAlarm(BigInt(decimal).toString(16), name) ?? []);
}

export function readMetricAlarms({ metrics }: Pick<MemberSample, 'metrics'>): readonly RaisedAlarm[] {
  if (metrics === undefined) return [];
  return listSeries(metrics.set, 'etcd_debugging_server_alarms').flatMap(({ labels, value }) => {
    const { server_id: id = '', alarm_type: name = '' } = labels;
    if (value === 0) return [];
    return toAlarm(/^[0-9a-f]{1,16}$/.test(id) ? id : noMemberId, /^\w{1,40}$/.test(name) ? name : undefined) ?? [];
  });
}

function toAlarm(memberId: string, name: string | undefined): RaisedAlarm | undefined {
  if (name === 'NONE') return undefined;
  if (name === 'NOSPACE' || name === 'CORRUPT') return { memberId, type: name };
  return { memberId, type: 'UNKNOWN', rawType: name };
}
