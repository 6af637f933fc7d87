import { capitalised } from '../basics/did-you-mean.ts';
import { hasNoQuota } from '../basics/reading.ts';
import type { KnownAlarm } from '../sample/alarms.ts';
import { alarmsNamed, alarmText, disarmCorruptWords, isOn, keepsAlarmsApart } from '../view/alarms.ts';
import { fullRatio } from '../view/quota-room.ts';
import type { ClusterView } from '../view/view.ts';
import { whyNotDisarm, whyNotNow, withoutAlarms } from './members.ts';
import { type ActionPlan, confirmCluster, type NoPlan, nothingToDo, refused } from './plan.ts';
import { stillFull } from './room.ts';

/** Disarms only the requested alarms: NOSPACE once there is space, CORRUPT once all voters hold the same data. */
export function planDisarm(view: ClusterView, requested: readonly KnownAlarm[] = ['NOSPACE']): ActionPlan | NoPlan {
  const alarms = (['CORRUPT', 'NOSPACE'] as const).filter((type) => requested.includes(type) && isOn(view, type));
  if (alarms.length === 0) return whyNotNow(withoutAlarms(view, 'CORRUPT')) ?? reportNoMatchingAlarm(view);
  const needsComparison = alarms.includes('CORRUPT');
  const blocker = whyNotDisarm(view, alarms) ?? (needsComparison ? undefined : refuseIfFull(view));
  if (blocker !== undefined) return blocker;
  const [remaining] = withoutAlarms(view, ...alarms).alarms;
  return {
    action: 'disarm',
    title: `disarm ${alarmsNamed(alarms)}`,
    steps: [
      ...(needsComparison ? ([{ kind: 'compare' }] as const) : []),
      { kind: 'disarm', alarms, below: fullRatio },
      // While another alarm stays active, etcd would reject the test write.
      ...(remaining === undefined ? ([{ kind: 'try-write' }] as const) : []),
    ],
    cautions: [
      ...(alarms.includes('NOSPACE') ? listQuotaCautions(view) : []),
      ...(remaining === undefined
        ? []
        : [`${capitalised(alarmText(remaining))} stays active, so etcd keeps rejecting writes.`]),
      ...(alarms.length > 1 && new Set(view.members.map(keepsAlarmsApart)).size > 1
        ? ['Stop the clients first: members older than etcd 3.6 accept writes a moment before the others.']
        : []),
    ],
    confirm: confirmCluster(view),
    endsAtFailure: true,
    next: (now) =>
      needsComparison && isOn(now, 'NOSPACE') && !isOn(now, 'CORRUPT')
        ? { where: 'free space before you restart a member', command: 'etcdoc rescue nospace' }
        : undefined,
  };
}

/** Refuses if another alarm is active, because success would suggest that writes work. */
function reportNoMatchingAlarm(view: ClusterView): NoPlan {
  if (isOn(view, 'CORRUPT'))
    return refused('the CORRUPT alarm is active but was not named: the members hold different data', {
      where: 'to disarm it, only if all members agree',
      command: `etcdoc ${disarmCorruptWords(view)}`,
    });
  if (isOn(view, 'NOSPACE'))
    return refused('the NOSPACE alarm is active but was not named', { command: 'etcdoc disarm nospace' });
  return nothingToDo('no alarm is active');
}

function refuseIfFull(view: ClusterView): NoPlan | undefined {
  const full = stillFull(view, { below: fullRatio });
  if (full.length === 0) return undefined;
  return refused(`${full.join('; ')}: the alarm would come back`, {
    where: 'free space first',
    command: 'etcdoc rescue nospace',
  });
}

/** Space cannot be freed while CORRUPT is active, so NOSPACE can return if both are disarmed together. */
function listQuotaCautions(view: ClusterView): string[] {
  const full = stillFull(view, { below: fullRatio });
  if (full.length > 0) return [`${full.join('; ')}: the NOSPACE alarm will come back with the next write.`];
  const isUnknown = view.members.some(
    ({ readings: { quotaBytes } }) => quotaBytes.value === undefined && !hasNoQuota(quotaBytes),
  );
  return isUnknown
    ? ['The quota of some members is unknown. If one is still full, the alarm will come back with the next write.']
    : [];
}
