import { formatRatio } from '../basics/format.ts';
import type { Unknown } from '../basics/reading.ts';
import { causeTitle, findCauseRow } from '../causes/cause-words.ts';
import { highestReading } from '../causes/evidence.ts';
import type { MetricId } from '../metrics/registry.ts';
import { alarmName } from '../sample/alarms.ts';
import { hasNoLeader, isQuorumHidden } from '../view/quorum.ts';
import type { ClusterView } from '../view/view.ts';
import { badgeOf } from './badge.ts';

/**
 * The cluster in one line, for status bars and small terminals: cluster, quorum, leader, what is refused, alarms, slowest disk, fullest
 * database, number of findings, and the worst cause. Scripts take words by their position: the first five stay where they are, and what is
 * added comes behind them.
 */
export function statusLine(view: ClusterView): string {
  const { quorum, leader, freshness } = view;
  const state = { ok: 'OK', lost: 'LOST', unknown: '?' }[quorum.state];
  const findings = (severity: string) => view.findings.filter((finding) => finding.severity === severity).length;
  // Metrics pages alone do not tell how many members there are, nor which of them leads.
  const listed = view.clusterId !== undefined || view.members.length === 0;
  const [critical, warnings] = [findings('critical'), findings('warning')];
  return [
    [...(view.clusterId ?? 'etcd')].slice(0, 8).join(''),
    `${isQuorumHidden(view) ? '?' : quorum.healthy}/${listed ? quorum.voters : '?'} ${state}`,
    freshness.state === 'stale' && 'STALE',
    leader.id === undefined ? withoutLeader(view) : `L=${leader.name ?? leader.id}`,
    view.term !== undefined && `t${view.term}`,
    badgeOf(view).word === 'NO WRITES' && 'NO-WRITES',
    ...new Set(view.alarms.map((alarm) => (alarm.type === 'UNKNOWN' ? `ALARM-${alarmName(alarm)}` : alarm.type))),
    worstOf(view, 'walFsyncP99', 'fsync', (value) => (value * 1000).toFixed(1)),
    worstOf(view, 'quotaUsedRatio', 'quota', formatRatio),
    critical > 0 && `${critical} crit`,
    warnings > 0 && `${warnings} warn`,
    likeliestCause(view),
  ]
    .filter(Boolean)
    .join(' ');
}

/** Without any answer the leader is unknown, not absent. */
const withoutLeader = (view: ClusterView): string => (hasNoLeader(view) ? 'no-leader' : 'L=?');

/**
 * "slow disk cp-3": the worst cause and its member. Nothing when another part shows it already: a lesser cause in its
 * place would mislead.
 */
function likeliestCause({ causes }: ClusterView): string | undefined {
  const [cause] = causes;
  if (!cause || cause.severity === 'info' || findCauseRow(cause)?.isInStatusLine) return undefined;
  return `${causeTitle(cause)}${cause.subject === 'cluster' ? '' : ` ${cause.subjectName}`}`;
}

/** The highest value of a metric; the member is named when the value is beyond a bound. `?` where it was not looked at. */
function worstOf(view: ClusterView, id: MetricId, name: string, format: (value: number) => string): string | undefined {
  const highest = highestReading(view.members, id);
  if (!highest) {
    const isUnseen = view.members.some(({ readings }) => unseen.has(readings[id].unknown?.reason));
    return isUnseen ? `${name} ?` : undefined;
  }
  const { label, readings } = highest.member;
  const mark = { ok: '', unknown: '', warning: `!${label}`, critical: `!!${label}` }[readings[id].level];
  return `${name} ${format(highest.value)}${mark}`;
}

/** Reasons that the next sample, or a longer look, takes away. */
const unseen = new Set<Unknown['reason'] | undefined>(['not-asked', 'collecting']);
