import { getOrCreate } from '../basics/get-or-create.ts';
import { seriesOf } from './metric-set.ts';
import type { ClusterSample, MemberSample } from './sample.ts';

/** The alarms of etcd, in the order of their numbers in its API and its database, from 1. */
export const knownAlarms = ['NOSPACE', 'CORRUPT'] as const;

export type KnownAlarm = (typeof knownAlarms)[number];

/** An alarm that is on, as etcd names it. */
export type RaisedAlarm = {
  /** `0` where the alarm has no member: etcd raises CORRUPT so since 3.4.23 and 3.5.7. */
  readonly memberId: string;
  readonly type: KnownAlarm | 'UNKNOWN';
  /** What etcd calls a type that is UNKNOWN here. */
  readonly calledByEtcd?: string | undefined;
};

/** The id of no member. */
export const noMember = '0';

type Polled = Pick<ClusterSample, 'members'>;

/**
 * The alarms that are on. All members keep all of them, and tell them in Status. Where none answers that, those that their metrics show: these
 * know only what was raised since the member started.
 */
export const alarmsIn = ({ members }: Polled): readonly RaisedAlarm[] =>
  getOrCreate(known, members, () => {
    const hasStatus = members.some(({ status }) => status !== undefined);
    const told = members.flatMap((member) => (hasStatus ? alarmsOfStatus(member) : alarmsOfMetrics(member)));
    return [...new Map(told.map((one) => [`${one.memberId} ${alarmName(one)}`, one])).values()];
  });

/** The whole history is asked at each refresh. */
const known = new WeakMap<Polled['members'], readonly RaisedAlarm[]>();

/** What etcd calls the alarm. */
export const alarmName = ({ type, calledByEtcd }: Pick<RaisedAlarm, 'type' | 'calledByEtcd'>): string =>
  calledByEtcd ?? type;

/** Whether an alarm is on. Each type that is known has etcd refuse every write, and one that is not known may. */
export const hasAlarm = (sample: Polled): boolean => alarmsIn(sample).length > 0;

const alarmsOfStatus = ({ status }: MemberSample): readonly RaisedAlarm[] => status?.errors.flatMap(alarmsInText) ?? [];

/**
 * The alarms that an entry of Status.errors tells: "memberID:<decimal> alarm:NOSPACE ", or "alarm:CORRUPT" without a member. How many spaces
 * there are differs from release to release. None for other errors.
 */
export function alarmsInText(text: string): readonly RaisedAlarm[] {
  const found = [...text.matchAll(/(?:\bmemberID:\s*(\d{1,20})\s+)?\balarm:\s*(\w{1,40})/g)];
  if (found.length === 0) return /\balarm/i.test(text) ? [{ memberId: noMember, type: 'UNKNOWN' }] : [];
  return found.flatMap(([, decimal = '0', name = '']) => raised(BigInt(decimal).toString(16), name) ?? []);
}

function alarmsOfMetrics({ metrics }: MemberSample): readonly RaisedAlarm[] {
  if (metrics === undefined) return [];
  return seriesOf(metrics.set, 'etcd_debugging_server_alarms').flatMap(({ labels, value }) => {
    const { server_id: id = '', alarm_type: name = '' } = labels;
    if (value === 0) return [];
    return raised(/^[0-9a-f]{1,16}$/.test(id) ? id : noMember, /^\w{1,40}$/.test(name) ? name : undefined) ?? [];
  });
}

function raised(memberId: string, name: string | undefined): RaisedAlarm | undefined {
  if (name === 'NONE') return undefined;
  if (name === 'NOSPACE' || name === 'CORRUPT') return { memberId, type: name };
  return { memberId, type: 'UNKNOWN', calledByEtcd: name };
}
