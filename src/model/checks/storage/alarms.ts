import type { CheckId } from '../../core/check-id.ts';
import type { ProblemTraits } from '../../core/traits.ts';
import { affectsVersion, type KnownBug } from '../../releases/bug.ts';
import { getAlarmName } from '../../sample/alarms.ts';
import { compareVersions } from '../../sample/versions.ts';
import type { Facts } from '../../view/facts.ts';
import type { Alarm } from '../../view/view.ts';
import { type Check, markUnmeasuredIfNoApi, sharedRemedies } from '../check.ts';

type AlarmDefinition = ProblemTraits &
  Pick<Check, 'runbook' | 'alertText' | 'alertRemedy'> &
  Readonly<Record<'title' | 'remedy' | 'source', string>> & { readonly effect: (facts: Facts) => string };

/** One finding for the whole cluster: all members refuse writes, whichever of them raised the alarm. */
const createAlarmCheck = (
  id: CheckId,
  type: Alarm['type'],
  { effect, remedy, source, ...traits }: AlarmDefinition,
): Check => ({
  id,
  ...traits,
  inputs: "Status.errors, or else etcd's /health",
  alertGroup: 'outage',
  evaluate: (facts) => {
    const raised = facts.alarms.filter((alarm) => alarm.type === type);
    if (raised.length === 0) return [];
    const raisedBy = raised.flatMap(({ memberName }) => (memberName === '' ? [] : [memberName]));
    const names = [...new Set(raised.map(getAlarmName))].join(', ');
    const text = `alarm ${names} ${raisedBy.length === 0 ? 'is active' : `raised by ${raisedBy.join(', ')}`}: ${effect(facts)}`;
    return { severity: 'critical', text, remedy, source };
  },
  unmeasured: (facts) => (areAlarmsKnown(facts) ? [] : markUnmeasuredIfNoApi(facts)),
  isInconclusive: (facts) => !areAlarmsKnown(facts),
  formatCleared: () => `${traits.title} is disarmed`,
});

/** Metrics expose only some alarms, so they cannot show that none is active. */
const areAlarmsKnown = ({ members }: Facts): boolean =>
  members.some(({ sample }) => sample.status !== undefined || sample.healthAlarms !== undefined);

export const alarmNospaceCheck = createAlarmCheck('alarm-nospace', 'NOSPACE', {
  title: 'alarm NOSPACE',
  alertText: 'the database has reached its quota (NOSPACE), so writes fail',
  alertRemedy: 'Find what grew with etcdoc diagnose keyspace. Then compact, defragment and disarm the alarm.',
  runbook: 'database-full',
  diagnostic: 'keyspace',
  states: ['nospace'],
  effect: (facts) => `no writes; ${describeNospaceImpact(facts)}`,
  remedy: 'Free space and disarm the alarm (etcdoc rescue nospace), then find what filled the database.',
  source: 'etcd maintenance guide: space quota',
});

export const alarmCorruptCheck = createAlarmCheck('alarm-corrupt', 'CORRUPT', {
  title: 'alarm CORRUPT',
  alertText: 'etcd has detected corrupt data (CORRUPT), so writes fail',
  runbook: 'data-inconsistency',
  diagnostic: 'hashkv',
  states: ['corrupt'],
  effect: () => 'no writes; members disagree on data',
  remedy: `${sharedRemedies['alarm-corrupt']} Disarm the alarm only when all members agree: etcdoc disarm corrupt.`,
  source: 'etcd data corruption guide',
});

export const alarmUnknownCheck = createAlarmCheck('alarm-unknown', 'UNKNOWN', {
  title: 'unknown alarm',
  alertText: 'etcd reports an alarm that etcdoc does not know',
  alertRemedy: "Run etcdctl alarm list, and read the member's log.",
  runbook: 'errors-reported-by-etcd',
  diagnostic: 'health',
  states: ['unknown-alarm'],
  effect: () => 'etcdoc does not know this alarm, and etcd possibly rejects writes',
  remedy: 'Look up this alarm and how to disarm it in the etcd release notes.',
  source: 'etcd rejects writes while an alarm is active',
});

/** Over quota, these releases reject even transactions that only delete (pull requests 14254 and 14884). */
const rejectedDeletesBug: Pick<KnownBug, 'releases'> = {
  releases: [
    ['0.0.0', '3.4.20'],
    ['3.5.0', '3.5.7'],
  ],
};

/** Describes which requests still work during NOSPACE. Kubernetes deletes keys in transactions. */
export function describeNospaceImpact({ versions, alarms }: Pick<Facts, 'versions' | 'alarms'>): string {
  // Any other alarm also blocks deletes.
  if (versions.length === 0 || alarms.some(({ type }) => type !== 'NOSPACE')) return 'reads still work';
  const affected = versions.filter((version) => affectsVersion(rejectedDeletesBug, version));
  const [oldest] = affected.toSorted(compareVersions);
  if (oldest === undefined) return 'reads and deletes still work';
  return `reads still work; etcd ${oldest} rejects Kubernetes deletes while the database is over its quota`;
}
