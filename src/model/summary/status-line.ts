import { formatRatio } from '../../util/format.ts';
import { findCauseDefinition, formatCauseTitle } from '../causes/causes.ts';
import { findMaxReading } from '../causes/evidence.ts';
import type { UnknownValue } from '../core/reading.ts';
import type { MetricId } from '../metrics/registry.ts';
import { areMembersKnown } from '../sample/access.ts';
import { getAlarmName } from '../sample/alarms.ts';
import { hasNoLeader, hasOnlyLearners, isQuorumUnobservable } from '../view/quorum.ts';
import type { ClusterView } from '../view/view.ts';
import { getBadge } from './states.ts';

/** The cluster in one line, for scripts. They read fields by position, so never change the first five. */
export function formatStatusLine(view: ClusterView): string {
  const { quorum, leader, freshness } = view;
  const state = { ok: 'OK', lost: 'LOST', unknown: '?' }[quorum.state];
  const countFindings = (severity: string) =>
    view.findings.filter((one) => one.severity === severity && !one.isPending && !one.isUsual).length;
  // Metrics pages alone show neither the member count nor the leader.
  const hasMemberList = (areMembersKnown(view) && !hasOnlyLearners(view)) || view.members.length === 0;
  const [critical, warnings] = [countFindings('critical'), countFindings('warning')];
  return [
    [...(view.clusterId ?? 'etcd')].slice(0, 8).join(''),
    `${isQuorumUnobservable(view) || hasOnlyLearners(view) ? '?' : quorum.healthy}/${hasMemberList ? quorum.voters : '?'} ${state}`,
    freshness.state === 'stale' && 'STALE',
    leader.id === undefined ? formatNoLeader(view) : `L=${leader.name ?? leader.id}`,
    view.term !== undefined && `t${view.term}`,
    getBadge(view).label === 'NO WRITES' && 'NO-WRITES',
    ...new Set(view.alarms.map((alarm) => (alarm.type === 'UNKNOWN' ? `ALARM-${getAlarmName(alarm)}` : alarm.type))),
    formatMax(view, 'walFsyncP99', 'fsync', (value) => (value * 1000).toFixed(1)),
    formatMax(view, 'quotaUsedRatio', 'quota', formatRatio),
    critical > 0 && `${critical} crit`,
    warnings > 0 && `${warnings} warn`,
    formatWorstCause(view),
  ]
    .filter(Boolean)
    .join(' ');
}

/** If no member responds, the leader is unknown rather than absent. */
const formatNoLeader = (view: ClusterView): string => (hasNoLeader(view) ? 'no-leader' : 'L=?');

/** For example, "slow disk cp-3". Omitted if another field shows that cause, since a lesser one would mislead. */
function formatWorstCause({ causes }: ClusterView): string | undefined {
  const cause = causes.find(({ isPending }) => !isPending);
  if (!cause || cause.severity === 'info' || findCauseDefinition(cause)?.isInStatusLine) return undefined;
  return `${formatCauseTitle(cause)}${cause.subject === 'cluster' ? '' : ` ${cause.subjectName}`}`;
}

/** Names the member if the value exceeds a threshold. Prints `?` if the metric has not been measured yet. */
function formatMax(view: ClusterView, id: MetricId, name: string, format: (value: number) => string) {
  const highest = findMaxReading(view.members, id);
  if (!highest) {
    const isPending = view.members.some(({ readings }) => pendingReasons.has(readings[id].unknown?.reason));
    return isPending ? `${name} ?` : undefined;
  }
  const { label, readings } = highest.member;
  const mark = { ok: '', unknown: '', warning: `!${label}`, critical: `!!${label}` }[readings[id].level];
  return `${name} ${format(highest.value)}${mark}`;
}

/** Reasons that go away with more samples. */
const pendingReasons = new Set<UnknownValue['reason'] | undefined>(['not-asked', 'collecting']);
