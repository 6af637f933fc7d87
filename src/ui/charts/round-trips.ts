import { isBeyondBound } from '../../model/basics/severity.ts';
import { registry } from '../../model/metrics/registry.ts';
import { boundsOf } from '../../model/metrics/thresholds.ts';
import type { Line, PaneProps } from '../pane.ts';
import { linesChart, metricChart } from './lines-chart.ts';

const metric = 'peerRttP99';

/**
 * The round trips from the leader, a line for each follower. Where these are not known, or only a link between followers is slow, it is the longest
 * round trip of each member.
 */
export function roundTripChart(props: PaneProps): Line[] {
  const { view } = props;
  const entry = registry[metric];
  const leader = view.members.find(({ id }) => id === view.leader.id);
  const lines = view.members.flatMap((member) => {
    const reading = leader && view.rtt[leader.id]?.[member.id];
    return reading ? [{ member, reading, past: { metric, memberId: leader.id, peerId: member.id } as const }] : [];
  });
  const hidesTrouble =
    view.members.some(({ readings }) => isBeyondBound(readings[metric].level)) &&
    !lines.some(({ reading }) => isBeyondBound(reading.level));
  if (leader?.access !== 'full' || lines.length === 0 || hidesTrouble) return metricChart(props, metric, 'highest RTT');
  return linesChart(props, {
    name: `RTT from ${leader.label}`,
    unit: entry.unit,
    levels: boundsOf(view, metric),
    lines,
  });
}
