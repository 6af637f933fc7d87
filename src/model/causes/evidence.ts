import { formatValue } from '../../util/format.ts';
import type { CheckId } from '../core/check-id.ts';
import { isBreached } from '../core/severity.ts';
import { onHost, type Step } from '../core/step.ts';
import { timings } from '../core/timings.ts';
import { getSecondsSinceRestart } from '../history/episodes/episodes.ts';
import { countActiveLinks } from '../history/link-evidence.ts';
import { type MetricId, metricRegistry } from '../metrics/registry.ts';
import { isWitnessed } from '../sample/access.ts';
import type { Facts } from '../view/facts.ts';
import type { Finding } from '../view/finding.ts';
import { findLeader, isCallable } from '../view/members/members.ts';
import type { MemberView } from '../view/view.ts';
import type { CauseContext } from './cause-definition.ts';

/** For example, "WAL fsync p99 38 ms". Returns undefined if the value is unknown. */
export function describeReading(member: MemberView, metric: MetricId): string | undefined {
  const value = member.readings[metric].value;
  const { title, unit } = metricRegistry[metric];
  return value === undefined ? undefined : `${title} ${formatValue(value, unit)}`;
}

export function listReadingTexts(member: MemberView, metrics: readonly MetricId[]): string[] {
  return metrics.flatMap((metric) => describeReading(member, metric) ?? []);
}

type MemberValue = { readonly member: MemberView; readonly value: number };

export function findMaxReading(members: readonly MemberView[], metric: MetricId): MemberValue | undefined {
  let max: MemberValue | undefined;
  for (const member of members) {
    const { value } = member.readings[metric];
    if (value !== undefined && (max === undefined || value > max.value)) max = { member, value };
  }
  return max;
}

/** Returns undefined unless every member is within the thresholds, because only then does it rule out a cause. */
export const findMaxIfHealthy = (members: readonly MemberView[], metric: MetricId): MemberValue | undefined =>
  members.every(({ readings }) => readings[metric].level === 'ok') ? findMaxReading(members, metric) : undefined;

export const isOverThreshold = (member: MemberView, metric: MetricId): boolean =>
  isBreached(member.readings[metric].level);

export function getFindings(context: CauseContext, checks: readonly CheckId[], subject?: string): Finding[] {
  return context.findings.filter(
    (finding) => checks.includes(finding.check) && (subject === undefined || finding.subject === subject),
  );
}

/** Splits peers by whether their metrics show a connection to `id`. A frozen peer can count as connected. */
export function getPeerConnections({ view, moment }: CauseContext, id: string) {
  const connectedPeers: string[] = [];
  const disconnectedPeers: string[] = [];
  for (const { id: peerId, label, sample } of view.members) {
    if (peerId === id || !sample.metrics || getSecondsSinceRestart(moment, peerId) < timings.startSeconds) continue;
    const active = countActiveLinks(moment, sample, id);
    if (active !== undefined) (active > 0 ? connectedPeers : disconnectedPeers).push(label);
  }
  return { connectedPeers, disconnectedPeers };
}

export const formatWithSubject = ({ subjectName, text }: Finding): string => `${subjectName}: ${text}`;

/** Picks the target for a cluster-wide command. */
export const pickLeaderOrVoter = (view: Facts): MemberView | undefined =>
  findLeader(view.members.filter(({ sample }) => !isWitnessed(sample))) ??
  view.members.find((member) => isCallable(member) && member.role !== 'learner');

export const getSoleMember = (members: readonly MemberView[]): MemberView | undefined =>
  members.length === 1 ? members[0] : undefined;

export const listAffectedMembers = ({ view }: CauseContext, findings: readonly Finding[]): MemberView[] =>
  view.members.filter(({ id }) => findings.some(({ subject }) => subject === id));

/** If no member responds, none can be singled out: this host is cut off, or the whole cluster is gone or replaced. */
export const listDiagnosableMembers = ({ view: { members } }: CauseContext): readonly MemberView[] =>
  members.some(({ access }) => access !== 'down') ? members : [];

export const suggestClientCheck = (member: MemberView, remark = 'shows the connected clients'): Step =>
  onHost(member, 'etcdoc diagnose clients', remark);

export const checkOnHost = (member: MemberView): Step =>
  onHost(member, 'etcdoc check', 'reads its metrics, process and log');

/** The repeated warning about TLS connections to the client port. */
export const findRejectedClient = (context: CauseContext): Finding | undefined =>
  getFindings(context, ['log-warning']).find(({ logged }) => logged?.isAboutClient);
