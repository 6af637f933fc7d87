import { formatValue, joinLabels, plural } from '../../util/format.ts';
import { dayMs, formatClock, formatDay } from '../../util/time.ts';
import { isBreached } from '../core/severity.ts';
import { establishedSeconds } from '../metrics/latency/allowance.ts';
import type { StandingExcess } from '../metrics/latency/judgment.ts';
import { type MetricId, metricRegistry } from '../metrics/registry.ts';
import { hasCustomWarning, type Thresholds } from '../metrics/thresholds.ts';
import type { Facts } from '../view/facts.ts';
import type { MemberView } from '../view/view.ts';
import type { CheckFinding } from './check.ts';

/**
 * Reports the members whose usual latency is above the default warning threshold. The finding is about the cluster, so
 * that a member that becomes slow still raises an alert of its own.
 */
export function reportUsualLatency(
  metric: MetricId,
  { members, at }: Facts,
  config: Thresholds | undefined,
): CheckFinding | [] {
  if (hasCustomWarning(config, metric) || (config?.acceptsModestDisks && metric !== 'peerRttP99')) return [];
  const affected = members.flatMap((member) => {
    const excess = metric === 'peerRttP99' ? findDistantLink(member) : findExcess(member, metric, at);
    return excess ? { ...excess, label: member.label } : [];
  });
  if (affected.length === 0) return [];
  const { title, shortTitle = title, unit, levels, latency, check } = metricRegistry[metric];
  const threshold = levels?.warning ?? 0;
  const value = Math.max(...affected.map((excess) => excess.value));
  const sinceAt = Math.min(...affected.map((excess) => excess.since));
  const since = `since ${at - sinceAt < dayMs / 2 ? formatClock(sinceAt).slice(0, 5) : formatDay(sinceAt)}`;
  const figure = `${shortTitle} ${formatValue(value, unit)} > ${formatValue(threshold, unit)}`;
  const isAll = affected.length > 2 && affected.length === members.length;
  const base = { severity: 'warning', isUsual: true, value, threshold, unit, source: check?.source ?? '' } as const;
  if (latency !== 'disk')
    return {
      ...base,
      text: `as usual on ${isAll ? 'all members' : joinLabels(affected)}: ${figure} ${since}`,
      shorter: [`as usual: ${figure} ${since}`, `as usual: ${figure}`],
      remedy: `${check?.remedy} This is not urgent, because the value has not changed.`,
    };
  const disks = isAll ? 'all disks' : `the ${plural(affected, 'disk')} of ${joinLabels(affected)}`;
  const usual = `${shortTitle} is usually ${affected.length > 1 ? 'up to ' : ''}${formatValue(value, unit)}`;
  const predicate = `${plural(affected, 'misses', 'miss')} etcd's guideline of ${formatValue(threshold, unit)}: ${usual}`;
  const brief = plural(affected, 'modest disk');
  return {
    ...base,
    text: `${disks} ${predicate}`,
    shorter: [`${plural(affected, '# disk')} ${predicate}`, `${brief}: ${usual}`, brief],
    remedy:
      'Give etcd a faster or dedicated disk before the load grows, or set thresholds.accept_modest_disks in the config file.',
  };
}

/** With a fast fsync, the other latencies depend on the load, which a short baseline does not represent. */
function findExcess({ latency }: MemberView, metric: MetricId, at: number): StandingExcess | undefined {
  const excess = latency?.judgments[metric]?.standing;
  const isEstablished = at - (excess?.since ?? at) >= establishedSeconds * 1000;
  return isEstablished || latency?.judgments.walFsyncP99?.standing ? excess : undefined;
}

/** A link that is a problem has a finding of its own, and one that has become fast is no longer distant. */
function findDistantLink({ latency, readings: { peerRttP99 } }: MemberView): StandingExcess | undefined {
  const warning = metricRegistry.peerRttP99.levels?.warning ?? 0;
  const links = [...(latency?.links.values() ?? [])].sort((a, b) => a.mean - b.mean);
  const slowest = links.at(-1);
  if (slowest === undefined || slowest.mean <= warning || (peerRttP99.value ?? warning) < warning / 2) return undefined;
  return isBreached(peerRttP99.level) ? undefined : { value: slowest.mean, since: slowest.since };
}
