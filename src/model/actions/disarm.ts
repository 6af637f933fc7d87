import { capitalize } from '../../util/strings.ts';
import { hasNoQuota } from '../core/reading.ts';
import type { Step } from '../core/step.ts';
import type { KnownAlarm } from '../sample/alarms.ts';
import {
  canDisarmSeparately,
  formatAlarm,
  formatAlarmTypes,
  getDisarmCorruptArgs,
  isAlarmActive,
} from '../view/alarms.ts';
import { quotaFullRatio } from '../view/quota.ts';
import type { ClusterView } from '../view/view.ts';
import { type ActionPlan, confirmCluster, type NoPlan, refuseAction, skipAction, toNoPlan } from './plan.ts';
import { checkChange, checkDisarm, omitAlarms } from './preconditions.ts';
import {
  explainRemainingAlarm,
  listDisarmable,
  listFullMembers,
  listUnseenFullMembers,
  repeatOnHosts,
} from './space.ts';

/** Disarms only the requested alarms: NOSPACE once there is space, CORRUPT once all voters hold the same data. */
export function planDisarm(view: ClusterView, requested: readonly KnownAlarm[] = ['NOSPACE']): ActionPlan | NoPlan {
  const alarms = (['CORRUPT', 'NOSPACE'] as const).filter(
    (type) => requested.includes(type) && isAlarmActive(view, type),
  );
  const guard = alarms.length === 0 ? checkChange(omitAlarms(view, 'CORRUPT')) : checkDisarm(view, alarms);
  if (guard.kind !== 'passed') return toNoPlan(guard);
  if (alarms.length === 0) return reportNoMatchingAlarm(view);
  const needsComparison = alarms.includes('CORRUPT');
  const refusal = needsComparison ? undefined : refuseIfFull(view);
  if (refusal !== undefined) return refusal;
  const [remaining] = omitAlarms(view, ...alarms).alarms;
  return {
    action: 'disarm',
    title: `disarm ${formatAlarmTypes(alarms)}`,
    steps: [
      ...(needsComparison ? ([{ kind: 'compare' }] as const) : []),
      { kind: 'disarm', alarms, maxUsedRatio: quotaFullRatio },
      // While another alarm stays active, etcd would reject the test write.
      ...(remaining === undefined ? ([{ kind: 'try-write' }] as const) : []),
    ],
    cautions: [
      ...(alarms.includes('NOSPACE') ? listQuotaCautions(view) : []),
      ...(remaining === undefined
        ? []
        : [`${capitalize(formatAlarm(remaining))} stays active, so etcd keeps rejecting writes.`]),
      ...(alarms.length > 1 && new Set(view.members.map(canDisarmSeparately)).size > 1
        ? ['Stop the clients first: members older than etcd 3.6 accept writes a moment before the others.']
        : []),
    ],
    confirm: confirmCluster(view),
    stopsOnFailure: true,
    suggestNext: (current) =>
      adviseOnOtherHosts(current) ??
      (needsComparison && isAlarmActive(current, 'NOSPACE') && !isAlarmActive(current, 'CORRUPT')
        ? { where: 'free space before you restart a member', command: 'etcdoc rescue nospace' }
        : undefined),
  };
}

/** Refuses if another alarm is active, because success would suggest that writes work. */
function reportNoMatchingAlarm(view: ClusterView): NoPlan {
  if (isAlarmActive(view, 'CORRUPT'))
    return refuseAction('the CORRUPT alarm is active but was not named: the members hold different data', {
      where: 'to disarm it, only if all members agree',
      command: `etcdoc ${getDisarmCorruptArgs(view)}`,
    });
  if (isAlarmActive(view, 'NOSPACE'))
    return refuseAction('the NOSPACE alarm is active but was not named', { command: 'etcdoc disarm nospace' });
  return skipAction('no alarm is active');
}

function adviseOnOtherHosts(view: ClusterView): Step | undefined {
  const full = listUnseenFullMembers(view);
  return full.length === 0 ? undefined : repeatOnHosts(full, 'etcdoc disarm');
}

function refuseIfFull(view: ClusterView): NoPlan | undefined {
  const remaining = explainRemainingAlarm(view);
  if (remaining !== undefined && listDisarmable(view, 'NOSPACE').length === 0)
    return refuseAction(remaining, adviseOnOtherHosts(view));
  const full = listFullMembers(view, { maxUsedRatio: quotaFullRatio });
  if (full.length === 0) return undefined;
  return refuseAction(`${full.join('; ')}: the alarm would come back`, {
    where: 'free space first',
    command: 'etcdoc rescue nospace',
  });
}

/** Space cannot be freed while CORRUPT is active, so NOSPACE can return if both are disarmed together. */
function listQuotaCautions(view: ClusterView): string[] {
  const full = listFullMembers(view, { maxUsedRatio: quotaFullRatio });
  if (full.length > 0) return [`${full.join('; ')}: the NOSPACE alarm will come back with the next write.`];
  const isUnknown = view.members.some(
    ({ readings: { quotaBytes } }) => quotaBytes.value === undefined && !hasNoQuota(quotaBytes),
  );
  return isUnknown
    ? ['The quota of some members is unknown. If one is still full, the alarm will come back with the next write.']
    : [];
}
