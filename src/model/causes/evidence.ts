import type { CheckId } from '../basics/check-id.ts';
import { formatValue } from '../basics/format.ts';
import { isBeyondBound } from '../basics/severity.ts';
import { timings } from '../basics/timings.ts';
import { secondsSinceRestart } from '../history/member-history.ts';
import { type MetricId, registry } from '../metrics/registry.ts';
import type { MemberSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Finding } from '../view/finding.ts';
import type { MemberView } from '../view/view.ts';
import type { CauseContext } from './cause-row.ts';

/** "WAL fsync p99 38 ms"; undefined when the value is not known. */
export function readingText(member: MemberView, metric: MetricId): string | undefined {
  const value = member.readings[metric].value;
  return value === undefined ? undefined : `${registry[metric].title} ${formatValue(value, registry[metric].unit)}`;
}

/** The same for several metrics, without those that are not known. */
export function readingTexts(member: MemberView, metrics: readonly MetricId[]): string[] {
  return metrics.flatMap((metric) => readingText(member, metric) ?? []);
}

/** The highest known value of a metric, and the member that has it. */
export function highestReading(
  members: readonly MemberView[],
  metric: MetricId,
): { readonly member: MemberView; readonly value: number } | undefined {
  let best: { member: MemberView; value: number } | undefined;
  for (const member of members) {
    const { value } = member.readings[metric];
    if (value !== undefined && (best === undefined || value > best.value)) best = { member, value };
  }
  return best;
}

/** The same, but only when all members are known to be within the bounds: otherwise the value rules nothing out. */
export const highestWithinBounds = (
  members: readonly MemberView[],
  metric: MetricId,
): ReturnType<typeof highestReading> =>
  members.every(({ readings }) => readings[metric].level === 'ok') ? highestReading(members, metric) : undefined;

/** Whether a reading is known and beyond a bound. */
export const isOutOfBounds = (member: MemberView, metric: MetricId): boolean =>
  isBeyondBound(member.readings[metric].level);

/** The findings of these checks, of one subject or of all. */
export function findingsOf(context: CauseContext, checks: readonly CheckId[], subject?: string): Finding[] {
  return context.findings.filter(
    (finding) => checks.includes(finding.check) && (subject === undefined || finding.subject === subject),
  );
}

/**
 * The names of the members that are connected to one member, and of those that are not, by their own metrics. Since
 * 3.5 a peer that is stopped still counts as connected.
 */
export function peerConnectionsOf({ view, moment }: CauseContext, id: string) {
  const connectedPeers: string[] = [];
  const disconnectedPeers: string[] = [];
  for (const { id: own, label, sample } of view.members) {
    if (own === id || !sample.metrics || secondsSinceRestart(moment, own) < timings.startSeconds) continue;
    const active = activeLinks(sample, id);
    if (active !== undefined) (active > 0 ? connectedPeers : disconnectedPeers).push(label);
  }
  return { connectedPeers, disconnectedPeers };
}

/** The member to run a command on that concerns the whole cluster: the leader, else a voter that answers. */
export const leaderOrVoter = ({ members }: Facts): MemberView | undefined =>
  members.find(({ role }) => role === 'leader') ??
  members.find(({ access, role }) => access !== 'down' && role !== 'learner');

/** The member that a statement about several is about when it is only one. */
export const onlyOne = (members: readonly MemberView[]): MemberView | undefined =>
  members.length === 1 ? members[0] : undefined;

/** How many connections a member has to a peer, by its own metrics. */
export const activeLinks = ({ metrics }: MemberSample, peer: string): number | undefined =>
  metrics && total(metrics.set, 'etcd_network_active_peers', { Remote: peer });
