import { formatCount } from '../../model/basics/format.ts';
import type { Reading } from '../../model/basics/reading.ts';
import { isBeyondBound } from '../../model/basics/severity.ts';
import { type AnyMetricId, metricOf } from '../../model/metrics/own-metrics.ts';
import { boundsOf, exceededBound } from '../../model/metrics/thresholds.ts';
import type { MemberView } from '../../model/view/view.ts';
import type { PaneContext } from '../pane.ts';
import { describeGap, roundFigure } from '../widgets/figure.ts';
import { foreign } from '../widgets/row.ts';
import type { Detail } from '../widgets/title.ts';

type MemberReading = { readonly member: MemberView; readonly reading: Reading };

/** Compares the members' readings with the threshold. If a value is over it and no alert fires, this says why. */
export function describeReadings(context: PaneContext, metric: AnyMetricId, all: readonly MemberReading[]): Detail {
  const { view, look } = context;
  const levels = boundsOf(view, metric) ?? {};
  const format = (value: number) => roundFigure(value, metricOf(view, metric).unit);
  const measured = all
    .flatMap(({ member, reading }) => (reading.value === undefined ? [] : { member, reading, value: reading.value }))
    .toSorted((a, b) => (levels.below ? a.value - b.value : b.value - a.value));
  const worst = measured.find(({ reading }) => isBeyondBound(reading.level)) ?? measured[0];
  if (worst === undefined) {
    const reasons = new Set(all.map(({ reading }) => describeGap(context, reading)));
    return { forms: [reasons.size === 1 ? ([...reasons][0] ?? '') : 'no data'], tone: 'dim' };
  }
  const { member, reading, value } = worst;
  const name = foreign(member.label, look);
  const threshold = levels.warning ?? levels.critical;
  if (threshold === undefined) return { forms: [`highest ${format(value)} (${name})`], tone: 'dim' };
  const limit = `${levels.below ? 'under' : 'over'} ${format(threshold)}`;
  if (isBeyondBound(reading.level)) {
    const breach = `${name}: ${format(value)} ${levels.below ? '<' : '>'} ${format(threshold)}`;
    return { forms: [breach, `${name}: ${format(value)}`], tone: reading.level };
  }
  if (exceededBound(value, levels)) return { forms: explainExcess(reading, name, limit), tone: 'dim' };
  const unknown = all.length - measured.length;
  const bound = `now ${levels.below ? 'over' : 'under'} ${format(threshold)}`;
  const within = unknown === 0 ? `OK: ${bound}` : `${bound}, ${unknown} not measured`;
  return { forms: [within], tone: 'dim' };
}

function explainExcess({ slow, observations }: Reading, name: string, limit: string): string[] {
  if (slow === undefined || observations === undefined) return [`${name} is ${limit}, not confirmed`, 'not confirmed'];
  // The threshold can lie inside a histogram bucket, whose observations can be on either side.
  const share = `${slow.count} of ${formatCount(observations)} ${slow.isExact ? '' : 'confirmed '}${limit}`;
  const rule = `(warns at ${slow.needed})`;
  return [`OK: ${share} on ${name} ${rule}`, `OK: ${share} ${rule}`, `OK: ${slow.count} slow ${rule}`];
}
