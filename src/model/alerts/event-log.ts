import { formatDuration, plural } from '../../util/format.ts';
import { joinFirstFew } from '../../util/strings.ts';
import { formatCauseNote } from '../causes/causes.ts';
import { withDetails } from '../core/message.ts';
import { severityLabels } from '../core/severity.ts';
import type { CordonedNode } from '../history/cordoned-nodes.ts';
import { findLastRestart } from '../history/episodes/episodes.ts';
import type { Moment } from '../history/moment.ts';
import type { NodeMaintenance } from '../history/node-maintenance.ts';
import type { ValueChange } from '../history/store/value-changes.ts';
import { getUniqueLabel, hasOnlyTunnel, hasPlaceholderId, isLearner, isUnstarted } from '../sample/access.ts';
import type { ReportedLeader } from '../sample/raft-status.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import type { Cause } from '../view/cause.ts';
import type { Alert, EventEntry, NodeStep } from '../view/finding.ts';
import { type LeaderChange, listLeaderChanges } from '../view/leadership.ts';
import { type AlertChange, describeResolvedAlert } from './alerts.ts';

/** An alert that flaps more often than this is no longer logged. The alert list keeps counting. */
const maxLoggedFlaps = 3;

/** The events that a moment adds to the event log, in order. */
export function deriveEvents(
  moment: Moment,
  before: ClusterSample | undefined,
  changes: readonly AlertChange[],
  causes: readonly Cause[],
): EventEntry[] {
  const { sample } = moment;
  return [
    ...(before ? [] : [toStartEvent(sample)]),
    ...listMarkEvents(sample),
    ...tagEvents('notice', listNoticeEvents(sample, before)),
    ...(before ? tagEvents('membership', listMembershipEvents(sample, before)) : []),
    ...tagEvents('restart', listRestartEvents(moment)),
    ...listLeaderEvents(moment),
    ...tagEvents('node', [...listCordonEvents(moment), ...listStepEvents(moment)]),
    ...changes.flatMap((change) => toAlertEvent(sample, change, causes) ?? []),
  ];
}

export function toClockStepEvent(at: number, stepMs: number): EventEntry {
  const text = `the local clock was set ${stepMs < 0 ? 'back' : 'forward'} by ${formatDuration(Math.abs(stepMs) / 1000)}`;
  return { at, kind: 'INFO', text: `${text}; earlier times are corrected`, shorter: [text] };
}

export const formatResolvedNotice = (text: string): string => `resolved: ${text}`;

const tagEvents = (category: EventEntry['category'], events: readonly EventEntry[]): EventEntry[] =>
  events.map((event) => ({ ...event, category }));

function toStartEvent(sample: ClusterSample): EventEntry {
  const details = [
    sample.members.length > 0 && plural(sample.members, sample.fallbackReason ? '# visible member' : '# member'),
    `interval ${formatDuration(sample.intervalSeconds)}`,
  ];
  return { at: sample.at, kind: 'INFO', category: 'start', ...withDetails('etcdoc started', details) };
}

function listMarkEvents(sample: ClusterSample): EventEntry[] {
  return (sample.marks ?? []).map(({ at, text }) => ({ at, kind: 'MARK', text }));
}

/** Every sample repeats its active notices, so only their start and end are logged. */
function listNoticeEvents({ at, notices = [] }: ClusterSample, before: ClusterSample | undefined): EventEntry[] {
  const previous = before?.notices ?? [];
  return [
    ...notices.filter((text) => !previous.includes(text)).map((text): EventEntry => ({ at, kind: 'WARN', text })),
    ...previous
      .filter((text) => !notices.includes(text))
      .map((text): EventEntry => ({ at, kind: 'OK', text: formatResolvedNotice(text) })),
  ];
}

function toMemberEvent({ at, members }: ClusterSample, member: MemberSample, text: string, short = text): EventEntry {
  return { at, kind: 'INFO', subject: member.id, subjectName: getUniqueLabel(members, member), text, shorter: [short] };
}

function listMembershipEvents(sample: ClusterSample, before: ClusterSample): EventEntry[] {
  // An empty member list means that no member responded, not that the membership changed.
  if (sample.members.length === 0 || before.members.length === 0) return [];
  // A node keeps its name when its placeholder ID is replaced.
  const isSame = (a: MemberSample, b: MemberSample) =>
    a.id === b.id || (a.name === b.name && [a, b].some(hasPlaceholderId));
  const toEvent = (member: MemberSample, text: string, short?: string) => toMemberEvent(sample, member, text, short);
  const removed = before.members
    .filter((old) => !hasPlaceholderId(old) && !sample.members.some((member) => isSame(member, old)))
    .map((member) => toEvent(member, 'was removed from the cluster', 'was removed'));
  const others = sample.members
    .filter((member) => !hasPlaceholderId(member))
    .flatMap((member) => {
      const old = before.members.find((other) => isSame(other, member));
      if (!old) {
        // Without its page, the role of a member behind a tunnel is a guess.
        const role = isLearner(member) && !hasOnlyTunnel(member) ? ' as a learner' : '';
        const state = isUnstarted(member) ? ', not started yet' : '';
        return [toEvent(member, `was added to the cluster${role}${state}`, 'was added')];
      }
      const events: EventEntry[] = [];
      if (isLearner(old) && !isLearner(member) && !hasOnlyTunnel(old))
        events.push(toEvent(member, 'was promoted from learner to voter', 'was promoted'));
      if (old.name !== member.name) {
        events.push(toEvent(member, old.name === '' ? `started as ${member.name}` : `was renamed from ${old.name}`));
      }
      return events;
    });
  return [...removed, ...others];
}

function listRestartEvents(moment: Moment): EventEntry[] {
  return moment.sample.members.flatMap((member) => {
    const restart = findLastRestart(moment, member.id);
    if (restart?.sampleNumber !== moment.sampleNumber) return [];
    const versions = restart.versions ? ` (${restart.versions.join(' -> ')})` : '';
    return [toMemberEvent(moment.sample, member, `restarted${versions}`)];
  });
}

function listLeaderEvents(moment: Moment): EventEntry[] {
  const changes = moment.changes('leader');
  if (changes.at(-1)?.sampleNumber !== moment.sampleNumber) return [];
  const handover = listLeaderChanges(changes).at(-1);
  if (handover?.to.sampleNumber !== moment.sampleNumber) return [];
  return [toLeaderEvent(handover, changes)];
}

/** The name of a leader from before the first sample can be unknown. */
export function toLeaderEvent({ from, to }: LeaderChange, changes: readonly ValueChange<ReportedLeader>[]): EventEntry {
  const gap = changes.slice(changes.indexOf(from), changes.indexOf(to)).find(({ value }) => value.state === 'none');
  const gapText = gap ? ` after ${formatDuration((to.at - gap.at) / 1000)} without a leader` : '';
  const term = to.value.term === undefined ? '' : `, term ${to.value.term}`;
  // A change without a leaderless gap is normal during maintenance. Frequent changes raise an alert.
  const text = `leader changed${nameLeaders(from.value.name, to.value.name, from.value.id === to.value.id)}${gapText}`;
  return { at: to.at, kind: gap ? 'WARN' : 'INFO', category: 'leader', text: text + term, shorter: [text] };
}

function nameLeaders(from: string, to: string, isSame: boolean): string {
  if (to === '') return '';
  if (from === '') return `: ${to} elected`;
  return isSame ? `: ${to} re-elected` : `: ${from} -> ${to}`;
}

function toAlertEvent(
  sample: ClusterSample,
  { kind, alert, check, seconds }: AlertChange,
  causes: readonly Cause[],
): EventEntry | undefined {
  if (check.omitsEvents || alert.finding.isUsual || alert.flaps > maxLoggedFlaps) return undefined;
  const subject = alert.subject === 'cluster' ? undefined : alert.subject;
  const base = { at: sample.at, subject, subjectName: subject && alert.subjectName, alertKey: alert.key };
  if (kind !== 'cleared') {
    const cause = formatCauseNote(alert.finding, causes) || undefined;
    const { severity, text, shorter } = alert.finding;
    return { ...base, kind: severityLabels[severity], text, shorter, cause };
  }
  if (alert.severity === 'info') return undefined;
  return { ...base, kind: 'OK', text: `${describeResolvedAlert(alert, seconds)}${describeFlaps(alert)}` };
}

/** Summarizes all firings of a flapping alert, because the preceding text covers only the last one. */
function describeFlaps({ flaps, raisedAt, clearedAt = raisedAt }: Alert): string {
  return flaps === 0 ? '' : `; fired ${flaps + 1} times in ${formatDuration((clearedAt - raisedAt) / 1000)}`;
}

/** The maintenance steps in order. Each text follows the member's name. */
const stepTexts: Readonly<Record<NodeStep, string>> = {
  cordoned: 'cordoned',
  drained: 'drained',
  down: 'went down while cordoned',
  returned: 'responds again; no restart was seen',
  back: 'is back',
  uncordoned: 'uncordoned',
};

function listStepEvents(moment: Moment): EventEntry[] {
  const changes = moment.changes('maintenances');
  const change = changes.at(-1);
  if (change?.sampleNumber !== moment.sampleNumber) return [];
  const previous = changes.at(-2)?.value;
  return change.value.flatMap((current) => {
    const before = previous?.find((steps) => steps.memberId === current.memberId && steps.seenAt === current.seenAt);
    const member = moment.member(current.memberId);
    const subjectName = member && getUniqueLabel(moment.sample.members, member);
    const base = { at: moment.at, kind: 'INFO', subject: current.memberId, subjectName } as const;
    return listNewSteps(current, before).map((step) => ({ ...base, text: stepTexts[step], step }));
  });
}

/** Omits steps that happened before etcdoc started. */
const listNewSteps = (current: NodeMaintenance, before: NodeMaintenance | undefined): NodeStep[] =>
  (Object.keys(stepTexts) as NodeStep[]).filter((step) => {
    const at = current[`${step}At`];
    if (at === undefined || at === before?.[`${step}At`]) return false;
    // After a pause, the record returns to the times of the previous restart.
    if (current.returnedAt !== before?.returnedAt && (step === 'down' || step === 'back')) return false;
    return step === 'down'
      ? !current.wasAlreadyDown && !current.isUnplanned
      : before !== undefined || at === current.seenAt;
  });

/** Cordons and uncordons of nodes without a member, as read from the WAL. */
function listCordonEvents(moment: Moment): EventEntry[] {
  const changes = moment.changes('cordoned');
  const change = changes.at(-1);
  if (change?.sampleNumber !== moment.sampleNumber) return [];
  const before = changes.at(-2)?.value ?? [];
  const isAmong = (nodes: readonly CordonedNode[], { name }: CordonedNode) => nodes.some((node) => node.name === name);
  const isDeleted = ({ name }: CordonedNode) =>
    moment.sample.writes?.nodes?.findLast((node) => node.name === name)?.state === 'deleted';
  const released = before.filter((node) => !isAmong(change.value, node));
  const maintenances = moment.changes('maintenances').at(-1)?.value ?? [];
  const memberNodes = maintenances.map(({ node }) => node);
  const nodesByChange = {
    // Skip nodes that were already cordoned when first seen.
    cordoned: change.value.filter((node) => node.since !== undefined && !isAmong(before, node)),
    uncordoned: released.filter((node) => !isDeleted(node)),
    deleted: released.filter(isDeleted),
  };
  return Object.entries(nodesByChange).flatMap(([kind, nodes]): EventEntry[] => {
    const names = nodes.map(({ name }) => name).filter((name) => kind === 'deleted' || !memberNodes.includes(name));
    const nodeChange = kind as keyof typeof nodesByChange;
    const text = `${plural(names, 'node')} ${joinFirstFew(names, 5)} ${kind}`;
    return names.length === 0 ? [] : [{ at: moment.at, kind: 'INFO', text, nodeChange }];
  });
}
